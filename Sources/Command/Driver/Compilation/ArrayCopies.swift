/// Turns the loops that copy an `InlineArray` into single copies, which `CopyRemoval` can take out.
///
/// Swift 6.3 emits such a loop if the elements have trailing padding, as most records do. The padding belongs to the
/// array and has no meaning, so it can safely be copied too.
enum ArrayCopies {
  /// - Parameter function: A function in LLVM IR, as Swift emits it.
  static func join(in function: Substring) -> Substring {
    guard function.has("\neach_array_element") else { return function }
    var lines = LLVMIR.lines(of: function)
    for label in lines.indices.dropLast(9) where lines[label].hasPrefix("each_array_element") {
      let body = lines[label + 1...label + 9].map(LLVMInstruction.init)
      guard let bytes = bytes(copiedBy: body, label: "%" + lines[label].prefix { $0 != ":" }) else { continue }
      let size = body[3].arguments[2]
      lines[label + 4] = lines[label + 4][..<size.startIndex] + "\(bytes)" + lines[label + 4][size.endIndex...]
      lines[label + 8] = "  \(body[7].result ?? "") = icmp eq i64 0, 0"
    }
    return lines.joined(separator: "\n")[...]
  }

  /// The size of the array in bytes, or nil unless the loop does nothing but copy its elements.
  private static func bytes(copiedBy body: [LLVMInstruction], label: String) -> Int? {
    let names = body.map { $0.result ?? "" }
    guard body.map(\.opcode) == ["phi", "phi", "phi", "call", "getelementptr", "getelementptr", "sub", "icmp", "br"],
      body[3].callee == "@llvm.memcpy.p0.p0.i64", let size = Int(body[3].arguments[2]),
      body[3].arguments == [names[1], names[2], "\(size)", "false"],
      let count = Int(body[0].text.dropFirst("i64 [ ".count).prefix { $0 != "," }), count > 0,
      let stride = body[4].text.split(separator: " ").last.flatMap({ Int($0) }), (0..<16).contains(stride - size),
      body[4].text == "inbounds i8, ptr \(names[1]), i64 \(stride)",
      body[5].text == "inbounds i8, ptr \(names[2]), i64 \(stride)",
      body[6].text == "i64 \(names[0]), 1", body[7].text == "eq i64 \(names[6]), 0",
      body[8].text.hasPrefix("i1 \(names[7]), ") && body[8].text.hasSuffix(", label \(label)"),
      zip(body, [6, 4, 5]).allSatisfy({ LLVMIR.operands(in: $0.text).dropFirst() == ["[ \(names[$1]), \(label) ]"] })
    else { return nil }
    return count * stride
  }
}

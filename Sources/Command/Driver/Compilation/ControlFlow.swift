/// The control flow graph of a function in LLVM IR, in terms of line numbers.
struct ControlFlow {
  /// For the line of each label, the lines that name it as a target.
  private var jumps: [Int: [Int]] = [:]

  init(_ lines: [Substring]) {
    var labels: [Substring: Int] = [:]
    for (number, line) in lines.enumerated().dropFirst() where !line.hasPrefix(" ") {
      guard let colon = line.firstSyntax(":") else { continue }
      labels[line[..<colon.lowerBound]] = number
      jumps[number] = []
    }
    for (number, line) in lines.enumerated() where line.hasSyntax("label %") {
      for label in LLVMIR.names(in: line).compactMap({ labels[$0.dropFirst()] }) { jumps[label]?.append(number) }
    }
  }

  /// The lines that can run between the most recent start line and an end line. Nil if an end can be reached without
  /// passing a start.
  func lines(from starts: [Int], to ends: [Int]) -> Set<Int>? {
    var found: Set<Int> = []
    var rest = ends.map { $0 - 1 }
    while let line = rest.popLast() {
      if starts.contains(line) || !found.insert(line).inserted { continue }
      if line == 0 || jumps[line] == [] { return nil }
      rest += jumps[line] ?? [line - 1]
    }
    return found
  }
}

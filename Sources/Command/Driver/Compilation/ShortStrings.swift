/// Inlines the test of `strings.c` into a module of LLVM IR, so that copying a short string needs no call at all.
enum ShortStrings {
  static func inliningTests(in module: String) -> String {
    let retains = redirecting(" @swift_bridgeObjectRetain(", returning: "ptr", "%object", in: module)
    return redirecting(" @swift_bridgeObjectRelease(", returning: "void", "", in: retains)
  }

  /// - Parameter callee: The text between the result type and the argument of a call.
  private static func redirecting(_ callee: StaticString, returning type: String, _ value: String, in module: String)
    -> String
  {
    let wrapper = " @ce_" + "\(callee)".dropFirst(2)
    var isCalled = false
    let redirected = LLVMIR.replacingFunctions(in: module) { function in
      var text = ""
      var rest = function
      while let call = rest.first(callee) {
        text += rest[..<call.lowerBound] + wrapper
        rest = rest[call.upperBound...]
        isCalled = true
      }
      return text + rest
    }
    guard isCalled else { return module }

    return redirected + """

      define internal \(type)\(wrapper)ptr %object) alwaysinline nounwind {
      entry:
        %isShort = icmp slt ptr %object, null
        br i1 %isShort, label %end, label %count
      count:
        call \(type)\(callee)ptr %object)
        br label %end
      end:
        ret \(type) \(value)
      }

      """
  }
}

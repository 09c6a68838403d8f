import Testing

@testable import DistCheckDriver

/// Tests that closure inlining replaces an indirect call only if the captured function is known for certain.
struct ClosureInliningTests {
  /// The IR of a function that captures `guard` in a closure context. The instructions in `use` then use the context
  /// and the forwarder `loopTA`.
  private func maker(_ use: String, name: String = "actions") -> String {
    """

    define hidden swiftcc void @\(name)() {
      %1 = call noalias ptr @swift_allocObject(ptr @metadata, i64 32, i64 7)
      %2 = getelementptr inbounds nuw <{ %swift.refcounted, %swift.function }>, ptr %1, i32 0, i32 1, !dbg !1
      %.fn = getelementptr inbounds nuw %swift.function, ptr %2, i32 0, i32 0, !dbg !1
      store ptr @"guard", ptr %.fn, align 8, !dbg !1
      %3 = ptrtoint ptr %1 to i64, !dbg !1
      \(use)
      ret void
    }

    """
  }

  private let forwarder = """

    define internal swiftcc i1 @"$sloopTA"(ptr %0, ptr swiftself %1) {
      %2 = getelementptr inbounds nuw <{ %swift.refcounted, %swift.function }>, ptr %1, i32 0, i32 1
      %.fn = getelementptr inbounds nuw %swift.function, ptr %2, i32 0, i32 0
      %3 = load ptr, ptr %.fn, align 8
      %4 = tail call swiftcc i1 @"loop"(ptr %0, ptr %3), !dbg !2
      ret i1 %4
    }

    """

  @Test(arguments: [
    #"call void @add(ptr @"$sloopTA", ptr %1)"#, #"call void @add(i64 ptrtoint (ptr @"$sloopTA" to i64), i64 %3)"#,
  ])
  func known(use: String) {
    let text = ClosureInlining.apply(to: maker(use) + forwarder)
    #expect(text.contains(#"%3 = bitcast ptr @"guard" to ptr"#) && !text.contains("load"))
    #expect(text.contains(#"@"loop"(ptr %0, ptr %3) alwaysinline, !dbg !2"#))
    #expect(text.hasPrefix(maker(use)))
  }

  @Test(arguments: [
    // The forwarder is used with a different context, or with no visible context.
    #"call void @add(ptr @"$sloopTA", ptr %4)"#, #"call void @add(ptr @"$sloopTA", ptr null)"#,
    #"store ptr @"$sloopTA", ptr %5, align 8"#,
    // An unknown instruction may have changed the context.
    "exchange ptr %.fn\n" + #"  call void @add(ptr @"$sloopTA", ptr %1)"#,
  ])
  func unknown(use: String) {
    #expect(ClosureInlining.apply(to: maker(use) + forwarder).contains("%3 = load ptr, ptr %.fn, align 8"))
  }

  @Test(arguments: [("%5", "%1", true), ("%6", "%1", false), ("%5", "%4", false)])
  func storedInAnotherContext(pair: String, context: String, isKnown: Bool) {
    let use = """
      %.fn2 = getelementptr inbounds nuw %swift.function, ptr %5, i32 0, i32 0
        store ptr @"$sloopTA", ptr %.fn2, align 8
        %.data = getelementptr inbounds nuw %swift.function, ptr \(pair), i32 0, i32 1
        store ptr \(context), ptr %.data, align 8
      """
    #expect(ClosureInlining.apply(to: maker(use) + forwarder).contains(#"bitcast ptr @"guard""#) == isKnown)
  }

  @Test func usedTwice() {
    let use = #"call void @add(ptr @"$sloopTA", ptr %1)"#
    let text = ClosureInlining.apply(to: maker(use) + maker(use, name: "others") + maker(use, name: "more") + forwarder)
    #expect(text.contains("%3 = load ptr, ptr %.fn, align 8"))
  }

  /// Only the indirect calls in an action's loop get `alwaysinline`, and only if they have no attributes yet.
  @Test func loops() {
    let body = """
      (ptr %0) {
        %1 = call swiftcc i1 %0(i64 1), !dbg !1
        %2 = call swiftcc i1 @f(i64 1)
        %3 = call swiftcc i1 %0(i64 1) #4, !dbg !1
      }

      """
    let text = [SwiftSymbolTests.loop, "$s20CheckedSpecification15SuccessorBufferV1fyS2iFZ"]
      .map { "\ndefine swiftcc i1 @\"\($0)\"\(body)" }.joined()
    let expected = text.split(separator: "(i64 1), !dbg", maxSplits: 1).joined(separator: "(i64 1) alwaysinline, !dbg")
    #expect(ClosureInlining.apply(to: text) == expected)
  }
}

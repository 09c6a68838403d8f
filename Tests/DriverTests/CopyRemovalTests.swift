import Testing

@testable import DistCheckDriver

/// Tests which copies are removed from LLVM IR, and which stay because removing them would be observable.
struct CopyRemovalTests {
  /// The IR of a function that reads an element of the array at offset 8 of its argument.
  private func function(
    argument: String = "ptr noalias readonly captures(none) %0", size: Int = 24, alignment: Int = 4,
    between: String = "", name: String = "a (name), \\22 and so on"
  ) -> String {
    """

    define internal swiftcc i64 @"\(name)"(\(argument), i64 %1) #0 {
    entry:
      %2 = alloca [3 x i64], align 8
      %.log = getelementptr inbounds nuw i8, ptr %0, i64 8
      call void @llvm.lifetime.start.p0(i64 24, ptr nonnull %2)
      call void @llvm.memcpy.p0.p0.i64(ptr noundef nonnull align 8 dereferenceable(24) %2, ptr align \(alignment) %.log, i64 \(size), i1 false)
    \(between)  %3 = getelementptr inbounds nuw [3 x i64], ptr %2, i64 0, i64 %1
      %4 = load i64, ptr %3, align 8, !noalias !7
      call void @llvm.lifetime.end.p0(i64 24, ptr nonnull %2)
      ret i64 %4
    }

    """
  }

  @Test func readsInPlace() {
    let text = CopyRemoval.apply(to: function())
    #expect(!text.contains("alloca") && !text.contains("memcpy") && !text.contains("lifetime"))
    #expect(text.contains("  %2 = getelementptr i8, ptr %0, i64 8\n"))
    #expect(text.contains("  %4 = load i64, ptr %3, align 4\n"))
  }

  @Test(arguments: [
    "ptr readonly captures(none) %0", "ptr noalias captures(none) %0", "ptr %0",
  ])
  func argumentThatMayChange(argument: String) {
    for write in [
      "store i8 1, ptr %0", "store i8 1, ptr %unknown", "call void @f()", "call void %f()",
      "atomicrmw add ptr %0, i8 1 monotonic",
      "call void @llvm.memset.p0.i64(ptr %.log, i8 0, i64 8, i1 false)",
      "call void @llvm.memcpy.p0.p0.i64(ptr %0, ptr %2, i64 16, i1 false)",
      "br i1 %c, label %w, label %r\nw:\n  store i8 1, ptr %0\n  br label %r\nr:",
      "br label %l\nl:\n  %9 = load i8, ptr %2\n  br i1 %c, label %w, label %r\nw:\n  store i8 1, ptr %0\n  br label %l\nr:",
    ] {
      let text = function(argument: argument, between: "  \(write)\n")
      #expect(CopyRemoval.apply(to: text) == text, "\(write)")
    }
    let text = CopyRemoval.apply(to: function(argument: argument, between: "  %9 = alloca i8\n  store i8 1, ptr %9\n"))
    #expect(!text.contains("memcpy") && text.contains("  %c-1 = getelementptr i8, ptr %0, i64 8\n"))
    #expect(text.contains("ptr %c-1, i64 0, i64 %1\n  %4 = load i64, ptr %c-2, align 4\n"))
  }

  /// A closure loads the address of a captured state from its context. That can be the address of any variable.
  @Test func sourceAtALoadedAddress() {
    func loading(between: String) -> String {
      function(argument: "ptr noalias readonly %context", between: between)
        .replacing("  %.log =", with: "  %0 = load ptr, ptr %context, align 8\n  %.log =")
    }
    #expect(!CopyRemoval.apply(to: loading(between: "")).contains("memcpy"))
    for write in ["%9 = alloca i8\n  store i8 1, ptr %9", "store i8 1, ptr %context", "call void @f()"] {
      let text = loading(between: "  \(write)\n")
      #expect(CopyRemoval.apply(to: text) == text, "\(write)")
    }
  }

  @Test func sourceAtAComputedAddress() {
    let text = function().replacing("ptr %0, i64 8", with: "ptr %0, i64 %1")
    #expect(CopyRemoval.apply(to: text).contains("  %c-1 = getelementptr i8, ptr %.log, i64 0\n"))
    let skipping = text.replacing("  %.log =", with: "  br i1 %c, label %copy, label %read\ncopy:\n  %.log =")
      .replacing("  %3 =", with: "  br label %read\nread:\n  %3 =")
    #expect(CopyRemoval.apply(to: skipping) == skipping)
  }

  @Test func aLoopOverPaddedElementsIsOneCopy() {
    let loop: Substring = """

      each_array_element3:
        %1 = phi i64 [ 4, %entry ], [ %6, %each_array_element3 ], !dbg !5
        %2 = phi ptr [ %to, %entry ], [ %4, %each_array_element3 ]
        %3 = phi ptr [ %from, %entry ], [ %5, %each_array_element3 ]
        call void @llvm.memcpy.p0.p0.i64(ptr align 8 %2, ptr align 8 %3, i64 73, i1 false), !dbg !5
        %4 = getelementptr inbounds i8, ptr %2, i64 80
        %5 = getelementptr inbounds i8, ptr %3, i64 80
        %6 = sub i64 %1, 1
        %7 = icmp eq i64 %6, 0
        br i1 %7, label %end, label %each_array_element3

      """
    #expect(ArrayCopies.join(in: loop) == loop.replacing("73", with: "320").replacing("%6, 0", with: "0, 0"))
    for (old, new) in [
      ("[ 4,", "[ %n,"), ("%3, i64 80", "%3, i64 88"), ("8 %3", "8 %from"), ("%1, 1", "%1, 2"), ("[ %5,", "[ %3,"),
    ] {
      let other = loop.replacing(old, with: new)
      #expect(ArrayCopies.join(in: other) == other, "\(new)")
    }
  }

  @Test(arguments: [
    "  store i64 1, ptr %2, align 8\n",
    "  %9 = getelementptr i8, ptr %2, i64 8\n  store i64 1, ptr %9, align 8\n",
    "  store ptr %2, ptr %8, align 8\n",
    "  %9 = load volatile i64, ptr %2, align 8\n",
    "  %9 = ptrtoint ptr %2 to i64\n",
    "  %9 = call i64 @f(ptr %2)\n",
    "  call void @llvm.memcpy.p0.p0.i64(ptr align 8 %2, ptr align 8 %8, i64 24, i1 false)\n",
    "  %9 = phi ptr [ %2, %entry ], [ %8, %a ]\n",
    // A field in backticks can be named like an instruction.
    "  store ptr %2, ptr %\".a = load b\", align 8\n",
    "  store ptr %2, ptr %\".a call void @llvm.lifetime.end(i64 24, b)\", align 8\n",
  ])
  func otherUses(line: String) {
    let text = function(between: line)
    #expect(CopyRemoval.apply(to: text) == text)
  }

  /// Only the engine guarantees that a state does not change while it is passed by raw pointer.
  @Test(arguments: [(SwiftSymbolTests.loop, true), ("$s20CheckedSpecification15SuccessorBufferV1fyS2iFZ", false)])
  func statesOfTheEngine(name: String, isRemoved: Bool) {
    let text = function(argument: "ptr readonly captures(none) %0", between: "  call void @f()\n", name: name)
    #expect(CopyRemoval.apply(to: text).contains("memcpy") != isRemoved)
  }

  @Test func namesStayAsTheyAre() {
    let line = "  %\".b align 8, !noalias !7\" = load i64, ptr %2, align"
    #expect(CopyRemoval.apply(to: function(between: "\(line) 8, !noalias !7\n")).contains("\(line) 4\n"))
  }

  @Test func copyOfAPart() {
    let text = function(size: 16)
    #expect(CopyRemoval.apply(to: text) == text)
  }

  /// Tests a copy of a copy.
  @Test func chain() {
    let copy = """
        %9 = alloca i64, align 8
        %8 = getelementptr i8, ptr %2, i64 16
        call void @llvm.lifetime.start.p0(i64 8, ptr %9)
        call void @llvm.memcpy.p0.p0.i64(ptr align 8 %9, ptr align 8 %8, i64 8, i1 false)
        %7 = load i64, ptr %9, align 8

      """
    let text = CopyRemoval.apply(to: function(between: copy))
    #expect(!text.contains("alloca") && !text.contains("memcpy"))
    #expect(text.contains("  %9 = getelementptr i8, ptr %0, i64 24\n"))
  }

  /// The IR of a callee that receives the variable. `argument` declares its parameter.
  private func other(taking argument: String) -> String {
    """

    define internal swiftcc i64 @f(i64 %0, \(argument)) {
      ret i64 0
    }

    """
  }

  @Test func handedToOneThatOnlyReads() {
    let call = "  %9 = call swiftcc i64 @f(i64 1, ptr nonnull %2)\n"
    let text = CopyRemoval.apply(
      to: function(alignment: 8, between: call) + other(taking: "ptr readonly captures(none) %1"))
    #expect(!text.contains("alloca") && !text.contains("memcpy"))
    #expect(text.contains(call))
  }

  @Test(arguments: [
    // The callee may write to the variable, or capture its address.
    ("@f(i64 1, ptr %2)", "ptr captures(none) %1", 8), ("@f(i64 1, ptr %2)", "ptr readonly %1", 8),
    // The callee or its behaviour is unknown.
    ("%9(i64 1, ptr @f, ptr %2)", "ptr readonly captures(none) %1", 8),
    ("@g(i64 1, ptr %2)", "ptr readonly captures(none) %1", 8),
    // The source of the copy has a smaller alignment than the variable.
    ("@f(i64 1, ptr %2)", "ptr readonly captures(none) %1", 4),
  ])
  func handedToOthers(call: String, argument: String, alignment: Int) {
    let text =
      function(alignment: alignment, between: "  %8 = call swiftcc i64 \(call)\n") + other(taking: argument)
    #expect(CopyRemoval.apply(to: text) == text)
  }
}

/// A condition on some bits, as a binary decision diagram.
package struct BitCondition: Codable, Sendable {
  /// A node of the diagram. Each outcome is 0 for false, 1 for true, or the index of the next test plus 2.
  package struct Test: Codable, BitwiseCopyable, Sendable {
    package var bit: Int32
    package var low: Int32
    package var high: Int32

    package init(bit: Int32, low: Int32, high: Int32) {
      self.bit = bit
      self.low = low
      self.high = high
    }
  }

  var tests: [Test]
  /// The root of the diagram, encoded like the outcome of a test.
  var first: Int32

  package init(tests: [Test], first: Int32) {
    self.tests = tests
    self.first = first
  }

  /// - Parameter byte: Returns the address of the byte that contains a bit.
  @inline(__always)
  static func holds(_ tests: UnsafePointer<Test>, from first: Int32, _ byte: (Int32) -> UnsafeRawPointer) -> Bool {
    var outcome = first
    while outcome > 1 {
      let test = tests[Int(outcome) &- 2]
      outcome = byte(test.bit).load(as: UInt8.self) &>> UInt8(test.bit & 7) & 1 == 1 ? test.high : test.low
    }
    return outcome == 1
  }
}

/// A condition on some bits, as a decision diagram.
package struct BitCondition: Codable, Sendable {
  /// Its outcomes are 0 for false, 1 for true, or 2 more than the index of the next test.
  package struct Test: Codable, BitwiseCopyable, Sendable {
    package var bit: Int32
    package var low: Int32
    package var high: Int32

    package init(bit: Int32, low: Int32, high: Int32) { (self.bit, self.low, self.high) = (bit, low, high) }
  }

  fileprivate var tests: [Test]
  /// Like an outcome.
  fileprivate var first: Int32

  package init(tests: [Test], first: Int32) { (self.tests, self.first) = (tests, first) }
}

/// A part of the state whose value makes no difference in some states. There a reduced search stores one value for many.
package struct DeadField: Codable, Sendable {
  package enum Change: Codable, Sendable {
    /// To these bytes.
    case reset([UInt8])
    /// Of one byte, by its value.
    case replace([UInt8])
  }

  /// The stored property that it belongs to.
  package var name: String
  package var offset: Int
  package var change: Change
  package var isLive: BitCondition

  package init(name: String, offset: Int, change: Change, isLive: BitCondition) {
    (self.name, self.offset, self.change, self.isLive) = (name, offset, change, isLive)
  }
}

/// Resets the dead fields of states. It keeps them in memory that a search reads without counting references.
package final class FieldResetter {
  private struct Entry {
    var offset: Int
    /// 0 where `values` is a table for one byte.
    var size: Int
    var values: UnsafeMutablePointer<UInt8>
    var tests: UnsafeMutablePointer<BitCondition.Test>
    var first: Int32
  }

  private let entries: UnsafeMutableBufferPointer<Entry>

  package init(_ fields: [DeadField]) {
    func copy<Element>(_ elements: [Element]) -> UnsafeMutablePointer<Element> {
      let memory = UnsafeMutablePointer<Element>.allocate(capacity: max(1, elements.count))
      memory.initialize(from: elements, count: elements.count)
      return memory
    }
    entries = .allocate(capacity: fields.count)
    _ = entries.initialize(
      fromContentsOf: fields.map { field in
        let (size, values) =
          switch field.change {
          case .reset(let bytes): (bytes.count, bytes)
          case .replace(let table): (0, table)
          }
        return Entry(
          offset: field.offset, size: size, values: copy(values), tests: copy(field.isLive.tests),
          first: field.isLive.first)
      })
  }

  deinit {
    for entry in entries {
      entry.values.deallocate()
      entry.tests.deallocate()
    }
    entries.deallocate()
  }

  /// One field after another. Each change leads to a state that behaves alike, so all of them together do.
  package func reset(_ state: UnsafeMutableRawPointer) {
    let bytes = state.assumingMemoryBound(to: UInt8.self)
    for entry in entries {
      let field = bytes + entry.offset
      if entry.size <= 1 && field[0] == entry.values[entry.size == 0 ? Int(field[0]) : 0] { continue }
      var outcome = entry.first
      while outcome > 1 {
        let test = entry.tests[Int(outcome) &- 2]
        outcome = bytes[Int(test.bit &>> 3)] &>> UInt8(test.bit & 7) & 1 == 1 ? test.high : test.low
      }
      if outcome == 1 { continue }
      if entry.size == 0 { field[0] = entry.values[Int(field[0])] }
      for index in 0..<entry.size { field[index] = entry.values[index] }
    }
  }

  package func resetting(_ state: [UInt64]) -> [UInt64] {
    var state = state
    state.withUnsafeMutableBytes { reset($0.baseAddress!) }
    return state
  }
}

extension TransitionSystem {
  /// The system whose states have their `deadFields` reset. A path in it is a path in this one, with the same ordinals.
  package var resettingDeadFields: TransitionSystem {
    guard !deadFields.isEmpty else { return self }
    let resetter = FieldResetter(deadFields)
    var system = changingSuccessors { resetter.reset($0) }
    system.initialStates = initialStates.map(resetter.resetting)
    return system
  }

  /// The system in which each successor is changed as soon as it is made.
  @inline(__always)
  func changingSuccessors(_ change: @escaping (UnsafeMutableRawPointer) -> Void) -> TransitionSystem {
    var system = self
    for (index, expand) in actions.map(\.expand).enumerated() {
      system.actions[index].expand = { state, buffer, first, limit in
        var successor = buffer.pointee.next
        let next = expand(state, buffer, first, limit)
        while successor < buffer.pointee.next {
          change(successor)
          successor += buffer.pointee.stride
        }
        return next
      }
    }
    return system
  }
}

/// The dead fields, which a reduced search resets in the states that it stores.
package struct DeadFields: Codable, Sendable {
  package var all: [DeadField]
  /// The actions and properties whose formulas were not compared with the compiled code on every branch.
  package var unvalidatedParts: [String] = []

  package init(_ all: [DeadField] = []) { self.all = all }

  package var isEmpty: Bool { all.isEmpty }

  package func images(of states: [[UInt64]]) -> [[UInt64]] {
    let resetter = FieldResetter(all)
    return states.map { $0.changed(by: resetter.reset) }
  }

  package func applied(to system: TransitionSystem) -> TransitionSystem {
    var reduced = system.changingSuccessors(FieldResetter(all).reset)
    reduced.reductions.actionsWithDeadFields = system.actions
    reduced.initialStates = images(of: system.initialStates)
    return reduced
  }
}

extension TransitionSystem {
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

extension [UInt64] {
  package func changed(by change: (UnsafeMutableRawPointer) -> Void) -> [UInt64] {
    var copy = self
    copy.withUnsafeMutableBytes { change($0.baseAddress!) }
    return copy
  }
}

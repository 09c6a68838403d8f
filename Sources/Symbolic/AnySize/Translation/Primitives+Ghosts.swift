// The translations of `Ghost` operations. A ghost is represented by its wrapped value. `GhostFields` handles the steps
// in which that value overflows.
extension Primitives {
  mutating func addGhosts() {
    add(.static, "Ghost.init(wrappedValue:)") { _, value in value }
    add(.instance, "Ghost.wrappedValue Ghost.projectedValue Ghost.projectedValue.modify") { _, ghost in ghost }
    add(.instance, "Ghost.wrappedValue.modify") { call, ghost in
      call.machine.ghosts?.noteChangeInPlace(of: call.wrappedType)
      return ghost
    }
    add(.setter, "Ghost.wrappedValue.setter Ghost.projectedValue.setter") { call, ghost, newValue in
      try call.update(ghost) { _ in newValue }
    }

    add(.instance, "Ghost.update(_:)") { call, ghost, change in
      let machine = call.machine
      machine.ghosts?.noteUpdate(of: call.wrappedType)
      return try call.update(ghost) { value in
        let (result, failure) = try machine.pure {
          let address = machine.allocate(value)
          _ = try machine.call(change, [address])
          return try machine.load(address)
        }
        // Record a trap in the closure as possible rather than certain, because a search that erases the ghost field
        // takes the step without running the closure.
        machine.fail(if: .no, possibly: failure.possible)
        return result
      }
    }
  }
}

extension LibraryCall {
  /// The `Value` of `Ghost<Value>`.
  fileprivate var wrappedType: SwiftType { types[0] }
}

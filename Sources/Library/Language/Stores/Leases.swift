import DistCheckKernel

/// The condition under which a lease can expire, so that the store deletes its key.
///
/// A thread becomes the holder of a key when its `put` with `leased: true` succeeds, unless its process has crashed
/// since sending the request. It stops being the holder when its process crashes, or when another `put` or `delete`
/// request for the key succeeds. A process that is done still holds its leases. With ``whenHolderIsDown``, at most
/// `capacity` keys can have a holder.
///
/// If the store's `Serve` has any fairness, expiry is weakly fair for each key, except while a renewal is in flight. A
/// renewal is a leased `put` for the key whose condition is true. A late request counts as a renewal only if the
/// specification calls the store with `CallAll`. You may then need `.eachCaller` fairness to guarantee that a crashed
/// holder's lease expires.
@frozen
public enum LeaseExpiry: Sendable {
  /// A lease can expire at any time, because its holder can stall for longer than the lease lasts.
  case anyTime
  /// A lease can expire only after the process that wrote the key has crashed.
  case whenHolderIsDown
}

// Lease holders are stored in the method's `handled` bag, because an extra field would change the replay tokens of all
// stores. The body of each entry is the ordinal of a key. The entries are marked as late, so that no call waits for
// them.
extension StoreServer {
  @inlinable
  func isHeld(_ key: Int, in state: UnsafeRawPointer) -> Bool {
    api.calls(state).pointee.handled.elements.contains { Int($0.body) == key }
  }

  @inlinable
  func updateHolder(after request: Envelope<Route<Single>, Request>, in state: UnsafeMutableRawPointer) {
    let key: Content.Key
    switch request.body {
    case .get: return
    case .put(let written, _, _, _), .delete(let written, _): key = written
    }

    api.calls(state).pointee.handled.elements.removeAll { Int($0.body) == key.ordinal }
    guard case .put(_, _, _, leased: true) = request.body, !request.isOrphan else { return }

    if api.calls(state).pointee.handled.isFull {
      specificationFailure(full: .leases, capacity: capacity)
    }
    var holder = Envelope(UInt8(truncatingIfNeeded: key.ordinal), caller: request.caller, port: request.port)
    holder.isLate = true
    api.calls(state).pointee.handled.insert(holder)
  }

  @inlinable
  var endOfLeases: Cleanup {
    Cleanup { state, thread in
      let own = thread.assumingMemoryBound(to: (process: Int, port: UInt8).self).pointee
      api.calls(state).pointee.handled.elements.removeAll {
        api.caller($0.caller) == own.process && $0.port == own.port
      }

      let service = api.of(state)
      for index in 0..<service.pointee.requests.count {
        let request = service.pointee.requests.elements[index]
        guard api.caller(request.caller) == own.process, request.port == own.port,
          case .put(_, _, _, leased: true) = request.body
        else { continue }
        service.pointee.requests.elements[index].isOrphan = true
      }

      let transport = service.pointee.requests.markedTransport
      if !transport.isFIFO { service.pointee.requests.elements.sort(droppingCopies: transport.isGrowing) }
    }
  }

  @inlinable
  func isBeingRenewed(_ key: Int, evenLate: Bool, in state: UnsafeRawPointer) -> Bool {
    api.of(state).pointee.requests.contains { request in
      guard evenLate || !request.isLate, case .put(let written, _, let condition, leased: true) = request.body else {
        return false
      }
      return written.ordinal == key && store.of(state).pointee.holds(condition, of: written)
    }
  }
}

extension ActionTable {
  /// Makes expiry at most weakly fair, so that a lease that keeps being renewed can last forever. Strong fairness would
  /// force it to expire.
  mutating func setFairnessOfExpiry(_ asked: Fairness) {
    compatibility.requestedExpiryFairness = asked
    fairness = asked.strength == nil ? .none : .weak.each
  }
}

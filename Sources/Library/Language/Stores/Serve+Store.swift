import DistCheckKernel

/// The actions of a ``Store``: it answers requests, lets leases expire, and can give stale reads.
@inlinable @inline(__always)
public func Serve<State, Key, let keys: Int, Value, let capacity: Int>(
  _ name: String, _ path: WritableKeyPath<State, Store<Key, keys, Value, capacity>>, fairness: Fairness = .none,
  expiry: LeaseExpiry = .anyTime, file: String = #fileID, line: Int = #line
) -> Actions<State> {
  StoreServer<State, Store<Key, keys, Value, capacity>, capacity>(Part(path)).actions(
    name, history: nil, fairness, expiry, file, line)
}

/// The actions of a ``WatchedStore``: it answers requests, lets leases expire, and can give stale reads.
@inlinable @inline(__always)
public func Serve<State, Key, let keys: Int, Value, let capacity: Int, let history: Int>(
  _ name: String, _ path: WritableKeyPath<State, WatchedStore<Key, keys, Value, capacity, history>>,
  fairness: Fairness = .none, expiry: LeaseExpiry = .anyTime, file: String = #fileID, line: Int = #line
) -> Actions<State> {
  StoreServer<State, WatchedStore<Key, keys, Value, capacity, history>, capacity>(Part(path))
    .actions(name, history: history, fairness, expiry, file, line)
}

@frozen @usableFromInline
struct StoreServer<State, Content: KeyValueStore, let capacity: Int> {
  @usableFromInline typealias Request = StoreRequest<Content.Key, Content.Value>

  @usableFromInline let store: Part<State, Content>

  @inlinable @inline(__always)
  init(_ store: Part<State, Content>) { self.store = store }

  @inlinable @inline(__always)
  var api: Endpoint<State, 1, Route<Single>, capacity, Request, StoreReply<Content.Value>> {
    Endpoint(offset: store.offset)
  }

  @inlinable @inline(__always)
  func actions(_ name: String, history: Int?, _ fairness: Fairness, _ expiry: LeaseExpiry, _ file: String, _ line: Int)
    -> Actions<State>
  {
    let hasHolders = expiry == .whenHolderIsDown
    let answer = api.serve(name, fairness, nil, file, line) { _, _, _ in
      true
    } then: { s, request in
      withUnsafeMutablePointer(to: &s) { state in
        let reply = store.of(state).pointee.apply(request.body)
        if hasHolders && reply.succeeded { updateHolder(after: request, in: state) }
        return reply
      }
    }

    var staleReads: Actions<State> = []
    for age in 0..<(history ?? 1) {
      let read = api.serve("", .none, .staleRead, file, line) { s, _, request in
        withUnsafePointer(to: s) { store.of($0).pointee.staleEntry(for: request, changesAgo: age &+ 1) != nil }
      } then: { s, request in
        withUnsafeMutablePointer(to: &s) {
          StoreReply(store.of($0).pointee.staleEntry(for: request.body, changesAgo: age &+ 1)!, succeeded: true)
        }
      }
      staleReads.append(read)
    }

    var expire = ActionTable("", file, line, .none, nil, .process(Content.Key.self)) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: Content.Key.count,
        isEnabled: { s, k in
          store.of(s).pointee.entry(of: Content.Key(uncheckedOrdinal: k)).isLeased && !(hasHolders && isHeld(k, in: s))
        },
        effect: { s, _, k in store.of(s).pointee.delete(Content.Key(uncheckedOrdinal: k)) })
    }

    let declaration = StoreDeclaration(name, key: Content.Key.self, history: history, hasHolders ? endOfLeases : nil) {
      store.of($0).pointee.staleReads
    }
    expire.isFair = { !isBeingRenewed($1, evenLate: declaration.hasOneWayCalls, in: $0) }
    return declaration.actions(answer, staleReads, Action(table: expire))
  }
}

/// A store with its types erased.
@usableFromInline
final class StoreDeclaration {
  static let expiry: String = ": expiry"

  let name: String
  let key: any Finite.Type
  /// Nil for a store without a history.
  let history: Int?
  /// The cleanup that releases the leases of a crashed process, or nil if leases have no holders.
  let endOfLeases: Cleanup?
  let hasStaleReads: (UnsafeRawPointer) -> Bool
  /// Whether some call can end without waiting for its reply. If so, even a running lease holder can send a renewal
  /// that is marked as late.
  @usableFromInline var hasOneWayCalls: Bool = false

  @usableFromInline
  init(
    _ name: String, key: any Finite.Type, history: Int?, _ endOfLeases: Cleanup?,
    hasStaleReads: @escaping (UnsafeRawPointer) -> Bool
  ) {
    self.name = name
    self.key = key
    self.history = history
    self.endOfLeases = endOfLeases
    self.hasStaleReads = hasStaleReads
  }

  @usableFromInline
  func actions<State>(_ answer: Action<State>, _ staleReads: Actions<State>, _ expiry: Action<State>) -> Actions<State>
  {
    guard case .server(var service)? = answer.declaration else {
      preconditionFailure("the action that answers a store's requests must be a server")
    }
    service.store = self
    let fairness = answer.table.fairness

    var others = staleReads.enumerated().map { index, read in
      read.with { $0.name = "\(name): stale read\(index == 0 ? "" : " \(index + 1)")" }
    }
    others.append(
      expiry.with {
        $0.name = name + Self.expiry
        $0.setFairnessOfExpiry(fairness.strength == nil ? .none : fairness.whole.each)
      })

    let own: Action<State> = Action(table: answer.table, declaration: .server(service))
    return ([own] + others.map { $0.with { $0.isOptional = true } }).map { $0.by(name) }
  }
}

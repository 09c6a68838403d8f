import DistCheckKernel

/// A record of what clients asked of shared registers, and of the answers that they got. Properties check it against
/// consistency models.
///
/// ```swift
/// var history = Client.Sessions<3, Key, Value>(0)         // in the state: up to three operations of each client
/// s.history.invoke(.write(v), on: k, by: c)               // where an operation begins
/// s.history.respond(.ok, to: c)                           // where it returns
/// SequentiallyConsistent(\.history)                       // among the properties
/// ```
/// The calls are those of a ``History``, which follows other objects, too, and for ever, but only checks
/// linearizability. Sessions keep the operations, so the specification has to bound their number: more than 16 in all
/// are an error. They are there for properties only; no guard should read them.
///
/// They forget what no model can depend on:
/// - Which operations of different clients overlap, unless they are to keep the time. ``Linearizable(_:named:)``,
///   ``Regular(_:named:)``, ``Safe(_:named:)`` and ``BoundedStaleness(_:versions:named:)`` need that.
/// - Without times, a read that repeats the one before, and reads of the initial value before anything else. So clients can go on
///   reading while nothing changes.
@frozen
public struct Sessions<Client: Finite, let clients: Int, let length: Int, Key: Finite, Value: Finite>: BitwiseCopyable {
  /// An operation as traces show it. `reading` and `writing` have not returned yet.
  public enum Access: BitwiseCopyable {
    case reading(Key), writing(Key, Value)
    case read(Key, Value), finalRead(Key, Value), write(Key, Value)
  }

  @usableFromInline var accesses = Map<Client, clients, Log<length, Access>>(Log())
  @usableFromInline var context: Context

  /// The part of the sessions that traces do not show.
  @frozen @usableFromInline
  struct Context: BitwiseCopyable {
    /// When each operation began and ended; nothing if time is not kept.
    @usableFromInline var spans = Map<Client, clients, Log<length, Accesses.Span>>(Log())
    @usableFromInline var initial: Value
    @usableFromInline var keepsTime: Bool

    @inlinable
    init(_ initial: Value, _ keepsTime: Bool) { (self.initial, self.keepsTime) = (initial, keepsTime) }
  }

  /// Sessions in which nothing has happened yet.
  ///
  /// - Parameters:
  ///   - initial: What the registers hold before they are written.
  ///   - keepsTime: Whether they remember which operations were over when another began.
  @inlinable
  public init(_ initial: Value, keepsTime: Bool = false) { context = Context(initial, keepsTime) }

  /// A client begins an operation; an error of the specification while its last one has not returned.
  @inlinable
  public mutating func invoke(_ operation: Register<Value>.Operation, on key: Key, by client: Client) {
    if isWaiting(client) { specificationFailure("client % has an operation that has not returned", client.ordinal) }
    switch operation {
    case .read: accesses[client].append(.reading(key))
    case .write(let value): accesses[client].append(.writing(key, value))
    }
    if context.keepsTime { context.spans[client].append(Accesses.Span(from: nextBegin)) }
  }

  /// The operation of a client returns; an error of the specification when it has none.
  ///
  /// - Parameter isFinal: Whether this is a read at the end: nobody will write any more, and what was written has had the time to
  ///   arrive everywhere. Only ``EventuallyConsistent(_:named:)`` looks at that.
  @inlinable
  public mutating func respond(_ response: Register<Value>.Response, to client: Client, isFinal: Bool = false) {
    let last = accesses[client].lastIndex
    switch (accesses[client].last, response) {
    case (.writing(let key, let value), .ok): accesses[client][last] = .write(key, value)
    case (.reading(let key), .value(let value)):
      if !context.keepsTime, !isFinal, isRepeated(key, value, by: client) {
        accesses[client].truncate(after: last - 1)
      } else {
        accesses[client][last] = isFinal ? .finalRead(key, value) : .read(key, value)
      }
    default: specificationFailure("client % has no operation that could return this", client.ordinal)
    }
    if context.keepsTime { context.spans[client][last].end = latestBegin }
  }

  @inlinable
  func isWaiting(_ client: Client) -> Bool {
    switch accesses[client].last {
    case .reading, .writing: true
    default: false
    }
  }

  /// Whether the read that a client has begun tells no more than what it did before.
  @inlinable
  func isRepeated(_ key: Key, _ value: Value, by client: Client) -> Bool {
    let session = accesses[client]
    if session.count == 1 { return value == context.initial }
    switch session[session.lastIndex - 1] {
    case .read(let last, let known): return last == key && known == value
    default: return false
    }
  }

  @inlinable
  var latestBegin: UInt8 {
    var latest: UInt8 = 1
    for session in Client.allValues {
      for span in context.spans[session] where span.begin > latest { latest = span.begin }
    }
    return latest
  }

  /// The clock goes on only if an operation has ended since it last did.
  @inlinable
  var nextBegin: UInt8 {
    let latest = latestBegin
    return Client.allValues.contains { context.spans[$0].contains { $0.end == latest } } ? latest + 1 : latest
  }
}

extension Sessions {
  /// Whether what happened so far satisfies a model.
  @inlinable
  public func satisfies(_ model: ConsistencyModel) -> Bool {
    switch model {
    case .linearizable, .regular, .safe: checkTime()
    default: break
    }
    return operations.satisfy(model)
  }

  /// Whether these guarantees can have held together. That says more than each on its own.
  @inlinable
  public func satisfies(_ guarantees: Subset<SessionGuarantee>) -> Bool { operations.satisfy(guarantees) }

  /// Whether each read can have returned one of the last values of its key. 1 is linearizability.
  @inlinable
  public func isStale(byAtMost versions: Int) -> Bool {
    checkTime()
    return operations.areStale(byAtMost: versions)
  }

  @inlinable
  func checkTime() {
    if !context.keepsTime {
      specificationFailure("this consistency model needs sessions that keep the time: keepsTime: true")
    }
  }

  @inlinable
  var operations: Accesses {
    var operations = Accesses()
    for client in Client.allValues {
      for (position, access) in accesses[client].enumerated() {
        let (key, value, isWrite, hasEnded, isFinal): (Key, Value, Bool, Bool, Bool)
        switch access {
        case .reading: continue
        case .writing(let k, let v): (key, value, isWrite, hasEnded, isFinal) = (k, v, true, false, false)
        case .write(let k, let v): (key, value, isWrite, hasEnded, isFinal) = (k, v, true, true, false)
        case .read(let k, let v): (key, value, isWrite, hasEnded, isFinal) = (k, v, false, true, false)
        case .finalRead(let k, let v): (key, value, isWrite, hasEnded, isFinal) = (k, v, false, true, true)
        }
        operations.append(
          Accesses.Entry(
            client: client.ordinal, key: key.ordinal, value: value.ordinal, isWrite: isWrite, hasEnded: hasEnded,
            isFinal: isFinal, span: context.keepsTime ? context.spans[client][position + 1] : Accesses.Span()),
          initial: context.initial.ordinal)
      }
    }
    return operations
  }
}

/// Traces show the operations of each client.
extension Sessions: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    let context = try Layout.Field("context", \Self.context)
    let accesses = Layout.Field(
      name: "accesses", offset: MemoryLayout<Self>.offset(of: \.accesses)!, layout: try layoutOfAccesses())
    return Layout(Self.self, .hidden(context, behind: accesses))
  }

  private static func layoutOfAccesses() throws(LayoutError) -> Layout {
    let layout = try Map<Client, clients, Log<length, Access>>.layout()
    #if DEBUG && !OPTIMIZED
      // An unoptimised library copies an `Access` case by case, and leaves the rest of its bytes undefined.
      if case .map(let keys, var log) = layout.kind, case .list(var list) = log.kind {
        var cleared = layout
        list.needsClearing = true
        log.kind = .list(list)
        cleared.kind = .map(keys: keys, value: log)
        return cleared
      }
    #endif
    return layout
  }
}

extension ID {
  /// Sessions of these clients, with up to `length` operations each.
  public typealias Sessions<let length: Int, Key: Finite, Value: Finite> = DistCheckLanguage.Sessions<
    Self, size, length, Key, Value
  >
}

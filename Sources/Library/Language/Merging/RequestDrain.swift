import DistCheckKernel
import DistCheckRuntime

/// The late requests that a search serves as soon as it can, because serving them never changes anything.
///
/// This handles requests that `LateRequests` cannot drop: those with a counter, those on a closed FIFO connection, and
/// those that can use up a fault budget. Serving is a real step, and `MergeMonitor` looks for the deadlocks that a
/// smaller budget could cause.
///
/// Serving a request early is correct only if the request would also have had no effect in any later state. The search
/// tests this in every state, using *trial requests*: it puts a request of the same kind in flight, and runs every
/// server on that request to check that nothing changes. The trial requests cover every target, and every value for the
/// identities in the request. If the request has a counter, the trial requests cover zero, the value of each counter in
/// the state, a value between each pair of neighbouring values, and a value above them all.
///
/// When the search serves a late request at once, it need not also explore losing or duplicating that request. Those
/// steps would only use up more of the fault budget, so the state in which the request has been served covers their
/// results.
///
/// On a `.fifo` transport, the search serves a late request at once only if its connection is closed and it is the last
/// request on that connection. Any other request may have later requests queued behind it, now or in the future. Those
/// requests have to wait while it is in flight, so serving it early could change when they can be served.
final class RequestDrain {
  /// A `RequestShape`, in memory that workers can read without reference counting.
  struct Entry {
    let service: MergedService
    let bodies: UnsafeBufferPointer<UnsafeBufferPointer<UInt8>>
    /// The significant bits of a body, apart from its counter.
    let mask: UnsafeBufferPointer<UInt8>
    let counter: Int?
    let addressCount: Int
    /// The channel's `drainableMarks`.
    let marks: UInt8
    /// The servers that are not faults.
    let servers: UnsafeBufferPointer<Server>
    /// All servers, as raw actions that neither apply the fault budget nor renumber counters.
    let rawServers: UnsafeBufferPointer<(action: Int, expand: Closure)>

    func matches(_ request: UnsafePointer<UInt8>) -> Bool {
      request[service.requests.marks] & marks == marks
        && bodies.contains { body in body.indices.allSatisfy { (request[$0] ^ body[$0]) & mask[$0] == 0 } }
    }
  }

  struct Server {
    let action: Int
    let expand: Closure
    let messageOffset: (UnsafeRawPointer, Int) -> Int?
  }

  private struct Arguments {
    let drain: Unmanaged<RequestDrain>
    let state: UnsafeRawPointer
    let before: UnsafeMutableRawPointer
    let after: UnsafeMutableRawPointer
  }

  let entries: UnsafeBufferPointer<Entry>
  /// For each action, whether it has accepted a trial request. Threads never clear these flags.
  let hasTakenProbe: UnsafeMutableBufferPointer<Bool>
  private let shapes: [RequestShape]
  /// For each request shape, whether a trial request has had an effect. Threads never clear these flags.
  private let hasEffect: UnsafeMutableBufferPointer<Bool>
  private let counters: UnsafeBufferPointer<Normalizer.CounterSite>
  private let limit: RequestProbeLimit
  private let packing: Packing
  private let stateSize: Int

  init(
    _ shapes: [RequestShape], _ rules: MergeRules, _ services: UnsafeBufferPointer<MergedService>,
    _ normalizer: UnsafePointer<Normalizer>?
  ) {
    self.shapes = shapes
    entries = .init(lasting: shapes.map { Entry($0, services, rules) })
    hasTakenProbe = .copy(of: rules.system.actions.map { _ in false })
    hasEffect = .copy(of: shapes.map { _ in false })
    counters = .init(lasting: normalizer.map { Array($0.pointee.counters.joined()) } ?? [])
    limit = RequestProbeLimit(probesPerState: shapes.reduce(0) { $0 + $1.cost })
    packing = rules.system.packing
    stateSize = 8 * rules.system.layout.words
  }

  var refutedShapes: [RequestShape] { zip(shapes, hasEffect).filter(\.1).map(\.0) }

  /// Raises a signal if any of the requests would change this state, had it stayed in flight.
  func check(_ state: UnsafeRawPointer) {
    let isInTime = withScratch(stateSize) { before in
      withScratch(stateSize) { after in
        var arguments = Arguments(drain: .passUnretained(self), state: state, before: before, after: after)
        return limit.run(
          { address in
            let own = address!.load(as: Arguments.self)
            own.drain._withUnsafeGuaranteedRef { $0.runProbes(own.state, own.before, own.after) }
          }, &arguments)
      }
    }
    if !isInTime { raiseSignal(.slowProbe) }
  }

  private func runProbes(_ state: UnsafeRawPointer, _ before: UnsafeMutableRawPointer, _ after: UnsafeMutableRawPointer)
  {
    for (index, entry) in entries.enumerated() {
      before.copyMemory(from: state, byteCount: stateSize)
      packing.clearUnusedPayloads(before.assumingMemoryBound(to: UInt64.self))
      // A raw server does not write the fault counts of its successor.
      after.copyMemory(from: before, byteCount: stateSize)

      let highest = entry.counter == nil ? 0 : spreadCounters(of: state, in: before)
      if highest < firstFreshCounter && isInert(entry, upTo: highest, before, after) { continue }

      hasEffect[index] = true
      raiseSignal(.objection)
    }
  }

  /// Doubles every counter, to leave gaps for a request's counter, which can lie between any two counters of the state.
  ///
  /// - Returns: A value above all counters.
  private func spreadCounters(of state: UnsafeRawPointer, in copy: UnsafeMutableRawPointer) -> Int {
    var highest = 0
    for site in counters {
      let value = 2 * site.value(in: state)
      if value != 0 { copy.storeBytes(of: UInt8(truncatingIfNeeded: value), toByteOffset: site.offset, as: UInt8.self) }
      highest = max(highest, value)
    }
    return highest + 1
  }

  /// Whether no request of this shape has any effect. It puts each request in flight on its own, and runs every server
  /// on it.
  private func isInert(
    _ entry: Entry, upTo highest: Int, _ before: UnsafeMutableRawPointer, _ after: UnsafeMutableRawPointer
  ) -> Bool {
    let list = entry.service.requests
    let request = list.request(0, in: before)
    request.update(repeating: 0, count: max(1, list.count(in: before)) * list.stride)
    request[list.marks] = RequestList.lateMark
    before.storeBytes(of: 1, toByteOffset: list.countOffset, as: UInt16.self)

    for body in entry.bodies {
      for byte in body.indices { request[byte] = body[byte] }
      for address in 0..<entry.addressCount {
        request[list.bodySize] = UInt8(address)
        for value in 0...highest {
          if let counter = entry.counter { request[counter] = UInt8(value) }
          guard serversChangeNothing(entry, before, after) else { return false }
        }
      }
    }
    return true
  }

  private func serversChangeNothing(_ entry: Entry, _ before: UnsafeRawPointer, _ after: UnsafeMutableRawPointer)
    -> Bool
  {
    for (action, server) in entry.rawServers {
      var ordinal = server.firstEnabled(in: before, from: 0)
      if ordinal >= 0 && !hasTakenProbe[action] { hasTakenProbe[action] = true }

      while ordinal >= 0 {
        _ = server.take(ordinal, from: before, into: after, stride: stateSize)
        packing.clearUnusedPayloads(after.assumingMemoryBound(to: UInt64.self))
        guard entry.service.changesOnlyRequests(from: before, to: after) else { return false }
        ordinal = server.firstEnabled(in: before, from: ordinal + 1)
      }
    }
    return true
  }
}

extension RequestDrain.Entry {
  fileprivate init(_ shape: RequestShape, _ services: UnsafeBufferPointer<MergedService>, _ rules: MergeRules) {
    let index = rules.channels.firstIndex { $0.number == shape.service }!
    let channel = rules.channels[index]
    let actions = rules.programs.servers[channel.service.site.offset, default: []]
    let regular = actions.filter { !rules.system.actions[$0].isAlwaysFault }.compactMap { action in
      rules.system.actions[action].messageOffset.map {
        RequestDrain.Server(action: action, expand: rules.unnumbered(action), messageOffset: $0)
      }
    }

    service = services[index]
    bodies = .init(lasting: shape.bodies.map { UnsafeBufferPointer(lasting: $0) })
    mask = .init(lasting: shape.mask)
    counter = shape.counter
    addressCount = shape.addressCount
    marks = channel.drainableMarks
    servers = .init(lasting: regular)
    rawServers = .init(lasting: actions.map { (action: $0, expand: Closure(of: rules.programs.actions[$0].expand)) })
  }
}

/// Looks for a cycle among the orders that values, versions and conditions force on every sequential order.
///
/// An operation *finds* the result of a put if only that put can have written its value or its version. Each put has
/// two nodes: the put itself, and the moment at which its result is replaced. The check takes O(n log n) time.
struct VersionOrder {
  /// The reason for an edge. A reason that is not negative is an operation, whose process saw two puts in this order.
  private enum Reason: Int32 { case process = -1, found = -2, replaced = -3, refused = -4 }

  private let objects: ObjectHistory
  private var edges: [PrecedenceGraph.Edge] = []
  /// Whether each operation has certainly taken effect.
  private var isCertain: [Bool]
  private var evidence: [Int32]
  /// The put whose result each operation found, or -1.
  private var sources: [Int32]
  /// The previous operation of the same process that found or wrote the result of a put on the same key, or -1.
  private var previous: [Int32]
  private var nodeCount: Int32

  init(_ objects: ObjectHistory) {
    self.objects = objects
    isCertain = Array(repeating: false, count: objects.operations.count)
    evidence = Array(repeating: -1, count: objects.operations.count)
    sources = evidence
    previous = evidence
    nodeCount = Int32(2 * objects.operations.count)
    for part in objects.parts() {
      var key = KeyHistory(part, of: objects)
      key.resolve()
      add(key)
    }

    var latest: [Int32: Int32] = [:]
    for (index, operation) in objects.operations.enumerated() where isCertain[index] {
      if let last = latest.updateValue(Int32(index), forKey: operation.span.process) {
        add(last, Int32(index), .process)
      }
    }
  }

  private func end(of put: Int32) -> Int32 { put + Int32(objects.operations.count) }

  private mutating func add(_ from: Int32, _ to: Int32, _ reason: Reason) {
    edges.append(PrecedenceGraph.Edge(from: from, to: to, reason: reason.rawValue))
  }

  private mutating func add(_ key: KeyHistory) {
    let writers = key.writers()
    let certain = key.entries.filter(\.interval.isRequired)
    let initialEnd = nodeCount
    nodeCount += 1

    // Unless they can restart, numbers identify their puts, and order them.
    var creators: [Int: Int32] = [:]
    if key.rules.kind != .opaque, !key.mayRestart {
      for entry in certain {
        if let version = entry.request.version, creators[version] == nil { creators[version] = entry.index }
      }
      let puts = creators.sorted { $0.key < $1.key }.map(\.value)
      for (one, other) in zip(puts, puts.dropFirst()) { add(end(of: one), other, .replaced) }
    }

    // The put whose result each process has found or written last, and the operation that did so.
    var latest: [Int32: (put: Int32, by: Int32)] = [:]
    for entry in certain {
      let index = entry.index
      let request = entry.request
      isCertain[Int(index)] = true
      evidence[Int(index)] = entry.evidence
      let process = objects.operations[Int(index)].span.process
      previous[Int(index)] = latest[process]?.by ?? -1
      func see(_ put: Int32) {
        guard let last = latest.updateValue((put, index), forKey: process), last.put != put else { return }
        edges.append(PrecedenceGraph.Edge(from: end(of: last.put), to: put, reason: index))
      }

      let writer = writers[request.observed] ?? KeyHistory.severalWriters
      let byValue = writer >= 0 && key.entries[writer].interval.isRequired ? key.entries[writer].index : nil
      let source = byValue ?? request.expectedVersion.flatMap { creators[$0] }
      guard !request.isRefused else {
        // The process has seen the put that meets its only condition, so that put must have been replaced by now.
        if let source, source == latest[process]?.put, request.expected == Names.unknown || request.condition == nil {
          add(end(of: source), index, .refused)
        }
        continue
      }

      if let source {
        sources[Int(index)] = source
        see(source)
        add(source, index, .found)
        add(request.isReadOnly ? index : end(of: source), request.isReadOnly ? end(of: source) : index, .replaced)
      } else if writer == KeyHistory.initialWriter, request.isReadOnly {
        add(index, initialEnd, .replaced)
      }

      guard !request.isReadOnly else { continue }
      if source == nil { see(index) } else { latest[process] = (index, index) }
      add(initialEnd, index, .replaced)
      add(index, end(of: index), .replaced)
    }
  }

  func violation() -> Violation? {
    let graph = PrecedenceGraph(count: Int(nodeCount), edges: edges)
    guard graph.topologicalOrder().count < nodeCount, let cycle = graph.shortCycle() else { return nil }

    var violation = Violation(core: [], summary: SequentialCheck.summary)
    var shown: [Int] = []
    var lastReason: Int32?
    for (position, first) in cycle.enumerated() where first.from < objects.operations.count {
      // An edge to the end of a put is shown together with the edge that leaves it.
      let last = first.to < objects.operations.count ? first : cycle[(position + 1) % cycle.count]
      defer { lastReason = last.reason }
      if last.reason == lastReason, [.process, .replaced].contains(Reason(rawValue: last.reason)) {
        violation.edges[violation.edges.count - 1].to = Int(last.to)
        continue
      }
      let witness = Int(last.reason == Reason.refused.rawValue ? last.to : last.reason)
      if witness >= 0 { shown += [witness, Int(previous[witness])] }
      violation.edges.append(Violation.Edge(from: Int(first.from), to: Int(last.to), reason: explanation(of: last)))
    }

    shown += violation.edges.flatMap { [$0.from, $0.to] }
    shown += shown.map { Int(sources[$0]) }.filter { $0 >= 0 }
    violation.core = Set(shown + shown.map { Int(evidence[$0]) }).subtracting([-1]).sorted()
    return violation
  }

  private func explanation(of edge: PrecedenceGraph.Edge) -> String {
    let history = objects.history
    switch Reason(rawValue: edge.reason) {
    case .process: return "\(history.process(Int(edge.from))) issued them in this order"
    case .found: return "the second found the result of the first"
    case .replaced: return "the second wrote a later value than the first found or wrote"
    case .refused: return "the second was refused, so the value that the first found or wrote had been replaced"
    case nil:
      let witnesses = [previous[Int(edge.reason)], edge.reason].map { history.label(Int($0)) }
      return "\(history.process(Int(edge.reason))) saw their values in this order, in \(enumerated(witnesses))"
    }
  }
}

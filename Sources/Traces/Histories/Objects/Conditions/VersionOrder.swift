/// Looks for a cycle among the orders that values, versions and conditions force on every sequential order.
///
/// An operation *finds* the result of a put if only that put can have written its value or its version. Each put has
/// two nodes: the put itself, and the moment at which its result is replaced. The check takes O(n log n) time.
struct VersionOrder {
  private enum Reason: Int32 { case process, found, replaced }

  private let objects: ObjectHistory
  private var edges: [PrecedenceGraph.Edge] = []
  /// Whether each operation has certainly taken effect.
  private var isCertain: [Bool]
  private var evidence: [Int32]
  /// The put whose result each operation found, or -1.
  private var sources: [Int32]
  private var nodeCount: Int32

  init(_ objects: ObjectHistory) {
    self.objects = objects
    isCertain = Array(repeating: false, count: objects.operations.count)
    evidence = Array(repeating: -1, count: objects.operations.count)
    sources = evidence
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

    // The put whose result each process has seen or written last.
    var latest: [Int32: Int32] = [:]
    for entry in certain {
      let index = entry.index
      let request = entry.request
      isCertain[Int(index)] = true
      evidence[Int(index)] = entry.evidence
      guard !request.isRefused else { continue }
      let process = objects.operations[Int(index)].span.process
      func see(_ put: Int32) {
        if let last = latest.updateValue(put, forKey: process), last != put { add(end(of: last), put, .replaced) }
      }

      let writer = writers[request.observed] ?? KeyHistory.severalWriters
      let byValue = writer >= 0 && key.entries[writer].interval.isRequired ? key.entries[writer].index : nil
      if let source = byValue ?? request.expectedVersion.flatMap({ creators[$0] }) {
        sources[Int(index)] = source
        see(source)
        add(source, index, .found)
        if request.isReadOnly { add(index, end(of: source), .replaced) } else { add(end(of: source), index, .replaced) }
      } else if writer == KeyHistory.initialWriter, request.isReadOnly {
        add(index, initialEnd, .replaced)
      }

      guard !request.isReadOnly else { continue }
      see(index)
      add(initialEnd, index, .replaced)
      add(index, end(of: index), .replaced)
    }
  }

  func violation() -> Violation? {
    let graph = PrecedenceGraph(count: Int(nodeCount), edges: edges)
    guard graph.topologicalOrder().count < nodeCount, let cycle = graph.shortCycle() else { return nil }
    let history = objects.history

    var violation = Violation(core: [], summary: SequentialCheck.summary)
    let steps = cycle.filter { $0.from < history.count }
    var last: Reason?
    for (step, next) in zip(steps, steps.dropFirst() + steps.prefix(1)) {
      let from = Int(step.from)
      let to = Int(next.from)
      let reason = Reason(rawValue: step.reason)
      defer { last = reason }
      // A run of steps that have the same reason is shown as one edge.
      if reason == last, reason != .found {
        violation.edges[violation.edges.count - 1].to = to
        continue
      }
      let text =
        switch reason {
        case .process: "\(history.process(from)) issued them in this order"
        case .found: "the second found the result of the first"
        default: "the second wrote a later value than the first found or wrote"
        }
      violation.edges.append(Violation.Edge(from: from, to: to, reason: text))
    }

    let ends = violation.edges.flatMap { [$0.from, $0.to] }
    let puts = ends + ends.map { Int(sources[$0]) }.filter { $0 >= 0 }
    violation.core = Set(puts + puts.map { Int(evidence[$0]) }).subtracting([-1]).sorted()
    return violation
  }
}

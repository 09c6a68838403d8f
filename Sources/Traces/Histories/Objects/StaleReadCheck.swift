/// Decides the models that ignore real time for a long register history with few stale reads, from short excerpts.
///
/// The check relies on two facts about histories with unique values:
/// - Leaving out reads, or writes together with their reads, never creates a violation. So an excerpt that violates a
///   model shows that the history does.
/// - Outside the windows around its stale reads, a ``NearLinearization`` is a valid order for every model. So a model
///   holds if it holds in each window, and leaves there the values that later operations read.
struct StaleReadCheck {
  static let models: Set<String> = ["sequential", "causal-memory", "causal-convergence", "causal", "processor", "pram"]
  /// The shortest history for this check. Shorter histories are checked as a whole quickly enough.
  static let fewestAccesses: Int = 1000

  /// The number of stale reads, or of their processes, that get an excerpt of their own.
  private static let maxExcerpts: Int = 8
  /// In a window, each process may have to see the writes of all others, which takes quadratic time.
  private static let maxProcesses: Int = 200

  private let objects: ObjectHistory
  private let order: NearLinearization
  private let staleReads: [NearLinearization.StaleRead]
  /// For each write, the position of its last read, or -1.
  private var lastReads: [Int]
  private var accesses: RegisterAccesses { order.accesses }

  /// The number of accesses on each side of a stale read that its first window has.
  var margin: Int = 16
  /// The size of a window above which weaker models are checked first.
  var largeWindow: Int = 1000
  /// The total size of the windows above which the check gives up.
  var maxTotal: Int

  init(_ objects: ObjectHistory, _ order: NearLinearization) {
    let accesses = order.accesses
    self.objects = objects
    self.order = order
    staleReads = order.staleReads
    maxTotal = accesses.count / 2
    lastReads = Array(repeating: -1, count: accesses.count)
    for (position, access) in order.order.enumerated() where !accesses.isWrite[Int(access)] {
      if case let source = Int(accesses.sources[Int(access)]), source >= 0 { lastReads[source] = position }
    }
  }

  /// The verdict for a long history, or nil if the whole history has to be checked.
  static func verdict(for model: String, _ objects: ObjectHistory, _ accesses: RegisterAccesses, isStopped: () -> Bool)
    -> Verdict?
  {
    guard models.contains(model), accesses.count >= fewestAccesses, var order = NearLinearization(accesses) else {
      return nil
    }
    order.moveStaleReadsBack()
    return StaleReadCheck(objects, order).verdict(for: model, isStopped: isStopped)
  }

  func verdict(for model: String, isStopped: () -> Bool) -> Verdict? {
    var hasTriedWeakerModels = false
    for margin in sequence(first: margin, next: { 4 * $0 + 1 }) {
      let windows = windows(margin: margin)
      let total = windows.reduce(0) { $0 + $1.count }
      if !hasTriedWeakerModels, total > maxTotal || windows.contains(where: { $0.count > largeWindow }) {
        hasTriedWeakerModels = true
        if let verdict = verdictFromWeakerModels(for: model, isStopped) { return verdict }
      }
      guard total <= maxTotal else { return nil }

      var isSettled = true
      for window in windows {
        guard let closed = closedHistory(of: window, isSeenByAll: model == "processor") else { return nil }
        guard let isViolated = RegisterCheck(closed, model: model).finding(isStopped: isStopped).isViolated else {
          return .unknown(Verdict.noTime)
        }
        guard isViolated else { continue }
        let verdict = verdict(for: model, among: order.order[window].map { Int($0) }, isStopped)
        guard verdict.isHolding else { return verdict }
        isSettled = false
      }
      if isSettled { return .holds }
    }
    return nil
  }

  /// The indices in the history of some accesses, and of the writes that they read.
  private func excerpt(of some: [Int]) -> [Int] {
    let sources = some.filter { !accesses.isWrite[$0] }.map { Int(accesses.sources[$0]) }.filter { $0 >= 0 }
    return Set(some + sources).map { accesses.historyIndex(Int32($0)) }.sorted()
  }

  private func verdict(for model: String, among some: [Int], _ isStopped: () -> Bool) -> Verdict {
    RegisterCheck(objects, model: model, among: excerpt(of: some)).ownVerdict(isStopped: isStopped)
  }

  /// The operations around the first stale reads, as a history.
  var surroundings: ObjectHistory? {
    let windows = windows(margin: margin).prefix(Self.maxExcerpts)
    var history = objects.history
    history.select(excerpt(of: windows.flatMap { order.order[$0] }.map { Int($0) }))
    return ObjectHistory(history)
  }

  // MARK: Windows

  /// Disjoint ranges of positions. Each stale read is in one of them, together with all the writes that it missed.
  private func windows(margin: Int) -> [Range<Int>] {
    var windows: [Range<Int>] = []
    for read in staleReads {
      var start = max(0, read.overwrite - margin)
      while let last = windows.last, last.upperBound > start { start = min(start, windows.removeLast().lowerBound) }
      windows.append(start..<min(accesses.count, order.positions[read.access] + margin + 1))
    }
    return windows
  }

  /// A window as a history of its own. The values at its start are the initial values.
  ///
  /// At the end, each process sets a flag. The processes with stale reads then read all flags, and the values that
  /// later operations need, so those values have to be the last ones in their orders.
  ///
  /// - Parameter isSeenByAll: Whether the other processes need new orders too, because all orders have to agree.
  private func closedHistory(of window: Range<Int>, isSeenByAll: Bool) -> ObjectHistory? {
    var operations: [RecordedHistory.Operation] = []
    func add(_ process: Int32, _ key: Int32, writes: Bool, _ value: Int32) {
      let time = Int32(2 * operations.count)
      let span = RecordedHistory.Span(process: process, begin: time, end: time + 1, outcome: .ok, line: 0)
      operations.append(.init(span: span, key: key, call: writes ? .write(value) : .read, result: value))
    }

    var lastWrites: [Int32: Int32] = [:]
    for access in order.order[window] {
      let index = Int(access)
      let write = accesses.isWrite[index] ? access : accesses.sources[index]
      let isInitial = write < 0 || order.positions[Int(write)] < window.lowerBound
      add(accesses.processes[index], accesses.keys[index], writes: write == access, isInitial ? Names.none : write)
      if write == access { lastWrites[accesses.keys[index]] = write }
    }

    let processes = Set(operations.map(\.span.process)).sorted()
    guard processes.count <= Self.maxProcesses else { return nil }
    let first = staleReads.partitionIndex { order.positions[$0.access] >= window.lowerBound }
    let stale = staleReads[first...].prefix { order.positions[$0.access] < window.upperBound }
    let watchers = isSeenByAll ? processes : Set(stale.map { accesses.processes[$0.access] }).sorted()
    let needed = lastWrites.filter { lastReads[Int($0.value)] >= window.upperBound }.sorted { $0.key < $1.key }

    let flags = Int32(accesses.keyCount)
    for process in processes { add(process, flags + process, writes: true, 0) }
    for watcher in watchers where !needed.isEmpty {
      for process in processes { add(watcher, flags + process, writes: false, 0) }
      for (key, write) in needed { add(watcher, key, writes: false, write) }
    }
    return ObjectHistory(RecordedHistory(.register, .operations(operations)))
  }

  // MARK: Reads of very old values

  /// Checks the models that the given one implies, and that can be decided without a window.
  private func verdictFromWeakerModels(for model: String, _ isStopped: () -> Bool) -> Verdict? {
    func implies(_ weaker: String) -> Bool {
      Lattice.objects.implies(ConsistencyModel(model), ConsistencyModel(weaker))
    }

    if implies("causal") {
      for read in staleReads.prefix(Self.maxExcerpts) {
        guard let path = order.causalPath(to: read.access) else { continue }
        let verdict = verdict(for: "causal", among: path, isStopped)
        return verdict.isHolding ? .unknown(CheapCheck.bug) : verdict
      }
      if model == "causal", staleReads.count <= Self.maxExcerpts { return .holds }
    }
    if implies("cache"), case let verdict = RegisterCheck(objects, model: "cache").verdict(isStopped: isStopped),
      verdict.violation != nil
    {
      return verdict
    }

    guard implies("pram") else { return nil }
    let processes = Set(staleReads.map { accesses.processes[$0.access] }).sorted()
    for process in processes.prefix(Self.maxExcerpts) {
      let verdict = verdict(for: "pram", among: view(of: process), isStopped)
      if !verdict.isHolding { return verdict }
    }
    guard processes.count <= Self.maxExcerpts else { return nil }
    return model == "pram" || model == "causal-memory" && processes.allSatisfy(order.hasCausalView) ? .holds : nil
  }

  /// All that PRAM requires a process to order: its own accesses, and the writes of the processes that it reads from.
  /// Other writes can come last.
  private func view(of process: Int32) -> [Int] {
    let own = accesses.byProcess[Int(process)].map { Int($0) }
    let sources = own.filter { !accesses.isWrite[$0] }.map { Int(accesses.sources[$0]) }.filter { $0 >= 0 }
    let writers = Set(sources.map { accesses.processes[$0] })
    return own + writers.flatMap { accesses.byProcess[Int($0)] }.map { Int($0) }.filter { accesses.isWrite[$0] }
  }
}

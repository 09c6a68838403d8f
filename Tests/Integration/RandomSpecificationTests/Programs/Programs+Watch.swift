extension Programs.State {
  /// The store's contents before its last `count` changes.
  fileprivate func snapshot(before count: Int) -> Programs.Snapshot {
    var result = entries.prefix(2).map(\.withoutLease)
    for change in changes.suffix(count).reversed() { result[change.key] = change.old }
    return Programs.Snapshot(entries: result, revision: changes.dropLast(count).last?.revision ?? compacted)
  }
}

/// Computes the steps of a `Watch`.
extension Programs.Interpreter {
  func addWatch(_ name: String, event: [Programs.Effect], listed: [Programs.Effect], _ start: Evaluation) {
    var start = start
    let cache = start.reading(Programs.Local.cache).cache
    let store = start.state
    usage.note(start, thread: start.thread, isTaken: false)

    func step(_ suffix: String, _ texts: [String] = [], fault: Programs.Fault? = nil, _ run: (inout Evaluation) -> Void)
    {
      var evaluation = start
      run(&evaluation)
      finish(name + suffix, texts, start.thread, evaluation, fault: fault)
    }

    if let list = cache.list {
      step(": listed") {
        $0.process.cache = Programs.Cache(content: list, isSynced: true, isWatching: true)
        $0.arguments = [cache.content.entries[0].value, cache.content.count, cache.content.revision]
        $0.run(listed)
      }
    } else if !cache.isWatching {
      step(": list") { $0.process.cache.list = store.snapshot(before: 0) }
      for count in (1...).prefix(store.changes.count) where design.features.contains(.staleReads) {
        step(": stale list", ["\(count)"], fault: .staleRead) { $0.process.cache.list = store.snapshot(before: count) }
      }
    } else if cache.content.revision < store.compacted {
      step(": too far behind") { $0.process.cache.isWatching = false }
    } else if let change = store.changes.first(where: { $0.revision > cache.content.revision }) {
      goals.insert(.watchEvent)
      step("") {
        $0.process.cache.content.entries[change.key] = change.entry
        $0.process.cache.content.revision = change.revision
        $0.arguments = [change.value, (change.old.value + change.key) % 3, change.revision]
        $0.run(event)
      }
      step(": compacted", fault: .compaction) { $0.process.cache.isWatching = false }
    }
  }
}

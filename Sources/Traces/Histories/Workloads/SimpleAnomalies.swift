/// Finds anomalies in the counter, unique-id and echo workloads.
struct SimpleAnomalies {
  let objects: ObjectHistory

  /// Checks that each read includes all adds that had ended when it began. It may also include any that overlap it or
  /// have an unknown outcome.
  func counterAnomalies(isStopped: () -> Bool) -> AnomalyList {
    let history = objects.history
    /// Running totals of the negative and the positive increments. They are kept once for started operations and once
    /// for completed ones.
    struct Sums {
      var negativeBegun: Int128 = 0
      var positiveBegun: Int128 = 0
      var negativeEnded: Int128 = 0
      var positiveEnded: Int128 = 0
    }

    let operations = objects.operations
    var events: [(moment: Int32, index: Int, isEnd: Bool)] = []
    for (index, operation) in operations.enumerated() where operation.span.outcome != .failed {
      events.append((operation.span.begin, index, false))
      if operation.span.outcome == .ok { events.append((operation.span.end, index, true)) }
    }

    var sums = [Sums](repeating: Sums(), count: objects.keyCount)
    var atBeginning: [Int: Sums] = [:]
    var list = AnomalyList()
    var hasReads = false
    for (_, index, isEnd) in events.sorted(by: { $0.moment < $1.moment }) {
      let key = Int(operations[index].key)
      if case .increment(let amount) = operations[index].call {
        let sum: WritableKeyPath<Sums, Int128> =
          if isEnd {
            amount < 0 ? \.negativeEnded : \.positiveEnded
          } else {
            amount < 0 ? \.negativeBegun : \.positiveBegun
          }
        sums[key][keyPath: sum] += Int128(amount)
      } else if !isEnd {
        atBeginning[index] = sums[key]
      } else if let before = atBeginning.removeValue(forKey: index) {
        hasReads = true
        let least = Int128(history.initialCount) + before.positiveEnded + sums[key].negativeBegun
        let most = Int128(history.initialCount) + before.negativeEnded + sums[key].positiveBegun
        let found = history.names[operations[index].result]
        if let value = Int128(found), least...most ~= value { continue }
        list.add("out-of-bounds", witness: history.label(index), forbiddenBy: ["counter-bounds"]) {
          let bounds = least == most ? "only \(least)" : "\(least) to \(most)"
          return Violation(
            core: [index],
            summary: "\(history.label(index)) returned \(found), but the counter's updates allow \(bounds)")
        }
      }
    }

    if !hasReads { list.showsNothing(because: "the counter was never read") }
    addFinalReads(to: &list, isStopped)
    return list
  }

  /// Checks that each final read includes all adds that had ended when it began, and each other add either wholly or
  /// not at all.
  private func addFinalReads(to list: inout AnomalyList, _ isStopped: () -> Bool) {
    let history = objects.history
    let operations = objects.operations
    let adds = Dictionary(grouping: operations.filter { $0.call != .read && $0.span.outcome != .failed }, by: \.key)
    var known: [[Int128]: Bool?] = [:]
    for (index, read) in operations.enumerated()
    where read.call == .read && read.span.isFinal && read.span.outcome == .ok {
      guard !isStopped() else { return list.stop() }
      var sum = Int128(history.initialCount)
      var doubtful: [Int128] = []
      for add in adds[read.key] ?? [] where add.span.begin < read.span.end {
        if add.span.end < read.span.begin {
          sum += Int128(Effect(add).amount)
        } else {
          doubtful.append(Int128(Effect(add).amount))
        }
      }

      let found = history.names[read.result]
      let isPossible: Bool? =
        Int128(found).map { total in
          let answer = known[doubtful + [total - sum]] ?? Self.isSum(total - sum, ofSome: doubtful, isStopped)
          known[doubtful + [total - sum]] = .some(answer)
          return answer
        } ?? false
      switch isPossible {
      case true?: break
      case nil where isStopped(): return list.stop()
      case nil: list.undecided["eventual"] = "the adds with unknown outcome have too many possible sums to check"
      case false?:
        list.add("diverged", witness: history.label(index), forbiddenBy: ["eventual"]) {
          let rest =
            doubtful.isEmpty
            ? ""
            : "; no subset of the \(counted(doubtful.count, "concurrent or unconfirmed add")) makes up the difference"
          return Violation(
            core: [index],
            summary: "the final read \(history.label(index)) returned \(found), but the adds sum to \(sum)\(rest)")
        }
      }
    }
  }

  /// Solves subset sum, keeping the reachable sums as ranges. Returns nil if there are too many.
  private static func isSum(_ wanted: Int128, ofSome amounts: [Int128], _ isStopped: () -> Bool) -> Bool? {
    var sums: [ClosedRange<Int128>] = [0...0]
    var work: Int = 0
    if wanted == amounts.reduce(0, +) { return true }
    var gain = amounts.reduce(0) { $0 + max(0, $1) }
    var loss = amounts.reduce(0) { $0 + min(0, $1) }
    for amount in amounts.sorted(by: { $0.magnitude < $1.magnitude }) where !sums.contains(where: { $0 ~= wanted }) {
      sums.removeAll { $0.lowerBound + loss > wanted || $0.upperBound + gain < wanted }
      if amount < 0 { loss -= amount } else { gain -= amount }
      work += sums.count
      guard work < 2_000_000, !isStopped() else { return nil }
      let all = sums + sums.map { $0.lowerBound + amount...$0.upperBound + amount }
      sums = all.sorted { $0.lowerBound < $1.lowerBound }.reduce(into: []) { merged, range in
        guard let last = merged.last, last.upperBound + 1 >= range.lowerBound else { return merged.append(range) }
        merged[merged.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      }
    }
    return sums.contains { $0 ~= wanted }
  }

  func wrongEchoes() -> AnomalyList {
    var list = AnomalyList()
    for (index, operation) in objects.operations.enumerated() where operation.answer == 0 {
      let label = objects.history.label(index)
      list.add("wrong-echo", witness: label, forbiddenBy: ["echo"]) {
        Violation(core: [index], summary: "the reply to \(label) does not echo the request")
      }
    }
    let unanswered = objects.history.calls.count { $0.result == nil }
    if unanswered > 0 { list.notes.append("\(counted(unanswered, "request")) got no reply.") }
    return list
  }

  func duplicatedIDs() -> AnomalyList {
    let history = objects.history
    var list = AnomalyList()
    var first: [KeyedValue: Int] = [:]
    var duplicated: Set<KeyedValue> = []
    for (index, operation) in objects.operations.enumerated() where operation.span.outcome == .ok {
      let id = KeyedValue(operation.key, operation.result)
      guard let earlier = first.updateValue(index, forKey: id), duplicated.insert(id).inserted else { continue }
      list.add("duplicated", witness: history.name(of: id), forbiddenBy: ["unique-ids"]) {
        Violation(
          core: [earlier, index],
          summary: "\(history.label(earlier)) and \(history.label(index)) both returned \(history.name(of: id))")
      }
    }
    if first.isEmpty { list.gap = "no id was generated" }
    return list
  }
}

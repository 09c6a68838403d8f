/// Models in which what an operation can have known of comes before it.
extension ObjectHistory {
  /// Causal consistency, CC: each read returns a value that no write in its past has overwritten there.
  ///
  /// Bouajjani, Enea, Guerraoui and Hamza 2017; weak causal consistency of Perrin, Mostéfaoui and Jard 2016.
  /// O(operations · processes).
  func causal(_ order: inout CausalOrder) -> Finding {
    let reads = 0..<Int32(order.accesses.count)
    order.addSources(of: reads)
    guard order.close() else { return .cycle(order) }
    for read in reads where !order.accesses.isWrite[Int(read)] {
      let source = order.sources[Int(read)]
      for line in order.accesses.lines[Int(order.accesses.keys[Int(read)])] {
        guard let write = order.last(line, before: read), write != source else { continue }
        if source == RegisterAccesses.initial {
          order.add(read, write, .missed)
          return .cycle(order)
        }
        if order.isBefore(source, write) {
          order.add(write, source, .overwritten(read: read))
          return .cycle(order)
        }
      }
    }
    return .holds
  }

  /// Causal convergence, CCv: besides, there is one order of all writes, and a read returns the last of those in its past.
  ///
  /// Bouajjani et al. 2017; causal consistency of Viotti and Vukolić 2016. O(operations · processes).
  func causalConvergence(_ order: inout CausalOrder) -> Finding {
    let reads = 0..<Int32(order.accesses.count)
    order.addSources(of: reads)
    guard order.close() else { return .cycle(order) }
    for read in reads where !order.accesses.isWrite[Int(read)] {
      let source = order.sources[Int(read)]
      for line in order.accesses.lines[Int(order.accesses.keys[Int(read)])] {
        guard let write = order.last(line, before: read), write != source else { continue }
        if source == RegisterAccesses.initial {
          order.add(read, write, .missed)
        } else {
          order.add(write, source, .overwritten(read: read))
        }
      }
    }
    return order.close() ? .holds : .cycle(order)
  }

  /// Causal memory, CM: each process has an order of its operations and all writes that contains the causal order.
  ///
  /// Ahamad, Neiger, Burns, Kohli and Hutto 1995. What follows from the reads of a process is added until nothing new does,
  /// as in Bouajjani et al. 2017.
  ///
  /// - Parameter isCausal: Whether the order is to contain more than that of each process. Without it this is PRAM: Lipton
  ///   and Sandberg 1988.
  func memory(_ order: CausalOrder, isCausal: Bool, isStopped: () -> Bool) -> Finding {
    var order = order
    if isCausal {
      order.addSources(of: 0..<Int32(order.accesses.count))
      guard order.close() else { return .cycle(order) }
    }
    for process in order.accesses.byProcess {
      var own = order
      if !isCausal { own.addSources(of: process) }
      switch own.saturate(process, isStopped: isStopped) {
      case .holds: continue
      case .cycle: return .cycle(own)
      case .stopped: return .stopped
      }
    }
    return .holds
  }

  /// The same where a value can be from several writes: each process is searched on its own.
  ///
  /// - Parameters:
  ///   - order: What the orders are to contain besides.
  ///   - isSettled: Whether writes that are absent in it did not happen; else each process may see them or not.
  func searchMemory(
    _ accesses: RegisterAccesses, order: CausalOrder? = nil, isSettled: Bool = false, isStopped: () -> Bool
  ) -> SerialAnswer {
    let isAbsent = order?.isAbsent ?? []
    for process in 0..<Int32(accesses.processCount) {
      let view = (0..<Int32(accesses.count)).filter { index in
        guard accesses.isWrite[Int(index)] || accesses.processes[Int(index)] == process else { return false }
        return !isSettled || !isAbsent[Int(index)]
      }
      func isRequired(_ index: Int32) -> Bool { !isAbsent.isEmpty && !isAbsent[Int(index)] }
      let answer = serial(accesses, view, order: order, isRequired: isRequired, isStopped: isStopped)
      if answer != .possible { return answer }
    }
    return .possible
  }

  /// Tries each way to say which write each of some reads is from, until one will do.
  func anySources(
    _ accesses: RegisterAccesses, of some: [Int32]? = nil, isStopped: () -> Bool,
    _ isRight: (_ sources: [Int32], _ isAbsent: [Bool]) -> SerialAnswer
  ) -> SerialAnswer {
    var sources = accesses.sources
    let reads = (some ?? accesses.candidates.keys.sorted()).filter { accesses.candidates[$0] != nil }
    // The latest write that had begun when the read ended is the most likely one.
    let candidates = reads.map { read in
      let end = accesses.intervals[Int(read)].end
      return accesses.candidates[read]!.sorted { one, other in
        let (first, second) = (
          one < 0 ? -1 : accesses.intervals[Int(one)].begin, other < 0 ? -1 : accesses.intervals[Int(other)].begin
        )
        return (first < end ? first : -first - 2) > (second < end ? second : -second - 2)
      }
    }
    var choice = [Int](repeating: 0, count: reads.count)
    while true {
      for (slot, read) in reads.enumerated() { sources[Int(read)] = candidates[slot][choice[slot]] }
      var isAbsent = accesses.isKnown.map { !$0 }
      for (read, source) in sources.enumerated() where !accesses.isWrite[read] && source >= 0 {
        isAbsent[Int(source)] = false
      }
      let answer = isRight(sources, isAbsent)
      if answer != .impossible { return answer }
      if isStopped() { return .stopped }
      guard let slot = choice.indices.last(where: { choice[$0] + 1 < candidates[$0].count }) else {
        return .impossible
      }
      choice[slot] += 1
      for later in choice.indices.suffix(from: slot + 1) { choice[later] = 0 }
    }
  }
}

/// Why a history of registers does not satisfy a model.
extension ObjectHistory {
  /// A shortest cycle in an order, and all operations that it follows from.
  func violation(_ order: CausalOrder) -> Violation {
    let accesses = order.accesses
    guard let cycle = PrecedenceGraph(count: accesses.count, edges: order.edges).shortCycle() else {
      return Violation(core: [], summary: "the operations have no order")
    }
    // An edge that follows from others is explained by a path that was known before it.
    var core = Set(cycle.flatMap { [$0.from, $0.to] })
    var open = cycle
    var isExplained: Set<UInt64> = []
    while let edge = open.popLast() {
      guard isExplained.insert(UInt64(edge.from) << 32 | UInt64(edge.to)).inserted else { continue }
      let paths: [(Int32, Int32)] =
        switch CausalOrder.reason(edge) {
        case .overwritten(let read): [(edge.from, read), (edge.to, read)]
        case .missed: order.sources[Int(edge.from)] >= 0 ? [(order.sources[Int(edge.from)], edge.to)] : []
        default: []
        }
      guard !paths.isEmpty, isExplained.count < 200,
        let edgeIndex = order.edges.firstIndex(where: {
          $0.from == edge.from && $0.to == edge.to && $0.reason == edge.reason
        })
      else { continue }
      let known = PrecedenceGraph(count: accesses.count, edges: Array(order.edges[..<edgeIndex]))
      for (from, to) in paths where from != to {
        core.formUnion([from, to])
        for step in known.path(from: from, to: to) ?? [] {
          core.formUnion([step.from, step.to])
          open.append(step)
        }
      }
    }
    for index in core where !accesses.isWrite[Int(index)] && order.sources[Int(index)] >= 0 {
      core.insert(order.sources[Int(index)])
    }
    var violation = Violation(core: core.map { Int(accesses.historyIndices[Int($0)]) }.sorted(), summary: "")
    for edge in cycle {
      let (from, to) = (Int(accesses.historyIndices[Int(edge.from)]), Int(accesses.historyIndices[Int(edge.to)]))
      let reason = reason(edge, accesses)
      // What a process did one after the other is one step.
      if case .process = CausalOrder.reason(edge), let last = violation.edges.last, last.reason == reason {
        violation.edges[violation.edges.count - 1].to = to
      } else {
        violation.edges.append(Violation.Edge(from: from, to: to, reason: reason))
      }
    }
    violation.summary = "\(label(violation.edges[0].from)) would have to come before itself"
    return violation
  }

  private func reason(_ edge: PrecedenceGraph.Edge, _ accesses: RegisterAccesses) -> String {
    switch CausalOrder.reason(edge) {
    case .process:
      "\(history.processes.text(operations[Int(accesses.historyIndices[Int(edge.from)])].span.process)) did them in this order"
    case .reads: "the read returned what was written"
    case .overwritten(let read):
      "\(label(Int(accesses.historyIndices[Int(read)]))) came after both, and returned the value of the second"
    case .missed: "the read did not see the write"
    case .agreed: "another process saw them in this order"
    }
  }

  /// How reports call an operation.
  func label(_ historyIndex: Int) -> String { "#\(historyIndex + 1)" }

  /// Few of some operations that already violate a model, where no cycle shows it.
  ///
  /// A write is only left out together with the reads that have its value from no other write.
  func violation(_ historyIndices: [Int], isStopped: () -> Bool, isViolated: (ObjectHistory) -> Bool?) -> Violation {
    func closed(_ some: [Int]) -> [Int] {
      var written: Set<UInt64> = []
      func name(_ key: Int32, _ value: Int32) -> UInt64 {
        UInt64(UInt32(bitPattern: key)) << 32 | UInt64(UInt32(bitPattern: value))
      }
      for historyIndex in some {
        if case .write(let value) = operations[historyIndex].call {
          written.insert(name(operations[historyIndex].key, value))
        }
      }
      return some.filter {
        operations[$0].call != .read || operations[$0].result == Names.none
          || written.contains(name(operations[$0].key, operations[$0].result))
      }
    }
    let least = LeastCore(of: historyIndices.filter { operations[$0].span.outcome != .failed }, isStopped: isStopped) {
      some in
      var history = history
      let kept = closed(some)
      history.content = .operations(kept.map { operations[$0] })
      return kept.isEmpty ? false : isViolated(ObjectHistory(history)!)
    }
    let core = closed(least.core)
    return Violation(
      core: core.isEmpty ? least.core : core,
      summary: "these operations contradict each other"
        + (least.isLeast ? "" : "; fewer may be enough, which there was no time to try"))
  }
}

extension Names {
  /// "process 3", also where the processes have no names.
  fileprivate func text(_ process: Int32) -> String {
    "process \(process >= 0 && Int(process) < count ? self[process] : "\(process)")"
  }
}

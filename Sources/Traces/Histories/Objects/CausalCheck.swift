/// Checks the causal consistency models, assuming that the write which each read observed is known.
struct CausalCheck {
  /// The causal order, which starts as program order. Checking adds edges, so a `CausalCheck` can be used only once.
  var order: CausalOrder

  /// Checks causal consistency (CC): each read returns a value that no write in its causal past has overwritten.
  ///
  /// See Bouajjani, Enea, Guerraoui and Hamza 2017. It is the weak causal consistency of Perrin, Mostéfaoui and Jard
  /// 2016. The check takes O(operations · processes).
  ///
  /// - Parameter converges: Whether to check causal convergence (CCv), in which all writes also have one order, and a
  ///   read returns the last write in its past. This is the causal consistency of Viotti and Vukolić 2016.
  mutating func causal(converges: Bool) -> RegisterFinding {
    order.addSources(of: order.accesses.all)
    guard order.close() else { return .cycle(order) }
    for read in order.accesses.all where !order.accesses.isWrite[Int(read)] {
      let source = order.sources[Int(read)]
      for line in order.accesses.lines[Int(order.accesses.keys[Int(read)])] {
        guard let write = order.last(line, before: read), write != source else { continue }
        if source == RegisterAccesses.initial {
          order.add(read, write, .missed)
        } else {
          guard converges || order.isBefore(source, write) else { continue }
          order.add(write, source, .overwritten(read: read))
        }
        if !converges { return .cycle(order) }
      }
    }
    guard converges else { return .holds }
    return order.close() ? .holds : .cycle(order)
  }

  /// Checks causal memory (CM): for each process, its own operations and all writes can be put in a sequence that
  /// respects the causal order.
  ///
  /// The model is from Ahamad, Neiger, Burns, Kohli and Hutto 1995. The check saturates the order with the consequences
  /// of each process's reads, as in Bouajjani et al. 2017.
  ///
  /// - Parameter isCausal: Whether that sequence must respect the whole causal order, rather than only each process's
  ///   program order. If not, this checks PRAM (Lipton and Sandberg 1988).
  mutating func memory(isCausal: Bool, isStopped: () -> Bool) -> RegisterFinding {
    if isCausal {
      order.addSources(of: order.accesses.all)
      guard order.close() else { return .cycle(order) }
    }
    for process in order.accesses.byProcess {
      var own = order
      if !isCausal { own.addSources(of: process) }
      switch own.saturate(process, isStopped: isStopped) {
      case .possible: continue
      case .impossible: return .cycle(own)
      case .stopped: return .stopped
      }
    }
    return .holds
  }
}

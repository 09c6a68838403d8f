internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Finds the messages that a step drops with `removeAll`. Each thread has its own instance.
///
/// A network gets a spare seal from `removeAll`, so a successor shows whether its step removes anything. Only then is the
/// step run again, to apply its predicates to the messages in flight. In that run, each call gives another seal, which
/// stands for a *view* of the network.
final class Removals {
  private let networks: Networks
  private var probe: PredicateProbe = PredicateProbe()
  /// Nil except during `applyingPredicates`.
  private var inFlight: (set: MessageSet, table: MessageTable)?
  /// For each seal, its network, and the messages that its view hides.
  private let viewedNetworks: FlatList<Int> = FlatList()
  private let hidden: FlatList<UInt64> = FlatList()

  /// Whether the compiled code has a predicate over messages that changes something.
  private let refusesPredicates: Bool

  init(_ networks: Networks, refusesPredicates: Bool) {
    self.networks = networks
    self.refusesPredicates = refusesPredicates
  }

  func deallocate() {
    probe.deallocate()
    viewedNetworks.deallocate()
    hidden.deallocate()
  }

  /// Runs `body`, and serves the calls of `removeAll` that it makes on this thread.
  func answering(_ body: () -> Void) {
    // An evaluation error may have ended the last run.
    inFlight = nil
    probe.abandon()
    probe.stackTop = ce_stack_position()
    installAnswers()
    body()
    ce_answer_network_filters(nil, nil)
  }

  /// This also lets `RepetitionTest` go on, which pauses once a predicate has been applied.
  private func installAnswers() {
    ce_answer_network_filters(Unmanaged.passUnretained(self).toOpaque()) { context, call, transport, value in
      Unmanaged<Removals>.fromOpaque(context!)._withUnsafeGuaranteedRef { $0.answer(call, transport, value) }
    }
  }

  /// The network that a seal belongs to, or -1 for a number that is no seal.
  func network(ofSeal number: Int) -> Int {
    if number < networks.sites.count { return number }
    return inFlight == nil ? number - networks.sites.count : viewedNetworks[number]
  }

  /// Runs one step again, and takes the messages that it drops out of a set.
  ///
  /// - Parameter run: Returns the step's successor.
  func applyingPredicates(to set: MessageSet, _ table: MessageTable, _ run: () -> UnsafeRawPointer) {
    viewedNetworks.removeAll()
    hidden.removeAll()
    for network in networks.sites.indices { viewedNetworks.append(network) }
    hidden.append(repeating: 0, count: Layout.NetworkSite.sealLimit * set.width)

    inFlight = (set, table)
    let successor = run()
    inFlight = nil
    installAnswers()
    for network in networks.sites.indices {
      set.subtract(hiddenMessages(networks.seal(of: network, in: successor), width: set.width))
    }
  }

  private func hiddenMessages(_ seal: Int, width: Int) -> MessageSet {
    MessageSet(words: hidden.base + seal * width, width: width)
  }

  private func answer(_ call: ce_filter_call, _ transport: UInt8, _ value: Int) -> Int {
    let seal = Layout.NetworkSite.number(sealedAs: transport)
    switch call {
    case CE_FILTER_BEGIN:
      beginPredicate(onSeal: seal, caller: value)
      return 0
    case CE_FILTER_NEXT:
      return probe.next(afterMatch: value != 0).flatMap { inFlight?.table.records[Int($0)] }
        .map { Int(bitPattern: $0 + 1) } ?? 0
    case CE_FILTER_REMOVE: return Int(transport & 15 | Layout.NetworkSite.seal(number: sealAfterRemoval(from: seal)))
    default: raiseSignal(.networkRead)
    }
  }

  private func beginPredicate(onSeal seal: Int, caller: Int) {
    if probe.isRunning || refusesPredicates { raiseSignal(.networkRead) }
    probe.begin(calledFrom: caller)
    guard let (set, table) = inFlight else { return }
    let gone = hiddenMessages(seal, width: set.width)
    for message in 0..<table.count
    where set.contains(message) && !gone.contains(message) && table.records[message][0] == network(ofSeal: seal) {
      probe.candidates.append(UInt16(message))
    }
  }

  private func sealAfterRemoval(from seal: Int) -> Int {
    let next = inFlight == nil ? networks.sites.count + network(ofSeal: seal) : viewedNetworks.count
    guard next < Layout.NetworkSite.sealLimit, probe.isConsistent else { raiseSignal(.networkRead) }
    guard let width = inFlight?.set.width else {
      installAnswers()
      return next
    }

    viewedNetworks.append(network(ofSeal: seal))
    let gone = hiddenMessages(next, width: width)
    gone.assign(hiddenMessages(seal, width: width))
    probe.forEachMatch { gone.insert(Int($0)) }
    return next
  }
}

internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Answers what a `SealedRunner`'s code asks about the other messages, for one list of a set, and records the answers
/// as conditions. The evaluation has the same result for every list that meets these conditions.
///
/// A predicate is evaluated on *candidates*: the messages that might be in flight. The result then also has the
/// condition that no other message is. After `removeAll` or `updateAll`, a network gets a spare seal that stands for a
/// *view*, in which the messages are hidden or changed. A copy of the network keeps its own seal.
final class NetworkQueries {
  /// A list has from `least` to `most` messages of a filter.
  struct Condition: Equatable, BitwiseCopyable {
    let filter: UInt32
    var least: UInt16
    var most: UInt16
  }

  /// Why `NetworkQueries` has ended an evaluation.
  enum Refusal: String {
    case sideEffect = "passes the network a predicate that has a side effect"
    case unknownEffect = "passes the network a predicate, and not all of those are known to be free of side effects"
    case nesting = "nests two predicates over messages"
    case tooManyViews = "calls removeAll with too many different predicates"
    case countAfterSending = "counts the messages of a growing network after it has changed"
    case useAfterUpdate = "reads or changes the messages of a network after updateAll"
    case updateOfLink = "changes the link of a message, or the message that it receives from a FIFO network"
    case orderOfLink = "loops over a FIFO network, or calls its filter"
    case tooManySets = "derives too many different sets from a set of messages"
    case tooManyMessages = "makes more than 16,383 different messages"
    case inexactEquality = "puts values into a set that == does not tell apart by their bytes"
    case throwingPredicate = "passes a set of messages a closure that throws an error"
  }

  /// What a step does to the messages that it does not see: the numbers of a filter, and of a `MessageUpdate`.
  struct Changes: Equatable, BitwiseCopyable {
    var removal: UInt32 = 0
    var update: UInt32 = 0
  }

  private struct View: Equatable {
    let network: Int
    var hidden: UInt32 = 0
    var update: UInt32 = 0
  }

  let conditions: FlatList<Condition> = FlatList()
  /// The changes of each step of the run.
  let changes: FlatList<Changes> = FlatList()
  private(set) var refusal: Refusal?
  /// Whether the candidates are only the messages of the set. Otherwise they are all known messages, which makes
  /// results last longer, and gives different cores the same filters.
  var usesFewCandidates: Bool = false
  /// Whether the compiled code has a predicate over messages that changes something.
  var refusesPredicates: Bool = false
  /// False if the caller sets `SearchControl.isSpeculating`.
  var marksSpeculation: Bool = true

  private let diagrams: Diagrams
  private let filters: MessageFilters
  private let survey: MessageSurvey
  private let messages: MessageNumbers
  private let control: UnsafeMutablePointer<SearchControl>
  private(set) var situation: Situation = Situation(core: 0, message: nil, others: .silent)
  private let list: FlatList<UInt16> = FlatList()
  private let unsurveyed: FlatList<UInt16> = FlatList()
  private var hasList: Bool = false
  /// The messages that a loop has yet to get.
  private let listed: FlatList<UInt16> = FlatList()
  private let views: FlatList<View> = FlatList()

  var probe: PredicateProbe = PredicateProbe()
  /// The messages on which a predicate has failed, and that are not in the list.
  private let excluded: FlatList<UInt16> = FlatList()
  /// The filter of each predicate of the run, and the number of each update.
  private let matches: FlatList<UInt32> = FlatList()
  /// Nil unless the run repeats another: then the number of `matches` that it has used, and of candidates for each call.
  private var replay: (position: Int, callCount: Int)?
  private(set) var mostCandidates: Int = 0
  /// The number of messages before the run. A predicate could fail on a message that the run itself has sent.
  private var knownMessages: Int = 0
  private(set) var evaluationCount: Int = 0

  private let update: MessageUpdateBuilder = MessageUpdateBuilder()
  private var isUpdating: Bool = false
  /// The filter of the messages that were in flight at some update. Updating all known messages would add new ones
  /// forever.
  private var updatedMessages: UInt32 = 0
  private let numbers: ContentNumbers
  private let record: UnsafeMutablePointer<UInt64>

  init(
    _ numbers: ContentNumbers, _ diagrams: Diagrams, _ filters: MessageFilters, _ survey: MessageSurvey,
    _ control: UnsafeMutablePointer<SearchControl>, in memory: ScratchMemory
  ) {
    self.numbers = numbers
    record = memory.allocate(diagrams.messages.recordWords)
    self.diagrams = diagrams
    self.filters = filters
    self.survey = survey
    self.control = control
    messages = diagrams.messages
  }

  deinit {
    for list in [list, unsurveyed, excluded, listed] { list.deallocate() }
    matches.deallocate()
    changes.deallocate()
    update.deallocate()
    conditions.deallocate()
    views.deallocate()
    probe.deallocate()
  }

  // MARK: Runs

  func begin(_ situation: Situation) {
    self.situation = situation
    hasList = false
    excluded.removeAll()
  }

  /// The list for which the queries are answered. Taking short lists first lets ranges of counts grow without gaps.
  var witness: FlatList<UInt16> {
    if !hasList { diagrams.pickShortest(of: situation.others(diagrams), into: list) }
    hasList = true
    return list
  }

  var hasUsedPredicates: Bool { matches.count > 0 }

  func beginRun() {
    conditions.removeAll()
    matches.removeAll()
    replay = nil
    mostCandidates = 0
    knownMessages = messages.count
    resetRun()
  }

  /// Prepares to repeat the last run with the same filters, but with only some calls of each predicate. If its result
  /// changes, they have side effects.
  func beginReplay(callingPredicates callCount: Int) {
    replay = (0, callCount)
    resetRun()
  }

  /// A predicate that fails does not reach the call that ends its speculation.
  func endRun() { setSpeculating(false) }

  func setSpeculating(_ isSpeculating: Bool) { if marksSpeculation { control.pointee.isSpeculating = isSpeculating } }

  private func resetRun() {
    refusal = nil
    probe.abandon()
    isUpdating = false
    update.removeAll()
    changes.removeAll()
    views.removeAll()
    for network in messages.networks.indices { views.append(View(network: network)) }
  }

  /// After an evaluation error in a predicate, excludes its candidate if that message is not in flight.
  ///
  /// - Returns: Whether the run has to be repeated.
  func excludesFailedCandidate() -> Bool {
    probe.current.map(excludes(failed:)) ?? false
  }

  func excludes(failed message: UInt16) -> Bool {
    guard witness.elements.contains(message) else {
      excluded.append(message)
      return true
    }
    filters.list(message)
    _ = answer(filters.takeListed(), isExact: false)
    return false
  }

  /// Calls the body once with each message that some list of the situation may have, unless it is excluded.
  @inline(__always)
  func forEachPossibleMessage(_ body: (UInt16) -> Void) {
    var possible = survey.present
    if !situation.isSurveyed {
      diagrams.forEachMessage(in: situation.others(diagrams)) { message, _ in filters.list(message) }
      unsurveyed.removeAll()
      filters[filters.takeListed()].forEachListed(unsurveyed.append)
      possible = unsurveyed
    }
    for message in possible.elements where excluded.count == 0 || !excluded.elements.contains(message) { body(message) }
    evaluationCount &+= possible.count / 4
  }

  // MARK: Seals

  /// The network that a seal belongs to, or -1 if the transport is not sealed.
  func network(sealedAs transport: UInt8) -> Int {
    let number = Layout.NetworkSite.number(sealedAs: transport)
    return views.indices.contains(number) ? views[number].network : -1
  }

  /// The view for a query, which cannot see through an update.
  private func view(sealedAs transport: UInt8) -> View {
    let view = views[Layout.NetworkSite.number(sealedAs: transport)]
    if view.update != 0 { refuse(.useAfterUpdate) }
    return view
  }

  /// Adds what the seals of a successor's networks stand for to `changes`, and returns the hidden messages.
  func noteChanges(in successor: UnsafePointer<UInt8>) -> MessageFilter {
    guard views.count > messages.networks.count else {
      changes.append(Changes())
      return filters[0]
    }
    for site in messages.networks {
      let view = views[Layout.NetworkSite.number(sealedAs: successor[site.transport])]
      filters.list(filter: view.hidden)
      filters.update(view.update).forEachChange { update.add($0, becoming: $1) }
    }
    let removal = filters.takeListed()
    changes.append(Changes(removal: removal, update: update.take(in: filters)))
    return filters[removal]
  }

  // MARK: Queries

  /// - Parameter shown: The number of messages in the sealed network itself.
  func count(_ transport: UInt8, shown: Int) -> Int {
    requireDistinctMessages(transport, shown: shown)
    return answer(visibleMessages(in: view(sealedAs: transport)), isExact: true)
  }

  func contains(_ message: UInt16, _ transport: UInt8) -> Int {
    if filters[view(sealedAs: transport).hidden].contains(message) { return 0 }
    filters.list(message)
    return answer(filters.takeListed(), isExact: false)
  }

  /// On a growing network, a message that was just sent would be counted twice if it is also among the others.
  private func requireDistinctMessages(_ transport: UInt8, shown: Int) {
    guard MessageNumbers.Order(transport: transport) == .growing, shown > 0 else { return }
    let view = view(sealedAs: transport)
    let showsReceived = situation.message.map { messages.facts[Int($0)].network == view.network } ?? false
    if shown > 1 || !showsReceived || view.hidden != 0 { refuse(.countAfterSending) }
  }

  private func visibleMessages(in view: View) -> UInt32 {
    filters.list(filter: view.hidden)
    return filters.takeUnlisted(in: view.network)
  }

  private func countInWitness(_ number: UInt32) -> UInt16 {
    let filter = filters[number]
    return UInt16(witness.elements.count(where: filter.contains))
  }

  func answer(_ filter: UInt32, isExact: Bool) -> Int {
    guard filter != 0 else { return 0 }
    let count = isExact ? countInWitness(filter) : min(1, countInWitness(filter))
    require(Condition(filter: filter, least: count, most: isExact || count == 0 ? count : .max))
    return Int(count)
  }

  func require(_ condition: Condition) {
    if replay == nil && !conditions.elements.contains(condition) { conditions.append(condition) }
  }

  func refuse(_ reason: Refusal) -> Never {
    refusal = reason
    raiseSignal(.networkRead)
  }

  // MARK: Predicates

  /// Serves a call of `ce_filter_network`.
  func filter(_ call: ce_filter_call, _ transport: UInt8, _ value: Int) -> Int {
    switch call {
    case CE_FILTER_BEGIN: beginPredicate(on: view(sealedAs: transport), caller: value)
    case CE_FILTER_NEXT:
      evaluationCount &+= 1
      return Int(bitPattern: probe.next(afterMatch: value != 0).map(messages.bytes))
    case CE_FILTER_CONTAINS: return answer(endPredicate(on: view(sealedAs: transport)), isExact: false)
    case CE_FILTER_COUNT:
      let matching = endPredicate(on: view(sealedAs: transport))
      requireDistinctMessages(transport, shown: value)
      return answer(matching, isExact: true)
    case CE_FILTER_REMOVE: return Int(transport & 15 | sealAfterRemoval(from: view(sealedAs: transport), shown: value))
    case CE_FILTER_LIST: listMessages(of: endPredicate(on: view(sealedAs: transport)), transport)
    case CE_FILTER_LIST_ALL: listMessages(of: visibleMessages(in: view(sealedAs: transport)), transport)
    case CE_FILTER_NEXT_LISTED:
      guard let message = listed.elements.last else { return 0 }
      listed.truncate(to: listed.count - 1)
      return Int(bitPattern: messages.bytes(of: message))
    case CE_FILTER_WILL_UPDATE: isUpdating = true
    case CE_FILTER_UPDATED: noteUpdate(to: UnsafeRawPointer(bitPattern: value).unsafelyUnwrapped, transport)
    default: return Int(transport & 15 | sealAfterUpdate(of: transport, shown: value))
    }
    return 0
  }

  /// Conditions only count messages, so they cannot tell the orders of a link apart.
  private func listMessages(of filter: UInt32, _ transport: UInt8) {
    if MessageNumbers.Order(transport: transport) == .fifo { refuse(.orderOfLink) }
    if probe.isRunning { refuse(.nesting) }
    listed.removeAll()
    guard answer(filter, isExact: true) > 0 else { return }
    for message in witness.elements where filters[filter].contains(message) {
      listed.append(message)
      filters.list(message)
      _ = answer(filters.takeListed(), isExact: true)
    }
    evaluationCount &+= 4 &* listed.count
  }

  private func beginPredicate(on view: View, caller: Int) {
    if refusesPredicates { refuse(.unknownEffect) }
    if probe.isRunning { refuse(.nesting) }
    probe.begin(calledFrom: caller)
    let limit = replay?.callCount ?? .max
    guard limit > 0 else { return }

    var possible = filters[filters.takeUnlisted(in: view.network)]
    if usesFewCandidates || isUpdating {
      diagrams.forEachMessage(in: situation.others(diagrams)) { message, _ in filters.list(message) }
      if let received = situation.message { filters.list(received) }
      if !usesFewCandidates { filters.list(filter: updatedMessages) }
      possible = filters[filters.takeListed()]
      if isUpdating { updatedMessages = possible.number }
    }
    let hidden = filters[view.hidden]
    for message in 0..<UInt16(knownMessages)
    where possible.contains(message) && messages.facts[Int(message)].network == view.network
      && !hidden.contains(message) && !excluded.elements.contains(message) && probe.candidates.count < limit
    {
      probe.candidates.append(message)
    }
    mostCandidates = max(mostCandidates, probe.candidates.count)
    probe.callsTwice = replay == nil
    setSpeculating(true)
  }

  /// Returns the filter of the matching messages, or the number of the update.
  private func endPredicate(on view: View) -> UInt32 {
    setSpeculating(false)
    if !probe.isConsistent { refuse(.sideEffect) }
    if let index = replay?.position {
      guard index < matches.count else { refuse(.sideEffect) }
      replay?.position += 1
      return matches[index]
    }

    for message in probe.candidates.elements { filters.list(message) }
    filters.list(filter: view.hidden)
    require(Condition(filter: filters.takeUnlisted(in: view.network), least: 0, most: 0))

    probe.forEachMatch(filters.list)
    matches.append(isUpdating ? update.take(in: filters) : filters.takeListed())
    return matches[matches.count - 1]
  }

  private func sealAfterRemoval(from view: View, shown: Int) -> UInt8 {
    let matching = endPredicate(on: view)
    if shown > 0 { requireRoom(for: shown, in: view) }

    filters.list(filter: matching)
    filters.list(filter: view.hidden)
    return seal(for: View(network: view.network, hidden: filters.takeListed()))
  }

  private func noteUpdate(to image: UnsafeRawPointer, _ transport: UInt8) {
    guard let old = probe.current else { return }
    messages.writeRecord(of: image, in: network(sealedAs: transport), transport: transport, to: record)
    guard let new = numbers.message(of: record) else { raiseSignal(.networkRead) }
    let before = messages.facts[Int(old)]
    let after = messages.facts[Int(new)]
    if before.order == .fifo && before.queue != after.queue { refuse(.updateOfLink) }
    if !update.add(old, becoming: new) { refuse(.sideEffect) }
    // An update then hardly changes the order of a list.
    diagrams.order.note(new, near: old)
  }

  private func sealAfterUpdate(of transport: UInt8, shown: Int) -> UInt8 {
    var view = view(sealedAs: transport)
    view.update = endPredicate(on: view)
    update.removeAll()
    isUpdating = false

    if shown > 0 {
      requireRoom(for: shown, in: view)
      // A received message that stays in flight is at the head of its link, and a sent one at the end.
      let received = situation.message.map { messages.facts[Int($0)] }
      if let received, received.order == .fifo, received.network == view.network { refuse(.updateOfLink) }
    }
    return seal(for: view)
  }

  private func seal(for next: View) -> UInt8 {
    if let known = views.elements.firstIndex(of: next) { return Layout.NetworkSite.seal(number: known) }
    guard views.count < Layout.NetworkSite.sealLimit else { refuse(.tooManyViews) }
    views.append(next)
    return Layout.NetworkSite.seal(number: views.count - 1)
  }

  /// The messages that were sent before a removal or an update must have fitted into the network.
  private func requireRoom(for shown: Int, in view: View) {
    let visible = visibleMessages(in: view)
    let room = UInt16(messages.networks[view.network].capacity - shown)
    guard countInWitness(visible) <= room else {
      // On a growing network the sent messages may have been in flight already, so the error holds only for this list.
      _ = answer(visible, isExact: true)
      for message in witness.elements where messages.facts[Int(message)].order == .growing {
        filters.list(message)
        _ = answer(filters.takeListed(), isExact: false)
      }
      specificationFailure(full: .network, capacity: messages.networks[view.network].capacity)
    }
    require(Condition(filter: visible, least: 0, most: room))
  }
}

internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Serves the calls of the `ObservedSet`s in one run of a `SealedRunner`. Its questions go to `NetworkQueries`.
///
/// Documentation/Engine/ObservedSets.md describes the method.
final class SetViews {
  /// The messages that a field has in the source state, without the hidden ones, and with the added ones.
  private struct View: Equatable, BitwiseCopyable {
    let network: Int
    /// The numbers of two filters. Every added message is also hidden.
    var hidden: UInt32 = 0
    var added: UInt32 = 0
    /// Whether a predicate has seen only the received message, so that the view is only good for choosing that one.
    var isPartial: Bool = false
  }

  private typealias Candidates = UnsafeMutablePointer<ce_candidates>

  /// Whether a predicate in the collection of an `each:` parameter gets only the received message. Any other message has
  /// a run of its own.
  var listsPartially: Bool = false
  /// Whether the last run has ended because it needed more than that.
  private(set) var needsAllCandidates: Bool = false
  /// A bit for each set whose messages the last run may choose.
  private(set) var listedSets: UInt8 = 0
  /// A measure of the time spent here and in the callers, in the unit of `Diagrams.work`.
  private(set) var work: Int = 0

  /// Unless this is empty, a run only tries the guards of an action on all these messages, and lists those that pass.
  let screened: FlatList<UInt16> = FlatList()
  let passed: FlatList<UInt16> = FlatList()

  private let queries: NetworkQueries
  private let coder: ContentCoder
  private let messages: MessageNumbers
  private let filters: MessageFilters
  private let views: FlatList<View> = FlatList()
  /// The addresses of the candidates of the predicates that are running, from the outermost.
  private let running: FlatList<Int> = FlatList()
  private var isListing: Bool = false
  private let listed: FlatList<UInt16> = FlatList()
  /// The messages of the latest collection that a parameter chooses from.
  private let chosen: FlatList<UInt16> = FlatList()
  /// The pool entry of each message.
  private let places: FlatList<ce_place> = FlatList()
  /// For each set, the number of messages that the specification has compared.
  private let comparedCounts: UnsafeMutablePointer<Int>

  init(_ queries: NetworkQueries, _ coder: ContentCoder, _ filters: MessageFilters, in memory: ScratchMemory) {
    self.queries = queries
    self.coder = coder
    self.filters = filters
    messages = coder.messages
    comparedCounts = memory.zeros(messages.networks.count)
    for network in messages.networks.indices { views.append(View(network: network)) }
  }

  deinit {
    views.deallocate()
    running.deallocate()
    for list in [screened, passed, listed, chosen] { list.deallocate() }
    places.deallocate()
  }

  /// A view is told from a pooled value by its small number, which a hash has only by a rare accident.
  static var haveNumbersOfTheirOwn: Bool { (1...UInt64(CE_MOST_VIEWS)).allSatisfy { PooledContent(number: $0) == nil } }

  // MARK: Runs

  func seal(_ state: UnsafeMutablePointer<UInt64>) {
    for (network, site) in messages.networks.enumerated() { state[site.start / 8] = network.word + 1 }
  }

  @inline(__always)
  func answering(_ body: () -> Void) {
    views.truncate(to: messages.networks.count)
    running.removeAll()
    isListing = false
    needsAllCandidates = false
    listedSets = 0
    passed.removeAll()
    ce_answer_views(Unmanaged.passUnretained(self).toOpaque()) { context, call, view, value in
      Unmanaged<SetViews>.fromOpaque(context!)._withUnsafeGuaranteedRef { $0.answer(call, view, value) }
    }
    body()
    ce_answer_views(nil, nil)
    if running.count > 0 { queries.setSpeculating(false) }
  }

  /// After an evaluation error in a predicate, excludes a candidate that it has got although the state lacks it.
  ///
  /// - Returns: Whether the run has to be repeated.
  func excludesFailedCandidate() -> Bool {
    running.elements.reversed().contains { address in
      let candidates = Candidates(bitPattern: address).unsafelyUnwrapped.pointee
      // A candidate counts as kept until its predicate has returned, unless it may be absent.
      let candidate = candidates.items[candidates.current]
      return !candidate.isKept && queries.excludes(failed: candidate.message)
    }
  }

  /// Adds what a successor's sets stand for to the `changes` of the queries.
  ///
  /// - Returns: Whether the step removes the received message.
  func noteChanges(in successor: UnsafePointer<UInt64>, addingSentTo sent: FlatList<UInt16>) -> Bool {
    // Storing the successor takes as long as it does in the explicit search.
    work &+= 12
    var takesMessage = false
    var removal: UInt32 = 0
    for (network, site) in messages.networks.enumerated() {
      let number = successor[site.start / 8]
      guard number != network.word + 1 else { continue }
      let view = (1...views.count.word).contains(number) ? views[Int(number) - 1] : replacing(network, by: number)
      let added = filters[view.added]
      added.forEachListed { if $0 != received { sent.append($0) } }
      if let received, filters[view.hidden].contains(received), !added.contains(received) { takesMessage = true }

      filters.list(filter: removal)
      filters[view.hidden].forEachListed { if $0 != received && !added.contains($0) { filters.list($0) } }
      removal = filters.takeListed()
    }
    queries.changes.append(NetworkQueries.Changes(removal: removal))
    return takesMessage
  }

  /// The view that has exactly the elements of a pooled set.
  private func replacing(_ network: Int, by number: UInt64) -> View {
    var view = View(network: network)
    if !coder.forEachMessage(inSet: number, of: network, filters.list) { refuseMoreMessages() }
    view.added = filters.takeListed()

    listPossibleMessages(in: view)
    for message in listed.elements { filters.list(message) }
    if let received = received(from: network) { filters.list(received) }
    filters.list(filter: view.added)
    view.hidden = filters.takeListed()
    return view
  }

  // MARK: Calls

  private var received: UInt16? { queries.situation.message }

  private var isScreening: Bool { screened.count > 0 }

  private func received(from network: Int) -> UInt16? {
    received.flatMap { messages.facts[Int($0)].network == network ? $0 : nil }
  }

  /// The received message, if it is in a view although nothing has added it.
  private func received(in view: View) -> UInt16? {
    received(from: view.network).flatMap { filters[view.hidden].contains($0) ? nil : $0 }
  }

  private func answer(_ call: ce_view_call, _ number: Int, _ value: Int) -> Int {
    work &+= 1
    if call == CE_VIEW_SCREEN {
      if isScreening { passed.append(chosen[value]) }
      return isScreening ? 1 : 0
    }
    guard number > 0 else {
      isListing = call == CE_VIEW_WILL_CHOOSE
      return received == nil && !isScreening ? 1 : 0
    }

    let view = views[number - 1]
    switch call {
    case CE_VIEW_NUMBER:
      let image = UnsafeRawPointer(bitPattern: value).unsafelyUnwrapped
      guard let message = coder.message(withImage: image, inSet: view.network) else { refuseMoreMessages() }
      return Int(message)
    case CE_VIEW_NEW_MESSAGES: return newMessages(of: view.network)
    case CE_VIEW_INSERT: return self.number(of: changing(UInt16(value), in: view, toPresent: true))
    case CE_VIEW_REMOVE: return self.number(of: changing(UInt16(value), in: view, toPresent: false))
    case CE_VIEW_SUBTRACT: return subtracting(views[value - 1], from: view).map(self.number(of:)) ?? 0
    case CE_VIEW_CONTAINS: return contains(UInt16(value), view) ? 1 : 0
    case CE_VIEW_IS_EMPTY: return knownCount(of: view) == 0 && ask(about: view, isExact: false) == 0 ? 1 : 0
    case CE_VIEW_COUNT: return knownCount(of: view) + ask(about: view, isExact: true)
    case CE_VIEW_ELEMENTS: return Int(truncatingIfNeeded: pooledNumber(of: view))
    case CE_VIEW_CANDIDATES: return beginPredicate(on: view)
    case CE_VIEW_KEEP: return self.number(of: endPredicate(on: view, Candidates(bitPattern: value).unsafelyUnwrapped))
    case CE_VIEW_CHOOSE: return choices(in: view)
    case CE_VIEW_BELONGS: return messages.networks[view.network].start == value ? 1 : 0
    case CE_VIEW_REFUSE_EQUALITY: refuse(.inexactEquality)
    default: refuse(.throwingPredicate)
    }
  }

  /// Equal views get the same number, so that a repetition in another iteration order has the same successors.
  private func number(of view: View) -> Int {
    if let known = views.elements.firstIndex(of: view) { return known + 1 }
    guard views.count < Int(CE_MOST_VIEWS) else { refuse(.tooManySets) }
    views.append(view)
    return views.count
  }

  private func refuse(_ reason: NetworkQueries.Refusal) -> Never {
    _ = filters.takeListed()
    queries.refuse(reason)
  }

  private func refuseMoreMessages() -> Never { refuse(.tooManyMessages) }

  // MARK: Changes

  private func changing(_ message: UInt16, in view: View, toPresent isPresent: Bool) -> View {
    var view = view
    filters.list(filter: view.hidden)
    filters.list(message)
    view.hidden = filters.takeListed()
    filters[view.added].forEachListed { if $0 != message { filters.list($0) } }
    if isPresent { filters.list(message) }
    view.added = filters.takeListed()
    return view
  }

  private func subtracting(_ other: View, from view: View) -> View? {
    guard other.network == view.network, other.added == 0, view.added == 0 else { return nil }
    requireWhole(other)
    listPossibleMessages(in: view)
    if let received = received(from: view.network) { listed.append(received) }

    var difference = view
    filters.list(filter: view.hidden)
    for message in listed.elements where !filters[other.hidden].contains(message) { filters.list(message) }
    difference.hidden = filters.takeListed()
    return difference
  }

  // MARK: Questions

  /// The collection of an `each:` parameter may depend on the answer, and so come from any set.
  private func willAsk() { if isListing { listedSets = .max } }

  private func requireWhole(_ view: View) {
    guard view.isPartial else { return }
    needsAllCandidates = true
    raiseSignal(.networkRead)
  }

  private func contains(_ message: UInt16, _ view: View) -> Bool {
    if filters[view.hidden].contains(message) { return filters[view.added].contains(message) }
    if message == received { return true }
    requireWhole(view)
    willAsk()
    filters.list(message)
    return queries.answer(filters.takeListed(), isExact: false) > 0
  }

  private func knownCount(of view: View) -> Int {
    var count = received(in: view) == nil ? 0 : 1
    filters[view.added].forEachListed { _ in count &+= 1 }
    return count
  }

  /// How many other messages a view has, or only whether it has any.
  private func ask(about view: View, isExact: Bool) -> Int {
    requireWhole(view)
    willAsk()
    filters.list(filter: view.hidden)
    return queries.answer(filters.takeUnlisted(in: view.network), isExact: isExact)
  }

  private func pooledNumber(of view: View) -> UInt64 {
    requireWhole(view)
    willAsk()
    listed.removeAll()
    for message in queries.witness.elements
    where messages.facts[Int(message)].network == view.network && !filters[view.hidden].contains(message) {
      listed.append(message)
      filters.list(message)
    }
    let present = filters.takeListed()
    _ = queries.answer(present, isExact: true)
    filters.list(filter: present)
    filters.list(filter: view.hidden)
    _ = queries.answer(filters.takeUnlisted(in: view.network), isExact: false)

    listKnownMessages(of: view)
    work &+= 10 &+ 2 &* listed.count
    return coder.number(ofSet: listed.elements, of: view.network)
  }

  // MARK: Candidates

  private func listKnownMessages(of view: View) {
    filters[view.added].forEachListed(listed.append)
    if let received = received(in: view) { listed.append(received) }
  }

  private func listScreenedMessages(in view: View) {
    let hidden = filters[view.hidden]
    for message in screened.elements where messages.facts[Int(message)].network == view.network {
      if !hidden.contains(message) { listed.append(message) }
    }
  }

  /// Replaces `listed` with the other messages that a view may have, and records the condition that there are no more.
  private func listPossibleMessages(in view: View) {
    let network = view.network
    let hidden = filters[view.hidden]
    willAsk()
    listed.removeAll()
    queries.forEachPossibleMessage { message in
      guard messages.facts[Int(message)].network == network else { return }
      filters.list(message)
      if message != received && !hidden.contains(message) { listed.append(message) }
    }
    queries.require(NetworkQueries.Condition(filter: filters.takeUnlisted(in: network), least: 0, most: 0))
  }

  /// Copies `listed` into the arena.
  ///
  /// - Parameter uncertain: The number of messages at its start that the state may lack.
  private func candidates(uncertain: Int = 0) -> Candidates {
    while places.count < messages.count {
      let message = UInt16(places.count)
      let stride = messages.networks[Int(messages.facts[Int(message)].network)].messageStride
      places.append(PooledContent.entry(messages.bytes(of: message), stride: stride))
    }

    work &+= listed.count / 2
    let memory: UnsafeMutableRawPointer = ce_allocate(32 &+ listed.count &* MemoryLayout<ce_candidate>.stride)
    let items = (memory + 32).assumingMemoryBound(to: ce_candidate.self)
    for (index, message) in listed.elements.enumerated() {
      items[index] = ce_candidate(
        element: nil, place: places[Int(message)], message: message, isKept: index >= uncertain)
    }
    return memory.initializeMemory(
      as: ce_candidates.self, to: ce_candidates(items: items, count: listed.count, current: 0))
  }

  private func beginPredicate(on view: View) -> Int {
    if isListing && listsPartially {
      listedSets |= 1 << view.network
      listed.removeAll()
      listScreenedMessages(in: view)
    } else {
      requireWhole(view)
      listPossibleMessages(in: view)
    }
    let uncertain = listed.count
    listKnownMessages(of: view)

    let address = Int(bitPattern: candidates(uncertain: uncertain))
    if running.count == 0 { queries.setSpeculating(true) }
    running.append(address)
    return address
  }

  private func endPredicate(on view: View, _ candidates: Candidates) -> View {
    running.truncate(to: running.count - 1)
    if running.count == 0 { queries.setSpeculating(false) }

    let all = UnsafeBufferPointer(start: candidates.pointee.items, count: candidates.pointee.count)
    var kept = view
    kept.isPartial = isListing && listsPartially
    filters.list(filter: view.hidden)
    for candidate in all where !candidate.isKept { filters.list(candidate.message) }
    kept.hidden = filters.takeListed()
    guard view.added != 0 else { return kept }

    for candidate in all where candidate.isKept && filters[view.added].contains(candidate.message) {
      filters.list(candidate.message)
    }
    kept.added = filters.takeListed()
    return kept
  }

  private func choices(in view: View) -> Int {
    isListing = false
    listedSets |= 1 << view.network
    listed.removeAll()
    if isScreening {
      listScreenedMessages(in: view)
      chosen.removeAll()
      chosen.append(listed.base, count: listed.count)
    } else if let received = received(in: view) {
      listed.append(received)
    } else if received == nil {
      filters[view.added].forEachListed(listed.append)
    }
    return Int(bitPattern: candidates())
  }

  private func newMessages(of network: Int) -> Int {
    let compared = exchange(&comparedCounts[network], with: messages.count)
    guard compared < messages.count else { return 0 }
    listed.removeAll()
    for message in 0..<messages.count where messages.facts[message].network == network {
      listed.append(UInt16(message))
    }
    let all = candidates()
    all.pointee.current = listed.elements.count { $0 < compared }
    return Int(bitPattern: all)
  }
}

import DistCheckKernel
import DistCheckRuntime

/// Carries sets from one share of a `SharedSweep` to the shares that own their cores.
///
/// Each share has its own numbers for cores, messages and nodes, so a reader translates them. It reads only what the
/// sender has made in earlier rounds, which neither changes nor moves until the garbage is collected.
final class CoreMail {
  struct Parcel: BitwiseCopyable {
    let core: UInt32
    var set: Diagram
    /// A bit for each network under whose losses the set is closed.
    let closedNetworks: UInt8
  }

  private let share: Int
  private let numbers: ContentNumbers
  private let diagrams: Diagrams
  /// For each core, 1 plus its owner, or 0 if that is not known yet.
  private let owners: FlatList<UInt8> = FlatList()
  /// For each share, the parcels of this round and of the last.
  private var filling: [FlatList<Parcel>]
  private(set) var posted: [FlatList<Parcel>]
  /// The number of queues that had a rank at the end of the last round.
  private(set) var postedRanks: Int = 0

  init(_ model: SetModel, share: Int, of count: Int) {
    self.share = share
    numbers = model.learner.coder.numbers
    diagrams = model.diagrams
    filling = (0..<count).map { _ in FlatList() }
    posted = (0..<count).map { _ in FlatList() }
  }

  deinit {
    owners.deallocate()
    for parcels in filling + posted { parcels.deallocate() }
  }

  var isEmpty: Bool { posted.allSatisfy { $0.count == 0 } }

  @inline(__always)
  func owns(_ core: Int) -> Bool { owner(of: core) == share }

  /// The owner depends only on the content of the core, so all shares agree on it.
  private func owner(of core: Int) -> Int {
    if core >= owners.count { owners.append(repeating: 0, count: core &+ 1 &- owners.count) }
    if owners[core] == 0 { owners[core] = UInt8(1 + slot(hash: numbers.hash(ofCore: core), of: posted.count)) }
    return Int(owners[core]) &- 1
  }

  func send(_ set: Diagram, to core: Int, closedIn networks: UInt8) {
    filling[owner(of: core)].append(Parcel(core: UInt32(core), set: set, closedNetworks: networks))
  }

  /// Ends a round. All shares must have read the last one's parcels.
  func post() {
    swap(&filling, &posted)
    for parcels in filling { parcels.removeAll() }
    postedRanks = diagrams.order.placements.count
  }

  func forEachRoot(_ body: (inout Diagram) -> Void) {
    for parcels in posted { for index in parcels.indices { body(&parcels.base[index].set) } }
  }
}

/// Translates the parcels of one share for another.
final class MailReader {
  private let mail: CoreMail
  private let share: Int
  private let model: SetModel
  private let diagrams: Diagrams
  private let coder: ContentCoder
  private let senderCoder: ContentCoder
  private let senderNodes: UnsafePointer<Diagrams.Node>
  private let senderPlacements: UnsafePointer<MessageOrder.Placement>
  /// For each of the sender's numbers, 1 plus the reader's, or 0 if that is not known yet.
  private let messages: FlatList<UInt16> = FlatList()
  private let cores: FlatList<UInt32> = FlatList()
  /// For each of the sender's nodes, the reader's, or the empty set.
  private let sets: FlatList<Diagram> = FlatList()
  private var readRanks: Int = 0
  private let state: UnsafeMutablePointer<UInt64>

  init(of mail: CoreMail, from sender: SetModel, for model: SetModel, share: Int) {
    self.mail = mail
    self.share = share
    self.model = model
    diagrams = model.diagrams
    coder = model.learner.coder
    senderCoder = sender.learner.coder
    senderNodes = UnsafePointer(sender.diagrams.nodes.base)
    senderPlacements = UnsafePointer(sender.diagrams.order.placements.base)
    messages.append(repeating: 0, count: MessageKey.messageLimit)
    state = .filled(with: 0, count: coder.stateWords)
  }

  deinit {
    messages.deallocate()
    cores.deallocate()
    sets.deallocate()
    state.deallocate()
  }

  var byteCount: Int { cores.byteCount + sets.byteCount }

  /// One of the two shares has renumbered its nodes.
  func forgetSets() { sets.removeAll() }

  func read(into sweep: Sweep) {
    // Translating a diagram takes linear time only if both shares have the same order.
    for placement in UnsafeBufferPointer(start: senderPlacements, count: mail.postedRanks)[readRanks...] {
      guard let placed = message(placement.message) else { return }
      diagrams.order.note(placed, near: placement.neighbour.flatMap(message))
    }
    readRanks = mail.postedRanks

    for parcel in mail.posted[share].elements where !diagrams.isAborted {
      guard let core = core(Int(parcel.core)) else { return }
      // A node is younger than its children.
      sets.append(repeating: .empty, count: max(0, Int(parcel.set.node) + 1 - sets.count))
      sweep.receive(set(parcel.set), in: core, closedIn: parcel.closedNetworks)
    }
  }

  private func message(_ foreign: UInt16) -> UInt16? {
    if messages[Int(foreign)] == 0 {
      let record = senderCoder.messages.record(of: foreign).baseAddress.unsafelyUnwrapped
      guard let own = coder.numbers.message(of: record) else { return giveUp() }
      messages[Int(foreign)] = own + 1
    }
    return messages[Int(foreign)] &- 1
  }

  private func core(_ foreign: Int) -> Int? {
    if foreign >= cores.count { cores.append(repeating: 0, count: foreign + 1 - cores.count) }
    if cores[foreign] == 0 {
      senderCoder.write(core: foreign, to: state)
      guard let own = coder.numbers.core(of: state) else { return giveUp() }
      cores[foreign] = UInt32(own + 1)
    }
    return Int(cores[foreign]) &- 1
  }

  private func set(_ foreign: Diagram) -> Diagram {
    if foreign.isLeaf { return foreign }
    let known = sets.base + Int(foreign.node)
    guard known.pointee.isEmpty else { return known.pointee }

    let node = senderNodes + Int(foreign.node)
    guard !diagrams.isAborted, let message = message(node.pointee.key.message) else { return .empty }
    let tails = set(node.pointee.tails)
    known.pointee = diagrams.adding(diagrams.order[message], before: tails, to: set(node.pointee.others))
    return known.pointee
  }

  private func giveUp<Number>() -> Number? {
    model.learner.giveUp(SetLearner.tooManyValues)
    return nil
  }
}

import DistCheck

/// The checker's own visited set: a lock-free hash table into which workers insert the states that they find. The table
/// grows while all workers are paused.
///
/// The idea is from Laarman, van de Pol, Weber, "Boosting Multi-Core Reachability Performance with Shared Hash Tables",
/// 2010, but the resizing scheme is our own. The names match the code in `Sources/Engine/Search`: see `Expander`,
/// `BreadthFirstSearch` and the stores in `Storage`.
///
/// A worker takes a block of work, looks up the resulting state, claims space for it, and inserts it. Insertion uses
/// linear probing: the worker loads a slot, fills it by compare-and-exchange if it is empty, and moves on if it holds a
/// different state. A worker that runs out of space asks all workers to pause (`rest`) after their current blocks.
/// Together they migrate the entries to a larger table, and then resume. `CompactStore` stores each state inline in its
/// entry, whereas a `FullStore` entry points to the state's words.
///
/// Assumptions: atomic operations are sequentially consistent, each is a separate action, and a state's words are
/// written one at a time. The real code uses the weaker acquire and release orderings. We rely on them to guarantee
/// that the reader of an entry sees all earlier writes. Hashes collide as much as possible, in both slot and tag.
///
/// Bounds: each block has one successor, which can be any state. The table has only a few slots, and a maximum load
/// factor of three quarters. Not modelled: running out of memory, and the trees in `CompactStore`, whose nodes are
/// numbered by the same mechanism.
struct StateStore<let workers: Int, let states: Int, let slots: Int>: Specification {
  enum Storage: Enumeration { case compact, full }

  var storage = Storage.compact
  /// The initial number of slots, and the number of work blocks.
  var firstSlots = 2
  var blocks = 4

  // The rules that make the table correct. Turning one off introduces a bug.

  /// Whether a state is inserted by compare-and-exchange, instead of a plain write.
  var exchanges = true
  /// Whether a worker that loses an exchange examines the winning entry.
  var looksAgain = true
  /// Whether a state's words are written before its entry.
  var writesFirst = true
  /// Whether a state that is stored outside the table is compared in full, and not only by its hash.
  var comparesStates = true
  /// Whether a claim increments the counter, instead of only reading it.
  var countsClaims = true
  /// Whether the table grows only when all workers are paused.
  var waitsForRest = true
  /// Whether entries are moved by compare-and-exchange, instead of a plain write.
  var movesByExchange = true
  /// Whether workers switch to the new table after it has grown.
  var renewsProbes = true

  typealias Worker = ID<Workers, workers>
  /// A state of the search.
  typealias Key = ID<Keys, states>
  enum Spots {}
  typealias Slot = ID<Spots, slots>
  enum Tables {}
  /// At most two tables are in memory, and they are used alternately.
  typealias Table = ID<Tables, 2>
  enum Places {}
  /// A location where a worker can store a state's words. Each worker has one location per possible state.
  typealias Place = ID<Places, states>

  enum Entry: BitwiseCopyable, Equatable {
    case empty
    /// The state itself.
    case key(Key)
    /// The place where a worker has stored the state.
    case item(Worker, Place)
  }

  /// A stored state of two words. Either word identifies the state.
  struct Item {
    var first: Key? = nil
    var second: Key? = nil
  }

  struct Slots {
    var entries = Slot.Map<Entry>(.empty)
    var count = Bounded<0, slots>(0)
    var isReleased = true

    mutating func allocate(_ size: Int) {
      count = Bounded(size)
      isReleased = false
    }

    mutating func release() {
      entries = Slot.Map(.empty)
      isReleased = true
    }
  }

  enum Site: Enumeration {
    case atBlocksEnd, takeBlock, findLoad, findCompare, claim, unclaim, askForRest
    case writeFirst, writeSecond, load, exchange, compare, settle
    case resting, takeStripe, enterLoad, enterExchange
  }

  enum Answer: Enumeration { case none, inserted, present }

  /// A worker's local state.
  struct Probe {
    var site = Site.atBlocksEnd
    var table: Table = 0
    /// The state that the worker is looking up or inserting, and the result.
    var key: Key? = nil
    var answer = Answer.none
    var slot: Slot = 0
    /// The entry that the worker is comparing or moving.
    var entry = Entry.empty
    var wantsRoom = false
    /// The number of states that the worker has stored, which is also the index of its next place.
    var inserted = Bounded<0, states>(0)
  }

  struct State: BitwiseCopyable {
    var probes = Worker.Map<Probe>(Probe())
    var items = Worker.Map<Place.Map<Item>>(Place.Map(Item()))
    var tables = Table.Map<Slots>(Slots())
    var current: Table = 0
    var claimed = Bounded<0, slots>(0)
    var rest = false
    var nextBlock = Bounded<0, 15>(0)
    var isGrowing = false
    var nextStripe = Bounded<0, 63>(0)
    /// How many workers were told that a state is new. Only the properties read it.
    var news = Key.Map<Bounded<0, workers>>(0)

    func threshold(_ count: Int) -> Int { count * 3 / 4 }

    /// A hash function under which states collide in pairs.
    func hash(_ key: Key) -> Int { key.index / 2 }

    /// The slot at which probing for a state begins. The first states begin in the last slot, so that probing wraps
    /// around.
    func home(_ key: Key, _ table: Table) -> Slot {
      let count = tables[table].count.value
      return Slot(count - 1 - hash(key) % count)
    }

    func next(_ slot: Slot, _ table: Table) -> Slot {
      slot.index + 1 == tables[table].count ? 0 : Slot(slot.index + 1)
    }

    /// Whether an entry represents this state.
    func isEntry(_ entry: Entry, of key: Key) -> Bool {
      switch entry {
      case .empty: false
      case .key(let other): other == key
      case .item(let worker, let place): items[worker][place].first == key && items[worker][place].second == key
      }
    }

    /// The state that an entry represents, as read by the worker that moves it.
    func key(_ entry: Entry) -> Key? {
      switch entry {
      case .empty: nil
      case .key(let key): key
      case .item(let worker, let place): items[worker][place].first
      }
    }

    /// Starts probing for the worker's state at its home slot.
    mutating func seek(_ w: Worker, _ site: Site) {
      guard let key = probes[w].key else { return }
      probes[w].slot = home(key, probes[w].table)
      probes[w].site = site
    }

    mutating func moveOn(_ w: Worker, _ site: Site) {
      probes[w].slot = next(probes[w].slot, probes[w].table)
      probes[w].entry = .empty
      probes[w].site = site
    }

    /// Ends a search or an insertion.
    mutating func answer(_ w: Worker, _ answer: Answer, _ site: Site) {
      probes[w].answer = answer
      probes[w].entry = .empty
      probes[w].slot = 0
      probes[w].site = site
      if answer == .inserted, let key = probes[w].key { news[key] += 1 }
    }

    /// Resumes the paused workers after the table has grown.
    mutating func resume(renewing: Bool) {
      rest = false
      for w in Worker.all where probes[w].site == .resting {
        if renewing { probes[w].table = current }
        probes[w].site = .atBlocksEnd
        if probes[w].wantsRoom { seek(w, .findLoad) }
        probes[w].wantsRoom = false
      }
    }

    /// The entry to move in the stripe with this number, or nil if there are no more stripes.
    func stripe(_ number: Int, _ storage: Storage) -> Entry? {
      if storage == .compact {
        let old = tables[current.next]
        return number < old.count ? old.entries[Slot(number)] : nil
      }
      var number = number
      for w in Worker.all {
        if number < probes[w].inserted { return .item(w, Place(number)) }
        number -= probes[w].inserted.value
      }
      return nil
    }

    /// Whether a search in the current table reaches the state before an empty slot.
    func isFound(_ key: Key) -> Bool {
      var slot = home(key, current)
      for _ in 0..<tables[current].count.value {
        if isEntry(tables[current].entries[slot], of: key) { return true }
        if tables[current].entries[slot] == .empty { return false }
        slot = next(slot, current)
      }
      return false
    }

    /// The number of entries in a table that represent this state.
    func entries(_ table: Table, _ key: Key) -> Int { tables[table].entries.count { isEntry($0, of: key) } }
  }

  var assumptions: Assumptions {
    Assume("there are slots at first, and the types have room for the blocks") {
      2 <= firstSlots && firstSlots <= slots && blocks <= 15
    }
  }

  var initial: Initial<State> {
    var state = State()
    state.tables[0].allocate(firstSlots)
    state
  }

  var actions: Actions<State> {
    // MARK: A block

    Action("AtBlocksEnd", for: Worker.self) { s, w in
      s.probes[w].site == .atBlocksEnd
    } then: { s, w in
      s.probes[w].site = s.rest ? .resting : .takeBlock
    }
    Action("TakeBlock", for: Worker.self, Key.self) { s, w, key in
      s.probes[w].site == .takeBlock && s.nextBlock < blocks
    } then: { s, w, key in
      s.nextBlock += 1
      s.probes[w].key = key
      s.probes[w].answer = .none
      s.seek(w, .findLoad)
    }
    Action("NoBlockLeft", for: Worker.self) { s, w in
      s.probes[w].site == .takeBlock && s.nextBlock == blocks
    } then: { s, w in
      s.probes[w].site = .resting
    }

    // MARK: Find

    Action("FindLoad", for: Worker.self) { s, w in
      s.probes[w].site == .findLoad
    } then: { s, w in
      let probe = s.probes[w]
      let entry = s.tables[probe.table].entries[probe.slot]
      switch entry {
      case .empty:
        s.probes[w].slot = 0
        s.probes[w].site = .claim
      case .key(let key) where key == probe.key: s.answer(w, .present, .atBlocksEnd)
      case .key: s.moveOn(w, .findLoad)
      case .item:
        s.probes[w].entry = entry
        s.probes[w].site = .findCompare
      }
    }
    if storage == .full {
      Action("FindCompare", for: Worker.self) { s, w in
        s.probes[w].site == .findCompare
      } then: { s, w in
        guard let key = s.probes[w].key else { return }
        if agrees(s, s.probes[w].entry, key) { s.answer(w, .present, .atBlocksEnd) } else { s.moveOn(w, .findLoad) }
      }
    }

    // MARK: Room

    Action("Claim", for: Worker.self) { s, w in
      s.probes[w].site == .claim
    } then: { s, w in
      let isRoom = s.claimed + 1 <= s.threshold(s.tables[s.current].count.value)
      if countsClaims { s.claimed += 1 }
      if isRoom {
        s.seek(w, storage == .full && writesFirst ? .writeFirst : .load)
      } else {
        s.probes[w].site = .unclaim
      }
    }
    Action("Unclaim", for: Worker.self) { s, w in
      s.probes[w].site == .unclaim
    } then: { s, w in
      if countsClaims { s.claimed -= 1 }
      s.probes[w].wantsRoom = true
      s.probes[w].site = .askForRest
    }
    Action("AskForRest", for: Worker.self) { s, w in
      s.probes[w].site == .askForRest
    } then: { s, w in
      s.rest = true
      s.probes[w].site = .resting
    }
    /// The worker gives back the unused part of its claim.
    Action("Settle", for: Worker.self) { s, w in
      s.probes[w].site == .settle
    } then: { s, w in
      if s.probes[w].answer == .inserted {
        if storage == .full { s.probes[w].inserted += 1 }
        if !countsClaims { s.claimed += 1 }
      } else if countsClaims {
        s.claimed -= 1
      }
      s.probes[w].site = .atBlocksEnd
    }

    // MARK: Insert

    if storage == .full {
      Action("WriteFirst", for: Worker.self) { s, w in
        s.probes[w].site == .writeFirst
      } then: { s, w in
        s.items[w][Place(s.probes[w].inserted.value)].first = s.probes[w].key
        s.probes[w].site = .writeSecond
      }
      Action("WriteSecond", for: Worker.self) { s, w in
        s.probes[w].site == .writeSecond
      } then: { s, w in
        s.items[w][Place(s.probes[w].inserted.value)].second = s.probes[w].key
        s.probes[w].site = writesFirst ? .load : .settle
      }
    }
    Action("Load", for: Worker.self) { s, w in
      s.probes[w].site == .load
    } then: { s, w in
      look(&s, w)
    }
    Action("CompareExchange", for: Worker.self) { s, w in
      s.probes[w].site == .exchange
    } then: { s, w in
      let probe = s.probes[w]
      guard let key = probe.key else { return }
      if s.tables[probe.table].entries[probe.slot] == .empty || !exchanges {
        let entry = storage == .compact ? Entry.key(key) : .item(w, Place(probe.inserted.value))
        s.tables[probe.table].entries[probe.slot] = entry
        s.answer(w, .inserted, storage == .full && !writesFirst ? .writeFirst : .settle)
      } else if looksAgain {
        look(&s, w)
      } else {
        s.moveOn(w, .load)
      }
    }
    if storage == .full {
      Action("Compare", for: Worker.self) { s, w in
        s.probes[w].site == .compare
      } then: { s, w in
        guard let key = s.probes[w].key else { return }
        if agrees(s, s.probes[w].entry, key) { s.answer(w, .present, .settle) } else { s.moveOn(w, .load) }
      }
    }

    // MARK: Growth

    /// All workers have paused, and some of them need room.
    Action("BeginGrowth") { s in
      !s.isGrowing && s.probes.contains { $0.site == .resting && $0.wantsRoom }
        && (s.probes.allSatisfy { $0.site == .resting } || !waitsForRest)
    } then: { s in
      let old = s.tables[s.current].count.value
      var count = old
      for _ in 0..<slots where s.threshold(count) < s.claimed + workers { count += count / 2 }
      if count == old {
        s.resume(renewing: renewsProbes)
        return
      }
      // `FullStore` rebuilds its table from the stored states, so the old table can be released now.
      if storage == .full { s.tables[s.current].release() }
      s.current = s.current.next
      s.tables[s.current].allocate(count)
      s.isGrowing = true
      for w in Worker.all where s.probes[w].site == .resting { s.probes[w].site = .takeStripe }
    }
    Action("TakeStripe", for: Worker.self) { s, w in
      s.probes[w].site == .takeStripe
    } then: { s, w in
      guard let entry = s.stripe(s.nextStripe.value, storage) else {
        s.probes[w].site = .resting
        return
      }
      s.nextStripe += 1
      guard let key = s.key(entry) else { return }
      s.probes[w].entry = entry
      s.probes[w].slot = s.home(key, s.current)
      s.probes[w].site = .enterLoad
    }
    Action("EnterLoad", for: Worker.self) { s, w in
      s.probes[w].site == .enterLoad
    } then: { s, w in
      if s.tables[s.current].entries[s.probes[w].slot] == .empty {
        s.probes[w].site = .enterExchange
      } else {
        s.probes[w].slot = s.next(s.probes[w].slot, s.current)
      }
    }
    Action("EnterExchange", for: Worker.self) { s, w in
      s.probes[w].site == .enterExchange
    } then: { s, w in
      let slot = s.probes[w].slot
      if s.tables[s.current].entries[slot] == .empty || !movesByExchange {
        s.tables[s.current].entries[slot] = s.probes[w].entry
        s.probes[w].entry = .empty
        s.probes[w].slot = 0
        s.probes[w].site = .takeStripe
      } else {
        s.probes[w].slot = s.next(slot, s.current)
        s.probes[w].site = .enterLoad
      }
    }
    /// All workers have finished moving entries.
    Action("EndGrowth") { s in
      s.isGrowing && !s.probes.contains { isMoving($0.site) }
    } then: { s in
      s.tables[s.current.next].release()
      s.isGrowing = false
      s.nextStripe = 0
      s.resume(renewing: renewsProbes)
    }
  }

  /// Loads the current slot during an insertion, and chooses the next step from its contents.
  func look(_ s: inout State, _ w: Worker) {
    let entry = s.tables[s.probes[w].table].entries[s.probes[w].slot]
    switch entry {
    case .empty: s.probes[w].site = .exchange
    case .key(let key) where key == s.probes[w].key: s.answer(w, .present, .settle)
    case .key: s.moveOn(w, .load)
    case .item:
      s.probes[w].entry = entry
      s.probes[w].site = .compare
    }
  }

  /// Whether an entry that points to a stored state is accepted as a match for `key`.
  func agrees(_ s: State, _ entry: Entry, _ key: Key) -> Bool {
    if comparesStates { return s.isEntry(entry, of: key) }
    guard let other = s.key(entry) else { return false }
    return s.hash(other) == s.hash(key)
  }

  func isMoving(_ site: Site) -> Bool { ([.takeStripe, .enterLoad, .enterExchange] as Subset).contains(site) }
  func usesTable(_ site: Site) -> Bool { ([.findLoad, .load, .exchange] as Subset).contains(site) }

  var properties: Properties<State> {
    /// An entry must never point to a state that is only partly written.
    Always("whoever sees an entry sees the whole state") { s in
      Table.all.allSatisfy { t in
        s.tables[t].entries.allSatisfy { entry in
          entry == .empty || Key.all.contains { key in s.isEntry(entry, of: key) }
        }
      }
    }
    Always("no worker touches a table that is released") { s in
      s.probes.allSatisfy { !usesTable($0.site) || !s.tables[$0.table].isReleased }
    }
    Always("the table is never filled beyond its threshold") { s in
      let table = s.tables[s.current]
      return table.entries.count { $0 != .empty } <= s.threshold(table.count.value)
    }
    Step("growth loses nothing") { before, after in
      !before.isGrowing || after.isGrowing || Key.all.allSatisfy { before.news[$0] == 0 || after.isFound($0) }
    }
    Always("no state is stored twice") { s in
      Table.all.allSatisfy { t in Key.all.allSatisfy { key in s.entries(t, key) <= 1 } }
    }
    Always("what was inserted is found") { s in
      s.isGrowing || Key.all.allSatisfy { key in s.news[key] == 0 || s.isFound(key) }
    }
    Always("nobody is told of a state that is not there") { s in
      s.isGrowing
        || s.probes.allSatisfy { probe in
          guard probe.answer == .present, let key = probe.key else { return true }
          return s.isFound(key)
        }
    }
    /// This ensures that the search counts each distinct state exactly once.
    Always("a stored state was new to exactly one worker") { s in
      s.isGrowing || Key.all.allSatisfy { key in s.news[key] == s.entries(s.current, key) }
    }
    Always("the state of a finished block is stored") { s in
      s.isGrowing
        || s.probes.allSatisfy { probe in
          guard probe.site == .atBlocksEnd || probe.site == .takeBlock, let key = probe.key else { return true }
          return s.isFound(key)
        }
    }
    /// Otherwise the table would grow too early, or too late.
    Always("when all rest, the claims count the stored states") { s in
      s.probes.contains { $0.site != .resting } || s.claimed == s.news.count { $0 > 0 }
    }
    Always("two tables are in memory only while a compact store grows") { s in
      s.tables[s.current.next].isReleased || s.isGrowing && storage == .compact
    }
    Always("a worker that waits for room has asked all to rest") { s in
      s.rest || !s.probes.contains { $0.site == .resting && $0.wantsRoom }
    }
    Step("the table grows only when a worker wants room") { before, after in
      before.isGrowing || !after.isGrowing || before.probes.contains { $0.wantsRoom }
    }
    Step("after growth all workers go on") { before, after in
      !before.isGrowing || after.isGrowing || !after.probes.contains { $0.site == .resting }
    }
    Step("workers go on only when there is room") { before, after in
      !before.rest || after.rest || after.claimed < after.threshold(after.tables[after.current].count.value)
    }
    AlwaysPossible("the search ends") { s in mayStop(s) }
    Sometimes("all states are stored") { s in Key.all.allSatisfy { key in s.news[key] > 0 } }
    Sometimes("the table has grown") { s in !s.isGrowing && s.tables[s.current].count > firstSlots }
    Sometimes("a search goes past the last slot") { s in
      s.probes.contains { probe in
        guard usesTable(probe.site), let key = probe.key else { return false }
        return probe.slot.index < s.home(key, probe.table).index
      }
    }
    Sometimes("an exchange is about to be lost") { s in
      s.probes.contains { $0.site == .exchange && s.tables[$0.table].entries[$0.slot] != .empty }
    }
  }

  func mayStop(_ s: State) -> Bool {
    s.nextBlock == blocks && !s.isGrowing && s.probes.allSatisfy { $0.site == .resting && !$0.wantsRoom }
  }

  static var models: Models {
    Model("compact", StateStore<2, 4, 9>(blocks: 5))
    Model("full", StateStore<2, 4, 9>(storage: .full))
    Model("compact, three workers", StateStore<3, 3, 9>())
    Model("full, three workers", StateStore<3, 3, 9>(storage: .full, blocks: 3))

    // Another worker overwrites the slot.
    Model("a store instead of an exchange", StateStore<2, 4, 9>(firstSlots: 4, exchanges: false))
      .expects(.violates("what was inserted is found"))
    Model("a store of the same state", StateStore<2, 1, 9>(firstSlots: 4, exchanges: false))
      .expects(.violates("a stored state was new to exactly one worker"))
    // The slower worker skips the slot of the winner.
    Model("no second look", StateStore<2, 4, 9>(firstSlots: 4, looksAgain: false))
      .expects(.violates("no state is stored twice"))
    Model("nothing but hashes compared", StateStore<2, 4, 9>(storage: .full, firstSlots: 4, comparesStates: false))
      .expects(.violates("nobody is told of a state that is not there"))
    Model("entry before state", StateStore<2, 4, 9>(storage: .full, firstSlots: 4, writesFirst: false))
      .expects(.violates("whoever sees an entry sees the whole state"))
    // Two workers take the last place below the threshold.
    Model("uncounted claims", StateStore<2, 4, 9>(countsClaims: false))
      .expects(.violates("the table is never filled beyond its threshold"))
    Model("growth without rest", StateStore<2, 4, 9>(waitsForRest: false))
      .expects(.violates("no worker touches a table that is released"))
    Model("full, growth without rest", StateStore<2, 4, 9>(storage: .full, waitsForRest: false))
      .expects(.violates("no worker touches a table that is released"))
    // Two workers move entries into one slot.
    Model("moved by a store", StateStore<2, 4, 9>(firstSlots: 3, movesByExchange: false))
      .expects(.violates("growth loses nothing"))
    Model("old probe", StateStore<2, 4, 9>(renewsProbes: false))
      .expects(.violates("no worker touches a table that is released"))

    Model("compact, three blocks", StateStore<2, 3, 9>(blocks: 3))
    Model("full, three blocks", StateStore<2, 3, 9>(storage: .full, blocks: 3))
  }
}

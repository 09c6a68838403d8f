import DistCheck
import DistCheckKernel
import DistCheckSearch
import TestSupport
import Testing

/// Tests the erasure of dead locals and ghost fields when the initial random walks miss a read.
@Suite(.timed) struct ErasureTests {
  /// A process stores a coin toss in a local, and reads the local only after a clock has run out.
  struct LateReader: Specification {
    enum Reader { case nobody, line, property, ghostProperty, liveness, possibility }
    var reader = Reader.nobody
    static var end: Int { 150 }

    struct Locals: Variables { var note = false }
    struct State: Variables {
      var clock = 0
      var result = false
      var worker = Single.Processes<Locals>()
      @Ghost var coin = false
    }

    var actions: Actions<State> {
      Action("Count", fairness: .weak) { s in
        s.clock < Self.end
      } then: { s in
        s.clock += 1
      }
      Role(\.worker, fairness: .weak) {
        Line("toss", for: Bool.self) { s, me, coin in
          me.note = coin
          s.coin = coin
        }
        Await("wait") { s, me in s.clock == Self.end }
        Line("look") { s, me in if reader == .line { s.result = me.note } }
      }
    }

    var properties: Properties<State> {
      Always("tails") { s in
        guard s.worker.process.isDone else { return true }
        return !(reader == .property ? s.worker.process.note : reader == .ghostProperty ? s.coin : s.result)
      }
      if reader == .liveness { Eventually("heads") { s in s.worker.process.isDone && s.coin } }
      if reader == .possibility { AlwaysPossible("heads") { s in s.worker.process.isDone && s.coin } }
    }
  }

  @Test func whatNobodyReadsMakesNoStates() throws {
    let result = try check(LateReader())
    #expect(result.holds)
    // The process is at "toss" or "wait" for each clock value. In two more states, it is at "look" or has finished.
    #expect(result.distinctStates == 2 * (LateReader.end + 1) + 2)
    #expect(result.facts.ghosts == [GhostField(name: "coin", isStored: false)])
  }

  @Test(arguments: Scale.first(small: 1, ci: 3, of: [LateReader.Reader.line, .property, .ghostProperty]))
  func whatIsReadLateIsKept(_ reader: LateReader.Reader) throws {
    let result = try check(LateReader(reader: reader))
    #expect(result.violated.map(\.name) == ["tails"])
    #expect(result.counterexample?.steps.count == LateReader.end + 4)
    #expect(result.facts.ghosts.map(\.isStored) == [reader == .ghostProperty])
  }

  @Test(arguments: [LateReader.Reader.liveness, .possibility])
  func aGhostIsKeptForQuestionsAboutTheGraph(_ reader: LateReader.Reader) throws {
    let system = try LateReader(reader: reader).lowered()
    let result = Checker(system).check()
    #expect(result.violated.map(\.name) == ["heads"])
    let trace = try #require(result.counterexample)
    #expect(trace.steps.contains { $0.title == "toss(false)" })
    // The token must replay on a fresh system, which has not learned which variables are read.
    let replay = try Checker(try LateReader(reader: reader).lowered()).replay(trace.token)
    #expect(replay.trace.steps.map(\.state) == trace.steps.map(\.state))
    #expect(replay.violated == (reader == .liveness ? ["heads"] : []))
  }

  /// The search learns late that a variable is read. The first depth limit stops it after that point, and the second
  /// stops it before.
  @Test(arguments: Scale.first(small: 1, ci: 2, of: [153, 50]))
  func aCheckpointKeepsWhatWasLearned(depth: Int) throws {
    let workspace = try Workspace()
    let folder = workspace.folder.appending(path: "saved").path
    let options = SearchOptions(threads: 1, checkpoint: CheckpointOptions(folder: folder))
    let stopped = Checker(try LateReader(reader: .line).lowered(), bounds: Bounds(maxDepth: depth), options: options)
    #expect(stopped.check().stopReason == .maxDepth)
    let resumed = try Checker(try LateReader(reader: .line).lowered(), options: options).resume(from: folder)
    #expect(resumed.violated.map(\.name) == ["tails"])
    #expect(resumed.distinctStates == (try check(LateReader(reader: .line))).distinctStates)
  }

  /// A local variable's default value names a specific node, although the initial state is symmetric.
  struct Pairing: Specification {
    typealias Node = ID<Nodes, 3>
    struct Locals: Variables { var peer: Node = 0 }
    struct State: Variables {
      var node = Node.Processes { Locals(peer: $0) }
      var chosen = Node.Set()
    }
    var actions: Actions<State> {
      Role(\.node) {
        Line("pick", for: Node.self) { s, me, peer in me.peer = peer }
        Line("tell") { s, me in s.chosen.insert(me.peer) }
      }
    }
    var interchangeable: Interchangeable { Node.self }
  }

  @Test func resettingDoesNotSpoilSymmetry() throws {
    #expect(try check(Model("", Pairing()).symmetric()).holds)
  }

  /// A plain action overwrites the whole state, including the markers for erased variables.
  struct Wiping: Specification {
    var beginsWithTest = false
    struct Locals: Variables { var value = false }
    struct State: Variables {
      var worker = ID<Workers, 2>.Processes<Locals>()
      var seen = false
      @Ghost var steps = 0
    }
    var actions: Actions<State> {
      Role(\.worker) {
        if beginsWithTest { If({ me in me.id == 1 }) { Return() } }
        Line("set") { s, me in
          me.value = true
          s.steps = 1
        }
        Line("show") { s, me in s.seen = me.value }
      }
      Action("Wipe") { s in s = State() }
    }
    var properties: Properties<State> {
      Always("shown") { s in !s.worker[0].isDone || s.seen }
      Always("only the first") { s in !beginsWithTest || !s.worker[1].isAt("show") }
    }
  }

  @Test(arguments: [false, true])
  func aStateCanBeReplacedAsAWhole(beginsWithTest: Bool) throws {
    let result = try check(Wiping(beginsWithTest: beginsWithTest))
    #expect(result.holds, "\(result)")
    #expect(result.facts.ghosts.map(\.isStored) == [false])
  }

  struct Noting: Specification {
    struct State: Variables {
      var newest = Counter(), copy = Counter()
      @Ghost var noted = Counter()
    }
    var actions: Actions<State> {
      Action("Raise") { s in s.newest.makeLargest() }
      Action("Copy") { s in s.copy = s.newest }
      Action("Note") { s in s.noted = s.newest }
    }
  }

  @Test func aGhostThatShiftsRanksInfluencesNothing() throws {
    let result = try check(Noting())
    #expect(result.holds, "\(result)")
    // The four states differ in whether the copy is the smallest counter, and whether it is the newest.
    #expect(result.distinctStates == 4)
  }

  /// One thread tests a local, and another writes its second field by a key path.
  struct PartialRace: Specification {
    struct Pair: Variables { var first = false, second = false }
    struct Locals: Variables { var pair = Pair() }
    struct State: Variables { var worker = Single.Processes<Locals>() }
    var actions: Actions<State> {
      Role(\.worker) {
        Routine("reader") { If({ me in !me.pair.second }) { Line("act") { s, me in } } }
        Routine("writer") { Line("write") { s, me in me[dynamicMember: \.pair.second] = true } }
      }
    }
  }

  @Test func writingAPartOfATestedLocalIsARace() throws {
    let message = try #require(try check(PartialRace()).fault?.fault.message)
    #expect(message.hasPrefix("it writes a local that another thread tests"))
  }

  struct Overflowing: Specification {
    struct State: Variables {
      var count = 0
      @Ghost var log = Log<2, Bool>()
    }
    var actions: Actions<State> {
      Action("Count") { s in
        s.count += 1
        s.log.append(true)
      }
    }
    var properties: Properties<State> { Always("few") { s in s.count < 5 } }
  }

  @Test func aGhostThatOverflowsHidesNoCounterexample() throws {
    let trace = try #require(try check(Overflowing()).violated.first?.trace)
    #expect(trace.steps.last?.state?.description == "(count: 5, log: …)")
    #expect(try Checker(try Overflowing().lowered()).replay(trace.token).violated == ["few"])
  }
}

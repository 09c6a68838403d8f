import DistCheck
import DistCheckKernel
import DistCheckSearch
import TestSupport
import Testing

private enum Note: NetworkMessage { case a, b, c, d }

private struct Board: BitwiseCopyable {
  var x = 0
  var y = 0
  var network: Network<3, Note>
}

/// Lets each test write its own actions and properties.
private struct Scratch: Specification {
  @TaskLocal static var parts = Parts()

  struct Parts: @unchecked Sendable {
    var actions: Actions<Board> = []
    var properties: Properties<Board> = []
  }

  var transport = Transport.unordered

  var initial: Initial<Board> { Board(network: Network(transport)) }
  var actions: Actions<Board> { Self.parts.actions }
  var properties: Properties<Board> { Self.parts.properties }
  static var models: Models { [] }
}

@Suite(.timed) struct AnyMessagesTests {
  private func checker(
    _ transport: Transport = .unordered.losing.duplicating, @ActionsBuilder<Board> actions: () -> Actions<Board>,
    @PropertiesBuilder<Board> properties: () -> Properties<Board> = { [Always("y is 0") { s in s.y == 0 }] }
  ) throws -> Checker {
    let parts = Scratch.Parts(actions: actions() + [Action("Lose", losing: \.network)], properties: properties())
    var checker = Checker(try Scratch.$parts.withValue(parts) { try Scratch(transport: transport).lowered() })
    checker.options.anyMessages = true
    checker.options.searchThresholds.learningEffort = 1_000
    return checker
  }

  /// An action that changes `x` from one value to another, and sends the given messages.
  private func step(_ name: String, _ from: Int, _ to: Int, sending notes: Note...) -> Action<Board> {
    Action(name) { s in
      s.x == from
    } then: { s in
      s.x = to
      for note in notes { s.network.send(note) }
    }
  }

  private func verdicts(_ result: CheckResult) -> [CheckResult.Property.Verdict] { result.properties.map(\.verdict) }

  // MARK: The side condition

  @Test func guardsThatDependOnOtherMessagesAreRefused() throws {
    let guards: [(Board) -> Bool] = [
      { $0.network.contains(.a) }, { $0.network.contains(.a) && !$0.network.contains(.b) },
      { !$0.network.contains(.a) }, { $0.network.count == 2 }, { $0.network.count + 2 <= 1 },
      { $0.network.count > 100 }, { $0.network.isFull },
      { $0.network.allSatisfy { $0 == .a } }, { Array($0.network).count > 1 }, { $0.network.choiceCount > 0 },
    ]
    for (index, isEnabled) in guards.enumerated() {
      let result = try checker {
        step("Start", 0, 1, sending: .a)
        Action("Look") { s in
          s.x == 1 && isEnabled(s)
        } then: { s in
          s.network.send(.c)
        }
      }.check()
      #expect(result.isRefused && result.fault?.place == "action Look", "guard \(index)")
    }
  }

  @Test func effectsThatDependOnOtherMessagesAreRefused() throws {
    let effects: [(inout Board) -> Void] = [
      { $0.y = $0.network.count },
      { board in
        var count = 0
        board.network.removeAll { _ in
          count += 1
          return true
        }
        board.y = count == 7 ? 1 : 0
        board.x = 2
      }, { $0.network = Network(.unordered) },
      { if $0.network.contains(.b) { $0.network.send(.c) } },
      { if $0.network.count > 1 { specificationFailure("crowded") } },
    ]
    for (index, effect) in effects.enumerated() {
      let result = try checker {
        step("Start", 0, 1, sending: .a)
        Action("Look", receiving: \.network) { s, _ in effect(&s) }
      }.check()
      #expect(result.isRefused && result.fault?.place == "action Look", "effect \(index)")
    }
  }

  @Test(arguments: [false, true]) func aDroppedMessageIsNeverReceived(dropsIt: Bool) throws {
    let result = try checker {
      step("Start", 0, 1, sending: .a)
      Action("Restart") { s in
        s.x == 1
      } then: { s in
        s.x = 2
        s.network.removeAll { $0 == (dropsIt ? .a : .b) }
      }
      Action("Late", receiving: \.network) { s, _ in
        s.x == 2
      } then: { s, _ in
        s.x = 3
      }
    }.check()
    #expect(result.facts.coreCount == (dropsIt ? 3 : 4))
  }

  @Test func aConstraintMayOnlyBoundTheMessages() throws {
    var checker = try checker { step("Start", 0, 1, sending: .a) }
    checker.system.isWithinConstraint = { $0.load(as: Board.self).network.count >= $0.load(as: Board.self).x }
    #expect(checker.check().fault?.place == "state constraint")

    checker.system.isWithinConstraint = { $0.load(as: Board.self).network.count <= 0 }
    #expect(checker.check().facts.coreCount == 2)

    checker.system.isWithinConstraint = { !$0.load(as: Board.self).network.contains(.a) }
    #expect(checker.check().isRefused)

    checker.system.isWithinConstraint = { _ in false }
    #expect(checker.check().stopReason == .constraint)
  }

  @Test func boundsInsideActionsAreLifted() throws {
    let result = try checker {
      step("Start", 0, 1, sending: .a)
      On("Reply", \.network, .a) { s in
        s.network.count < 1
      } then: { s in
        for note in [Note.b, .c] where s.network.count < 1 { s.network.send(note) }
      }
      On("Finish", \.network, .c) { s in s.y = 1 }
    }.check()
    #expect(result.verdict == .inconclusive && result.remarks.contains { $0.text.contains("bound on its count") })
  }

  @Test func aModelDoesNotHoldIfNothingWasChecked() throws {
    let result = try checker {
      step("Start", 0, 1)
    } properties: {
      Sometimes("busy") { s in !s.network.isEmpty }
    }.check()
    #expect(result.verdict == .inconclusive)
  }

  @Test func theSealDoesNotShowInTheTransport() throws {
    let result = try checker(.unordered) {
      Action("Compare") { s in
        s.network.transport == .unordered
      } then: { s in
        s.y = 1
      }
    }.check()
    #expect(result.verdict == .violated)
  }

  @Test func countersInMessagesAreRefused() throws {
    struct Versions: Specification {
      struct Update: NetworkMessage { var version: Counter }
      struct State: Variables { var network = Network<2, Update>(.unordered) }
      var actions: Actions<State> { Action("Receive", receiving: \.network) { _, _ in } }
      var properties: Properties<State> { Always("true") { _ in true } }
      static var models: Models { [] }
    }

    let result = try check(Model("versions", Versions()).anyMessages())
    #expect(result.isRefused && result.fault?.fault.message.contains("contain a Counter") == true)
  }

  /// A listener records the notes in flight. Only a replay, or a duplicate, delivers a note twice.
  private struct Wiretap: Specification {
    var replays = false
    var readsGhost = false

    struct State: Variables {
      var isSent = false
      var receipts: Bounded<0, 2> = 0
      var heard = ValueSet<2, Note>()
      var network = Network<2, Note>(.unordered)
      @Ghost var last: Note? = nil
    }

    var actions: Actions<State> {
      Action("Send") { s in
        !s.isSent
      } then: { s in
        s.isSent = true
        s.network.send(.b)
      }
      Action("Get", receiving: \.network) { s, note in
        if s.receipts < 2 { s.receipts += 1 }
        s.last = note
      }
      Action("Hear", hearing: \.network, into: \.heard)
      if replays { Action("Replay", replaying: \.heard, into: \.network) }
    }

    var properties: Properties<State> {
      Always("only b is heard") { s in s.heard.allSatisfy { $0 == .b } }
      if replays { Always("once") { s in s.heard.isEmpty || s.receipts < 2 } }
      if readsGhost { Always("b again") { s in s.receipts < 2 || s.last == .b } }
    }
    static var models: Models { [] }
  }

  @Test func anEavesdropperDependsOnOneMessage() throws {
    let result = try check(Model("listening", Wiretap()).anyMessages())
    // Before the note is sent there is one core. Afterwards there are three counts of receipts, heard or not.
    #expect(result.holds && result.facts.coreCount == 7, "\(result)")

    let trace = try check(Model("replaying", Wiretap(replays: true)).anyMessages()).counterexample
    #expect(trace?.steps.compactMap(\.action).sorted() == ["Get", "Get", "Hear", "Replay", "Send"])
  }

  /// The property reads the ghost only after a duplicate, which no real execution has.
  @Test func aGhostIsKeptEvenIfNoRealExecutionReadsIt() throws {
    let result = try check(Model("ghost", Wiretap(readsGhost: true)).anyMessages())
    #expect(result.holds, "\(result)")
    #expect(result.facts.ghosts.map(\.isStored) == [true])
  }

  // MARK: Properties

  @Test func propertiesThatReadTheNetworkGetNoVerdict() throws {
    let result = try checker {
      step("Start", 0, 1, sending: .a)
    } properties: {
      Always("quiet") { s in s.x == 0 || s.network.isEmpty }
      Sometimes("a is in flight") { s in s.network.contains { $0 == .a } }
      Step("x always grows") { before, after in after.x > before.x }
      Step("x never falls") { before, after in after.x >= before.x }
      Eventually("started") { s in s.x == 1 }
      AlwaysPossible("restart") { s in s.x == 0 }
    }.check()

    #expect(verdicts(result) == [.inconclusive, .leftOut, .inconclusive, .holds, .leftOut, .leftOut, .leftOut])
    #expect(result.verdict == .inconclusive && result.remarks.count == 3)
  }

  @Test func invariantsAreCheckedJustOutsideTheConstraint() throws {
    var checker = try checker { Action("Up") { s in s.y += 1 } }
    checker.system.isWithinConstraint = { $0.load(as: Board.self).y == 0 }
    #expect(checker.check().counterexample?.steps.count == 2)
  }

  @Test func aStepThatSendsTwoMessagesKeepsBoth() throws {
    var checker = try checker {
      step("Start", 0, 1, sending: .a, .b)
      On("A", \.network, .a) { s in s.x = 2 }
      On("B", \.network, .b) { s in s.y = s.x - 1 }
    }
    checker.system.isWithinConstraint = { $0.load(as: Board.self).network.count <= 1 }
    #expect(checker.check().counterexample?.steps.compactMap(\.action) == ["Start", "A", "B"])
  }

  // MARK: Learning

  /// For the first few levels of the search, message `b` appears to have no effect, or the same effect as `a`.
  @Test(arguments: [false, true]) func aWrongGuessIsWithdrawn(isAlive: Bool) throws {
    let result = try checker {
      step("Show", 0, -1, sending: .a, .b, .c)
      step("Short", 0, 10, sending: .a)
      step("Long", 0, 1)
      step("Longer", 1, 2)
      step("Join", 2, 10, sending: .b)
      for x in 10..<15 { step("Up \(x)", x, x + 1) }
      Action("Receive", receiving: \.network) { s, note in
        // All messages have different effects before "Join", so only the equivalence classes of later
        // states need to be split.
        if s.x == 2 { s.x = [.a: -2, .b: -3][note] ?? -4 }
        if isAlive && note != .c { s.network.send(.c) }
        if s.x == 15 && note == .b { s.y = 1 }
      }
    }.check()
    #expect(result.verdict == .violated, "\(result)")
  }

  /// A node trusts one peer, whose messages matter only later. Symmetry reduction renames the peer in the meantime.
  @Test func classesFollowThePermutationsOfSteps() throws {
    struct Trust: Specification {
      typealias Node = ID<Peers, 3>
      struct State: Variables {
        var trusted = Node.Map<Node?>(nil)
        var phase = Node.Map<Bounded<0, 3>>(0)
        var network = Network<8, Packet<Node, Bool>>(.growing)
      }

      var interchangeable: Interchangeable { Node.self }
      var actions: Actions<State> {
        Action("Trust", for: Node.self, Node.self, Node.self) { s, node, peer, other in
          s.trusted[node] == nil && peer != node && other != node
        } then: { s, node, peer, other in
          s.trusted[node] = peer
          s.network.send(true, from: other, to: node)
        }
        Action("Wait", for: Node.self) { s, node in
          s.trusted[node] != nil && s.phase[node] < 2
        } then: { s, node in
          s.phase[node] += 1
        }
        Action("Hear", receiving: \.network) { s, m in
          if s.phase[m.to] == 2 && s.trusted[m.to] == m.from { s.phase[m.to] = 3 }
        }
      }
      var properties: Properties<State> { Sometimes("all hear") { s in s.phase.min == 3 } }
      static var models: Models { [] }
    }

    var checker = Checker(try Trust().lowered().symmetric())
    checker.options.anyMessages = true
    checker.options.searchThresholds.learningEffort = 1_000
    let result = checker.check()
    // By Burnside's lemma, the 9³ cores (states without their messages) fall into (729 + 3 · 9 + 2 · 9) / 6 orbits.
    #expect(result.holds && result.facts.coreCount == 129, "\(result)")
    // Messages from the untrusted peer have no effect, so most cores are stored with only one set of messages.
    #expect(result.distinctStates < 2 * 129)
  }

  @Test func deadMessagesDoNotMultiplyTheStates() throws {
    let result = try checker {
      step("Show", 0, -1, sending: .a, .b)
      step("Short", 0, 10, sending: .a)
      step("Long", 0, 1)
      step("Join", 1, 10, sending: .b)
    }.check()
    #expect(result.holds && result.distinctStates == 4)
  }

  /// No stored state with `x == 10` contains message `b`. The search must still know that `b` can be in flight there,
  /// or its self-check fails.
  @Test func theMessagesOfACoveredSuccessorAreVerified() throws {
    let result = try checker(.growing) {
      step("Show", 0, -1, sending: .a, .b)
      step("Short", 0, 5)
      for x in 0..<4 { step("Long \(x)", x, x + 1) }
      step("Join", 4, 5, sending: .a)
      step("Leave", 5, 10)
      On("Answer", \.network, Note.a) { s in
        s.x == 5
      } then: { s in
        s.x = 10
        s.network.send(.b)
      }
    }.check()
    #expect(result.holds && result.facts.coreCount == 8, "\(result)")
  }

  /// A dead message (one with no effect) is stored only in the state right after it is sent. Symmetry reduction renames
  /// its nodes in later steps.
  @Test func possibleMessagesFollowThePermutationsOfSteps() throws {
    struct Race: Specification {
      typealias Node = ID<Peers, 2>
      struct State: Variables {
        var position = Node.Map<Bounded<0, 9>>(0)
        var delay = 0
        var network = Network<2, Packet<Node, Bool>>(.growing)
      }

      var interchangeable: Interchangeable { Node.self }
      var actions: Actions<State> {
        Action("Wait") { s in if s.position.max == 0 && s.delay < 3 { s.delay += 1 } }
        Action("Start", for: Node.self) { s, node in
          s.position.max == 0 && (s.delay == 0 || s.delay == 3)
        } then: { s, node in
          if s.delay == 3 { s.network.send(true, from: node, to: node) }
          s.position[node] = 1
          s.delay = 0
        }
        Action("Overtake", for: Node.self, Node.self) { s, node, leader in
          s.position[node] < s.position[leader] && s.position[leader] < 4
        } then: { s, node, leader in
          s.position[node] = s.position[leader] + 1
        }
        Action("Show", for: Node.self) { s, node in
          s.position.max == 0 && s.delay == 0
        } then: { s, node in
          s.position[node] = 9
          s.network.send(true, from: node, to: node)
        }
      }
      var properties: Properties<State> { Sometimes("far") { s in s.position.max == 4 } }
      static var models: Models { [] }
    }

    var checker = Checker(try Race().lowered().symmetric())
    checker.options.anyMessages = true
    checker.options.searchThresholds.learningEffort = 1_000
    let result = checker.check()
    // There are four delays, four positions of the leader, and the state after "Show".
    #expect(result.holds && result.distinctStates == 9, "\(result)")
  }

  @Test func anErrorCountsOnlyIfItsMessageIsInFlight() throws {
    for note in [Note.a, .b] {
      let result = try checker {
        step("Left", 0, 1, sending: .a)
        step("Right", 0, 2, sending: .b)
        On("Fail", \.network, note) { s in if s.x == 1 { specificationFailure("unexpected") } }
      }.check()
      #expect(result.verdict == (note == .a ? .specificationError : .holds) && !result.isRefused)
      #expect(result.counterexample?.steps.compactMap(\.action) == (note == .a ? ["Left", "Fail"] : nil))
    }
  }

  // MARK: Counterexamples

  @Test func aDuplicateNeedsATransportThatDuplicates() throws {
    func counting(over transport: Transport) throws -> Checker {
      try checker(transport) {
        step("Start", 0, 1, sending: .a)
        On("Count", \.network, .a) { s in if s.x == 1 { s.x = 2 } else { s.y = 1 } }
      }
    }
    #expect(try counting(over: .unordered.duplicating).check().counterexample?.steps.count == 4)

    let result = try counting(over: .unordered).check()
    #expect(result.verdict == .inconclusive && result.remarks.contains { $0.text.contains("needs a duplicate of a") })

    var budgeted = try counting(over: .unordered.duplicating)
    budgeted.system = budgeted.system.withFaults(.none)
    let limited = budgeted.check()
    #expect(limited.verdict == .inconclusive && limited.remarks.contains { $0.text.contains("needs a duplicate of a") })
  }

  @Test func aLongerExecutionWithoutDuplicatesIsFound() throws {
    let result = try checker(.unordered) {
      step("Short", 0, 1, sending: .a)
      step("Long", 0, -1, sending: .a)
      step("Again", -1, 1, sending: .a)
      On("Count", \.network, .a) { s in
        s.x > 0
      } then: { s in
        if s.x == 1 { s.x = 2 } else { s.y = 1 }
      }
    }.check()
    #expect(result.counterexample?.steps.compactMap(\.action) == ["Long", "Again", "Count", "Count"])
  }

  @Test func aGoalThatNeedsReorderingIsNotReachedOverFIFO() throws {
    let result = try checker(.fifo) {
      step("Start", 0, 1, sending: .a, .b)
      Action("Receive", receiving: \.network) { s, note in if s.y == 0 { s.y = note == .a ? 1 : 2 } }
    } properties: {
      Sometimes("a first") { s in s.y == 1 }
      Sometimes("b first") { s in s.y == 2 }
      Always("small") { s in s.y < 3 }
    }.check()
    #expect(verdicts(result) == [.holds, .inconclusive, .holds, .leftOut])
    #expect(result.remarks.contains { $0.text.contains("reordered") })
  }

  @Test func aTraceSendsOnlyWhatItNeedsAndMakesRoom() throws {
    let result = try checker(.unordered.losing) {
      step("Noise", 0, 0, sending: .d)
      step("Ask", 0, 0, sending: .a)
      step("Fill", 0, 1, sending: .d, .d)
      On("Answer", \.network, .a) { s in
        s.x == 1
      } then: { s in
        s.network.send(.b)
        s.network.send(.c)
      }
      On("Finish", \.network, .b) { s in s.y = 1 }
    }.check()
    #expect(result.counterexample?.steps.compactMap(\.action) == ["Ask", "Fill", "Lose", "Answer", "Finish"])
  }

  @Test func limitsMakeTheResultInconclusive() throws {
    let limits: [StopReason: Bounds] = [
      .maxStates: Bounds(maxStates: 5), .maxDepth: Bounds(maxDepth: 5), .memory: Bounds(memory: 10_000),
      .timeout: Bounds(timeout: .milliseconds(20)),
    ]
    var checker = try checker { Action("Up") { s in s.x += 1 } }
    for (reason, bounds) in limits {
      checker.bounds = bounds
      let result = checker.check()
      #expect(result.verdict == .inconclusive && result.stopReason == reason)
      if reason == .maxStates || reason == .maxDepth { #expect(result.distinctStates == 5) }
    }
  }
}

import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// One instance of an action, in all states of a core in which it has the same result.
struct SetStep {
  enum Result {
    case leads(toCore: Int, Effect)
    /// The action or a step property has an evaluation error.
    case fails(SpecificationPart)
    case violates(property: Int)
  }

  let action: Int
  let message: UInt16?
  /// The lists of these states, without the received message.
  let others: Diagram
  /// Whether these are all the lists in question from which the message can be received.
  let isUnconditional: Bool
  let result: Result
  var label: StepLabel = .none
}

/// The steps of each core. They are learned when a set first has a message that can be received in that core.
final class SetSteps {
  /// A step that does not depend on other messages, or a reference to a `Branch`.
  struct Move: BitwiseCopyable {
    /// The core, `branch`, or `nothing` if the entry only says that the message has been learned.
    let target: UInt32
    /// The number of the effect, or of the branch.
    let effect: UInt32
    /// The number of the received message, or `noMessage`.
    let message: UInt16
    let action: UInt16

    static var branch: UInt32 { .max }
    static var nothing: UInt32 { .max - 1 }
    static var noMessage: UInt16 { .max }

    @inline(__always) var received: UInt16? { message == Self.noMessage ? nil : message }
  }

  private struct Row {
    var moves: UnsafeMutablePointer<Move>?
    var count: Int
  }

  /// A measure of the time spent here, in the unit of `Diagrams.work`.
  private(set) var work: Int = 0
  private var rows: PagedList<Row>
  private var moveCount: Int = 0

  private let diagrams: Diagrams
  private let survey: MessageSurvey
  private let effects: Effects
  private let variants: Variants
  private let finder: MoveFinder
  private let parts: CompiledParts

  init(
    _ diagrams: Diagrams, _ survey: MessageSurvey, _ effects: Effects, _ variants: Variants, _ learner: SetLearner,
    maxBytes: Int
  )
    throws(OutOfMemory)
  {
    finder = try MoveFinder(diagrams, survey, variants, learner, maxBytes: maxBytes)
    rows = try PagedList(maxBytes: maxBytes)
    self.diagrams = diagrams
    self.survey = survey
    self.effects = effects
    self.variants = variants
    parts = learner.parts
  }

  deinit {
    for core in 0..<rows.count { free(rows[core].moves) }
    rows.deallocate()
  }

  var byteCount: Int { 2 * rows.byteCount + finder.branches.byteCount + moveCount * MemoryLayout<Move>.stride }
  var isNearlyFull: Bool { rows.isNearlyFull || finder.branches.isNearlyFull }

  private func moves(of core: Int) -> UnsafeMutableBufferPointer<Move> {
    rows.grow(to: core &+ 1)
    return UnsafeMutableBufferPointer(start: rows[core].moves, count: rows[core].count)
  }

  // MARK: Taking steps

  /// Calls the body with the steps of the states that have this core and a list of a set. Calls must not be nested.
  ///
  /// - Parameters:
  ///   - set: The set may grow during the call. Later steps then also get the new lists.
  ///   - isWanted: Lets the caller skip unconditional steps cheaply.
  func forEachStep(
    from core: Int, _ set: @autoclosure () -> Diagram, where isWanted: (Move) -> Bool = { _ in true },
    _ body: (SetStep) -> Void
  ) {
    guard !set().isEmpty else { return }
    learnSteps(from: core, set())

    var current = -1
    var situation = Situation(core: core, message: nil, others: .empty)
    for move in moves(of: core) where isOffered(move) {
      guard move.target == Move.branch || isWanted(move) else { continue }
      guard !diagrams.isAborted else { return }
      if move.target != Move.branch && effects.keepsMessage(move.effect) && isCertain(move) && set() == survey.set {
        // Taking the message out of every list, and putting it back, would rebuild the diagram twice.
        take(move, nil, set(), isUnconditional: true, body)
        continue
      }

      if current != Int(move.message) {
        current = Int(move.message)
        let others = Situation(core: core, message: move.received, among: set()).others(diagrams)
        situation = Situation(core: core, message: move.received, others: others, isSurveyed: set() == survey.set)
      }
      if move.target == Move.branch {
        take(finder.branches.base + Int(move.effect), Int(move.action), situation, body)
      } else {
        take(move, situation.message, situation.others(diagrams), isUnconditional: true, body)
      }
    }
  }

  /// Whether a move is a step that some list of the surveyed set can take.
  @inline(__always)
  private func isOffered(_ move: Move) -> Bool {
    move.target != Move.nothing && move.received.map(survey.isHead) ?? true
  }

  /// Whether every list of the surveyed set has the message of a move.
  @inline(__always)
  func isCertain(_ move: Move) -> Bool { move.received.map(survey.isCertain) ?? true }

  /// Whether a move that stays in its core leaves every list of the surveyed set as it is.
  @inline(__always)
  func changesNoList(_ move: Move) -> Bool {
    let effect = effects[move.effect, receiving: move.received]
    return effect.kept == move.received && effect.isLocal && effect.sent.allSatisfy { survey.isCertain(UInt16($0)) }
  }

  /// Whether one step leads from all states of a set to another core. Crashes do not count.
  func alwaysLeaves(_ core: Int, _ set: Diagram) -> Bool {
    learnSteps(from: core, set)
    return moves(of: core).contains {
      $0.target < Move.nothing && $0.target != core && isCertain($0) && !parts.actions[Int($0.action)].isCrash
    }
  }

  /// Calls the body with each step that has been learned for a core, in no particular set.
  @inline(__always)
  func forEachLearnedStep(from core: Int, _ body: (LearnedStep) -> Void) {
    let moves = moves(of: core)
    work &+= 1 &+ moves.count / 2
    for move in moves where move.target != Move.nothing {
      guard move.target == Move.branch else {
        body(LearnedStep(move))
        continue
      }
      guard finder.branches[move.effect].property < 0 else { continue }
      variants.forEach(in: finder.branches[move.effect].variants) { conditions, result in
        for index in stride(from: 1, to: result.count, by: 2) {
          let move = Move(target: result[index], effect: result[index + 1], message: move.message, action: move.action)
          body(LearnedStep(move, conditions: conditions))
        }
      }
    }
  }

  /// Calls the body once with each message that could be received in some state of a core, even if nothing receives it.
  func forEachLearnedMessage(in core: Int, _ body: (UInt16) -> Void) {
    var last = Move.noMessage
    for move in moves(of: core) where move.message != last && move.message != Move.noMessage {
      last = move.message
      body(last)
    }
  }

  /// Whether a learned step of a core can lead to another core.
  func mayLead(from core: Int, to target: Int) -> Bool {
    moves(of: core).contains { $0.target == target || $0.target == Move.branch }
  }

  /// The lists of the states in which a step is taken.
  func sources(_ others: Diagram, receiving message: UInt16?) -> Diagram {
    message.map { diagrams.prepending(diagrams.order[$0], to: others) } ?? others
  }

  @inline(__always)
  private func take(
    _ move: Move, _ message: UInt16?, _ others: Diagram, isUnconditional: Bool, _ body: (SetStep) -> Void
  ) {
    work &+= 1
    let action = Int(move.action)
    let effect = effects[move.effect, receiving: message]
    let failing = effects.overflowing(among: others, under: effect)
    var others = others
    if !failing.isEmpty {
      body(
        SetStep(
          action: action, message: message, others: failing, isUnconditional: false, result: .fails(.action(action)))
      )
      others = diagrams.subtracting(failing, from: others)
    }
    guard !others.isEmpty else { return }
    body(
      SetStep(
        action: action, message: message, others: others, isUnconditional: isUnconditional && failing.isEmpty,
        result: .leads(toCore: Int(move.target), effect), label: effects.label(of: move.effect)))
  }

  private func take(
    _ branch: UnsafeMutablePointer<MoveFinder.Branch>, _ action: Int, _ situation: Situation, _ body: (SetStep) -> Void
  ) {
    let message = situation.message
    let others = situation.others(diagrams)
    let job = branch.pointee.job(of: action)
    let part = branch.pointee.property < 0 ? .action(action) : parts.stepProperties[Int(branch.pointee.property)].part
    variants.partition(situation, by: job, branch.pointer(to: \.variants)!) {
      lists, result in
      func report(_ result: SetStep.Result) {
        body(SetStep(action: action, message: message, others: lists, isUnconditional: false, result: result))
      }

      if result[0] == SetLearner.Status.isError.rawValue { return report(.fails(part)) }
      if case .property(let property) = part {
        if result[0] == SetLearner.Status.isFalse.rawValue { report(.violates(property: property)) }
        return
      }
      for index in stride(from: 1, to: result.count, by: 2) {
        let move = Move(target: result[index], effect: result[index + 1], message: 0, action: UInt16(action))
        take(move, message, lists, isUnconditional: lists == others, body)
      }
    }
  }

  // MARK: Learning

  /// Surveys a set, and learns the steps for those of its messages that are new in the core.
  private func learnSteps(from core: Int, _ set: Diagram) {
    survey.take(of: set)
    let added = finder.newMoves(from: core, set, besides: moves(of: core))
    guard added.count > 0 else { return }

    let count = rows[core].count
    let memory = realloc(rows[core].moves, (count + added.count) * MemoryLayout<Move>.stride)!
    let moves = memory.assumingMemoryBound(to: Move.self)
    (moves + count).initialize(from: added.base, count: added.count)
    rows[core] = Row(moves: moves, count: count + added.count)
    moveCount += added.count
  }
}

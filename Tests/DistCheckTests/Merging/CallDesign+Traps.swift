import DistCheck

extension CallDesign {
  /// For each rule of the reduction, a design in which the search would miss something without that rule.
  static var traps: [String: CallDesign] {
    [privacy, visibility, replies, choices, monitoring].reduce([:]) { $0.merging($1) { first, _ in first } }
  }

  private static var put: Instruction { .call(Request()) }
  private static var post: Instruction { .call(Request(quorum: 0, reply: .nothing)) }
  private static var publish: Instruction { .line(.writeShared) }

  private static var privacy: [String: CallDesign] {
    [
      "a request reads the shared state": Self(program: [.call(Request(readsShared: true))], hasDisturbance: true),
      "a reply writes the shared state": Self(program: [.call(Request(reply: .writeShared))]),
      "a line makes a counter": Self(
        program: [.line(.freshCounter), put, .line(.compareCounter)], hasDisturbance: true),
      "threads share a local": Self(program: [.line(.local), put], secondThread: [publish]),
      "an assertion fails": Self(program: [put, .assertion(readsShared: false)]),
      "a call begins a branch": Self(program: [.either(Request()), publish]),
    ]
  }

  private static var visibility: [String: CallDesign] {
    [
      "a property reads a local": Self(program: [put], observations: [.local]),
      "a property reads a distant local": Self(program: [.call(Request(reply: .distant))], observations: [.distant]),
      "a property reads the line": Self(program: [put], observations: [.line]),
      "the constraint reads the line": Self(program: [put], observations: [.line], constraintObserves: true),
      "two clients are at skipped lines": Self(program: [put], clients: 2, observations: [.line]),
      "only deep states are asked about": Self(program: [put], observations: [.done], delayOfObservations: 70),
      "only deep states count messages": Self(program: [put], observations: [.count], delayOfObservations: 70),
      "a property looks for a reply": Self(program: [.call(Request(callee: .log))], observations: [.hasReply]),
      "a local is durable": Self(
        program: [publish, .line(.durable), .call(Request(callee: .log, readsShared: true))],
        clientCrashes: .restarting, budget: [.crash: 1]),
      "OnCrash reads a local": Self(
        program: [publish, .line(.local), put], clientCrashes: .anywhere, hasOnCrash: true),
      "a process restarts before its end": Self(
        program: [publish, post], clientCrashes: .restarting, budget: [.crash: 1]),
    ]
  }

  private static var replies: [String: CallDesign] {
    let impatient = Instruction.call(Request(attempts: 1))
    let ordered = Instruction.call(Request(quorum: 2))
    return [
      "a reply is lost": Self(program: [impatient, publish], transport: .unordered.losing, budget: [.loss: 1]),
      "a lost reply saves a delay": Self(
        program: [
          impatient, publish, .call(Request(callee: .log, attempts: 1, reply: .nothing, timeout: .readLog)), publish,
        ],
        transport: .fifo.losing,
        budget: [.loss: 1, .delay: 1]),
      "a request is served twice": Self(
        program: [put, publish], transport: .unordered.duplicating, budget: [.duplication: 1]),
      "a timeout is visible": Self(
        program: [.call(Request(callee: .log, attempts: 1, timeout: .readLog)), publish]),
      "a quorum ignores a reply": Self(program: [.call(Request(quorum: 1, collects: true, reply: .nothing)), publish]),
      "replies overtake each other": Self(program: [ordered, publish]),
      "a request overtakes on a new connection": Self(
        program: [post, .line(.local), put], transport: .fifo, serverCrashes: .restarting, budget: [.crash: 1]),
      "a server crashes before its Reply": Self(
        program: [impatient, publish], server: .severalSteps, serverCrashes: .anywhere, budget: [.crash: 1]),
    ]
  }

  private static var choices: [String: CallDesign] {
    func disturbed(_ choice: Instruction) -> Self { Self(program: [choice, put], hasDisturbance: true) }
    return [
      "a choice reads the shared state": disturbed(.choice(.readShared, .both)),
      "another step enables a branch": disturbed(.choice(.local, .sharedGuard)),
      "another step adds a branch": disturbed(.choice(.local, .sharedCollection)),
      "a choice has no branch": disturbed(.choice(.local, .none)),
      "a thread chooses forever": disturbed(.endlessChoice),
      "a branch is a fault": Self(program: [.faultyBranch, put], budget: [.loss: 1]),
      "only deep choices use the shared state": Self(
        program: [.readClock, .choice(.local, .sometimesSharedGuard), put], delayOfObservations: 25,
        hasDisturbance: true),
    ]
  }

  private static var monitoring: [String: CallDesign] {
    let log = Instruction.call(Request(callee: .log))
    return [
      "only a covered state is a deadlock": Self(program: [post, .wait], transport: .unordered.losing),
      "a private step violates a Step property": Self(program: [log], stepProperty: .alwaysChanges),
      "a server violates a Step property": Self(program: [log], stepProperty: .increasing),
      "an assertion lies beyond the constraint": Self(
        program: [.call(Request(reply: .nothing)), .assertion(readsShared: true)], hasConstraint: true,
        hasDisturbance: true),
      "an action replaces the method": Self(program: [put], hasDisturbance: true, replacesMethod: true),
      "late requests differ": Self(
        program: [.either(Request(quorum: 0, reply: .nothing)), .line(.readShared), post], hasDisturbance: true),
      "a fault is a short cut": Self(
        program: [
          .call(Request(callee: .get, attempts: 1, reply: .nothing, timeout: .nothing)), publish,
          .call(Request(callee: .log, attempts: 1)), publish,
        ], budget: [.delay: 1], observations: [.line]),
    ]
  }
}

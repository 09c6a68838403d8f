import DistCheckKernel
import DistCheckRuntime

/// Compares the effects of receiving different messages in one core (a state without its messages). Each thread has its
/// own instance.
///
/// The comparison also tries messages that are never in flight in that core, so it does not report evaluation errors.
/// Instead, a message that causes an error counts as different from all other messages. The search will then deliver
/// that message if it really is in flight.
struct EffectComparison {
  private let runner: StepRunner
  private let classes: MessageClasses
  private let expected: FlatList<UInt64> = FlatList()
  private let actual: FlatList<UInt64> = FlatList()

  init(_ runner: StepRunner, _ classes: MessageClasses) {
    self.runner = runner
    self.classes = classes
  }

  func deallocate() {
    expected.deallocate()
    actual.deallocate()
  }

  /// Mixes the effect of each message in a receiver's inbox into its hash. A message without effect keeps its hash.
  func hashEffects(on receiver: Int, in core: Int, into hashes: UnsafeMutablePointer<UInt64>) {
    let inbox = classes.messages.inboxes[receiver]
    classes.graph.unpack(core, into: runner.core)

    var index = 0
    while index < inbox.count {
      runner.begin()
      let error = runner.guarded(isTrial: true) {
        while index < inbox.count {
          writeEffect(of: Int(inbox[index]), to: actual)
          if actual.count > 0 { hashes[index] &+= mix(hash(actual.base, width: actual.count), core.word) }
          index += 1
        }
      }
      guard let error, !error.isEndless else { return }
      hashes[index] &+= hash(index.word)
      index += 1
    }
  }

  /// Whether the equivalent messages in a set have exactly the same effect in a core, and the dead ones have none.
  ///
  /// Only messages to the receiver are compared. Call this method inside `StepRunner.guarded`.
  func confirmsClasses(of receiver: Int, in core: Int, among possible: MessageSet) -> Bool {
    let inbox = classes.messages.inboxes[receiver]
    let ring = classes.ring(in: classes.graph.local(of: receiver, in: core))
    if ring.isEmpty { return true }

    classes.graph.unpack(core, into: runner.core)
    runner.begin()

    // Check each class once. A class is a circular list in descending order, so only its smallest member links to a
    // larger one.
    for index in ring.indices {
      let message = Int(inbox[index])
      if ring[index] == MessageClasses.dead && possible.contains(message) {
        writeEffect(of: message, to: actual)
        if actual.count > 0 { return false }
      } else if ring[index] > message && !confirmsClass(of: message, in: core, among: possible) {
        return false
      }
    }
    return true
  }

  private func confirmsClass(of message: Int, in core: Int, among possible: MessageSet) -> Bool {
    var first = possible.contains(message) ? message : nil
    var isEffectKnown = false

    return classes.forEachEquivalent(of: message, in: core) { member in
      guard possible.contains(member) else { return true }
      guard let other = first else {
        first = member
        return true
      }

      if !exchange(&isEffectKnown, with: true) { writeEffect(of: other, to: expected) }
      writeEffect(of: member, to: actual)
      return actual.count == expected.count
        && (actual.count == 0 || equal(actual.base, expected.base, width: actual.count))
    }
  }

  /// Encodes the successor cores and the sent messages of all steps that receive a message.
  @inline(never)
  private func writeEffect(of message: Int, to effect: FlatList<UInt64>) {
    runner.removeSteps()
    runner.addSteps(receiving: classes.messages.records[message])

    effect.removeAll()
    for index in runner.steps.indices where !runner.steps[index].isIdle {
      let step = runner.steps[index]
      let targetWords = step.changesCore ? runner.networks.stateWords : 0
      effect.append(targetWords.word)
      effect.append(runner.target(of: index), count: targetWords)
      effect.append(step.sentCount.word)
      effect.append(runner.record(step.firstSent), count: step.sentCount &* runner.networks.recordWords)
    }
  }
}

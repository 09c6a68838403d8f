import DistCheckKernel

/// Tests whether one part of a model reads what another has left outside the state: in a global or static variable, in
/// an object, or in a variable that closures have captured.
///
/// A variable that is only written, such as a counter of calls, is harmless. So is a cache. The test therefore compares
/// behaviours: that of a copy in which all parts have run, and for each part that of a fresh copy, in which the part
/// first runs alone and then directly after each action.
final class SharedStateCheck {
  private typealias Difference = HiddenInputCheck.Difference

  /// The number of evaluations for all pairs of an action and a part.
  private static var workLimit: Int { 1 << 16 }

  private let check: HiddenInputCheck
  private let entries: [StateSample.Entry]
  /// The behaviour in each state, in a copy in which all parts have run.
  private var expected: [BehaviourDigest.Behaviour] = []
  private var assigned: [GlobalVariables.Declaration] = []

  init(_ check: HiddenInputCheck) {
    self.check = check
    entries = check.sample.entries
  }

  func run() throws(HiddenInputCheck.Difference) {
    do { try compareCopies() } catch {
      var difference = error
      if check.differsByItself(difference, fromSearch: false) { throw difference.unexplained }
      let names = assigned.map(\.name).joined(separator: " or ")
      difference.reason =
        "its result depends on \(assigned.isEmpty ? "a variable or an object" : "the variable \(names)") outside the "
        + "state, which the search cannot see; make it a field of the state"
      throw difference
    }

    for variable in assigned {
      check.assume(
        "steps change the variable \(variable.name), which is outside the state; the verdict assumes that it does not "
          + "affect the behaviour", at: variable.location)
    }
  }

  private func compareCopies() throws(Difference) {
    let used = try check.makeCopy(like: nil)
    for entry in entries where !check.limit.isReached {
      expected.append(used.run { $0.behaviour(in: entry.state) })
      assigned += used.assignedGlobals.filter { !assigned.contains($0) }
    }

    // The search may have changed a variable in states that the sample lacks.
    if let searched = check.searchedDigest(comparableWith: used) {
      for index in expected.indices where !check.limit.isReached {
        let hashes = searched.behaviour(in: entries[index].state).hashes
        try check.compare(expected[index].hashes, hashes, of: searched.parts, inState: index)
      }
    }

    for part in used.digest.parts.indices where !check.limit.isReached {
      let fresh = try check.makeCopy(like: used)
      guard let index = fresh.run({ firstDifference(of: part, $0) }) else { continue }
      throw Difference(
        place: used.digest.parts[part].name, location: used.digest.parts[part].location, state: index)
    }
  }

  /// The index of a state in which a part of a fresh copy does not behave as expected.
  private func firstDifference(of part: Int, _ digest: BehaviourDigest) -> Int? {
    func hash(of part: Int, at index: Int) -> UInt64 {
      digest.evaluate(part, in: entries[index].state, given: expected[index]).hash
    }
    func differs(at index: Int) -> Bool {
      !check.limit.isReached && hash(of: part, at: index) != expected[index].hashes[part]
    }

    if let index = expected.indices.first(where: differs) { return index }

    let writers = digest.parts.indices.filter { digest.parts[$0].action != nil }
    let stateCount = max(16, Self.workLimit / (4 * writers.count * digest.parts.count))
    for writer in writers {
      let enabled = expected.indices.filter { expected[$0].hashes[writer] != 0 }
      for index in expected.indices.prefix(enabled.isEmpty ? 0 : stateCount) {
        let source = entries[enabled[index % enabled.count]].state
        _ = hash(of: writer, at: enabled[index % enabled.count])
        if differs(at: index) { return index }
        // All instances together may bring a variable back to where it was, as with a counter that picks one of them.
        digest.takeFirstStep(of: writer, from: source)
        if differs(at: index) { return index }
      }
    }
    return nil
  }
}

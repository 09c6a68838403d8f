import DistCheck
import TestSupport
import Testing

/// A transport's faults need actions that inject them.
@Suite(.timed) struct TransportFaultTests {
  enum Ping: NetworkMessage { case ping }

  struct State {
    var first: Network<2, Ping> = Network(.unordered)
    var second: Network<2, Ping> = Network(.unordered)
    var inboxes: [Network<2, Ping>] = []
  }

  private func machine(_ state: State, @ActionsBuilder<State> _ actions: @escaping () -> Actions<State>) -> Model {
    Model("", Machine(state, steps: actions))
  }

  private func refusal(_ model: Model) -> String? {
    do { _ = try check(model) } catch { return error.description }
    return nil
  }

  @Test func eachLosingNetworkNeedsItsAction() {
    let state = State(first: Network(.unordered.losing), second: Network(.fifo.losing))
    let partial = machine(state) {
      Action("Lose", losing: \.first)
      Action("Overflow", losing: \.second, above: 1)
    }
    #expect(
      refusal(partial)
        == #"State.second: the transport is .losing, but no action loses messages; add `Action("Lose second", losing: \.second)`"#
    )
    #expect(refusal(partial.faults(.none)) == nil)

    let whole = machine(state) {
      Action("Lose", losing: \.first)
      Action("Lose second", losing: \.second) { _, _ in true }
    }
    #expect(refusal(whole) == nil)
  }

  @Test func aNetworkInACollectionNeedsAHandWrittenLoss() {
    let state = State(inboxes: [Network(.unordered.losing)])
    #expect(
      refusal(machine(state) { Action("Lose", losing: \.first) })?
        .hasSuffix("add an action with `fault: .loss` that removes a message") == true)
    #expect(
      refusal(machine(state) { Action("Drop", fault: .loss) { s in s.inboxes[0].removeAll { _ in true } } }) == nil)
  }

  @Test func aDuplicatingNetworkNeedsAnActionThatReceives() {
    let state = State(first: Network(.unordered.duplicating))
    #expect(
      refusal(machine(state) { Action("Take", each: \.first) { s, ping in s.first.remove(ping) } })?
        .hasPrefix("State.first: the transport is .duplicating, but no action duplicates messages") == true)
    #expect(refusal(machine(state) { Action("Take", receiving: \.first) { _, _ in } }) == nil)
  }

  @Test func aTransportThatAStepChoosesIsNoticed() throws {
    let result = try check(machine(State()) { Action("Degrade") { s in s.first = Network(.unordered.losing) } })
    #expect(result.verdict == .specificationError && result.fault?.place == "State.first")
    #expect(result.fault?.trace?.steps.map(\.title) == ["Initial state", "Degrade"])
  }
}

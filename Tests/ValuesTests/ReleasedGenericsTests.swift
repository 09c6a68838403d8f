import DistCheck
import TestSupport
import Testing

// These declarations compile only as long as the released protocols imply `BitwiseCopyable`. Another file of this
// target may import DistCheckSwift without affecting them.
private struct Wrapped<S: Specification>: BitwiseCopyable { var inner: S.State }
private struct Saved<V: Variables>: BitwiseCopyable { var inner: V }
private struct Link<M: NetworkMessage>: BitwiseCopyable { var network: Network<2, M> = Network(.unordered) }

/// Swift does not infer `BitwiseCopyable` for a public type, so the conformance has to come from the protocol.
public enum ReleasedPing: NetworkMessage { case ping(Int) }

@Suite(.timed) struct ReleasedGenericsTests {
  struct Pinger: Specification {
    struct State: BitwiseCopyable { var network: Network<2, ReleasedPing> = Network(.unordered) }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("send", when: { s in s.network.isEmpty }, then: { s in s.network.send(.ping(1)) })
      On("receive", \.network, ReleasedPing.ping) { _, _ in }
    }
  }

  @Test func releasedConstraintsStillCompile() throws {
    let result = try check(Pinger())
    #expect(result.verdict == .holds)
    #expect(result.distinctStates == 2)
  }
}

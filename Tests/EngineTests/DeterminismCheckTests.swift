import DistCheck
import Synchronization
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// Tests the determinism check that every search runs on a sample, even in tests, where hashing is not deterministic.
@Suite(.timed) struct DeterminismCheckTests {
  struct Coin: Specification {
    struct State: BitwiseCopyable { var n: UInt8 = 0 }
    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Up") { s in
        Bool.random() && s.n < 9
      } then: { s in
        s.n += 1
      }
    }
    func mayStop(_ s: State) -> Bool { true }
  }

  @Test func coin() throws {
    let result = try check(Coin())
    #expect(result.verdict == .specificationError)
    #expect(result.fault?.place == "action Up")
    #expect(!result.isEngineFault)
  }

  /// A specification that depends on a set's iteration order. Unless hashing is deterministic, that order varies with
  /// the set's address.
  struct Hashed: Specification {
    /// Keeps the sets alive, so that the allocator cannot reuse their addresses.
    static let kept = Mutex<[Set<Int>]>([])
    struct State: BitwiseCopyable { var n = 0 }
    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Choose") { s in
        s.n == 0
      } then: { s in
        let numbers = Set(1...20)
        Self.kept.withLock { $0.append(numbers) }
        s.n = numbers.first!
      }
    }
    func mayStop(_ s: State) -> Bool { true }
  }

  @Test func orderOfASet() throws {
    // Retry a few times, because the check only takes a sample, and all sampled sets may begin with the same element.
    var result = try check(Hashed())
    for _ in 0..<4 where result.verdict == .holds { result = try check(Hashed()) }
    #expect(result.verdict == .specificationError)
    #expect(result.fault?.place == "action Choose")
  }

  /// The layout omits a significant byte, so states are restored wrongly. The report must not blame the specification.
  @Test func engineIsAtFault() {
    let byte = Layout(typeName: "UInt8", size: 1, stride: 1, kind: .integer(isSigned: false))
    let layout = Layout(
      typeName: "State", size: 2, stride: 2, kind: .record([Layout.Field(name: "n", offset: 0, layout: byte)]))
    let here = SourceLocation(file: #fileID, line: #line)
    func hidden(_ state: UnsafeRawPointer) -> UInt8 { state.load(fromByteOffset: 1, as: UInt8.self) }
    let up = ActionTable(
      name: "Up", location: here,
      expand: { state, buffer, first, limit in
        guard first == 0, state.load(as: UInt8.self) < 9 else { return -1 }
        buffer.pointee.next.storeBytes(of: state.load(as: UInt8.self) + 1, as: UInt8.self)
        buffer.pointee.next.storeBytes(of: 1, toByteOffset: 1, as: UInt8.self)
        buffer.pointee.commit(ordinal: 0)
        return -1
      }, instanceCount: { _ in 1 }, arguments: { _, _ in [] })
    let system = TransitionSystem(
      constants: [], layout: layout, initialStates: [[0]], actions: [up],
      properties: [
        PropertyTable(name: "unmarked", location: here, predicate: .always { hidden($0) == 0 })
      ], isWithinConstraint: { _ in true }, mayStop: { _ in true })
    let result = Checker(system).check()
    #expect(result.isEngineFault)
    #expect(result.fault?.place == "distcheck")
    #expect(
      result.fault?.fault.message.hasPrefix(
        "a stored state was read back incorrectly; this is a bug in distcheck, not in the specification")
        ?? false)
  }
}

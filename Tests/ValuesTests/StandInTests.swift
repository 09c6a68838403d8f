import DistCheckSearch
import DistCheck
import TestSupport
import Testing

#if os(Linux)
  @Suite(.timed, .needs(.linux)) struct StandInTests {
    enum Bug { case none, forgetsLast, keepsWaiters }
    struct Closed: Error, Equatable { var reason: String }

    /// Production code that stores continuations, and resumes them itself.
    struct Gate {
      var checked: [CheckedContinuation<String, any Error>] = []
      var unchecked: UnsafeContinuation<[Int], any Error>?
      var isOpen: Bool = false

      mutating func open(_ bug: Bug) {
        for waiter in checked.dropLast(bug == .forgetsLast ? 1 : 0) {
          waiter.resume(returning: "number \(checked.count)")
        }
        unchecked?.resume(returning: [checked.count])
        unchecked = nil
        if bug != .keepsWaiters { checked = [] }
        isOpen = true
      }

      mutating func fail() {
        for waiter in checked { waiter.resume(throwing: Closed(reason: "checked")) }
        unchecked?.resume(throwing: Closed(reason: "unchecked"))
        self = Gate(isOpen: true)
      }
    }

    struct State {
      var gate: Gate = Gate()
      var timer: Task<Int, any Error>?
      var standIns: StandIns = StandIns()
    }

    private func gate(_ bug: Bug) throws -> CheckResult {
      let machine = Machine(State()) {
        Action("wait", for: 0..<2) { s, client in
          !s.gate.isOpen && !s.standIns.contains(client)
        } then: { s, client in
          s.standIns.record { s.gate.checked.append(.standIn(client)) }
        }
        Action("wait unchecked") { s in
          !s.gate.isOpen && s.gate.unchecked == nil
        } then: { s in
          s.standIns.record { s.gate.unchecked = .standIn("unchecked") }
        }
        Action("open") { s in s.standIns.record { s.gate.open(bug) } }
        Action("fail") { s in
          !s.gate.isOpen
        } then: { s in
          s.standIns.record { s.gate.fail() }
        }
      } claims: {
        Always("exactly once") { s in !s.gate.isOpen || s.standIns.isEachResumedOnce }
        Sometimes("values") { s in
          s.standIns.value(of: 1, as: String.self) == "number 2"
            && s.standIns.value(of: "unchecked", as: [Int].self) == [2]
        }
        Sometimes("errors") { s in
          s.standIns.error(of: 0) as? Closed == Closed(reason: "checked")
            && s.standIns.error(of: "unchecked") as? Closed == Closed(reason: "unchecked")
        }
      }
      return try check(machine)
    }

    @Test func eachContinuationIsResumedOnce() throws {
      let result = try gate(.none)

      #expect(result.holds)
      // 5 queues and an optional waiter. Then 8 sets of waiters are resumed or failed, which is the same if it is empty.
      #expect(result.distinctStates == 5 * 2 + 8 + 8 - 1)
    }

    @Test func aLostContinuationViolatesTheProperty() throws {
      #expect(try gate(.forgetsLast).violated.map(\.name) == ["exactly once"])
    }

    @Test func aSecondResumptionIsAnError() throws {
      #expect(try gate(.keepsWaiters).fault?.fault.message.hasSuffix("is resumed twice") == true)
    }

    @Test func aTaskIsCancelledOnlyInOneBranch() throws {
      let machine = Machine(State()) {
        Action("start") { s in
          s.timer == nil
        } then: { s in
          s.standIns.record { s.timer = .standIn("timer") }
        }
        Action("cancel") { s in s.standIns.record { s.timer?.cancel() } }
        Action("forget") { s in
          guard s.standIns.record({ s.timer?.isCancelled == true }) else { return }
          s.timer = nil
          s.standIns.remove("timer")
        }
      } claims: {
        Always("agrees") { s in s.standIns.runningTasks.isEmpty == (s.timer == nil || s.standIns.isCancelled("timer")) }
        Sometimes("cancelled") { s in s.standIns.isCancelled("timer") }
      }
      let result = try check(machine)

      #expect(result.holds)
      #expect(result.distinctStates == 3)
    }

    private func error(_ effect: @escaping (inout State) -> Void) throws -> String {
      try check(Machine(State()) { Action("step") { s in effect(&s) } }).fault?.fault.message ?? "none"
    }

    @Test func misuseIsAnEvaluationError() throws {
      #expect(try error { $0.timer = .standIn("a") }.contains("is created where that cannot be recorded"))
      #expect(try error { s in s.standIns.record { s.timer = .standIn("a") } }.contains("already a stand-in called"))
      #expect(try error { $0.timer = Task { 1 } }.contains("a real Task<Int, Error> cannot be in a state"))

      func waiting(_ s: inout State) -> CheckedContinuation<Void, Never> { s.standIns.record { .standIn("a") } }
      #expect(try error { waiting(&$0).resume() }.contains("is resumed where that cannot be recorded"))
      #expect(
        try error { s in
          _ = waiting(&s)
          s.standIns.remove("a")
        }.contains("is removed, but was never resumed"))
      #expect(
        try error { s in
          let continuation = waiting(&s)
          var other = StandIns()
          other.record { continuation.resume() }
        }.contains("is resumed after it was removed, or in another StandIns"))
      #expect(
        try error { s in
          let continuation: CheckedContinuation<() -> Void, Never> = s.standIns.record { .standIn("a") }
          s.standIns.record { continuation.resume(returning: {}) }
          _ = s.standIns.value(of: "a", as: (() -> Void).self)
        }.contains("has no recorded value"))
    }

    @Test func realContinuationsAndTasksStillWork() async throws {
      var standIns = StandIns()
      standIns.record { CheckedContinuation<Int, Never>.standIn("a").resume(returning: 1) }
      standIns.record { UnsafeContinuation<Int, Never>.standIn("b").resume(returning: 2) }
      #expect(["a", "b"].map { standIns.value(of: $0, as: Int.self) } == [1, 2])

      #expect(await withCheckedContinuation { $0.resume(returning: "checked") } == "checked")
      #expect(await withUnsafeContinuation { $0.resume(returning: "unchecked") } == "unchecked")
      await #expect(throws: Closed.self) {
        try await withCheckedThrowingContinuation { $0.resume(throwing: Closed(reason: "")) } as Void
      }
      await #expect(throws: Closed.self) {
        try await withUnsafeThrowingContinuation { $0.resume(throwing: Closed(reason: "")) } as Void
      }

      let task = Task { try await Task.sleep(for: .seconds(3600)) }
      #expect(!task.isCancelled)
      task.cancel()
      #expect(task.isCancelled)
      await #expect(throws: CancellationError.self) { try await task.value }
    }
  }
#endif

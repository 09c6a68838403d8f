import DistCheckKernel
import DistCheck
import Foundation
import TestSupport
import Testing

#if os(Linux)
  /// A model whose steps read the real clock does not hold, unless it accepts that.
  @Suite(.timed, .needs(.linux)) struct ClockTests {
    private static let start = ContinuousClock.now
    private static let refusal = "its result depends on the real clock"

    enum Reader: CaseIterable {
      case date, continuous, suspending, dispatch, uptime, cTime, timeOfDay

      var seconds: Double {
        var time = timeval()
        switch self {
        case .date: return Date().timeIntervalSince1970
        case .continuous: return (ContinuousClock.now - ClockTests.start) / .seconds(1)
        case .suspending: return (SuspendingClock.now - SuspendingClock().systemEpoch) / .seconds(1)
        case .dispatch: return Double(DispatchTime.now().uptimeNanoseconds) / 1e9
        case .uptime: return ProcessInfo.processInfo.systemUptime
        case .cTime: return Double(Glibc.time(nil))
        case .timeOfDay:
          gettimeofday(&time, nil)
          return Double(time.tv_sec)
        }
      }
    }

    /// The lease would expire only after an hour, so the search never takes the step.
    @Test(arguments: Reader.allCases) func aDeadlineIsRefused(reader: Reader) throws {
      let deadline = reader.seconds + 3_600
      let machine = Machine(Holder(field: false)) {
        Action("expire") { _ in
          reader.seconds > deadline
        } then: { s in
          s.field = true
        }
      }
      let fault = try #require(try check(machine).fault)

      #expect(fault.place == "action expire")
      #expect(fault.fault.message.hasPrefix(Self.refusal))
      #expect(!fault.fault.frames.isEmpty)
    }

    /// No test with a few other times would meet this one.
    @Test func aNarrowWindowIsInconclusive() throws {
      let machine = Machine(Holder(field: false)) {
        Action("read") { s in s.field = abs(Date().timeIntervalSince1970 - 123_456) < 2 }
      }
      let result = try check(machine)
      #expect(result.verdict == .inconclusive)
      #expect(result.facts.hiddenInputs.map(\.input) == [.clock])
    }

    @Test func aGeneratorOfTheCLibraryIsInconclusive() throws {
      let machine = Machine(Holder(field: false)) { Action("draw") { s in s.field = drand48() < 1e-12 } }
      #expect(try check(machine).facts.hiddenInputs.map(\.input) == [.externalCall])
    }

    /// The starting time is in the past, so the kernel must not see a deadline that comes from it.
    @Test func aWaitDuringSetupLastsAsLongAsItShould() throws {
      let before = ContinuousClock.now
      let result = FixedClock.atStartingTime {
        unlessFailing { DispatchSemaphore(value: 0).wait(timeout: .now() + .milliseconds(20)) }
      }
      #expect(result == .timedOut)
      #expect(ContinuousClock.now - before >= .milliseconds(19))
    }

    /// If the kernel saw the moved deadlines, the test would wait for years.
    @Test func aWaitInAStepIsNotProlonged() throws {
      let machine = Machine(Holder(field: false)) {
        Action("wait") { s in
          _ = DispatchSemaphore(value: 0).wait(timeout: .now() + .microseconds(50))
          s.field.toggle()
        }
      }
      let result = try check(machine)
      #expect(result.facts.hiddenInputs.map(\.input) == [.clock])
      #expect(result.facts.unfinishedWork.allSatisfy { $0.reason == .inLibrary })
    }

    @Test func aStoredTimeIsRefused() throws {
      let machine = Machine(Holder(field: [Date]())) { Action("stamp") { s in s.field = [Date()] } }
      let result = try check(machine)
      #expect(result.verdict == .specificationError)
    }

    @Test func theDurationOfAStepIsInconclusive() throws {
      let machine = Machine(Holder(field: false)) {
        Action("measure") { s in s.field = ContinuousClock().measure {} > .seconds(600) }
      }
      #expect(try check(machine).verdict == .inconclusive)
    }

    /// No step of the search leads to these reads, and the test's own exploration ends long before them.
    @Test(arguments: [false, true]) func aLateReadIsFound(isInProperty: Bool) throws {
      let deadline = Date() + 3_600
      let machine = Machine(Holder(field: 0)) {
        Action("count", for: 0..<8) { s, _ in
          s.field < 3_000
        } then: { s, _ in
          s.field += 1
        }
        Action("expire") { s in
          !isInProperty && s.field == 2_900 && Date() > deadline
        } then: { _ in
        }
      } claims: {
        Always("in time") { s in !isInProperty || s.field != 2_900 || Date() < deadline }
      }
      let result = try check(machine)
      #expect(result.verdict == .inconclusive)
      #expect(result.facts.hiddenInputs.map(\.input) == [.clock])
    }

    @Test func aModelCanAcceptTheClock() throws {
      let machine = Machine(Holder(field: [Int]())) {
        Action("log") { s in
          s.field.isEmpty
        } then: { s in
          Thread.sleep(forTimeInterval: 1e-6)
          s.field = ["\(Date())".isEmpty ? 0 : 1]
        }
      }
      #expect(try check(machine).verdict == .inconclusive)
      let result = try check(Model("", machine).accepting(.realClock))
      #expect(result.holds)
      #expect(result.facts.fixedInputs == [.realClock])
    }

    struct FakeClock: Specification {
      static let origin = Date()

      struct State: Variables {
        var start = ContinuousClock.now
        var ticks: [Date] = []
      }

      var actions: Actions<State> {
        Action("tick") { s in
          s.ticks.count < 3
        } then: { s in
          s.ticks.append(Self.origin + Double(s.ticks.count))
        }
      }
      func mayStop(_ s: State) -> Bool { true }
    }

    @Test func aFakeClockMayStartAtTheRealTime() throws {
      let result = try check(FakeClock())

      #expect(result.holds)
      #expect(result.distinctStates == 4)
    }

    @Test func theClockRunsAgainAfterACheck() throws {
      let before = ContinuousClock.now
      let machine = Machine(Holder(field: 0)) { Action("fail") { _ in specificationFailure("stop", Int(time(nil))) } }
      #expect(try check(machine).fault != nil)
      #expect(ContinuousClock.now > before)
    }
  }
#endif

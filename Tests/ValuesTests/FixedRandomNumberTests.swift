import DistCheckKernel
import DistCheckSearch
import DistCheck
import Foundation
import TestSupport
import Testing

#if os(Linux)
  @Suite(.timed, .needs(.linux)) struct FixedRandomNumberTests {
    /// The first two numbers of SplitMix64 with the seed 0. Stored replay tokens depend on them.
    private static let sequence: [UInt64] = [0xE220_A839_7B1D_CDAF, 0x6E78_9E6A_A1B9_65F4]

    private static func draw() -> UInt64 { UInt64.random(in: .min ... .max) }

    private func fixed<State>(_ machine: Machine<State>) -> Model { Model("", machine).accepting(.fixedRandomNumbers) }

    @Test func eachStepAndPropertyStartsTheSequenceAgain() throws {
      let machine = Machine(Holder(field: [[UInt64]](repeating: [], count: 3))) {
        Action("draw", for: 0..<3) { s, node in s.field[node] = [Self.draw(), Self.draw()] }
      } claims: {
        Always("steps") { s in s.field.allSatisfy { $0.isEmpty || $0 == Self.sequence } }
        Always("properties") { _ in Self.draw() == Self.sequence[0] }
      }
      let result = try check(fixed(machine))

      #expect(result.holds)
      #expect(result.distinctStates == 8)
      #expect(result.description.contains("holds, assuming one fixed sequence of random numbers"))
    }

    @Test func aBoundedStateGetsTheSameNumbers() throws {
      let machine = Machine(Holder(field: UInt64(0))) {
        Action("draw", for: 0..<3) { s, _ in s.field = Self.draw() }
      } claims: {
        Always("first") { s in [0, Self.sequence[0]].contains(s.field) }
      }
      let result = try check(fixed(machine))

      #expect(result.holds)
      #expect(result.distinctStates == 2)
    }

    @Test(.needs(.fullSize)) func threadsDoNotChangeTheCounts() throws {
      let machine = Machine(Holder(field: [String]())) {
        Action("add", each: { s in (0..<4).shuffled() }) { s, _ in
          s.field.count < 5
        } then: { s, number in
          s.field.insert("\(number) \(UUID())", at: Int.random(in: 0...s.field.count))
        }
      }
      for threads in [1, 4] {
        var checker = Checker(try fixed(machine).lowered(), bounds: Bounds())
        checker.options.threads = threads
        let result = checker.check()

        #expect(result.holds)
        #expect(result.distinctStates == 1 + 4 + 16 + 64 + 256 + 1024)
      }
    }

    @Test func aUUIDComesFromTheSequence() throws {
      let machine = Machine(Holder(field: "")) {
        Action("name") { s in s.field = UUID().uuidString }
      } claims: {
        Sometimes("named") { s in s.field == "AFCD1D7B-39A8-40E2-B465-B9A16A9E786E" }
      }

      #expect(try check(fixed(machine)).holds)
      #expect(UUID() != UUID())
    }

    @Test func aTokenDoesNotFitAModelWithRealNumbers() throws {
      let machine = Machine(Holder(field: 0)) { Action("stay") { _ in } }
      #expect(try fixed(machine).lowered().fingerprint != Model("", machine).lowered().fingerprint)
    }

    @Test func anUnreachedGoalNamesTheAssumption() throws {
      let machine = Machine(Holder(field: Self.sequence[0])) {
        Action("draw") { s in s.field = Self.draw() }
      } claims: {
        Sometimes("another number") { s in s.field != Self.sequence[0] }
      }
      let result = try check(fixed(machine))

      #expect(result.verdict == .violated)
      #expect(result.description.contains("the results assume one fixed sequence of random numbers"))
    }

    @Test func theRefusalNamesRandomNumbers() throws {
      let machine = Machine(Holder(field: [UInt64]())) { Action("draw") { s in s.field = [Self.draw()] } }
      let result = try check(machine)

      #expect(result.verdict == .specificationError)
      #expect(result.description.contains("the result can depend on a random number"))
      #expect(result.description.contains(".accepting(.fixedRandomNumbers)"))
    }

    @Test(arguments: [false, true]) func equalUUIDsAreNeverUnnoticed(isViolated: Bool) throws {
      let machine = Machine(Holder(field: [UUID]())) {
        Action("request") { s in
          s.field.count < 2
        } then: { s in
          s.field.append(UUID())
        }
      } claims: {
        Always("different") { s in !isViolated || Set(s.field).count == s.field.count }
      }
      let result = try check(fixed(machine))

      #expect(result.verdict == (isViolated ? .violated : .holds))
      #expect(result.description.contains("every step gets the same UUID"))
    }

    /// The step draws a number, but its result changes for another reason.
    @Test func aHarmlessDrawIsNotBlamed() throws {
      nonisolated(unsafe) var calls = 0
      let machine = Machine(Holder(field: [Int]())) {
        Action("count") { s in
          _ = Self.draw()
          calls += 1
          s.field = [calls % 5]
        }
      }
      let message = try #require(try check(machine).fault?.fault.message)

      #expect(message.hasPrefix("its result changed when it was evaluated again"))
    }

    @Test func aDrawThatSeemsHarmlessLeavesTheResultOpen() throws {
      let machine = Machine(Holder(field: [Int]())) { Action("log") { s in s.field = [UUID().uuidString.count] } }
      let result = try check(machine)

      #expect(result.verdict == .inconclusive && result.description.contains("can depend on a random number"))
    }

    @Test func aTrapDoesNotLeaveTheNumbersFixed() throws {
      let machine = Machine(Holder(field: 0)) { Action("fail") { _ in specificationFailure("stop") } }
      let system = try fixed(machine).lowered()
      #expect(unlessFailing { SuccessorScan(system).steps(from: system.initialStates[0]) } == nil)

      #expect(Self.draw() != Self.sequence[0])
    }

    @Test(.enabled(if: ProcessInfo.processInfo.environment["SWIFT_DETERMINISTIC_HASHING"] == nil))
    func aFixedOrderNeedsDeterministicHashing() {
      let model = Model("", Machine(Holder(field: 0)) { Action("stay") { _ in } }).accepting(.fixedOrderInImportedCode)
      let error = #expect(throws: SpecificationError.self) { try check(model) }

      #expect(error?.description.contains("needs SWIFT_DETERMINISTIC_HASHING=1") == true)
    }
  }
#endif

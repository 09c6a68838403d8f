import CDistCheckEngine
import DistCheck
import DistCheckKernel
import TestSupport
import Testing

/// Tests that the user sees neither internal signals nor the traps that a shortcut has caused.
@Suite(.timed) struct SignalTests {
  struct Depth: Variables {
    var value: Int8 = 0

    mutating func leave() {
      if value == 0 { Swift.fatalError("not inside") }
      value -= 1
    }
  }

  struct Door: Specification {
    enum Mishap { case nothing, trap, signal, lookalike }
    var mishap = Mishap.nothing

    struct State: Variables {
      var isInside = false
      @Ghost var depth = Depth()
    }

    var actions: Actions<State> {
      Action("Pass") { s in
        if s.isInside && mishap == .nothing { s.depth.leave() } else { s.depth.value += 1 }
        s.isInside.toggle()
        if mishap == .signal { raiseSignal(.fullPool) }
        if mishap == .lookalike { specificationFailure("erased: ghost % %", 1) }
      }
    }

    var properties: Properties<State> {
      Always("calm") { s in
        if mishap == .trap && s.isInside { Swift.fatalError("on fire") }
        return true
      }
    }
  }

  @Test func aSignalThatNothingHandlesIsAFailureOfDistcheck() throws {
    let result = try check(Door(mishap: .signal))
    #expect(result.isEngineFault)
    #expect(result.fault?.fault.message.hasPrefix("distcheck cannot store another value") == true)
  }

  @Test func noMessageIsMistakenForASignal() throws {
    let result = try check(Door(mishap: .lookalike))
    #expect(!result.isEngineFault)
    #expect(result.fault?.fault.message == "erased: ghost 1 0")
  }

  #if os(Linux)
    @Test func onlyTheTrapsThatAreReportedPrintAMessage() async throws {
      let result = await #expect(processExitsWith: .success, observing: [\.standardErrorContent]) {
        ce_silence_trials()
        let correct = try check(Door())
        let faulty = try check(Door(mishap: .trap))
        #expect(correct.holds)
        #expect(faulty.fault?.place == "property \"calm\"")
      }

      let errors = String(decoding: try #require(result).standardErrorContent, as: UTF8.self)
      #expect(errors.contains("on fire"))
      #expect(!errors.contains("not inside"))
    }
  #endif
}

import DistCheckMessages
import TestSupport
import Testing

@testable import DistCheckCommandLine

@Suite(.timed) struct DraftSearchTests {
  @Test func onlyTimeInTheCodeCallsForTheOptimizedBuild() {
    let search = DraftSearch()
    let needs = [(1.0, true), (100, false), (100.25, true), (101, true)].map { seconds, runsCode in
      var progress = Event.SearchProgress(
        distinctStates: 0, generatedStates: 0, depth: 0, queued: 0, seconds: seconds, memory: 0, property: nil,
        activity: nil)
      progress.runsCode = runsCode
      search.note(progress)
      return search.needsOptimizedBuild
    }
    #expect(needs == [false, false, false, true])
  }
}

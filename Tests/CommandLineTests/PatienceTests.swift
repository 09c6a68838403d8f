import DistCheckDriver
import DistCheckMessages
import Testing

@testable import DistCheckCommandLine

/// When a search in the unoptimised build is abandoned.
@Suite struct PatienceTests {
  private let racing = Patience.untilOptimized(Build(.optimized))

  private func progress(hardlyRunsCode: Bool = false, isNearlyDone: Bool = false) -> Event.SearchProgress {
    var progress = Event.SearchProgress(
      distinctStates: 1, generatedStates: 1, depth: 1, queued: 0, seconds: 0, memory: 0, property: nil, activity: nil)
    progress.hardlyRunsCode = hardlyRunsCode
    progress.isNearlyDone = isNearlyDone
    return progress
  }

  @Test func aSingleSearchUsesTheIdleCoreUntilTheCompilerHasEmittedItsIR() {
    let situation = Patience.Situation()
    #expect(!racing.isOver(after: .seconds(60), in: situation) { _ in false })
    #expect(!racing.isOver(after: .seconds(2), in: situation) { _ in true })
    #expect(racing.isOver(after: .seconds(3), in: situation) { _ in true })
  }

  @Test func aLongQueueIsGivenUpEarlier() {
    var situation = Patience.Situation()
    situation.searchesLeft = 20
    #expect(!racing.isOver(after: .milliseconds(200), in: situation) { _ in false })
    #expect(racing.isOver(after: .milliseconds(200), in: situation) { _ in true })
    #expect(racing.isOver(after: .seconds(1), in: situation) { _ in false })
  }

  @Test func aFinishedSearchGetsALittleTimeForItsLastTest() {
    var situation = Patience.Situation()
    situation.isOvertaken = true
    #expect(racing.isOver(after: .seconds(1), in: situation) { _ in true })

    situation.note(progress(isNearlyDone: true))
    #expect(!racing.isOver(after: .seconds(1), in: situation) { _ in true })
    #expect(racing.isOver(after: .seconds(3), in: situation) { _ in true })

    situation.endSearch(after: .seconds(2))
    #expect(racing.isOver(after: .zero, in: situation) { _ in true })
    #expect(Patience.limited(.seconds(1)).isOver(after: .zero, in: situation) { _ in false })
  }

  @Test func theLastTestDoesNotShortenTheTimeOfASearchThatRemembersItsSteps() {
    var situation = Patience.Situation()
    situation.isOvertaken = true
    situation.note(progress(hardlyRunsCode: true))
    situation.note(progress(isNearlyDone: true))
    #expect(!racing.isOver(after: .seconds(10), in: situation) { _ in true })
    #expect(racing.isOver(after: .seconds(30), in: situation) { _ in true })
  }
}

import DistCheck
import DistCheckKernel
import DistCheckSearch
import TestSupport
import Testing

/// Tests the size information and the suggested reductions that are reported when a search cannot finish.
@Suite(.timed) struct LargeModelAdviceTests {
  private struct Letter: BitwiseCopyable, NetworkMessage {
    var number: Bounded<0, 7>
  }

  private struct Mail: BitwiseCopyable {
    var preparation: UInt8 = 0
    var network: Network<8, Letter> = Network(.unordered)
  }

  /// A system that sends no message in its first 130 states.
  private func mail(fails: Bool = false, @PropertiesBuilder<Mail> properties: () -> Properties<Mail> = { [] }) throws
    -> TransitionSystem
  {
    try Sketch(
      Mail(),
      actions: {
        Action("Prepare") { s in
          s.preparation < 130
        } then: { s in
          if fails && s.preparation == 125 { specificationFailure("too deep") }
          s.preparation += 1
        }
        Action("Send", for: Bounded<0, 7>.self) { s, m in
          s.preparation == 130 && !s.network.contains(Letter(number: m))
        } then: { s, m in
          s.network.send(Letter(number: m))
        }
        Action("Receive", receiving: \.network) { _, _ in
          true
        } then: { _, _ in
        }
      }, properties: properties
    ).lowered()
  }

  private func size(_ system: TransitionSystem, states: Int) -> SizeAnalysis {
    Checker(system).analyzeSize(states: states, within: .seconds(3600))
  }

  @Test func aFieldThatVariesOnlyInDeepStatesIsBlamed() throws {
    let analysis = size(try mail(), states: 120)
    #expect(try #require(analysis.fields.first { $0.name == "network" }).factor >= 10)
    #expect(try analysis == size(mail(), states: 120))
  }

  @Test func aCompleteSearchHasExactFactors() throws {
    let analysis = size(try mail(), states: 386)
    #expect(analysis.states == 386)
    #expect(analysis.fields.map(\.values) == [256, 131])
    #expect(analysis.fields.map(\.factor) == [2.9, 1.5])
  }

  @Test func anErrorInADeepStateEndsOnlyItsProbe() throws {
    #expect(size(try mail(fails: true), states: 120).states == 126)
  }

  private func suggested(_ system: TransitionSystem, _ change: (inout Checker) -> Void = { _ in }) -> [String] {
    var checker = Checker(system)
    change(&checker)
    return checker.suggestions { checker.system }.map { $0.options.joined(separator: " ") }
  }

  @Test func reductionsMustSuitTheModel() throws {
    #expect(suggested(try mail { Always("prepared") { s in s.preparation <= 130 } }) == ["--any-messages"])
    // A search with any number of messages would have nothing to check, or could not check it.
    #expect(suggested(try mail()).isEmpty)
    #expect(suggested(try mail { Always("few") { s in s.network.allSatisfy { _ in true } } }).isEmpty)
    #expect(suggested(try chain(to: 3).lowered()).isEmpty)
  }

  @Test func reductionsMustSuitThePlan() throws {
    let system = try mail { Always("prepared") { s in s.preparation <= 130 } }
    #expect(suggested(system) { $0.options.spillFolder = "disk" }.isEmpty)
    #expect(suggested(system) { $0.options.threads = 2 } == ["--any-messages"])
    #expect(suggested(system) { $0.options.anyMessages = true }.isEmpty)
    #expect(suggested(system) { $0.circumstances = [.reductionRequested] }.isEmpty)
  }

  @Test func temporalPropertiesAreGivenUpOpenly() throws {
    let system = try mail {
      EventuallyAlways("prepared") { s in s.preparation == 130 }
      Always("bounded") { s in s.preparation <= 130 }
    }
    #expect(suggested(system) == ["--any-messages --safety"])
    #expect(suggested(system) { $0.options.checksLiveness = false } == ["--any-messages"])
  }

  @Test func symmetryIsSuggestedWhereItCanBeAdded() throws {
    enum Owners {}
    var system = try Sketch(ID<Owners, 3>.Set(), actions: { Action("Stay") { _ in } }).lowered()
    #expect(suggested(system).isEmpty)

    system.interchangeable = system.layout.identityKinds
    #expect(suggested(system) == ["--symmetry"])
    #expect(suggested(system) { $0.system.isSymmetric = true }.isEmpty)
    #expect(suggested(system) { $0.system.flawOfSymmetry = { "a constant names an owner" } }.isEmpty)
  }
}

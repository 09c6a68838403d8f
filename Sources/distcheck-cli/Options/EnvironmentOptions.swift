import ArgumentParser
import DistCheckCore

/// What can go wrong around the protocol, for every command that runs models.
struct EnvironmentOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "The most faults that may happen, whatever the model says: none, 2 (of any kind), or crash=1,loss=any (any number of losses, and no other kinds).",
      valueName: "budget"))
  var faults: String?

  func validate() throws {
    if let faults, FaultBudget(faults) == nil {
      throw ValidationError("--faults \(faults): write none, a number up to 254, or kinds such as crash=1,loss=any")
    }
  }
}

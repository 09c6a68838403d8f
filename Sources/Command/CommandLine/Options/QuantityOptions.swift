import ArgumentParser
import DistCheckDriver

/// How quantities are computed and shown.
struct QuantityOptions: ParsableArguments {
  @Flag(help: "Compute exact fractions, however long that takes.")
  var exact = false

  @Option(
    help: ArgumentHelp(
      "Compute intervals that are at most this share of their value wide, and no fractions. (default: fractions where they are cheap, and otherwise 1e-6)",
      valueName: "share"))
  var precision: Double?

  @Option(
    parsing: .singleValue,
    help: ArgumentHelp(
      "Show the schedulers that make this quantity least and greatest, with their most probable paths.",
      valueName: "quantity"))
  var scheduler: [String] = []

  func validate() throws {
    guard let precision else { return }
    if exact { throw ValidationError("--exact and --precision exclude each other") }
    if !(1e-10...0.1).contains(precision) {
      throw ValidationError("--precision \(precision): must be from 1e-10 to 0.1")
    }
  }

  /// - Parameter isChosen: Whether the user has chosen the models, and so sees expected violations too.
  func solver(isChosen: Bool) -> QuantitySolver {
    var solver = QuantitySolver()
    (solver.precision, solver.isExact, solver.shown, solver.showsExpected) = (precision, exact, scheduler, isChosen)
    return solver
  }
}

import ArgumentParser
import DistCheckDriver
import DistCheckQuantities

struct QuantityOptions: ParsableArguments {
  @Flag(help: "Compute exact fractions, however long that takes.")
  var exact = false

  @Option(
    help: ArgumentHelp(
      """
      Compute intervals with this relative precision, instead of exact fractions. (default: fractions where they are \
      cheap, and otherwise 1e-6)
      """,
      valueName: "share"))
  var precision: Double?

  @Option(
    parsing: .singleValue,
    help: ArgumentHelp(
      "Show the schedulers that minimise and maximise this quantity, with their most probable paths.",
      valueName: "quantity"))
  var scheduler: [String] = []

  func validate() throws {
    guard let precision else { return }
    if exact { throw ValidationError("--exact and --precision cannot be used together") }
    if !(1e-10...0.1).contains(precision) {
      throw ValidationError("--precision \(precision): must be between 1e-10 and 0.1")
    }
  }

  /// - Parameter isChosen: Whether the user has chosen the models, and so sees expected violations too.
  func solver(isChosen: Bool) -> QuantitySolver {
    var solver = QuantitySolver()
    solver.precision = precision
    solver.isExact = exact
    solver.shown = scheduler
    solver.showsExpected = isChosen
    return solver
  }
}

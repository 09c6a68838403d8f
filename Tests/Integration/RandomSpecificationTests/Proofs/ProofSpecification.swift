/// A random specification for `prove`, `--reduce`, `--fewest-faults` and `diff`, as pieces of Swift text.
///
/// The generator does not know which properties hold. An ordinary search by the executable decides that.
struct ProofSpecification: Sendable {
  /// One or more invariants that share a condition. In that condition, `residue` is the invariant's index in `names`.
  struct Invariants {
    var names: [String]
    var condition: String
    /// Whether the invariants are declared with `Inductive`.
    var isHelper = false
  }

  struct Action {
    var name: String
    var parameter: String?
    var fault: String?
    /// The statements of the guard.
    var condition: [String]
    var effect: [String]
  }

  /// The purpose of each generated model.
  enum Role: String, CaseIterable {
    /// Has all properties, and is given to `prove`.
    case claims
    /// Has a `Sometimes` property for the negation of each invariant, so that one complete search decides all of them.
    case opposites
    /// Checks one invariant only, which lets `--reduce` leave out more steps.
    case single
    /// Checks the `Step` property only.
    case step
    /// Has no properties, but may deadlock.
    case deadlock
    /// Checks the invariant that faults may break.
    case faults
    /// Has two properties with the same name.
    case duplicate
    /// The same as `opposites`, but with another initial state in the first version.
    case otherStart
    /// The same as `opposites`, but with a stricter guard in the first version.
    case otherGuard
  }

  /// The two versions of the source that `diff` compares.
  enum Version { case first, second }

  /// A number of crashes and message losses, used both as a count and as a fault budget.
  struct Faults: Hashable, CustomStringConvertible {
    var crash: Int
    var loss: Int

    var description: String { "crash=\(crash),loss=\(loss)" }

    func isWithin(_ other: Faults) -> Bool { crash <= other.crash && loss <= other.loss }
  }

  /// The value for `--fewest-faults`.
  static let faultLimit = 3

  /// All fault budgets with at most `faultLimit` faults in total. Each budget gets its own model.
  static let budgets = (0...faultLimit).flatMap { crash in
    (0...faultLimit - crash).map { Faults(crash: crash, loss: $0) }
  }

  var seed: Int
  var typeName: String
  var nodeCount: Int
  var isSymmetric: Bool
  /// Whether most guards are true in only one of 50,000 states. Such a specification has fewer models.
  var isRare: Bool
  var fields: [String] = []
  /// The field declarations of the second version, which may be in a different order.
  var secondFields: [String] = []
  var members: [String] = []
  var actions: [Action] = []
  /// The statements of the condition that the model `otherGuard` adds to the first action.
  var stricterGuard: [String] = []
  var mayStop: [String] = []
  var invariants: [Invariants] = []
  var goal = (name: "", condition: "")
  var step: (name: String, condition: String)?
  /// The names of the invariants that the models `single` and `faults` check.
  var singleInvariant = ""
  var faultInvariant: String?
  var hasDuplicate = false
  /// The value for `prove --bound`.
  var bound = 1
  /// The names of the idioms in the code.
  var idioms: Set<String> = []

  var roles: [Role] {
    Role.allCases.filter { role in
      switch role {
      case .claims, .opposites, .single: true
      case .step: step != nil
      case .faults: faultInvariant != nil
      case .duplicate: hasDuplicate
      case .deadlock, .otherStart, .otherGuard: !isRare
      }
    }
  }

  /// The name of a model. It is unique in a file of several specifications.
  func model(_ role: Role) -> String { "\(seed) \(role.rawValue)" }

  func model(_ budget: Faults) -> String { "\(seed) \(budget)" }
}

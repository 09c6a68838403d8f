/// Finds the constants that a model leaves at their defaults. Values cannot tell: at 3 nodes, 2 is `nodes / 2 + 1`.
///
/// The listing runs `models` with open sizes in the specification's initialisers, so defaults stay terms of the sizes.
final class ModelListing {
  private let type: SwiftType
  private let name: String
  private let writtenSizes: [SwiftType]
  /// Whether code was skipped that may make the model.
  private var hasSkipped: Bool = false
  /// The specifications of the models with the name, and of those whose computed names may be the same.
  private var named: [Symbolic] = []
  private var similar: [Symbolic] = []

  init(_ module: SILModule, _ type: SwiftType, model: (name: String, sizes: [Int]), isStopped: @escaping () -> Bool) {
    self.type = type
    name = model.name
    writtenSizes = model.sizes.map { SwiftType(name: "\($0)") }
    let machine = Machine(module, isStopped: isStopped)
    machine.modelListing = self
    // The command also asks for the models with every size at 1.
    let listed = SwiftType(name: type.name, arguments: type.arguments.map { _ in SwiftType(name: "1") })
    do {
      _ = try machine.call(.closure(module.witness("Specification.models", of: listed)), [.type(listed)])
    } catch { hasSkipped = true }
  }

  /// Nil if the model's specification was not found, or if several that may be the model's differ.
  func hasDefault(_ constant: String, _ value: Symbolic) -> Bool? {
    let candidates = named.isEmpty && !hasSkipped ? similar : named
    let answers = Set(
      candidates.map { specification -> Bool? in
        guard case .record = specification else { return nil }
        var isSame = true
        var isKnown = true
        let joined = value.zipped(with: specification[constant]) { own, given, keys in
          isSame = isSame && own == given
          isKnown = isKnown && given?.free.isSubset(of: keys) ?? true
          return .yes
        }
        return isKnown ? isSame && !joined.hasOpaquePart : nil
      })
    return answers.count == 1 ? answers.first! : nil
  }

  /// Runs a loop over an unknown sequence. A variable that a round changes is opaque from then on.
  func repeating(on machine: Machine, _ round: () throws -> [Frame.Edge]) rethrows -> [Frame.Edge] {
    var changed: Set<Int> = []
    while true {
      let before = machine.memory
      let exits = try round()
      let known = changed.count
      changed.formUnion(before.keys.filter { machine.memory[$0] !== before[$0] })
      for cell in changed { machine.memory[cell] = Machine.Cell(.opaque) }
      if changed.count == known { return exits }
    }
  }

  func openSizes(of closure: inout Closure) {
    let member = "\(Callee.ownModule).\(type.name)."
    let text = closure.callee.text
    let isInitializer =
      closure.callee.name.hasPrefix(member + "init(")
      || text.hasPrefix("variable initialization expression of " + member)
      || text.hasPrefix("default argument ") && text.includes(member + "init(")
    if isInitializer, closure.types == writtenSizes { closure.types = type.arguments }
  }

  /// Expectations, budgets and scenarios have no formulas. Such calls make their results and `inout` arguments opaque.
  func result(of call: LibraryCall) throws -> Symbolic {
    if call.baseName == "Model.init", call.types.first?.name == type.name {
      if call.title == name { named.append(call[1]) }
      let pieces = call.title.split(separator: Symbolic.unknownText, omittingEmptySubsequences: false)
      if pieces.count > 1, name.hasPrefix(pieces[0]), name.hasSuffix(pieces[pieces.count - 1]) {
        similar.append(call[1])
      }
    }
    // A loop over an unknown sequence may do anything, but one over a long range could be refused.
    if call.baseName.hasPrefix("Comparable...") { return .opaque }
    do { return try call.result() } catch is Refusal {
      for argument in call.arguments { try? call.machine.store(.opaque, at: argument) }
      for case .closure in call.arguments {
        call.machine.escaped = call.machine.captured
        hasSkipped = hasSkipped || call.callee.name.hasPrefix("Swift.") && !call.baseName.hasPrefix("Bool.")
      }
      return call.callee.name.hasSuffix(".unsafeMutableAddressor") ? call.machine.allocate(.opaque) : .opaque
    }
  }
}

extension Symbolic {
  fileprivate var hasOpaquePart: Bool {
    switch self {
    case .scalar, .undefined: false
    case .record(let fields): fields.values.contains(where: \.hasOpaquePart)
    case .table(let table): table.body.hasOpaquePart
    default: true
    }
  }
}

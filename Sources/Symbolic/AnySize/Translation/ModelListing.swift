import DistCheckSystem

/// Finds the constants that a model leaves at their defaults. The values alone cannot show this: with 3 nodes, a value
/// of 2 may be a literal or the default `nodes / 2 + 1`.
///
/// The listing runs `models` with symbolic sizes in the specification's initialisers, so defaults remain terms over the
/// sizes.
final class ModelListing {
  private let type: SwiftType
  private let name: String
  private let writtenSizes: [SwiftType]
  /// Whether any code was skipped that might create the model.
  private var hasSkipped: Bool = false
  /// The specifications of the models that have the wanted name. `similar` has those whose computed names might match
  /// it.
  private var named: [Symbolic] = []
  private var similar: [Symbolic] = []

  init(_ module: SILModule, _ type: SwiftType, model: (name: String, sizes: [Int]), isStopped: @escaping () -> Bool) {
    self.type = type
    name = model.name
    writtenSizes = model.sizes.map { SwiftType(name: "\($0)") }
    let machine = Machine(module, isStopped: isStopped)
    machine.modelListing = self
    // Evaluate `models` with every size parameter set to 1, as the command does.
    let listed = SwiftType(name: type.name, arguments: type.arguments.map { _ in SwiftType(name: "1") })
    do {
      _ = try machine.call(.closure(module.witness("Specification.models", of: listed)), [.type(listed)])
    } catch { hasSkipped = true }
  }

  /// Whether the model leaves a constant at its default. Nil if the model's specification was not found, or if several
  /// candidates disagree.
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

  /// Runs a loop over an unknown sequence. A variable that an iteration changes is opaque from then on.
  func repeating(on machine: Machine, _ iteration: () throws -> [Frame.Edge]) rethrows -> [Frame.Edge] {
    var changed: Set<Int> = []
    while true {
      let before = machine.memory
      let exits = try iteration()
      let known = changed.count
      changed.formUnion(before.keys.filter { machine.memory[$0] !== before[$0] })
      for cell in changed { machine.memory[cell] = Machine.Cell(.opaque) }
      if changed.count == known { return exits }
    }
  }

  func makeSizesSymbolic(in closure: inout Closure) {
    let member = "\(Callee.ownModule).\(type.name)."
    let text = closure.callee.text
    let isInitializer =
      closure.callee.name.hasPrefix(member + "init(")
      || text.hasPrefix("variable initialization expression of " + member)
      || text.hasPrefix("default argument ") && text.includes(member + "init(")
    if isInitializer, closure.types == writtenSizes { closure.types = type.arguments }
  }

  /// The result of a library call. Expectations, budgets and scenarios have no formulas, so such calls make their
  /// results and `inout` arguments opaque.
  func result(of call: LibraryCall) throws -> Symbolic {
    if call.baseName == "Model.init", call.types.first?.name == type.name {
      // The specification follows the title. Its label differs between the overloads.
      guard let specification = call.arguments.dropFirst().first else { throw call.refusal }
      if call.title == name { named.append(specification) }
      let pieces = call.title.split(separator: Symbolic.unknownText, omittingEmptySubsequences: false)
      if pieces.count > 1, name.hasPrefix(pieces[0]), name.hasSuffix(pieces[pieces.count - 1]) {
        similar.append(specification)
      }
    }
    // Treat ranges as unknown sequences. A loop over an unknown sequence may do anything, whereas a loop over a long
    // range could be refused.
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

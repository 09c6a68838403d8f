import DistCheckKernel
import DistCheckLanguage
import DistCheckReporting

extension Model {
  /// The specification as Swift source, with the constants that differ from their defaults: `Raft<3>(maxTerm: 2)`.
  func declaration(with constants: [(name: String, value: Value)]) -> String {
    let defaults = defaultConstants(includingOrdinary: constants.count > Constant.all(of: type).count)
    let changed = zip(constants, defaults).filter { $0.value != $1.value }.map {
      "\($0.0.name): \($0.0.value.swiftSource)"
    }
    return "\(type)(\(changed.joined(separator: ", ")))"
  }

  /// The modifiers that decide how an execution is judged, as Swift source: `.checking("one leader")`.
  var modifiers: [String] {
    func number(_ count: Int) -> String { count == .max ? ".max" : "\(count)" }
    let limits = faultBudget.limits.map { "FaultKind(\($0.key.name.debugDescription)): \(number($0.value))" }.sorted()
    let listed = "[\(limits.isEmpty ? ":" : limits.joined(separator: ", "))]"
    let others = number(faultBudget.others)
    let total = number(faultBudget.total)
    let budget =
      (others, total) == ("0", ".max") ? listed : "FaultBudget(limits: \(listed), others: \(others), total: \(total))"
    let accepted = fixedInputs.map { ".accepting(.\($0.rawValue))" }
    return (checked.isEmpty ? [] : [".checking(\(checked.map(\.debugDescription).joined(separator: ", ")))"])
      + (faultBudget == .unlimited ? [] : [".faults(\(budget))"]) + (mayStop ? [".mayStopAnywhere()"] : [])
      + accepted + (checksLivenessWithinConstraint ? [".livenessWithinConstraint()"] : [])
  }

  /// The name has no sizes. It can differ from the specification that lists the model.
  var traits: ModelTraits {
    var traits = ModelTraits(
      specification: specificationName,
      defaults: .object(
        defaultConstants(includingOrdinary: false).map { JSON.Member(key: $0.name, value: JSON($0.value)) }),
      checkedCount: checked.count, hasOtherFairness: !fairness.isEmpty, mayStop: mayStop)
    traits.checkedNames = checked
    return traits
  }

  var constants: [(name: String, value: Value)] {
    var constants: [(name: String, value: Value)] = []
    given { given in constants = Constant.all(of: type).map { ($0.name, $0.value(in: given)) } }
    return constants
  }
}

extension Value {
  fileprivate var swiftSource: String {
    func list(_ fields: [Field]) -> String {
      fields.map { ($0.isLabeled ? "\($0.name): " : "") + $0.value.swiftSource }.joined(separator: ", ")
    }

    if let elements = asArray { return Value.sequence(elements).swiftSource }
    if let entries = asDictionary, !entries.isEmpty {
      return "[\(entries.map { "\($0.key.swiftSource): \($0.value.swiftSource)" }.joined(separator: ", "))]"
    }
    if let number = asDouble, !number.isFinite {
      return number.isNaN ? ".nan" : number < 0 ? "-.infinity" : ".infinity"
    }
    if let standardLiteral { return standardLiteral }

    return switch self {
    case .integer(let number), .identity(_, let number): "\(number)"
    case .boolean, .name("nil"): description
    case .name(let fraction) where fraction.contains("/"): fraction
    case .name(let duration) where duration.hasSuffix(" seconds"): ".seconds(\(duration.prefix { $0 != " " }))"
    case .name(let name): ".\(name)"
    case .variant(let name, .record(let fields)): ".\(name)(\(list(fields)))"
    case .variant(let name, let payload): ".\(name)(\(payload.swiftSource))"
    case .record(let fields): ".init(\(list(fields)))"
    case .set(let elements), .sequence(let elements): "[\(elements.map(\.swiftSource).joined(separator: ", "))]"
    case .map(let entries): ".init { [\(entries.map(\.value.swiftSource).joined(separator: ", "))][$0.ordinal] }"
    case .links, .packet: "<#\(description)#>"
    }
  }
}

import ArgumentParser

/// A command-line option with its value, and the traits that say how the value is used.
struct Setting {
  enum Trait {
    /// The option only makes sense if a search is run.
    case search
    /// All shards of a job must agree on the option.
    case shared
    /// A checkpoint records the option for `distcheck resume`.
    case saved
    /// The option changes neither which states a search finds nor their order, so `--continue` accepts a different
    /// value.
    case free
    /// The option affects only the reports on individual models, so giving it prints those reports instead of the
    /// summary.
    case detailed
  }

  let option: OptionName
  let isFlag: Bool
  /// The option's values. The list is empty if the option is not given, and has one empty string for a flag that is
  /// set.
  let values: [String]
  let traits: [Trait]

  /// - Parameter value: A flag, a list or a single value; nil if the option is not given.
  init(_ option: OptionName, _ value: Any?, _ traits: Trait...) {
    self.option = option
    self.traits = traits
    isFlag = value.map { type(of: $0) == Bool.self } ?? false
    values =
      switch value {
      case let isSet as Bool where isFlag: isSet ? [""] : []
      case let list as [Any]: list.map { "\($0)" }
      case let word as any RawRepresentable: ["\(word.rawValue)"]
      default: value.map { ["\($0)"] } ?? []
      }
  }

  var name: String { option.description }
  var isGiven: Bool { !values.isEmpty }

  func words(joinedBy separator: String) -> [String] { values.map { isFlag ? name : name + separator + $0 } }
}

extension [Setting] {
  func with(_ trait: Setting.Trait) -> Self { filter { $0.traits.contains(trait) } }

  subscript(options: OptionName...) -> String? { options.lazy.map(setting).first(where: \.isGiven)?.name }

  /// The option's name and value if `isMet` is true and the option is given, and otherwise nil.
  subscript(option: OptionName, if isMet: Bool) -> String? { isMet ? setting(option).words(joinedBy: " ").first : nil }

  private func setting(_ option: OptionName) -> Setting { first { $0.option == option }! }
}

extension RawRepresentable where Self: CaseIterable, RawValue == String {
  static var completion: CompletionKind { .list(allCases.map(\.rawValue)) }

  init(_ text: String, of option: String) throws {
    let names = Self.allCases.map(\.rawValue)
    guard let value = Self(rawValue: text) else {
      throw ValidationError(
        "\(option) \(text): must be \(names.dropLast().joined(separator: ", ")) or \(names.last ?? "")")
    }
    self = value
  }
}

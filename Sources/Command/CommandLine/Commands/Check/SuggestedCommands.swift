import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import Foundation

/// Writes the commands that may help when the search of one model is too large.
struct SuggestedCommands: Sendable {
  /// The number of seconds after which a running search prints its suggestions.
  static var delay: Int {
    ProcessInfo.processInfo.environment["DISTCHECK_ADVICE_AFTER"].flatMap { Int($0) } ?? 30
  }

  private let model: ModelRunner.Model
  private let values: ConstantValues
  /// The file, and the options that say what is checked. `simulate` takes them too.
  private let subject: [String]
  /// The options that say how to search.
  private let method: [String]
  private let hasLaterStart: Bool

  init(_ options: CheckCommand, path: String, model: ModelRunner.Model, values: ConstantValues) {
    self.model = model
    self.values = values
    hasLaterStart = options.start.name != nil

    let common: [OptionName] = [.faults, .from, .safety]
    let named = [Setting(.with, options.compilation.companions), Setting(.model, model.name)]
    subject = [path.shellPath] + (named + options.settings.filter { common.contains($0.option) }).flatMap(Self.words)

    let omitted: [OptionName] = common + [.model, .constants, .nightly, .maxStates, .maxDepth]
    let kept = options.settings.filter { $0.traits.contains(.shared) || $0.option == .memory }
    method = kept.filter { !omitted.contains($0.option) }.flatMap(Self.words)
  }

  /// Gives each reduction its command, and adds smaller models and simulation.
  func completing(_ reductions: [Suggestion]) -> [Suggestion] {
    var suggestions = reductions.map {
      Suggestion(effect: $0.effect, options: $0.options, command: command("distcheck", values, method + $0.options))
    }

    for (name, value) in smallerConstants {
      let options = ["-D", "\(name)=\(value)"]
      let line = command("distcheck", values.filter { $0.name != name }, method + options.map(\.shellWord))
      suggestions.append(
        Suggestion(effect: "check a model with a lower value of \(name)", options: options, command: line))
    }

    let effect = "look for bugs with random walks, which prove nothing"
    return suggestions + [Suggestion(effect: effect, options: [], command: command("distcheck simulate", values, []))]
  }

  /// The largest size and the largest bound, each lowered by one. Only its name shows that a constant is a bound.
  private var smallerConstants: [(name: String, value: Int)] {
    // The steps that lead to the start may not exist in a smaller model.
    guard !hasLaterStart else { return [] }

    let sizes = model.isResizable == false ? [] : model.sizes.members
    let bounds = model.constants.members.filter { $0.key.hasPrefix("max") }
    return [sizes, bounds].compactMap { constants in constants.compactMap(lowered).max { $0.value < $1.value } }
  }

  private func lowered(_ constant: JSON.Member) -> (name: String, value: Int)? {
    var current: Int? = constant.value.integer
    if let given = values.first(where: { $0.name == constant.key }) { current = Int(given.value) }

    // `Int.max` means that there is no bound.
    guard let current, current > 1, current < .max else { return nil }
    return (constant.key, current - 1)
  }

  private func command(_ name: String, _ values: ConstantValues, _ options: [String]) -> String {
    let constants: [String] = values.map { "-D " + "\($0.name)=\($0.value)".shellWord }
    return [[name], subject, constants, options].joined().joined(separator: " ")
  }

  private static func words(of setting: Setting) -> [String] {
    setting.values.map { value in
      // A value that begins with a dash has to be joined to its option.
      let separator = value.utf8.first == UInt8(ascii: "-") ? "=" : " "
      return setting.isFlag ? setting.name : setting.name + separator + value.shellWord
    }
  }
}

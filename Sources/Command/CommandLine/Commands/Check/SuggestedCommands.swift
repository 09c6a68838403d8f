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

  private let values: ConstantValues
  /// The command-line arguments that select the file and the model. They are valid for both `check` and `simulate`.
  private let subject: [String]
  /// The options that say how to search.
  private let method: [String]
  /// The command that finds the largest smaller model that can be checked.
  private let sweep: String?

  init(_ job: CheckJob, path: String, model: ModelRunner.Model, values: ConstantValues) {
    self.values = values

    let common: [OptionName] = [.faults, .from, .safety]
    let named = [Setting(.with, job.companions), Setting(.model, model.name)]
    subject = [path.shellPath] + (named + job.settings.filter { common.contains($0.option) }).flatMap(Self.words)

    let omitted: [OptionName] = common + [.model, .constants, .nightly, .maxStates, .maxDepth]
    let kept = job.settings.filter { $0.traits.contains(.shared) || $0.option == .memory }
    method = kept.filter { !omitted.contains($0.option) }.flatMap(Self.words)

    // With `--from`, the steps that lead to the starting state may not exist in a smaller model.
    let isUnchanged = values.isEmpty && job.faults == nil
    let ranges =
      job.start != nil ? nil : (isUnchanged ? model.sweepFromSmaller : nil) ?? model.sweepFromLowerValues(values)
    let given = [Setting(.with, job.companions)] + job.settings.filter { [.faults, .safety].contains($0.option) }
    sweep = ranges.map { [method] ranges in
      let options = ranges.map(\.shellWord) + given.flatMap(Self.words) + method
      return (["distcheck", path.shellPath] + options + ["--timeout", "5m"]).joined(separator: " ")
    }
  }

  /// Adds a command line to each suggestion from the compiled specification. Also suggests an open sweep and a
  /// simulation.
  func completing(_ given: [Suggestion]) -> [Suggestion] {
    var suggestions: [Suggestion] = given
    for (index, suggestion) in suggestions.enumerated() {
      let unchanged = values.filter { value in !suggestion.options.contains { $0.hasPrefix("\(value.name)=") } }
      suggestions[index].command = command("distcheck", unchanged, method + suggestion.options.map(\.shellWord))
    }

    if let sweep {
      let effect = "find the largest smaller model that can be checked in five minutes"
      suggestions.append(Suggestion(effect: effect, options: [], command: sweep))
    }
    let effect = "look for bugs with random walks, which prove nothing"
    return suggestions + [Suggestion(effect: effect, options: [], command: command("distcheck simulate", values, []))]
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

/// A part of a history that no check covers. While a history has a gap, no model is reported to hold.
package struct HistoryGap: Equatable, Sendable {
  /// The kinds of unchecked input that the user can accept with `--allow`.
  package enum Kind: String, CaseIterable, Sendable {
    case cutOff = "cut-off"
    case missingLines = "missing-lines"
    case unusedOrder = "unused-order"
    case unknownErrors = "unknown-errors"

    var option: Option { Option("--allow", rawValue) }
  }

  package struct Option: Hashable, Sendable, CustomStringConvertible {
    package let name: String
    package let value: String

    init(_ name: String, _ value: String) {
      self.name = name
      self.value = value
    }

    /// The option as it is typed in a shell.
    package var description: String {
      let isPlain = value.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.:=/@+".contains($0)) }
      let word = isPlain ? value : "'\(value.replacing("'", with: #"'\''"#))'"
      return name + (value.hasPrefix("-") ? "=" : " ") + word
    }
  }

  /// What was not checked, and what to do about it.
  package let reason: String
  /// The command-line options with which the user can accept this gap. Empty if the file itself has to be fixed.
  package let options: [Option]
  /// If the file can be read in several ways, the options that choose each of them.
  package let readings: [[Option]]

  init(_ reason: String, acceptedBy options: [Option] = [], readings: [[Option]] = []) {
    self.readings = readings
    self.reason = reason
    self.options = options
  }
}

extension [HistoryGap] {
  /// Adds a gap, unless an earlier gap has the same remedy. This way, a mistake that occurs on every line is reported
  /// only once.
  mutating func note(_ reason: String, acceptedBy options: HistoryGap.Option...) {
    guard count < 100, !contains(where: { $0.options == options }) else { return }
    append(HistoryGap(reason, acceptedBy: options))
  }
}

import DistCheckDriver
import DistCheckKernel
import DistCheckReporting
import Foundation

/// One value for each constant that the command line sets.
typealias ConstantValues = [(name: String, value: String)]

/// A `-D` setting. It is either `-D name=value`, or a sweep such as `-D name=3...6`, `-D name=false...true` or
/// `-D name=1,3,5`. A comma inside brackets or quotes belongs to a value: `-D name=[1],[1,2]` has two values.
///
/// An open range, as in `-D name=3...`, has only its first value here. `OpenEnds` continues it.
struct ConstantSetting: Sendable {
  var name: String
  var values: [String]
  /// The first value of an open range.
  private(set) var openStart: Int?

  private static let maxValues = 1000

  init(_ text: String) throws(CommandError) {
    let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 2, !parts[0].isEmpty, !parts[1].isEmpty else {
      throw CommandError(.usage, "-D \(text): write -D name=value, -D name=3...6 or -D name=1,3,5")
    }
    name = parts[0]
    openStart = Self.start(ofOpenRange: parts[1][...])
    values = openStart.map { ["\($0)"] } ?? []
    guard openStart == nil else { return }

    for item in parts[1][...].splitOutsideBrackets(at: ",") {
      guard !item.isEmpty else { throw CommandError(.usage, "-D \(text): the list has an empty value") }
      guard Self.start(ofOpenRange: item) == nil else {
        throw CommandError(.usage, "-D \(text): an open range cannot be part of a list")
      }
      values += try Self.values(String(item), of: text)
      guard values.count <= Self.maxValues else { throw Self.tooMany(text) }
    }
    if Set(values).count < values.count { throw CommandError(.usage, "-D \(text): a value is given twice") }
  }

  static func start(ofOpenRange text: Substring) -> Int? { text.hasSuffix("...") ? Int(text.dropLast(3)) : nil }

  /// Expands a range into its values. Any other item is a single value.
  private static func values(_ item: String, of text: String) throws(CommandError) -> [String] {
    let bounds = item.components(separatedBy: "...")
    if bounds == ["false", "true"] { return bounds }
    guard bounds.count == 2, let first = Int(bounds[0]), let last = Int(bounds[1]) else { return [item] }
    guard first <= last else { throw CommandError(.usage, "-D \(text): the range is empty") }
    let (distance, overflows) = last.subtractingReportingOverflow(first)
    guard !overflows, distance < maxValues else { throw tooMany(text) }
    return (first...last).map(String.init)
  }

  private static func tooMany(_ text: String) -> CommandError {
    CommandError(.usage, "-D \(text): a sweep can have at most \(grouped(maxValues)) values")
  }

  /// One value for each constant, for a command that does not support sweeps.
  static func values(_ texts: [String], command: String) throws(CommandError) -> ConstantValues {
    let settings = try all(texts)
    for setting in settings where setting.values.count > 1 {
      throw CommandError(.usage, "-D \(setting.name): \(command) takes a single value, not a range or a list")
    }
    return combinations(settings)[0]
  }

  static let maxCombinations = 10_000

  /// Each constant can be set only once.
  static func all(_ texts: [String], allowsOpenEnds: Bool = false) throws(CommandError) -> [ConstantSetting] {
    let settings = try texts.map { text throws(CommandError) in try ConstantSetting(text) }
    for setting in settings where setting.openStart != nil && !allowsOpenEnds {
      throw CommandError(.usage, "-D \(setting.name): only distcheck check takes a range without an end")
    }
    for (index, setting) in settings.enumerated() where settings[..<index].contains(where: { $0.name == setting.name })
    {
      throw CommandError(.usage, "-D \(setting.name): is given twice")
    }
    var combinations = 1
    for setting in settings {
      combinations *= setting.values.count
      guard combinations <= maxCombinations else {
        throw CommandError(
          .usage, "-D \(setting.name): a sweep can have at most \(grouped(maxCombinations)) combinations")
      }
    }
    return settings
  }

  /// Every combination of values, the last setting changing fastest.
  static func combinations(_ settings: [ConstantSetting]) -> [ConstantValues] {
    settings.reduce([[]]) { combinations, setting in
      combinations.flatMap { combination in setting.values.map { combination + [(setting.name, $0)] } }
    }
  }
}

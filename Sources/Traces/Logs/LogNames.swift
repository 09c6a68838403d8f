/// Maps the names in a log, such as host names, to the values of one type. Unless the names are declared in advance,
/// they are numbered in order of appearance.
public final class LogNames {
  /// The number of values of the type.
  public let capacity: Int
  /// The name of the type in error messages, such as `RM`.
  private let type: String
  private var numbers: [String: Int] = [:]
  @exclusivity(unchecked) public private(set) var names: [String] = []
  @exclusivity(unchecked) private var fingerprints: [(print: Fingerprint, number: Int)] = []
  /// A bit set of the values whose names have appeared in the log. An identity type has at most 64 values.
  @exclusivity(unchecked) public private(set) var named: UInt64 = 0
  /// Whether the names were given beforehand. New names are then rejected.
  package private(set) var isDeclared = false
  package private(set) var repeated: [String] = []

  init(type: String, capacity: Int) {
    self.type = type
    self.capacity = capacity
  }

  /// A new name gets the next unused index.
  func number(of name: String) throws(LogError) -> Int {
    if let number = numbers[name] { return noting(number) }
    if isDeclared { throw LogError("\"\(name)\" is not one of the names declared for \(type): \(list)") }
    guard names.count < capacity else {
      throw LogError(
        "\"\(name)\" is one name too many for \(type), whose size is \(capacity); the names so far are \(list)")
    }
    numbers[name] = names.count
    names.append(name)
    return noting(names.count - 1)
  }

  private func noting(_ number: Int) -> Int {
    named |= 1 << UInt64(number)
    return number
  }

  /// Uses a token's fingerprint to look up a previously seen name, without allocating a string.
  func number(of value: LogValue) -> Int? {
    guard let print = value.fingerprint else { return nil }
    for index in fingerprints.indices where fingerprints[index].print == print {
      let number = fingerprints[index].number
      if print.isWhole || value.isString(names[number]) { return noting(number) }
    }
    return nil
  }

  func remember(_ value: LogValue, as number: Int) {
    if let print = value.fingerprint, fingerprints.count < 256 { fingerprints.append((print, number)) }
  }

  fileprivate func forgetNames(from count: Int) {
    guard !isDeclared else { return }
    while names.count > count {
      numbers[names.removeLast()] = nil
      named &= ~(1 << UInt64(names.count))
    }
    fingerprints.removeAll { $0.number >= count }
  }

  private var list: String {
    names.prefix(12).joined(separator: ", ") + (names.count > 12 ? ", …" : "")
  }

  /// Declares the name of each value, in order. Any other name is then an error.
  ///
  /// - Throws: `LogError` if there are more names than values. A name that is given twice counts once.
  public func declare(_ names: [String]) throws(LogError) {
    self.names = []
    numbers = [:]
    repeated = []
    fingerprints = []
    for name in names {
      if numbers[name] != nil {
        repeated.append(name)
        continue
      }
      numbers[name] = self.names.count
      self.names.append(name)
    }
    guard self.names.count <= capacity else {
      throw LogError("\(self.names.count) names were given for \(type), but its size is only \(capacity)")
    }
    isDeclared = true
  }
}

/// The name tables of one log, with one table for each type.
package final class LogNameTables {
  /// The tables, in the order in which their first names appeared. There are few, so they are searched linearly.
  @exclusivity(unchecked) package private(set) var byType: [(type: ObjectIdentifier, name: String, table: LogNames)] =
    []

  /// The names that an earlier pass over the log found, keyed by type name.
  package var reported: [String: [String]] = [:]

  package init() {}

  package func table(_ type: ObjectIdentifier, name: String, capacity: Int) -> LogNames {
    if let table = existing(type) { return table }
    byType.append((type, name, LogNames(type: name, capacity: capacity)))
    return byType[byType.count - 1].table
  }

  /// The name table of a type, or nil if the log has not named any value of that type yet.
  package func existing(_ type: ObjectIdentifier) -> LogNames? {
    for index in byType.indices where byType[index].type == type { return byType[index].table }
    return nil
  }

  package var counts: [Int] { byType.map(\.table.names.count) }

  /// Rolls the tables back to the given sizes. This discards the names from a line that turned out not to be an event.
  package func restore(_ counts: [Int]) {
    for (index, entry) in byType.enumerated() {
      entry.table.forgetNames(from: index < counts.count ? counts[index] : 0)
    }
  }

  /// All tables, in the order in which their first names appeared.
  package var all: [(type: String, names: [String])] { byType.map { ($0.name, $0.table.names) } }
}

/// A cheap key for comparing JSON tokens, made of a token's length and its last eight bytes.
struct Fingerprint: Equatable {
  var count: Int
  var last: UInt64

  var isWhole: Bool { count <= 8 }
}

extension LogValue {
  /// Looks up this value as a name, and returns its index. A new name gets the next unused index.
  public func number(in names: LogNames) throws(LogError) -> Int {
    if let known = names.number(of: self) { return known }
    let number = try number(of: try name, in: names)
    names.remember(self, as: number)
    return number
  }

  /// Returns the number of a name, such as this value's key. An error is reported at this value's location.
  public func number(of name: String, in names: LogNames) throws(LogError) -> Int {
    do { return try names.number(of: name) } catch { throw self.error(error.reason) }
  }
}

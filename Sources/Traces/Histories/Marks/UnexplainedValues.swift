import DistCheckLogs

/// Collects the values that have no role: unused fields, nested values, extra arguments, and the replies to writes.
///
/// It sees every item of the file, because a rare failure need not be in the sample. A field keeps only its first few
/// distinct values as they are, and patterns stand for the others, so request ids take little time and memory.
final class UnexplainedValues {
  /// An item's number, or `none` if the item has no such values.
  typealias Item = Int32
  /// The id of a text in its column, or `none` for a value that is missing or null.
  typealias Text = Int32

  struct Column {
    let name: String
    /// The patterns that `--outcome` has for the field.
    let patterns: [String]
    /// Whether the field is for errors, so that only the ways to say that there was none are unexplained.
    var isForErrors: Bool = false
    /// Whether the field holds maps, whose own fields have columns.
    var hasColumnsInside: Bool = false
    /// Whether the field has a role, and is collected only for `--outcome`.
    var isExplained: Bool
    var texts: Names = Names()
  }

  struct Entry {
    let column: Int32
    let text: Text
    /// A hash of the value, which tells apart the values that share a pattern. It is 0 for a map.
    let digest: UInt64
  }

  static let none: Int32 = -1
  /// The patterns for the values that a column has no room for.
  static let otherNumber: String = "*"
  static let otherNegative: String = "-*"
  static let otherText: String = "**"
  /// The pattern for a map that is not empty.
  static let map: String = "{*}"
  private static let maxLiterals: Int = 64
  private static let maxShapes: Int = 1_024
  private static let maxLength: Int = 200
  private static let maxDepth: Int = 6

  private enum Use {
    case unexplained, explained
    /// A map, such as a request, whose own fields may have roles.
    case message
    /// A field for errors. It is explained unless its value is one of the ways to say that there was none.
    case error
    /// A list of a key and a value, which may have further elements.
    case arguments
  }

  private final class Field {
    let path: String
    let use: Use
    var column: Int32?
    /// Whether the values of the fields inside it are needed.
    var isOpened: Bool = false
    var names: Names = Names()
    var children: [Field] = []

    init(_ path: String, _ use: Use) {
      self.path = path
      self.use = use
    }
  }

  private let options: ReadingOptions
  private let known: RecordLayout
  private let root: Field = Field("", .message)
  private(set) var columns: [Column] = []
  private var entries: [Entry] = []
  /// The index in `entries` at which each item begins, and at which the last one ends.
  private var bounds: [Int] = [0]

  init(_ options: ReadingOptions) {
    self.options = options
    known = RecordLayout(options, statusIsType: false)
  }

  func entries(of item: Item) -> ArraySlice<Entry> {
    item == Self.none ? [] : entries[bounds[Int(item)]..<bounds[Int(item) + 1]]
  }

  func text(_ text: Text, in column: Int32) -> String? { text == Self.none ? nil : columns[Int(column)].texts[text] }

  /// The column for a field, which is created if necessary.
  func column(named name: String, isExplained: Bool = false) -> Int32 {
    if let index = columns.firstIndex(where: { $0.name == name }) { return Int32(index) }
    columns.append(
      Column(
        name: name, patterns: options.outcomes.filter { $0.field == name }.map(\.pattern), isExplained: isExplained))
    return Int32(columns.count - 1)
  }

  // MARK: Items

  /// - Parameter item: A record or an event, as the file has it.
  func add(_ item: EventText) -> Item {
    addMembers(of: 0, in: item, root, depth: 0)
    guard entries.count > bounds[bounds.count - 1] else { return Self.none }
    bounds.append(entries.count)
    return Item(bounds.count - 2)
  }

  private func addMembers(of map: EventText.Value, in item: EventText, _ parent: Field, depth: Int) {
    for (name, value) in item.members(map) where item.kind(value) != .null {
      if let field = child(of: parent, named: item.text(name), item.shown(name)) {
        add(value, in: item, field, depth: depth)
      }
    }
  }

  private func add(_ value: EventText.Value, in item: EventText, _ field: Field, depth: Int) {
    if let column = field.column,
      field.use != .error || !columns[Int(column)].patterns.isEmpty
        || OutcomeWords.isNoError(item.shown(value), options)
    {
      entries.append(Entry(column: column, text: intern(value, in: item, column), digest: Self.digest(value, item)))
    }
    guard field.isOpened, depth < Self.maxDepth else { return }
    addMembers(of: value, in: item, field, depth: depth + 1)

    guard field.use == .arguments else { return }
    let used = options.layout.usedArguments(of: item)
    for (position, element) in item.elements(value).enumerated() where !used.contains(position) {
      let name = String(position)
      guard item.kind(element) != .null,
        let extra = Array(name.utf8).withUnsafeBytes({ child(of: field, named: $0, name) })
      else { continue }
      add(element, in: item, extra, depth: depth + 1)
    }
  }

  /// FNV-1a, because Swift's own hashes differ between runs.
  private static func digest(_ value: EventText.Value, _ item: EventText) -> UInt64 {
    func hash(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
      bytes.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
    }
    guard item.isComposite(value) else { return hash(item.text(value)) }
    return item.kind(value) == .object ? 0 : Array(item.shown(value).utf8).withUnsafeBytes(hash)
  }

  func intern(_ value: EventText.Value, in item: EventText, _ column: Int32) -> Text {
    let kind = item.kind(value)
    let isFull =
      columns[Int(column)].texts.count >= Self.maxLiterals
      && !columns[Int(column)].patterns.contains {
        $0 != OutcomeRule.null && OutcomeRule.matches($0, item.shown(value))
      }
    func intern(_ text: String) -> Text { columns[Int(column)].texts.number(of: text) }

    if kind == .object { return intern(item.members(value).contains { item.kind($1) != .null } ? Self.map : "{}") }
    guard item.isOwnCanonicalText(value) || kind == .number && isFull else {
      return Array(item.shown(value).utf8).withUnsafeBytes { self.intern($0, isFull: isFull, column) }
    }
    return self.intern(item.text(value), isFull: isFull, column)
  }

  private func intern(_ whole: UnsafeRawBufferPointer, isFull: Bool, _ column: Int32) -> Text {
    func intern(_ text: [UInt8]) -> Text { text.withUnsafeBytes { columns[Int(column)].texts.number(of: $0) } }
    func intern(_ text: String) -> Text { columns[Int(column)].texts.number(of: text) }

    if let text = columns[Int(column)].texts.existingNumber(of: whole) { return text }
    if isEqual(whole, "null") { return Self.none }
    let text = whole.count <= Self.maxLength ? nil : Array(decoded(whole).prefix(Self.maxLength / 4).utf8) + "*".utf8
    guard isFull, whole.count > 1 else { return intern(text ?? Array(whole)) }

    if CellLiteral.numberKind(of: whole) != nil {
      return intern(whole[0] == UInt8(ascii: "-") ? Self.otherNegative : Self.otherNumber)
    }
    // A single word with digits is an id. Any other text may be a message, whose words matter.
    let mayBeMessage = whole.contains(0x20) || !whole.contains { $0 &- 48 < 10 }
    guard mayBeMessage else { return intern(Self.otherText) }
    let shape = ValueKind.shape(of: text ?? Array(whole))
    if let text = shape.withUnsafeBytes(columns[Int(column)].texts.existingNumber) { return text }
    return columns[Int(column)].texts.count < Self.maxShapes ? intern(shape) : intern(Self.otherText)
  }

  // MARK: Fields

  /// Returns nil if the parent turns out to be a table with keys of its own, such as a vector clock.
  private func child(of parent: Field, named text: UnsafeRawBufferPointer, _ name: @autoclosure () -> String) -> Field?
  {
    if let index = parent.names.existingNumber(of: text) { return parent.children[Int(index)] }
    guard parent.use != .unexplained || parent.children.count < 32 else {
      parent.isOpened = false
      if let column = parent.column { columns[Int(column)].hasColumnsInside = false }
      for index in columns.indices where columns[index].name.hasPrefix("\(parent.path).") {
        columns[index].isExplained = true
      }
      return nil
    }
    guard parent.children.count < 1_024 else {
      // The fields beyond this number share one column.
      if parent.children.count == 1_024 { parent.children.append(makeField("*", in: parent)) }
      return parent.children[1_024]
    }

    if let column = parent.column { columns[Int(column)].hasColumnsInside = true }
    _ = parent.names.number(of: text)
    parent.children.append(makeField(name(), in: parent))
    return parent.children.last
  }

  private func makeField(_ name: String, in parent: Field) -> Field {
    let path = parent === root ? name : "\(parent.path).\(name)"
    let field = Field(path, use(of: path, named: name, in: parent))
    // `OperationTraits` collects the replies, because it knows which operation each belongs to.
    let isReply = path == options.layout.replyField || path == options.layout.returnedField
    let isUnexplained = field.use == .unexplained || field.use == .error
    if !isReply, isUnexplained || options.outcomes.contains(where: { $0.field == path }) {
      let column = column(named: path, isExplained: !isUnexplained)
      columns[Int(column)].isForErrors = field.use == .error
      field.column = column
    }
    field.isOpened =
      ![.explained, .error].contains(field.use) || options.outcomes.contains { $0.field.hasPrefix("\(path).") }
    return field
  }

  private func use(of path: String, named name: String, in parent: Field) -> Use {
    let layout = options.layout
    if [.explained, .error].contains(parent.use) || options.ignored.contains(path) || options.ignored.contains(name) {
      return .explained
    }
    let isRequest = path == layout.requestField
    let isReply = layout.hasRecords && path == layout.replyField
    if isRequest || isReply { return options.workload == .object ? .explained : .message }
    if layout.roles.keys.contains(where: { $0.hasPrefix("\(path).") }), layout.roles[path] != .arguments {
      return .message
    }

    switch layout.roles[path] {
    case .arguments: return .arguments
    case .error: return .error
    case .none?: return .unexplained
    case .some: return .explained
    case nil: break
    }

    let plain = RecordLayout.plain(name)
    let isInReply = parent.path == layout.replyField
    if parent === root || isInReply, plain == "error" || plain == "err" { return .error }
    if layout.explained.contains(path) || path == layout.functionField { return .explained }
    guard layout.hasRecords else { return parent === root && isFieldOfEvents(plain) ? .explained : .unexplained }

    // Only one of the fields that could name the function does so.
    let ownRoles =
      RecordLayout.recordRoles & ~(layout.functionField == nil ? 0 : RecordLayout.Role.f.bit)
      & ~(options.workload == nil ? 0 : RecordLayout.conditions)
    let roles =
      parent === root
      ? ownRoles
      : isInReply
        ? RecordLayout.replyRoles
        : parent.path == layout.requestField ? RecordLayout.mask(.key, .value, .final) | RecordLayout.conditions : 0
    guard known.roles(of: plain) & roles != 0 else { return .unexplained }
    return parent === root && plain == "input" && options.workload != .object ? .message : .explained
  }

  private func isFieldOfEvents(_ plain: String) -> Bool {
    let standard = plain == "final?" ? .final : ReadingOptions.Field(rawValue: plain)
    // A user-defined type does not get the conditions.
    return plain == "index" || options.workload == nil && ["ifversion", "ifabsent", "ifvalue"].contains(plain)
      || standard.map { options.fields[$0] == nil } == true
      || options.fields.values.contains { RecordLayout.plain($0) == plain }
  }
}

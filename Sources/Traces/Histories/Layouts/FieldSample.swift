import DistCheckLogs

/// The objects or rows of a history from which `LayoutInference` finds out what its fields are for: the first ones, and
/// a stretch after each later one that is new in kind.
struct FieldSample {
  struct Cell {
    var type: ValueType
    /// The canonical text of a value that is neither a list nor a map.
    var text: String = ""
    /// The names of a map's first fields.
    var names: [String] = []
    /// The first elements of a list, or the values of those fields.
    var parts: [Cell] = []

    /// A cell of a table may be an acknowledgement, or a number in a column of text, so only texts are compared.
    var isScalar: Bool { type != .list && type != .map }
    var time: EventTime? { type == .number || type == .string ? EventTime(text) : nil }
  }

  /// The fields of an object that are not null. A field of a nested map is listed too, under a name like `input.key`.
  typealias Item = [String: Cell]

  private static var maxParts: Int { 8 }
  /// How many fields or elements of a nested value are listed, and down to which level.
  private static var maxInnerFields: Int { 24 }
  private static var maxDepth: Int { 5 }
  private static var stretch: Int { 200 }

  /// The names of the top-level fields, and then those of the nested ones, in order of appearance.
  private(set) var names: [String] = []
  private(set) var nestedNames: [String] = []
  /// The names of the elements of lists, such as `args.2`, without the first two.
  private(set) var elementNames: [String] = []
  /// The names of all other values inside maps and lists, such as `response.metadata.version` or `reply.0`.
  private(set) var deepNames: [String] = []
  private(set) var items: [Item] = []
  /// Whether some field holds the name of a built-in function.
  private(set) var hasKnownFunction: Bool = false
  private(set) var isTable: Bool = false
  private var known: Set<String> = []
  /// The first name with each plain form.
  private var spellings: [String: String] = [:]
  private let size: Int
  private var novelty: Novelty = Novelty()
  /// How many of the next items to take.
  private var wanted: Int

  /// - Parameter size: How many items to take from the beginning.
  init(size: Int) {
    self.size = size
    wanted = size
  }

  private mutating func takes(itemThatIsNew isNew: Bool) -> Bool {
    if isNew, items.count < 10 * size { wanted = max(wanted, Self.stretch) }
    defer { wanted = max(0, wanted - 1) }
    return wanted > 0
  }

  /// Whether the items are events with no fields but the standard ones, which need no inference.
  var isStandard: Bool {
    let standard = ["process", "type", "f", "key", "value", "time", "index", "error", "final", "final?", "node"]
    let conditions = ["if-version", "if-absent", "if-value"]
    // Without a condition, a version may itself be one.
    let versions = names.contains(where: conditions.contains) ? ["version"] : []
    return names.allSatisfy((standard + conditions + versions).contains)
      && items.allSatisfy { CSVTable.types.contains($0["type"]?.text ?? "") }
  }

  /// The number of lines that `header(in:)` looks at.
  static var linesWithHeader: Int { 26 }

  /// The header of a table, and its index, if one of the first lines is one.
  static func header(in lines: [[UInt8]]) -> (index: Int, header: CSV)? {
    for index in lines.indices.prefix(20) {
      guard let header = CSV(header: lines[index], allowsOneColumn: false), header.names.count > 2 else { continue }
      var row = header.emptyRow
      let fits = lines[(index + 1)...].prefix(5).contains { line in
        line.withUnsafeBytes { row.split($0) } && row.cells.count == header.names.count
      }
      if fits, !header.names.contains(where: { $0.contains { "{}[]".contains($0) } }) { return (index, header) }
    }
    return nil
  }

  init?(table lines: [[UInt8]], size: Int) {
    self.init(size: size)
    guard let (start, header) = Self.header(in: lines) else { return nil }

    isTable = true
    var row = header.emptyRow
    var literal = CellLiteral()
    var buffer = EventBuffer()
    for line in lines[(start + 1)...] where line != lines[start] {
      guard line.withUnsafeBytes({ row.split($0) }), row.cells.count <= header.names.count else { continue }
      var isNew = false
      for (column, cell) in row.cells.enumerated() {
        isNew = row.bytes[cell.trimmed].withUnsafeBytes { novelty.isNew($0, in: UInt64(column)) } || isNew
      }
      guard takes(itemThatIsNew: isNew) else { continue }

      buffer.removeAll()
      let map = buffer.open(.object)
      for (name, cell) in zip(header.names, row.cells) where !name.isEmpty {
        buffer.append(string: name)
        row.bytes[cell.trimmed].withUnsafeBytes { text in
          if (try? literal.append(text, CellLiteral.form(of: text), to: &buffer)) != true {
            buffer.append(.string, text)
          }
        }
      }
      buffer.close(map)
      buffer.withText { append($0) }
    }
  }

  mutating func add(_ event: EventText) {
    let isNew = novelty.isNew(event)
    if takes(itemThatIsNew: isNew) { append(event) }
  }

  private mutating func append(_ event: EventText) {
    var item: Item = [:]
    for (token, value) in event.members(0).prefix(256) {
      let name = event.shown(token)
      if register(name) { names.append(name) }
      guard event.kind(value) != .null else {
        if !item.isEmpty { item[Self.nullName(name)] = Cell(type: .null) }
        continue
      }

      let cell = Self.cell(value, event, depth: 0)
      item[name] = cell
      if !hasKnownFunction {
        hasKnownFunction = ([cell] + cell.parts).contains { Self.plain.meaning(ofFunction: $0.text) != nil }
      }
      for (position, part) in cell.parts.enumerated().dropFirst(2) where cell.type == .list && part.isScalar {
        if register("\(name).\(position)") { elementNames.append("\(name).\(position)") }
        if part.type != .null { item["\(name).\(position)"] = part }
      }
      for (inner, part) in zip(cell.names, cell.parts) where nestedNames.count < 256 {
        if register("\(name).\(inner)") { nestedNames.append("\(name).\(inner)") }
        item[part.type == .null ? Self.nullName("\(name).\(inner)") : "\(name).\(inner)"] = part
      }
      // The lists of a standard history are long, and hold no fields.
      if cell.type == .map || cell.type == .list && name != "value" {
        addFields(inside: value, named: name, event, to: &item, depth: 2)
      }
    }
    if !item.isEmpty { items.append(item) }
  }

  private mutating func addFields(
    inside parent: EventText.Value, named path: String, _ event: EventText, to item: inout Item, depth: Int
  ) {
    let fields = event.members(parent).prefix(Self.maxInnerFields).map { (event.shown($0.name), $0.value) }
    let elements = event.elements(parent).prefix(Self.maxInnerFields).enumerated().map { (String($0), $1) }
    for (inner, value) in Array(fields) + elements {
      let name = "\(path).\(inner)"
      guard deepNames.count < 256 || known.contains(name) else { continue }
      if register(name) { deepNames.append(name) }
      if event.kind(value) != .null, item[name] == nil { item[name] = Self.cell(value, event, depth: 1) }
      if depth < Self.maxDepth, event.isComposite(value) {
        addFields(inside: value, named: name, event, to: &item, depth: depth + 1)
      }
    }
  }

  /// Whether a name is that of a value inside a map or a list.
  func isNested(_ name: String) -> Bool { known.contains(name) && !names.contains(name) }

  private static let plain: ReadingOptions = ReadingOptions()

  /// The name under which an item notes that it has a field, but with the value null.
  static func nullName(_ name: String) -> String { "\0\(name)" }

  /// Returns whether the name is new.
  private mutating func register(_ name: String) -> Bool {
    guard known.insert(name).inserted else { return false }
    let plain = RecordLayout.plain(name)
    spellings[plain] = spellings[plain] ?? name
    return true
  }

  private static func cell(_ value: EventText.Value, _ event: EventText, depth: Int) -> Cell {
    var cell = Cell(type: event.type(of: value))
    guard !cell.isScalar else {
      cell.text = event.shown(value)
      return cell
    }
    guard depth < 2 else { return cell }

    let members = Array(event.members(value).prefix(maxParts))
    cell.names = members.map { event.shown($0.name) }
    cell.parts = (members.map(\.value) + event.elements(value).prefix(maxParts)).map {
      Self.cell($0, event, depth: depth + 1)
    }
    return cell
  }

  /// The file's spelling of a name that the user has given, or that is standard.
  func spelling(of name: String) -> String? {
    known.contains(name) ? name : spellings[RecordLayout.plain(name)]
  }
}

import DistCheckLogs

/// Decides the type of the cells in a CSV column, or in several columns whose cells are compared with each other.
///
/// A cell such as `1.10` can be a number or text. The column is text if any of its cells is only text. Quotes that CSV
/// does not need, and the types of the elements in lists, are evidence too. If the evidence leaves a choice that could
/// make two cells equal or different, the column is *ambiguous*, and the history is checked under each reading.
struct CellColumn {
  typealias Reading = ReadingOptions.Cells

  struct Cell {
    var text: UnsafeRawBufferPointer
    var trimmed: UnsafeRawBufferPointer
    /// Whether the cell has quotes, although other cells of its row have none.
    var isQuoted: Bool
    /// Whether the cell is `""`, whatever the other cells are.
    var isEmptyString: Bool = false
  }

  /// What a cell is for, given the function and the type of its event.
  enum Role {
    /// A value that the client chose.
    case argument
    /// A value that the store returned.
    case result
    /// An acknowledgement, which says nothing about the type of the values.
    case reply
    /// The value in the invocation of a read, which shows how the file spells nil.
    case placeholder
    /// A collection, if the cell is one, such as the two values of a `cas`.
    case collection
  }

  /// A text that occurs in the column, and that spells a value.
  private struct Spelling {
    var form: CellLiteral.Form
    /// The id of the value in `values`.
    var value: Int32
    var isArgument: Bool = false
    var isPlaceholder: Bool = false
    var isQuoted: Bool = false
    var isBare: Bool = false
    /// The type that the elements of lists give this spelling, if they agree on one.
    var isValueInLists: Bool?
    /// Whether the spelling is a whole cell somewhere, rather than only a number in a list.
    var isCell: Bool = false
    /// Whether the spelling is a number inside a list or a map somewhere.
    var isElement: Bool = false
    /// Whether this is an unusual spelling of a number that the column also spells differently, as `007` is next to `7`.
    var isVariant: Bool = false
  }

  private var texts: Names = Names()
  private var spellings: [Spelling] = []
  private var values: Names = Names()
  /// The ids in `values` that occur in lists as values other than strings.
  private var listedValues: Set<Int32> = []
  /// The strings in lists that a cell could spell.
  private var listedStrings: Names = Names()
  /// Like `listedStrings`, but also with the strings in nested lists and the names in maps.
  private var innerStrings: Names = Names()

  private var hasText: Bool = false
  /// Whether quotes distinguish text from other values, as with Python's `QUOTE_NONNUMERIC`.
  private var quotesMarkText: Bool = false
  private var hasPadding: Bool = false
  private var hasVariants: Bool = false
  private var hasEmptyCell: Bool = false
  private var hasEmptyString: Bool = false
  /// Whether `""` may differ from nil. PostgreSQL writes nil as an empty cell, but Python can write it as `""`.
  private var hasTwoEmptyValues: Bool { hasEmptyCell && hasEmptyString }
  /// An example of the column's ambiguity, such as `1.1 and 1.10 are equal`.
  private(set) var ambiguity: String?

  private var literal: CellLiteral = CellLiteral()
  private var scratch: EventBuffer = EventBuffer()

  // MARK: Collecting evidence

  mutating func note(_ cell: Cell, _ role: Role) throws(JSONText.Failure) {
    if cell.trimmed.isEmpty, !cell.isEmptyString { hasEmptyCell = true }
    if cell.isEmptyString, role == .argument || role == .result { hasEmptyString = true }

    let form = CellLiteral.form(of: cell.trimmed)
    if role == .placeholder && form != .null || role == .reply && form != .number { return }
    if cell.text.count != cell.trimmed.count { hasPadding = true }
    guard !cell.trimmed.isEmpty else { return }

    if role == .collection, form == .collection, try parse(cell.trimmed, form) { return try noteElements() }
    guard let index = try spelling(of: cell.trimmed, form) else {
      // Python prints these for numbers.
      if !["nan", "inf", "-inf"].contains(where: { isEqual(cell.trimmed, $0) }) { hasText = true }
      return
    }

    spellings[index].isCell = true
    if role == .argument { spellings[index].isArgument = true }
    if role == .placeholder { spellings[index].isPlaceholder = true }
    // A collection usually contains a separator, and then needs its quotes.
    guard form != .collection, role != .placeholder else { return }
    if cell.isQuoted { spellings[index].isQuoted = true } else { spellings[index].isBare = true }
    if cell.isQuoted, form != .null { quotesMarkText = true }
  }

  private mutating func parse(_ text: UnsafeRawBufferPointer, _ form: CellLiteral.Form) throws(JSONText.Failure) -> Bool
  {
    scratch.removeAll()
    return try literal.append(text, form, to: &scratch)
  }

  /// The index of a text in `spellings`, or nil if the text spells no value.
  private mutating func spelling(of text: UnsafeRawBufferPointer, _ form: CellLiteral.Form) throws(JSONText.Failure)
    -> Int?
  {
    guard form != .text else { return nil }
    if let known = texts.existingNumber(of: text) { return Int(known) }
    guard try parse(text, form) else { return nil }

    let parsed = scratch
    spellings.append(Spelling(form: form, value: parsed.withText { values.number(ofValue: 0, in: $0) }))
    let index = Int(texts.number(of: text))
    if form == .collection { try noteSpellings(in: parsed) }
    return index
  }

  private mutating func noteElements() throws(JSONText.Failure) {
    let parsed = scratch
    try noteSpellings(in: parsed)
    parsed.withText { list in
      // The names in a map are not values.
      var pending: [EventText.Value] = [0]
      while let collection = pending.popLast() {
        for element in Array(list.elements(collection)) + list.members(collection).map(\.value) {
          if list.isText(element) { Self.add(list.string(element), to: &listedStrings) }
          if list.kind(element) == .object { pending.append(element) }
          if !list.isText(element), list.kind(element) != .null {
            listedValues.insert(values.number(ofValue: element, in: list))
          }
        }
      }
    }
  }

  /// Records how a collection spells its numbers and strings, at any depth and in the names of maps too. Any of them can
  /// be a key, as in the transaction `[[w 1.10 5]]`.
  private mutating func noteSpellings(in collection: EventBuffer) throws(JSONText.Failure) {
    try collection.withText { list throws(JSONText.Failure) in
      for value in 0..<list.next(0) {
        if list.isText(value) { Self.add(list.string(value), to: &innerStrings) }
        guard list.type(of: value) == .number,
          let index = try spelling(of: list.text(value), CellLiteral.form(of: list.text(value)))
        else { continue }
        spellings[index].isElement = true
      }
    }
  }

  private static func add(_ string: String, to strings: inout Names) {
    var string = string
    string.withUTF8 { bytes in
      let text = UnsafeRawBufferPointer(bytes)
      if CellLiteral.form(of: text) != .text { _ = strings.number(of: text) }
    }
  }

  // MARK: Deciding

  /// Decides the types, once all cells have been noted.
  mutating func settle() {
    for index in spellings.indices {
      guard spellings[index].isCell else {
        spellings[index].isValueInLists = true
        continue
      }
      let text = texts[Int32(index)]
      let isString = listedStrings.existingNumber(of: text) != nil
      let isValue = listedValues.contains(spellings[index].value)
      if isString != isValue { spellings[index].isValueInLists = isValue }
      if isString, !isValue, spellings[index].form != .null { hasText = true }
      if isString && isValue || spellings[index].isQuoted && spellings[index].isBare && spellings[index].form != .null {
        ambiguity = ambiguity ?? "the cell \(text.prefix(40)) is text"
      }
    }

    for (index, spelling) in spellings.enumerated() where spelling.form == .null && !isNil(spelling, nil) {
      if spelling.isValueInLists == nil { ambiguity = ambiguity ?? "the cell \(texts[Int32(index)]) is text or nil" }
    }
    let groups = sharedValues
    for index in groups.joined() where spellings[index].form == .number {
      spellings[index].isVariant = texts[Int32(index)] != values.text(of: spellings[index].value)
      hasVariants = true
    }
    ambiguity = ambiguity ?? firstCollision(in: groups)
    markNumbersThatMatchStrings()
    if hasTwoEmptyValues { ambiguity = ambiguity ?? #"the cell "" is text or nil"# }
    if hasPadding { ambiguity = ambiguity ?? "the spaces around a cell are part of its text" }
  }

  /// Keys are compared by their canonical text, whatever their type. So the number `1.10` in a list would be the same key
  /// as the string `"1.1"`, and not the same as `"1.10"`. If the column has such a string, the spelling matters.
  private mutating func markNumbersThatMatchStrings() {
    guard innerStrings.count > 0 else { return }
    for index in spellings.indices where spellings[index].isElement {
      let written = texts[Int32(index)]
      let canonical = values.text(of: spellings[index].value)
      guard written != canonical, let string = [written, canonical].first(where: hasString) else { continue }

      spellings[index].isVariant = true
      hasVariants = true
      ambiguity = ambiguity ?? "\(written.prefix(40)) and \"\(string.prefix(40))\" are equal"
    }
  }

  private func hasString(_ text: String) -> Bool { innerStrings.existingNumber(of: text) != nil }

  /// The indices of the spellings of each value that has several.
  private var sharedValues: [[Int]] {
    var counts = [Int32](repeating: 0, count: values.count)
    for spelling in spellings { counts[Int(spelling.value)] += 1 }
    let shared = spellings.indices.filter { counts[Int(spellings[$0].value)] > 1 && spellings[$0].form != .null }
    return Array(Dictionary(grouping: shared) { spellings[$0].value }.values)
  }

  /// Describes two spellings of one value that could also be different texts.
  private func firstCollision(in groups: [[Int]]) -> String? {
    guard let group = groups.filter(isAmbiguous).min(by: { $0[0] < $1[0] }) else { return nil }
    return "the cells \(texts[Int32(group[0])].prefix(40)) and \(texts[Int32(group[1])].prefix(40)) are equal"
  }

  /// Whether it is uncertain if several spellings of one value mean the same.
  private func isAmbiguous(_ group: [Int]) -> Bool {
    let members = group.map { spellings[$0] }
    // A number in a list has no quotes, but some writers leave them out for text too.
    let isListed = members.contains { $0.form == .number && $0.isValueInLists == true }
    if !isListed, members.allSatisfy({ $0.isValueInLists != nil }) { return false }

    let argumentCount = members.count(where: \.isArgument)
    if isListed, hasText { return argumentCount < members.count }
    // Different texts stay different, unless the store returned one that no client wrote.
    if members.allSatisfy({ !isValue($0, isQuoted: $0.isQuoted, nil) }) {
      return 0 < argumentCount && argumentCount < members.count
    }

    // A store may reorder a map, and programs disagree on whether to print `1` or `1.0`.
    let canonical = values.text(of: members[0].value)
    let usual = [canonical, canonical + ".0"]
    let isUsual = members[0].form != .number || group.allSatisfy { usual.contains(texts[Int32($0)]) }
    return argumentCount > 1 || argumentCount == 0 && !isListed || !isUsual
  }

  private func isValue(_ spelling: Spelling, isQuoted: Bool, _ reading: Reading?) -> Bool {
    if spelling.form == .null { return isNil(spelling, reading) }
    if reading == .typed { return true }
    if let isValue = spelling.isValueInLists { return isValue && !keepsText(spelling, reading) }
    if reading == .text { return false }
    return quotesMarkText && spelling.form != .collection ? !isQuoted : !hasText
  }

  /// Whether a number has to stay as it is written, even in a list, so that it differs from its other spellings.
  private func keepsText(_ spelling: Spelling, _ reading: Reading?) -> Bool {
    spelling.isVariant && (reading == .text || reading == nil && hasText)
  }

  /// Whether a word such as `None` means nil. It can be text only if a client wrote it.
  private func isNil(_ spelling: Spelling, _ reading: Reading?) -> Bool {
    guard spelling.isArgument, !spelling.isPlaceholder, reading != .typed else { return true }
    return reading == nil && !hasText && !spelling.isQuoted && spelling.isValueInLists == nil
  }

  /// Whether a reading gives any cell another value than the inferred types do.
  func differs(under reading: Reading) -> Bool {
    func differs(_ spelling: Spelling, isQuoted: Bool) -> Bool {
      isValue(spelling, isQuoted: isQuoted, reading) != isValue(spelling, isQuoted: isQuoted, nil)
    }
    if reading == .text ? hasPadding : hasTwoEmptyValues { return true }
    return spellings.contains {
      $0.isQuoted && differs($0, isQuoted: true) || ($0.isBare || !$0.isQuoted) && differs($0, isQuoted: false)
    }
  }

  /// If `reading` is nil, the cell gets its inferred type.
  mutating func append(_ cell: Cell, _ role: Role, _ reading: Reading?, to buffer: inout EventBuffer)
    throws(JSONText.Failure)
  {
    let isPadded = cell.text.count != cell.trimmed.count
    let isVerbatim = isPadded && reading == .text || cell.isEmptyString && hasTwoEmptyValues && reading != .typed
    if isVerbatim, role == .argument || role == .result {
      buffer.append(.string, cell.text)
      return
    }

    let form = CellLiteral.form(of: cell.trimmed)
    var isValue = form != .text
    if isValue, role != .collection || form != .collection, let index = texts.existingNumber(of: cell.trimmed) {
      isValue = self.isValue(spellings[Int(index)], isQuoted: cell.isQuoted, reading)
    }
    let start = buffer.nextValue
    guard isValue, try literal.append(cell.trimmed, form, to: &buffer) else {
      buffer.append(.string, cell.trimmed)
      return
    }

    guard hasVariants, form == .collection else { return }
    buffer.convertToStrings([.integer, .number], from: start) { text in
      texts.existingNumber(of: text).map { keepsText(spellings[Int($0)], reading) } ?? false
    }
  }
}

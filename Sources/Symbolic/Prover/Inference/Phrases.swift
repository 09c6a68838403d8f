import DistCheckFormulas
import DistCheckKernel

/// A finite type over which lemmas quantify.
struct Sort {
  var name: String
  /// The name for variables of this sort, before a number is appended.
  var stem: String
  var layout: Layout
  /// The bytes of each value.
  var values: [[Term]]
}

/// A Swift expression for a part of the state or for a variable, such as `s.vote[_]`. Each `_` is a *hole*: a
/// placeholder for a quantified variable.
struct Phrase {
  var layout: Layout
  var holes: [Int] = []
  var text: ([String]) -> String
  /// Evaluates the expression, given a value for each placeholder and the bytes of a state. `isPresent` is false if
  /// optional chaining gives nil.
  var value: ([Int], [Term]) -> (isPresent: Term, bytes: [Term])
  var isOptional = false
  /// The optional chaining operator `?` if accessing a member of this phrase needs it, and otherwise empty.
  var chaining = ""
  /// Whether the phrase is a variable or a part of one, and so does not depend on the state.
  var isStatic = false

  func part(_ suffix: String, _ layout: Layout, at offset: Int) -> Phrase {
    var part = self
    part.layout = layout
    part.chaining = ""
    part.text = { "\(text($0))\(chaining)\(suffix)" }
    part.value = { holes, state in
      let (isPresent, bytes) = value(holes, state)
      return (isPresent, Array(bytes[offset..<offset + layout.size]))
    }
    return part
  }
}

/// The building blocks for lemmas: the types to quantify over, and an expression for each part of the state other than
/// structs and maps.
struct Phrases {
  let terms: Terms
  private(set) var sorts: [Sort] = []
  private(set) var all: [Phrase] = []
  /// The unordered lists, such as networks, each paired with every kind of element that it can hold.
  private(set) var relations: [(list: Phrase, kind: MessageKind)] = []
  let source: SourceText
  let generality: Generality?

  init(_ layout: Layout, _ source: SourceText, _ terms: Terms, _ generality: Generality? = nil) {
    self.terms = terms
    self.source = source
    self.generality = generality
    add(Phrase(layout: layout, text: { _ in "s" }, value: { (terms.isTrue, $1) }))
  }

  /// The index of the sort, or nil if the type is not a sort.
  func sort(of layout: Layout) -> Int? { sorts.firstIndex { $0.layout.typeName == layout.typeName } }

  func haveMessages(atMost limit: Int, in state: [Term]) -> Term {
    terms.all(
      relations.flatMap { phrase, _ -> [Term] in
        guard case .list(let list) = phrase.layout.kind, list.capacity > limit else { return [] }
        return combinations(phrase.holes.map { sorts[$0].values.count }).map { holes in
          let count = terms.length(of: list, in: phrase.value(holes, state).bytes)
          return terms.less(count, terms.constant(UInt64(limit + 1), 16))
        }
      })
  }

  /// Whether lemmas must not rely on the number of values that a type has in this model.
  func isOpen(_ layout: Layout) -> Bool { generality != nil && !source.text.contains(layout.typeName) }

  /// Whether majorities are meaningful for a type. A majority of two values only says that both are present.
  func hasQuorums(_ layout: Layout) -> Bool {
    guard let count = layout.identity?.count, source.mentionsQuorums else { return false }
    return count > 2 || sorts.allSatisfy { $0.layout.identity?.count ?? 0 <= 2 }
  }

  /// The source text of each value of a type, such as `.red` or `true`, if lemmas name those values individually
  /// instead of quantifying over them. Nil for other types.
  static func cases(of layout: Layout) -> [String]? {
    guard case .ordinal(let values) = layout.kind else { return nil }
    let texts = values.compactMap { value -> String? in
      switch value {
      case .name(let name): ".\(name)"
      case .boolean(let truth): "\(truth)"
      default: nil
      }
    }
    return texts.count == values.count ? texts : nil
  }

  private mutating func add(_ phrase: Phrase) {
    let layout = phrase.layout
    // A type with only one value gives no useful atoms.
    guard layout.size > 0 else { return }

    switch layout.kind {
    case .record(let fields) where layout.typeName.hasPrefix("Links<") && fields.map(\.name) == ["cut"]:
      if let domain = fields[0].layout.domain, let sort = addSort(domain) { add(connections(of: phrase, sort)) }
    case .record where layout.feature == .service: break
    case .record(let fields):
      let owner = layout.feature == .processes ? phrase.part(".process", layout, at: 0) : phrase
      for (index, field) in fields.enumerated() where !source.privateNames.contains(field.name[...]) {
        if case .line? = field.layout.feature {
          all.append(owner.part("", field.layout, at: field.offset))
          continue
        }
        // The elements of a tuple need not have names.
        add(owner.part(".\(field.name.isEmpty ? "\(index)" : field.name)", field.layout, at: field.offset))
      }
    case .hidden(_, let value) where layout.feature == .ghost || layout.typeName.hasPrefix("Network<"):
      add(phrase.part("", value.layout, at: value.offset))
    case .map(_, let element):
      guard let domain = layout.domain else { return }
      if let cases = Self.cases(of: domain.layout) {
        for (index, key) in cases.enumerated() { add(phrase.part("[\(key)]", element, at: index * element.stride)) }
      } else if let sort = addSort(domain), phrase.holes.count < 4 {
        add(entry(of: phrase, element, sort))
      }
    case .enumeration(let enumeration):
      all.append(phrase)
      if enumeration.isOptional, !phrase.isOptional { add(payload(of: phrase, enumeration)) }
    case .subset:
      all.append(phrase)
      if let domain = layout.domain, Self.cases(of: domain.layout) == nil { _ = addSort(domain) }
    case .ordinal:
      all.append(phrase)
      _ = addSort(ofOrdinals: layout)
    case .list(let list):
      all.append(phrase)
      guard !list.isOrdered, !phrase.isOptional else { return }
      let kinds = MessageKind.all(of: list.element, hiding: source.privateNames, terms) { addSort(ofOrdinals: $0) }
      relations += kinds.map { (phrase, $0) }
    case .integer: all.append(phrase)
    case .packet, .hidden: break
    }
  }

  private func entry(of map: Phrase, _ element: Layout, _ sort: Int) -> Phrase {
    var entry = map
    entry.layout = element
    entry.chaining = ""
    entry.holes = map.holes + [sort]
    let hole = map.holes.count
    entry.text = { "\(map.text($0))\(map.chaining)[\($0[hole])]" }
    entry.value = { holes, state in
      let (isPresent, bytes) = map.value(holes, state)
      return (isPresent, Array(bytes[(holes[hole] * element.stride)...].prefix(element.size)))
    }
    return entry
  }

  /// Builds an expression for whether two nodes are connected. Lemmas cannot access the sets of cut links that `Links`
  /// stores.
  private func connections(of links: Phrase, _ sort: Int) -> Phrase {
    var phrase = links
    let truths = Layout(typeName: "Bool", size: 1, stride: 1, kind: .ordinal([.boolean(false), .boolean(true)]))
    let hole = links.holes.count
    phrase.layout = truths
    phrase.chaining = ""
    phrase.holes = links.holes + [sort, sort]
    phrase.text = { "\(links.text($0))\(links.chaining).connects(\($0[hole]), \($0[hole + 1]))" }
    phrase.value = { [terms] holes, state in
      let (isPresent, bytes) = links.value(holes, state)
      let isCut = terms.extract(bytes[holes[hole] * 8 + holes[hole + 1] / 8], from: holes[hole + 1] % 8, width: 1)
      return (isPresent, [terms.zeroExtend(terms.not(isCut), to: 8)])
    }
    return phrase
  }

  private func payload(of optional: Phrase, _ enumeration: Layout.Enumeration) -> Phrase {
    let index = enumeration.cases.firstIndex { $0.payload != nil }!
    let tags = CaseTag.all(of: enumeration, size: optional.layout.size)
    var payload = optional
    payload.layout = enumeration.cases[index].payload!
    payload.isOptional = true
    payload.chaining = "?"
    let size = payload.layout.size
    payload.value = { [terms] holes, state in
      let bytes = optional.value(holes, state).bytes
      return (terms.not(tags[1 - index].isSet(in: bytes, terms)), tags[index].payload(of: bytes, size: size, terms))
    }
    return payload
  }

  // MARK: Sorts

  private mutating func addSort(ofOrdinals layout: Layout) -> Int? {
    guard case .ordinal(let values) = layout.kind, Self.cases(of: layout) == nil else { return nil }
    if layout.identity != nil || values.count <= 8 {
      addSort(layout, values.indices.map { ordinal in (0..<layout.size).map { UInt8(ordinal >> (8 * $0) & 0xFF) } })
    }
    return sort(of: layout)
  }

  private mutating func addSort(_ domain: Layout.Domain) -> Int? {
    // A lemma quantifies with `all`, which is a `Subset` and so holds at most 64 values.
    guard domain.count <= 64 else { return nil }
    addSort(
      domain.layout,
      (0..<domain.count).map { ordinal in
        var words = [UInt64](repeating: 0, count: domain.layout.words + 1)
        return words.withUnsafeMutableBytes { bytes in
          domain.write(ordinal, bytes.baseAddress!)
          return Array(bytes.prefix(domain.layout.size))
        }
      })
    return sort(of: domain.layout)
  }

  private mutating func addSort(_ layout: Layout, _ values: [[UInt8]]) {
    guard sort(of: layout) == nil else { return }
    let name = source.name(of: layout.typeName)
    // Avoid the reserved names: `s` is the state, and `x` and `y` are used by nested quantifiers.
    let taken = sorts.map(\.stem) + ["s", "x", "y"]
    let word = name.lowercased().filter { $0.isASCII && $0.isLetter }
    let isKeyword = ["self", "static", "struct", "subscript", "super", "switch"].contains(word)
    let stems = [String(word.prefix(1))] + (word.hasPrefix("s") && !isKeyword ? [word] : []) + word.map(String.init)
    let stem = stems.first { !$0.isEmpty && !taken.contains($0) } ?? "v\(sorts.count)_"

    let bytes = values.map { $0.map { terms.constant(UInt64($0), 8) } }
    sorts.append(Sort(name: name, stem: stem, layout: layout, values: bytes))
    var variable = Phrase(
      layout: layout, holes: [sorts.count - 1], text: { $0[0] },
      value: { [terms] holes, _ in (terms.isTrue, bytes[holes[0]]) })
    variable.isStatic = true
    add(variable)
  }
}

import DistCheckKernel

/// A symbolic state. Each field is represented by solver variables that range over all values of its type.
package struct StateVariables {
  package var bytes: [Term] { part.bytes }
  /// The condition that unordered lists are sorted, and that sets have no duplicates.
  package let isOrdered: Term
  private let part: Part
  package let variables: Range<Int>

  /// `example` can be any state. Each network gets the transport that it has in that state.
  init(_ layout: Layout, named name: String, like example: [UInt64], _ terms: Terms) {
    let first = terms.variables.count
    let builder = StateBuilder(terms: terms)
    part = example.withUnsafeBytes { builder.part(layout.withRankedCounters, name, like: $0.baseAddress!) }
    isOrdered = builder.isOrdered
    variables = first..<terms.variables.count
  }

  /// The condition that the given bytes represent this state.
  package func isMeant(by bytes: [Term]) -> Term { part.matches(bytes) }

  /// The condition that the variables can represent the given bytes at all. The hidden parts of a state, such as a
  /// network's transport, must have the same values as in the example state.
  package func canBeMeant(by bytes: [Term], _ terms: Terms) -> Term { part.fits?(bytes) ?? terms.isTrue }

  /// Like `isMeant(by:)`, but compares only the fields and elements that overlap the given offsets.
  package func isMeant(by bytes: [Term], at offsets: Set<Int>, _ terms: Terms) -> Term {
    part.pieces.filter { piece in piece.offsets.contains { offsets.contains($0) } }
      .reduce(terms.isTrue) { terms.and($0, $1.matches(Array(bytes[$1.offsets]))) }
  }

  /// Stores the value that each variable has in a concrete state in `values`, indexed by variable number.
  package func read(_ state: [UInt64], into values: inout [UInt64]) {
    for number in variables { values[number] = 0 }
    state.withUnsafeBytes { part.read($0.baseAddress!, &values) }
  }
}

/// The symbolic form of one value within a state, such as a field or an element.
private struct Part {
  var bytes: [Term]
  /// The condition that some bytes represent the same value as the variables. Padding and unused payload bytes can have
  /// any value.
  var matches: ([Term]) -> Term
  var read: (UnsafeRawPointer, inout [UInt64]) -> Void
  /// The condition that the given bytes have the same fixed settings as this part, such as a network's transport. Nil
  /// if the part has no such settings.
  var fits: (([Term]) -> Term)?
  /// The fields or elements of the part, or the part itself if it has none.
  var pieces: [Piece] { inner.isEmpty ? [Piece(offsets: bytes.indices, matches: matches)] : inner }
  var inner: [Piece] = []

  struct Piece {
    var offsets: Range<Int>
    var matches: ([Term]) -> Term
  }
}

private final class StateBuilder {
  let terms: Terms
  var isOrdered: Term

  init(terms: Terms) {
    self.terms = terms
    isOrdered = terms.isTrue
  }

  func part(_ layout: Layout, _ name: String, like example: UnsafeRawPointer) -> Part {
    func record(_ fields: [Layout.Field]) -> Part {
      joined(fields.map { ($0.offset, part($0.layout, "\(name).\($0.name)", like: example + $0.offset)) }, layout.size)
    }
    switch layout.kind {
    case .integer: return number(name, layout.size, 0...Facts.mask(layout.size * 8))
    case .ordinal(let values): return number(name, layout.size, 0...UInt64(max(1, values.count) - 1))
    case .subset(let values): return number(name, layout.size, 0...Facts.mask(values.count))
    case .record, .packet: return record(layout.storedFields)
    case .hidden(let hidden, let shown):
      guard case .list(let list) = shown.layout.kind, list.links != nil else { return record([hidden, shown]) }
      let constant = constant(layout: hidden.layout, at: example + hidden.offset)
      let rest = part(shown.layout, name, like: example + shown.offset)
      return joined([(hidden.offset, constant), (shown.offset, rest)], layout.size)
    case .map(let keys, let element):
      let parts = keys.enumerated().map {
        ($0 * element.stride, part(element, "\(name)[\($1)]", like: example + $0 * element.stride))
      }
      return joined(parts, layout.size)
    case .list(let list): return run(list, layout.size, name, like: example)
    case .enumeration(let enumeration): return choice(enumeration, layout.size, name, like: example)
    }
  }

  private func areEqual(_ own: [Term], _ other: [Term]) -> Term {
    zip(own, other).reduce(terms.isTrue) { terms.and($0, terms.equal($1.0, $1.1)) }
  }

  private func constant(layout: Layout, at address: UnsafeRawPointer) -> Part {
    let own = (0..<layout.size).map {
      terms.constant(UInt64(address.load(fromByteOffset: $0, as: UInt8.self)), 8)
    }
    return Part(
      bytes: own, matches: { [self] in areEqual(own, $0) }, read: { _, _ in }, fits: { [self] in areEqual(own, $0) })
  }

  private func number(_ name: String, _ size: Int, _ range: ClosedRange<UInt64>) -> Part {
    // A type with only one value may have size zero, and solvers do not allow variables of width zero.
    guard size > 0 else { return joined([], 0) }
    let number = terms.variables.count
    let variable = terms.variable(name, width: size * 8, range)
    let own = (0..<size).map { terms.extract(variable, from: 8 * $0, width: 8) }
    return Part(
      bytes: own, matches: { [self] in areEqual(own, $0) },
      read: { address, values in
        for offset in 0..<size {
          values[number] |= UInt64(address.load(fromByteOffset: offset, as: UInt8.self)) << UInt64(8 * offset)
        }
      })
  }

  private func joined(_ parts: [(offset: Int, part: Part)], _ size: Int) -> Part {
    var bytes = Array(repeating: terms.constant(0, 8), count: size)
    for (offset, part) in parts { bytes.replaceSubrange(offset..<offset + part.bytes.count, with: part.bytes) }
    let fitting = parts.compactMap { offset, part in
      part.fits.map { fits in { (other: [Term]) in fits(Array(other[offset..<offset + part.bytes.count])) } }
    }
    return Part(
      bytes: bytes,
      matches: { [terms] other in
        parts.reduce(terms.isTrue) { all, next in
          terms.and(all, next.part.matches(Array(other[next.offset..<next.offset + next.part.bytes.count])))
        }
      },
      read: { address, values in
        for (offset, part) in parts { part.read(address + offset, &values) }
      },
      fits: fitting.isEmpty ? nil : { [terms] other in fitting.reduce(terms.isTrue) { terms.and($0, $1(other)) } },
      inner: parts.flatMap { offset, part in
        part.pieces.map {
          Part.Piece(offsets: $0.offsets.lowerBound + offset..<$0.offsets.upperBound + offset, matches: $0.matches)
        }
      })
  }

  /// A list, stored as a count and its elements. The bytes beyond the count are zero.
  private func run(_ list: Layout.List, _ size: Int, _ name: String, like example: UnsafeRawPointer) -> Part {
    let count = number("\(name).count", 2, 0...UInt64(list.capacity))
    let length = terms.concatenate(count.bytes[0], count.bytes[1])
    let zero = terms.constant(0, 8)
    let keepsOrder = list.isOrdered || list.links?.keepsOrder(example) ?? false
    let isSet = list.isSet(example)

    var last: [Term]?
    var fitting: [(index: Int, offsets: Range<Int>, fits: ([Term]) -> Term)] = []
    let elements = (0..<list.capacity).map { index -> (Int, Part) in
      let isThere = terms.less(terms.constant(UInt64(index), 16), length)
      let offset = list.offset(of: index)
      let element = part(list.element, "\(name)[\(index)]", like: example + offset)
      if let last, !keepsOrder {
        let (isLess, isEqual) = terms.order(last, element.bytes)
        isOrdered = terms.and(isOrdered, terms.or(terms.not(isThere), isSet ? isLess : terms.or(isLess, isEqual)))
      }
      last = element.bytes
      if let fits = element.fits { fitting.append((index, offset..<offset + element.bytes.count, fits)) }
      return (
        offset,
        Part(
          bytes: element.bytes.map { terms.choose(isThere, $0, zero) },
          matches: { [terms] in terms.or(terms.not(isThere), element.matches($0)) },
          read: { address, values in
            let count = (address - offset).loadUnaligned(fromByteOffset: list.countOffset, as: UInt16.self)
            if index < Int(count) { element.read(address, &values) }
          })
      )
    }

    var whole = joined([(list.countOffset, count)] + elements, size)
    if fitting.isEmpty { return whole }
    whole.fits = { [terms] other in
      let length = terms.concatenate(other[list.countOffset], other[list.countOffset + 1])
      return fitting.reduce(terms.isTrue) { all, element in
        let isThere = terms.less(terms.constant(UInt64(element.index), 16), length)
        return terms.and(all, terms.or(terms.not(isThere), element.fits(Array(other[element.offsets]))))
      }
    }
    return whole
  }

  /// An enum, stored as the payload of its current case and the tag bits that identify the case.
  private func choice(
    _ enumeration: Layout.Enumeration, _ size: Int, _ name: String, like example: UnsafeRawPointer
  ) -> Part {
    let tagNumber = terms.variables.count
    let tag = terms.variable("\(name) case", width: 8, 0...UInt64(enumeration.cases.count - 1))
    let tags = CaseTag.all(of: enumeration, size: size)
    // The example state has no payload for the other enum cases, so use an all-zero example for payloads.
    let zeros = [UInt64](repeating: 0, count: size / 8 + 3)

    var own: [Term]?
    var conditions: [(isCase: Term, matches: ([Term]) -> Term)] = []
    var fitting: [([Term]) -> Term] = []
    var payloads: [Part?] = []
    for (index, enumCase) in enumeration.cases.enumerated().reversed() {
      // In a stored value, the bits outside of the tag and the payload are zero.
      let caseTag = tags[index]
      var bytes = caseTag.pattern.map { terms.constant(UInt64($0), 8) }
      let payload = enumCase.payload.map { part($0, "\(name).\(enumCase.name)", like: zeros) }
      payloads.append(payload)
      for (offset, byte) in (payload?.bytes ?? []).enumerated() { bytes[offset] = terms.or(bytes[offset], byte) }

      let isCase = terms.equal(tag, terms.constant(UInt64(index), 8))
      own = own.map { zip(bytes, $0).map { terms.choose(isCase, $0, $1) } } ?? bytes
      let hasTag = { [terms] in caseTag.isSet(in: $0, terms) }
      guard let payload else {
        conditions.append((isCase, hasTag))
        continue
      }
      let content = { [terms] in caseTag.payload(of: $0, size: payload.bytes.count, terms) }
      conditions.append((isCase, { [terms] in terms.and(hasTag($0), payload.matches(content($0))) }))
      if let fits = payload.fits {
        fitting.append { [terms] in terms.or(terms.not(hasTag($0)), fits(content($0))) }
      }
    }
    payloads.reverse()

    return Part(
      bytes: own!,
      matches: { [terms] other in
        conditions.reduce(terms.isTrue) { terms.and($0, terms.or(terms.not($1.isCase), $1.matches(other))) }
      },
      read: { address, values in
        let found = enumeration.tag(address)
        values[tagNumber] = UInt64(found)
        guard let payload = payloads[found] else { return }
        enumeration.withPayload(at: address, size: size) { payload.read($0, &values) }
      },
      fits: fitting.isEmpty ? nil : { [terms] other in fitting.reduce(terms.isTrue) { terms.and($0, $1(other)) } })
  }
}

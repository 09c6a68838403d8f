extension Executor {
  /// The addresses that a term can stand for, of those where there is memory for so many bytes.
  private func addresses(_ address: Term, _ size: Int, _ memory: Memory, _ location: Int?) throws(Untranslatable)
    -> [UInt64]
  {
    if let value = terms.value(address) { return [value] }
    let candidates: [UInt64]
    if let constants = terms.constants(of: address, atMost: 64) {
      candidates = constants
    } else {
      let facts = condition.facts(of: address, terms)
      let step = max(1, facts.step)
      var (low, high) = (facts.low, facts.high)
      if let (region, offset) = Memory.region(at: low), offset >= 1 << 31 {
        // As far as is known, an index can be negative: that would be before the region that is meant.
        low += (Memory.address(of: region + 1) - low + step - 1) / step * step
      }
      if let (region, _) = Memory.region(at: low), let bytes = bytes(in: region, memory) {
        // Whoever reads by an index has compared it with the size before.
        high = min(high, Memory.address(of: region) + UInt64(bytes.count))
      }
      if low > high { throw .impossible }
      guard (high - low) / step < 4096 else {
        throw Untranslatable("it reads or writes at an address that can be anything", at: location)
      }
      candidates = Array(stride(from: low, through: high, by: Int(step)))
    }
    let found = candidates.filter { candidate in
      guard let (region, offset) = Memory.region(at: candidate) else { return true }
      return bytes(in: region, memory).map { offset + size <= $0.count } ?? false
    }
    if found.isEmpty { throw .impossible }
    return found
  }

  func loadBytes(_ count: Int, from address: Term, _ memory: Memory, _ location: Int?) throws(Untranslatable) -> [Term]
  {
    if count == 0 { return [] }
    var result: [Term]?
    for candidate in try addresses(address, count, memory, location).reversed() {
      let bytes = try loadBytes(count, at: candidate, memory, location)
      if let others = result {
        let test = terms.equal(address, terms.constant(candidate, 64))
        result = zip(bytes, others).map { terms.choose(test, $0, $1) }
      } else {
        result = bytes
      }
    }
    return result!
  }

  private func loadBytes(_ count: Int, at address: UInt64, _ memory: Memory, _ location: Int?) throws(Untranslatable)
    -> [Term]
  {
    if let (region, offset) = Memory.region(at: address) {
      guard let bytes = bytes(in: region, memory) else {
        throw Untranslatable("it reads something that is defined elsewhere", at: location)
      }
      if offset + count > bytes.count { throw .impossible }
      return Array(bytes[offset..<offset + count])
    }
    guard let bytes = ProcessMemory.read(count, at: address) else {
      throw Untranslatable("it reads memory that is not there", at: location)
    }
    return bytes.map { terms.constant(UInt64($0), 8) }
  }

  func store(_ bytes: [Term], to address: Term, _ memory: inout Memory, _ location: Int?) throws(Untranslatable) {
    if bytes.isEmpty { return }
    let candidates = try addresses(address, bytes.count, memory, location)
    for candidate in candidates {
      guard let (region, offset) = Memory.region(at: candidate), let old = memory[region] else {
        // What the runtime remembers of types is found again.
        if symbols.symbol(at: candidate)?.hasSuffix("WL") ?? named.contains(where: { $1 == candidate }) { continue }
        throw Untranslatable("it writes to memory that is not its own", at: location)
      }
      if offset + bytes.count > old.count { throw .impossible }
      if candidates.count == 1 {
        memory.store(bytes, region: region, at: offset)
      } else {
        let test = terms.equal(address, terms.constant(candidate, 64))
        let new = zip(bytes, old[offset...]).map { terms.choose(test, $0, $1) }
        memory.store(new, region: region, at: offset)
      }
    }
  }

  // MARK: Values

  func load(_ type: CodeType, from address: Term, _ memory: Memory, _ location: Int?) throws(Untranslatable)
    -> SymbolicValue
  {
    try value(of: type, try loadBytes(type.size, from: address, memory, location)[...], location)
  }

  private func value(of type: CodeType, _ bytes: ArraySlice<Term>, _ location: Int?) throws(Untranslatable)
    -> SymbolicValue
  {
    switch type {
    case .structure(let members, _):
      var values: [SymbolicValue] = []
      for (index, member) in members.enumerated() {
        values.append(try value(of: member, bytes.dropFirst(type.offset(of: index)), location))
      }
      return .aggregate(values)
    case .array(let count, let element):
      var values: [SymbolicValue] = []
      for index in 0..<count {
        values.append(try value(of: element, bytes.dropFirst(index * element.stride), location))
      }
      return .aggregate(values)
    default:
      let width = try width(of: type, location)
      let whole = whole(of: Array(bytes.prefix(type.size)), choices: type == .pointer ? 12 : 2)
      return .scalar(terms.extract(whole, from: 0, width: width))
    }
  }

  /// - Parameter choices: How many choices between numbers are looked for. An address has to be found again; of other
  ///   numbers the fewer conditions are repeated the better.
  private func whole(of bytes: [Term], choices: Int) -> Term {
    if bytes.count > 1, let known = wholes[bytes] { return known }
    if bytes.count > 1, choices > 0, let choice = bytes.first(where: { terms.node($0).operation == .choose }) {
      let condition = terms.node(choice).a
      func branch(_ isFirst: Bool) -> [Term] {
        bytes.map { byte in
          let node = terms.node(byte)
          return node.operation == .choose && node.a == condition ? (isFirst ? node.b : node.c) : byte
        }
      }
      let (first, second) = (branch(true), branch(false))
      let isKnown = wholes[first] != nil || first.allSatisfy { terms.value($0) != nil }
      if choices > 2 || isKnown {
        return terms.choose(condition, whole(of: first, choices: choices - 1), whole(of: second, choices: choices - 1))
      }
    }
    return bytes.dropFirst().reduce(bytes[0]) { terms.concatenate($0, $1) }
  }

  func bytes(of value: SymbolicValue, _ type: CodeType) -> [Term] {
    var bytes = Array(repeating: terms.constant(0, 8), count: type.size)
    fill(&bytes, from: 0, value, type)
    return bytes
  }

  private func fill(_ bytes: inout [Term], from start: Int, _ value: SymbolicValue, _ type: CodeType) {
    switch (value, type) {
    case (.aggregate(let values), .structure(let members, _)):
      for (index, (value, member)) in zip(values, members).enumerated() {
        fill(&bytes, from: start + type.offset(of: index), value, member)
      }
    case (.aggregate(let values), .array(_, let element)):
      for (index, value) in values.enumerated() { fill(&bytes, from: start + index * element.stride, value, element) }
    case (.scalar(let term), _):
      let whole = terms.zeroExtend(term, to: type.size * 8)
      let parts = (0..<type.size).map { terms.extract(whole, from: 8 * $0, width: 8) }
      bytes.replaceSubrange(start..<start + type.size, with: parts)
      if type.size > 1 && terms.value(whole) == nil { wholes[parts] = whole }
    default: break
    }
  }
}

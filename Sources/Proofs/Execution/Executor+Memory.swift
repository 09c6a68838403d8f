extension Executor {
  /// The bytes at an address. If only the first `needed` of them are wanted, the others need not be there.
  func loadBytes(
    _ count: Int, needed: Term? = nil, from pointer: Term, _ memory: Memory, _ location: Int?
  ) throws(Untranslatable) -> [Term] {
    if count == 0 { return [] }
    var result: [Term]?
    for target in try targets(of: pointer, size: needed == nil ? count : 0, memory, location).reversed() {
      var bytes = bytes(atMost: count, at: target.address, memory)
      if let needed, bytes.count < count {
        noteStray(terms.and(target.isChosen, terms.less(terms.constant(UInt64(bytes.count), 64), needed)), location)
        bytes += Array(repeating: terms.constant(0, 8), count: count - bytes.count)
      }
      result = result.map { zip(bytes, $0).map { terms.choose(target.isChosen, $0, $1) } } ?? bytes
    }
    return result!
  }

  private func bytes(atMost count: Int, at address: UInt64, _ memory: Memory) -> [Term] {
    if let (region, offset) = Memory.region(at: address) {
      return Array(bytes(in: region, memory)![offset...].prefix(count))
    }
    // The process has memory in whole pages.
    let inPage = min(count, 4096 - Int(address % 4096))
    guard let bytes = ProcessMemory.read(inPage, at: address) else { return [] }
    let rest = inPage < count ? self.bytes(atMost: count - inPage, at: address + UInt64(inPage), memory) : []
    return bytes.map { terms.constant(UInt64($0), 8) } + rest
  }

  /// Writes bytes, or the first `needed` of them.
  func store(
    _ bytes: [Term], needed: Term? = nil, to pointer: Term, _ memory: inout Memory, _ location: Int?
  ) throws(Untranslatable) {
    if bytes.isEmpty { return }
    func isNeeded(_ index: Int) -> Term {
      needed.map { terms.less(terms.constant(UInt64(index), 64), $0) } ?? terms.isTrue
    }
    let targets = try targets(of: pointer, size: needed == nil ? bytes.count : 0, memory, location)
    for target in targets {
      guard let (region, offset) = Memory.region(at: target.address), let old = memory[region] else {
        try refuseWrite(to: target.address, where: terms.and(target.isChosen, isNeeded(0)), location)
        continue
      }
      let isChosen = targets.count == 1 ? terms.isTrue : target.isChosen
      let new = zip(bytes, old[offset...]).enumerated().map {
        terms.choose(terms.and(isChosen, isNeeded($0)), $1.0, $1.1)
      }
      if new.count < bytes.count { noteStray(terms.and(target.isChosen, isNeeded(new.count)), location) }
      memory.store(new, region: region, at: offset)
    }
  }

  private func refuseWrite(to address: UInt64, where test: Term, _ location: Int?) throws(Untranslatable) {
    // The runtime remembers the descriptions of types there, and finds them again if it does not.
    let name = symbol(at: address) ?? ""
    if name.hasPrefix("$s"), ["WL", "ML", "Md", "MD"].contains(where: name.hasSuffix) { return }
    if Self.emptyArray.contains(address) { return noteStray(test, location) }
    if !isExcluded(test) { throw Untranslatable(Reason.global, at: location) }
  }

  /// Copies an amount of bytes that can depend on the state.
  func copy(
    _ amount: Term, from source: Term, to target: Term, _ memory: inout Memory, _ location: Int?
  ) throws(Untranslatable) {
    let needed = terms.value(amount) == nil ? amount : nil
    let bytes = try loadBytes(try bound(of: amount, location), needed: needed, from: source, memory, location)
    try store(bytes, needed: needed, to: target, &memory, location)
  }

  // MARK: Values

  func field(_ offset: Int, of object: Term) -> Term {
    terms.add(object, terms.constant(UInt64(truncatingIfNeeded: offset), 64))
  }

  func word(at address: Term, _ memory: Memory, _ location: Int?) throws(Untranslatable) -> Term {
    try scalar(try load(.pointer, from: address, memory, location), location)
  }

  func store(_ word: Term, at address: Term, _ memory: inout Memory, _ location: Int?) throws(Untranslatable) {
    try store(bytes(of: .scalar(word), .pointer), to: address, &memory, location)
  }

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

extension Executor {
  /// If only the first `needed` bytes are used, the others do not have to exist.
  func loadBytes(
    _ count: Int, needed: Term? = nil, from pointer: Term, _ memory: Memory
  ) throws(Untranslatable) -> [Term] {
    if count == 0 { return [] }
    var result: [Term]?
    for target in try targets(of: pointer, size: needed == nil ? count : 0, memory).reversed() {
      var bytes = bytes(atMost: count, at: target.address, memory)
      if let needed, bytes.count < count {
        noteStray(terms.and(target.isChosen, terms.less(terms.constant(UInt64(bytes.count), 64), needed)))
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
    // The process's memory is mapped in whole pages, so read one page at a time.
    let inPage = min(count, 4096 - Int(address % 4096))
    guard let bytes = ProcessMemory.read(inPage, at: address) else { return [] }
    let rest = inPage < count ? self.bytes(atMost: count - inPage, at: address + UInt64(inPage), memory) : []
    return bytes.map { terms.constant(UInt64($0), 8) } + rest
  }

  /// If `needed` is given, only that many bytes are written.
  func store(_ bytes: [Term], needed: Term? = nil, to pointer: Term, _ memory: inout Memory) throws(Untranslatable) {
    if bytes.isEmpty { return }
    func isNeeded(_ index: Int) -> Term {
      needed.map { terms.less(terms.constant(UInt64(index), 64), $0) } ?? terms.isTrue
    }
    let targets = try targets(of: pointer, size: needed == nil ? bytes.count : 0, memory)
    for target in targets {
      guard let (region, offset) = Memory.region(at: target.address), let old = memory[region] else {
        try refuseWrite(to: target.address, where: terms.and(target.isChosen, isNeeded(0)))
        continue
      }
      let isChosen = targets.count == 1 ? terms.isTrue : target.isChosen
      let new = zip(bytes, old[offset...]).enumerated().map {
        terms.choose(terms.and(isChosen, isNeeded($0)), $1.0, $1.1)
      }
      if new.count < bytes.count { noteStray(terms.and(target.isChosen, isNeeded(new.count))) }
      memory.store(new, region: region, at: offset)
    }
  }

  private func refuseWrite(to address: UInt64, where test: Term) throws(Untranslatable) {
    // The runtime caches type metadata in these variables. The write can be skipped, since the runtime then just looks
    // the metadata up again.
    let name = symbol(at: address) ?? ""
    if name.hasPrefix("$s"), ["WL", "ML", "Md", "MD"].contains(where: name.hasSuffix) { return }
    if Self.emptyArray.contains(address) { return noteStray(test) }
    if !isExcluded(test) { throw Untranslatable(Reason.global) }
  }

  /// The amount may depend on the state.
  func copy(_ amount: Term, from source: Term, to target: Term, _ memory: inout Memory) throws(Untranslatable) {
    let needed = terms.value(amount) == nil ? amount : nil
    let bytes = try loadBytes(try bound(of: amount), needed: needed, from: source, memory)
    try store(bytes, needed: needed, to: target, &memory)
  }

  // MARK: Values

  func field(_ offset: Int, of object: Term) -> Term {
    terms.add(object, terms.constant(UInt64(truncatingIfNeeded: offset), 64))
  }

  func word(at address: Term, _ memory: Memory) throws(Untranslatable) -> Term {
    try load(.pointer, from: address, memory).term()
  }

  func store(_ word: Term, at address: Term, _ memory: inout Memory) throws(Untranslatable) {
    try store(coding.bytes(of: .scalar(word), .pointer), to: address, &memory)
  }

  func load(_ type: CodeType, from address: Term, _ memory: Memory) throws(Untranslatable) -> SymbolicValue {
    try coding.value(of: type, try loadBytes(type.size, from: address, memory)[...])
  }
}

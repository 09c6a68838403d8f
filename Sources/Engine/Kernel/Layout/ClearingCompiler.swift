internal import CDistCheckEngine

struct ClearingCompiler {
  private(set) var program: [ce_blank] = []
  /// The jump targets of `CE_SWITCH` instructions.
  private(set) var targets: [Int32] = []
  /// The masks of `CE_SELECT` instructions, indexed by the byte that identifies the case.
  private(set) var cases: [ce_blank_case] = []
  /// The enums that `CE_CALL` clears through the Swift runtime.
  private(set) var layouts: [Layout] = []
  /// A value with references is copied field by field. Generic code then skips the unused payload bytes, even in a list
  /// of plain elements.
  private let clearsAllLists: Bool

  init(_ layout: Layout) {
    clearsAllLists = layout.hasPooledValues
    emit(layout, at: 0, keeping: [UInt8](repeating: 0, count: layout.size))
    gatherOptionals(size: layout.size)
  }

  private init(within outer: ClearingCompiler) { clearsAllLists = outer.clearsAllLists }

  /// Appends the instructions that clear a value at an offset.
  ///
  /// - Parameter kept: For each byte of the value, the bits in which an enclosing enum keeps its tag.
  private mutating func emit(_ layout: Layout, at offset: Int, keeping kept: [UInt8]) {
    switch layout.kind {
    case .list(let list) where list.needsClearing || clearsAllLists:
      let slots = part(kept, list.elementsOffset, list.capacity * list.element.stride)
      emitMap(count: list.capacity, list.element, at: offset + list.elementsOffset, keeping: slots)
    case .integer, .ordinal, .subset, .list: break
    case .record, .packet, .hidden:
      for field in layout.storedFields {
        emit(field.layout, at: offset + field.offset, keeping: part(kept, field.offset, field.layout.size))
      }
    case .map(let keys, let value): emitMap(count: keys.count, value, at: offset, keeping: kept)
    case .enumeration(let enumeration):
      if emitCases(enumeration, layout, at: offset, keeping: kept) { return }
      var call = ce_blank(CE_CALL, offset: offset)
      call.end = Int32(layouts.count)
      layouts.append(layout)
      program.append(call)
    }
  }

  private func part(_ kept: [UInt8], _ offset: Int, _ size: Int) -> [UInt8] { Array(kept[offset..<(offset + size)]) }

  private mutating func emitMap(count: Int, _ value: Layout, at offset: Int, keeping kept: [UInt8]) {
    let parts = (0..<count).map { part(kept, $0 * value.stride, value.size) }
    guard let first = parts.first, parts.allSatisfy({ $0 == first }) else {
      // An enclosing enum stores its tag in some of the map's values but not in others, so one loop cannot clear them
      // all.
      for k in 0..<count { emit(value, at: offset + k * value.stride, keeping: parts[k]) }
      return
    }

    let index = program.count
    program.append(ce_blank(CE_EACH, offset: offset))
    emit(value, at: 0, keeping: first)
    let body = program[(index + 1)...]
    if body.allSatisfy({ $0.isFlat && $0.count == 1 }) {
      let repeated = body.map { $0.moved(by: offset).repeated(count, stride: value.stride) }
      program.replaceSubrange(index..., with: repeated)
    } else if body.allSatisfy({ $0.isFlat }) && body.count * count <= 64 {
      let repeated = (0..<count).flatMap { k in body.map { $0.moved(by: offset + k * value.stride) } }
      program.replaceSubrange(index..., with: repeated)
    } else {
      program[index].count = Int32(count)
      program[index].stride = Int32(value.stride)
      program[index].end = Int32(program.count)
    }
  }

  /// Appends the instructions that clear an enum. Returns false, and appends nothing, if no single byte determines what
  /// to clear, or if a payload contains such an enum.
  private mutating func emitCases(
    _ enumeration: Layout.Enumeration, _ layout: Layout, at offset: Int, keeping kept: [UInt8]
  ) -> Bool {
    let masks = enumeration.keptBits(size: layout.size, and: kept)
    let conditions = CaseConditions(enumeration, size: layout.size)
    func body(of tag: Int, keeping mask: [UInt8]) -> ClearingCompiler {
      var body = ClearingCompiler(within: self)
      body.emitKept(mask, at: offset)
      if let payload = enumeration.cases[tag].payload {
        body.emit(payload, at: offset, keeping: (0..<payload.size).map { kept[$0] | conditions.tagBits[tag][$0] })
      }
      return body
    }
    let bodies = enumeration.cases.indices.map { body(of: $0, keeping: masks[$0]) }
    if bodies.contains(where: { !$0.layouts.isEmpty }) { return false }
    if bodies.allSatisfy({ $0.program.isEmpty }) { return true }

    // Choose a tag byte to switch on. All cases that it cannot identify share the default branch, which works only if
    // they need no clearing, have no payload, or are a single case.
    guard let condition = conditions.best(where: { !bodies[$0].program.isEmpty }) else { return false }
    let identified = condition.values.keys.sorted()
    let rest = enumeration.cases.indices.filter { condition.values[$0] == nil }
    let restNeedsNothing = rest.allSatisfy { bodies[$0].program.isEmpty }
    guard restNeedsNothing || rest.count == 1 || rest.allSatisfy({ enumeration.cases[$0].payload == nil }) else {
      return false
    }

    let active = identified.filter { !bodies[$0].program.isEmpty }
    if restNeedsNothing, active.count == 1, bodies[active[0]].program.allSatisfy({ $0.code == CE_KEEP }) {
      let test = Int32(offset + condition.byte)
      let value = condition.values[active[0]]!
      program += bodies[active[0]].program.map { $0.when(test, condition.mask, value) }
      return true
    }

    let mask = (0..<layout.size).map { byte in rest.reduce(0) { $0 | masks[$1][byte] } }
    let otherwise = restNeedsNothing ? ClearingCompiler(within: self) : body(of: rest[0], keeping: mask)
    if let select = select(bodies, otherwise, condition, identified, size: layout.size, at: offset) {
      program.append(select)
      return true
    }

    var choice = ce_blank(CE_SWITCH, offset: offset)
    choice.test = Int32(offset + condition.byte)
    choice.byteMask = condition.mask
    choice.end = Int32(targets.count)
    program.append(choice)
    let first = targets.count
    targets += [Int32](repeating: 0, count: Int(condition.mask) + 1)

    var exits: [Int] = []
    func emitBody(_ body: ClearingCompiler) -> Int32 {
      let start = program.count
      program += body.program.map { $0.moved(toStart: start, targets: targets.count, cases: cases.count) }
      targets += body.targets.map { $0 + Int32(start) }
      cases += body.cases
      exits.append(program.count)
      program.append(ce_blank(CE_EXIT, offset: 0))
      return Int32(start)
    }

    var starts = active.map { (condition.values[$0]!, emitBody(bodies[$0])) }
    let last = restNeedsNothing ? nil : emitBody(otherwise)
    let end = Int32(program.count)
    for exit in exits { program[exit].end = end }
    starts += identified.filter { bodies[$0].program.isEmpty }.map { (condition.values[$0]!, end) }
    for value in 0...Int(condition.mask) {
      targets[first + value] = starts.first { Int($0.0) == value }?.1 ?? last ?? end
    }
    return true
  }

  /// Encodes the clearing of an enum of up to sixteen bytes as one instruction. That works if its cases only mask bits
  /// or, in an enum of up to eight bytes, clear optionals of a single size.
  private mutating func select(
    _ bodies: [ClearingCompiler], _ otherwise: ClearingCompiler,
    _ condition: (byte: Int, mask: UInt8, values: [Int: UInt8]), _ identified: [Int], size: Int, at offset: Int
  ) -> ce_blank? {
    guard size <= 16 else { return nil }
    func selected(_ body: ClearingCompiler) -> ce_blank_case? {
      // Start with masks that keep every bit, so that the bytes after the enum are not cleared.
      var result = ce_blank_case(mask: .max, absent: 0, last: .max, width: 1)
      var widths: Set<UInt8> = []

      for instruction in body.program {
        let relativeOffset = Int(instruction.offset) - offset
        let shift = UInt64(8 * relativeOffset)
        switch instruction.code {
        case CE_KEEP where size > 8:
          // Each bit belongs to the mask of either the first or the last eight bytes.
          for bit in 0..<(8 * Int(instruction.width)) where instruction.mask >> UInt64(bit) & 1 == 0 {
            let byte = relativeOffset + bit / 8
            if byte < 8 {
              result.mask &= ~(1 << UInt64(8 * byte + bit % 8))
            } else {
              result.last &= ~(1 << UInt64(8 * (byte - (size - 8)) + bit % 8))
            }
          }
        case CE_KEEP:
          let window = instruction.width == 8 ? UInt64.max : (1 << UInt64(8 * instruction.width)) - 1
          result.mask &= ~((~instruction.mask & window) << shift)
        case CE_KEEP_WHEN where instruction.isOptional && size <= 8:
          widths.insert(instruction.width)
          for k in 0..<instruction.count {
            result.absent |= 1 << UInt64(8 * (Int(instruction.test + k * instruction.stride) - offset))
          }
        default: return nil
        }
      }

      guard widths.count <= 1 else { return nil }
      result.width = Int32(widths.first ?? 1)
      return result
    }

    guard let last = selected(otherwise) else { return nil }
    var found = [ce_blank_case](repeating: last, count: Int(condition.mask) + 1)
    for tag in identified {
      guard let one = selected(bodies[tag]) else { return nil }
      found[Int(condition.values[tag]!)] = one
    }

    var select = ce_blank(CE_SELECT, offset: offset)
    select.test = Int32(offset + condition.byte)
    select.byteMask = condition.mask
    select.width = UInt8(size)
    select.end = Int32(cases.count)
    cases += found
    return select
  }

  private mutating func emitKept(_ mask: [UInt8], at offset: Int) {
    var position = 0
    let width = [8, 4, 2, 1].first { $0 <= mask.count } ?? 1
    while position < mask.count {
      if mask[position] == 0xFF {
        position += 1
        continue
      }
      let start = min(position, mask.count - width)
      var keep = ce_blank(CE_KEEP, offset: offset + start)
      keep.width = UInt8(width)
      for k in 0..<width { keep.mask |= UInt64(mask[start + k]) << UInt64(8 * k) }
      program.append(keep)
      position = start + width
    }
  }

  /// Combines the instructions that clear small optionals (one, two or four bytes) within the same eight-byte word.
  private mutating func gatherOptionals(size: Int) {
    let flat = program.prefix { $0.isFlat }
    let single = flat.flatMap { instruction in
      instruction.isOptional
        ? (0..<instruction.count).map { instruction.moved(by: Int($0 * instruction.stride)).repeated(1, stride: 0) }
        : [instruction]
    }
    guard size >= 8, single.count <= 256 else { return }

    var spreads: [ce_blank] = []
    var others: [ce_blank] = []
    for instruction in single.sorted(by: { $0.test < $1.test }) {
      guard instruction.isOptional else {
        others.append(instruction)
        continue
      }
      let offset = min(Int(instruction.offset), size - 8)
      func bit(_ start: Int32) -> UInt64 { 1 << UInt64(8 * (instruction.test - start)) }
      if let last = spreads.last, last.width == instruction.width, instruction.test - last.offset < 8 {
        spreads[spreads.count - 1].mask |= bit(last.offset)
      } else {
        var spread = ce_blank(CE_SPREAD, offset: offset)
        spread.width = instruction.width
        spread.mask = bit(spread.offset)
        spreads.append(spread)
      }
    }

    // Skip this optimisation if it adds instructions and combines fewer than two optionals per word on average.
    if spreads.count > flat.count && spreads.count * 2 > single.count { return }
    program.replaceSubrange(0..<flat.count, with: spreads + others)
    let moved = Int32(spreads.count + others.count - flat.count)
    for k in (spreads.count + others.count)..<program.count {
      if program[k].code == CE_EXIT || program[k].code == CE_EACH { program[k].end += moved }
    }
    for k in targets.indices { targets[k] += moved }
  }
}

extension ce_blank {
  fileprivate init(_ code: ce_blank_code, offset: Int) {
    self.init()
    self.code = code
    self.offset = Int32(offset)
    count = 1
  }

  fileprivate func moved(by distance: Int) -> ce_blank {
    var moved = self
    moved.offset += Int32(distance)
    moved.test += Int32(distance)
    return moved
  }

  fileprivate func repeated(_ count: Int, stride: Int) -> ce_blank {
    var repeated = self
    repeated.count = Int32(count)
    repeated.stride = Int32(stride)
    return repeated
  }

  /// The instruction, relocated for a program that is appended after other instructions, targets and cases.
  fileprivate func moved(toStart start: Int, targets: Int, cases: Int) -> ce_blank {
    var moved = self
    if code == CE_EXIT || code == CE_EACH { moved.end += Int32(start) }
    if code == CE_SWITCH { moved.end += Int32(targets) }
    if code == CE_SELECT { moved.end += Int32(cases) }
    return moved
  }

  /// Turns a `CE_KEEP` instruction into a conditional one, which applies only if a masked byte has the given value.
  fileprivate func when(_ test: Int32, _ mask: UInt8, _ value: UInt8) -> ce_blank {
    var keep = self
    keep.code = CE_KEEP_WHEN
    keep.test = test
    keep.byteMask = mask
    keep.byte = value
    return keep
  }

  /// Whether the instruction works on its own, without jumps or nested instructions.
  fileprivate var isFlat: Bool { code == CE_KEEP_WHEN || code == CE_SELECT }

  /// Whether the instruction clears the payload of a nil optional: some bytes that are followed by a tag byte of 1.
  fileprivate var isOptional: Bool {
    code == CE_KEEP_WHEN && byteMask == 1 && byte == 1 && mask == 0 && [1, 2, 4].contains(width)
      && test == offset + Int32(width)
  }
}

extension Layout {
  /// For each byte of a value, the bits that can be significant. A byte that belongs to a field in some case counts in
  /// full.
  var occupiedBits: [UInt8] {
    var bits = [UInt8](repeating: 0, count: size)
    markOccupiedBits(of: self, in: &bits, at: 0)
    return bits
  }
}

private func markOccupiedBits(of layout: Layout, in bits: inout [UInt8], at start: Int) {
  // Compute the bits of an element only once. That can take long, and a network can hold thousands of messages.
  func add(_ part: [UInt8], at offsets: [Int]) {
    for offset in offsets {
      for (k, byte) in part.enumerated() { bits[start + offset + k] |= byte }
    }
  }
  let size = layout.size
  switch layout.kind {
  case .integer, .ordinal, .subset: for k in 0..<size { bits[start + k] = 0xFF }
  case .record, .packet, .hidden:
    for field in layout.storedFields { markOccupiedBits(of: field.layout, in: &bits, at: start + field.offset) }
  case .map(let keys, let value): add(value.occupiedBits, at: keys.indices.map { $0 * value.stride })
  case .list(let list):
    add([0xFF, 0xFF], at: [list.countOffset])
    add(list.element.occupiedBits, at: (0..<list.capacity).map(list.offset(of:)))
  case .enumeration(let enumeration):
    for mask in enumeration.keptBits(size: size, and: [UInt8](repeating: 0, count: size)) { add(mask, at: [0]) }
  }
}

extension Layout.Enumeration {
  /// For each case and byte, the significant bits: those of the payload's fields, those that identify the case, and
  /// `others`.
  func keptBits(size: Int, and others: [UInt8]) -> [[UInt8]] {
    let conditions = CaseConditions(self, size: size)
    return cases.indices.map { tag in
      var bits = conditions.tagBits[tag]
      if let payload = cases[tag].payload {
        for (k, byte) in payload.occupiedBits.enumerated() { bits[k] |= byte }
      }
      return bits.indices.map { bits[$0] | others[$0] }
    }
  }
}

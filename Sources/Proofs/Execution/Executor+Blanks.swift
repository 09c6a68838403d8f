internal import CDistCheckEngine

/// Clears what means nothing in a value, as `ce_clear_blanks` does.
extension Executor {
  func clearBlanks(
    of value: Term, program: Term, _ memory: inout Memory, _ location: Int?
  ) throws(Untranslatable) {
    guard let place = terms.value(value), let (region, offset) = Memory.region(at: place), let bytes = memory[region],
      let address = terms.value(program), let program = UnsafePointer<ce_blank_program>(bitPattern: UInt(address))
    else { throw Untranslatable("it clears a value that is not known", at: location) }
    var clearing = Clearing(program: program.pointee, terms: terms, bytes: Array(bytes[offset...]))
    _ = try clearing.run(from: 0, to: program.pointee.count, at: 0)
    memory.store(clearing.bytes, region: region, at: offset)
  }
}

private struct Clearing {
  let program: ce_blank_program
  let terms: Terms
  var bytes: [Term]

  /// - Returns: Where it goes on.
  mutating func run(from first: Int32, to end: Int32, at base: Int) throws(Untranslatable) -> Int32 {
    var next = first
    while next < end {
      let blank = program.blanks[Int(next)]
      let place = base + Int(blank.offset)
      next += 1
      switch blank.code {
      case CE_EXIT: return blank.end
      case CE_KEEP: keep(blank.mask, Int(blank.width), at: place, when: terms.isTrue)
      case CE_KEEP_WHEN:
        for index in 0..<Int(blank.count) {
          let distance = index * Int(blank.stride)
          let isCase = test(blank, UInt64(blank.byte), at: base + distance)
          keep(blank.mask, Int(blank.width), at: place + distance, when: isCase)
        }
      case CE_SELECT:
        for index in 0..<Int(blank.count) { select(blank, at: base + index * Int(blank.stride)) }
      case CE_SPREAD: clearAbsent(blank.mask, Int(blank.width), at: place, bytes, when: terms.isTrue)
      case CE_EACH:
        for index in 0..<Int(blank.count) {
          _ = try run(from: next, to: blank.end, at: place + index * Int(blank.stride))
        }
        next = blank.end
      case CE_SWITCH: next = try choose(blank, from: next, to: end, at: base)
      default: throw Untranslatable("an enum's case is not told by a single byte")
      }
    }
    return next
  }

  private func test(_ blank: ce_blank, _ value: UInt64, at base: Int) -> Term {
    let byte = terms.and(bytes[base + Int(blank.test)], terms.constant(UInt64(blank.byteMask), 8))
    return terms.equal(byte, terms.constant(value, 8))
  }

  private mutating func keep(_ mask: UInt64, _ width: Int, at place: Int, when condition: Term) {
    for index in 0..<width {
      let kept = terms.and(bytes[place + index], terms.constant(mask >> UInt64(8 * index) & 0xFF, 8))
      bytes[place + index] = terms.choose(condition, kept, bytes[place + index])
    }
  }

  /// Clears the bytes before each bit that is set in `source`.
  private mutating func clearAbsent(
    _ absent: UInt64, _ width: Int, at place: Int, _ source: [Term], when condition: Term
  ) {
    for bit in 0..<64 where absent >> UInt64(bit) & 1 == 1 {
      let isAbsent = terms.and(condition, terms.extract(source[place + bit / 8], from: bit % 8, width: 1))
      for index in bit / 8 - width..<bit / 8 {
        bytes[place + index] = terms.choose(isAbsent, terms.constant(0, 8), bytes[place + index])
      }
    }
  }

  private mutating func select(_ blank: ce_blank, at base: Int) {
    let (place, width) = (base + Int(blank.offset), Int(blank.width))
    let conditions = (0...UInt64(blank.byteMask)).filter { $0 & ~UInt64(blank.byteMask) == 0 }.map {
      ($0, test(blank, $0, at: base))
    }
    for (value, isCase) in conditions {
      let active = program.cases[Int(blank.end) + Int(value)]
      if width <= 8 {
        keep(active.mask, width, at: place, when: isCase)
        clearAbsent(active.absent, Int(active.width), at: place, bytes, when: isCase)
      } else {
        keep(active.mask, 8, at: place, when: isCase)
        keep(active.last, 8, at: place + width - 8, when: isCase)
      }
    }
  }

  private mutating func choose(
    _ blank: ce_blank, from next: Int32, to end: Int32, at base: Int
  ) throws(Untranslatable) -> Int32 {
    // The first body stands behind the switch; all of them go on at the same place.
    var copy = self
    let exit = try copy.run(from: next, to: end, at: base)
    let old = self
    for value in 0...UInt64(blank.byteMask) where value & ~UInt64(blank.byteMask) == 0 {
      let target = program.targets[Int(blank.end) + Int(value)]
      if target == exit { continue }
      var body = old
      _ = try body.run(from: target, to: end, at: base)
      let isCase = old.test(blank, value, at: base)
      for index in bytes.indices where body.bytes[index] != old.bytes[index] {
        bytes[index] = terms.choose(isCase, body.bytes[index], bytes[index])
      }
    }
    return exit
  }
}

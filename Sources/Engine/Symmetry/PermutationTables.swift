import DistCheckRuntime

/// The `PermutationTable` of each permutation of a small group, built on first use. Each thread needs its own.
final class PermutationTables {
  private typealias Move = PermutationTable.Move
  private typealias Lookup = PermutationTable.Lookup

  private let symmetry: Symmetry
  private let memory: ScratchMemory = ScratchMemory()
  /// The tables, indexed by the Lehmer code of the permutation.
  private let tables: UnsafeMutableBufferPointer<UnsafePointer<PermutationTable>?>
  /// For each identity, the number of identities of its kind that come before it.
  private let ranks: UnsafeMutableBufferPointer<Int>
  /// For each byte, the significant bits. `unsorted` has those that are not part of any fingerprint.
  private let significant: [UInt8]
  private let unsorted: [UInt8]

  /// Returns nil if the tables would be too many or too large.
  init?(_ symmetry: Symmetry) {
    guard symmetry.isSmallGroup, symmetry.permutationCount <= 50_000 / Double(symmetry.words), symmetry.words <= 1024
    else {
      memory.deallocate()
      return nil
    }
    self.symmetry = symmetry
    ranks = memory.copy(of: symmetry.kinds.flatMap { 0..<$0.count })
    tables = memory.copy(of: Array(repeating: nil, count: Int(symmetry.permutationCount)))
    significant = symmetry.mask.withUnsafeBytes(Array.init)
    unsorted = Fingerprints.bits(symmetry).joined().reduce(into: significant) { $0[$1 / 8] &= ~(1 << ($1 % 8)) }
  }

  deinit { memory.deallocate() }

  /// - Parameter images: The permutation, encoded as in `Permuter`.
  subscript(images: UnsafePointer<UInt8>) -> UnsafePointer<PermutationTable> {
    var number = 0
    for identity in 0..<ranks.count {
      number &*= ranks[identity] &+ 1
      for other in identity &- ranks[identity]..<identity { number &+= images[other] < images[identity] ? 1 : 0 }
    }
    if tables[number] == nil {
      let table = makeTable(Array(UnsafeBufferPointer(start: images, count: ranks.count)), number: number)
      tables[number] = UnsafePointer(memory.copy(of: [table]).baseAddress)
    }
    return tables[number]!
  }

  @inline(never)
  private func makeTable(_ images: [UInt8], number: Int) -> PermutationTable {
    var flat = FlatProgram(program: symmetry.program, images: images, bytes: significant.count)
    flat.add(symmetry.program.indices, at: Move(source: 0, target: 0))
    let replacements = flat.replacements.joined()

    var moves: [Int: [Move]] = [:]
    var end = 0
    for byte in significant.indices where byte >= end && significant[byte] != 0 && flat.needsMove(to: byte) {
      let size = [8, 2].first { flat.isRun(byte..<byte + $0) } ?? 1
      moves[size, default: []].append(flat.move(to: byte))
      end = byte + size
    }

    let opaqueWord = flat.firstOpaqueByte / 8
    // Reverse the bytes within each word, because words are compared as little-endian integers.
    let leading = (0..<8 * opaqueWord).map { $0 ^ 7 }.filter {
      unsorted[$0] != 0 && (flat.isInMap[$0] || !flat.replacements[$0].isEmpty)
    }

    return PermutationTable(
      images: memory.copy(of: images), number: number, isIdentity: images.elementsEqual(ranks) { $0 == $1 },
      bytes: memory.copy(of: byteTables(images)), words: memory.copy(of: moves[8] ?? []),
      pairs: memory.copy(of: moves[2] ?? []),
      lookups: memory.copy(
        of: (moves[1] ?? []).map { Lookup(place: $0) } + replacements.filter { $0.condition.mask == 0 }),
      conditionalLookups: memory.copy(of: replacements.filter { $0.condition.mask != 0 }),
      calls: memory.copy(of: flat.calls),
      leadingBytes: memory.copy(of: leading.map { flat.replacements[$0].first ?? Lookup(place: flat.move(to: $0)) }),
      areLeadingBytesAll: opaqueWord == symmetry.words)
  }

  private func byteTables(_ images: [UInt8]) -> [UInt8] {
    var bytes = Array(0...UInt8.max)
    for (base, kind) in zip(symmetry.bases, symmetry.kinds) {
      let own = Array(images[base..<base + kind.count])
      bytes += own + (UInt8(kind.count)...255)
      bytes += (0..<256).map { set in own.indices.reduce(UInt8(0)) { $0 | UInt8(set >> $1 & 1) << own[$1] } }
    }
    return bytes
  }

  /// The program of a `Permuter` for one permutation, with its maps and short lists unrolled.
  private struct FlatProgram {
    let program: [SymmetryOperation]
    let images: [UInt8]
    /// For each byte of the image, the byte of the state that it comes from.
    var origins: [Int]
    var isInMap: [Bool]
    var replacements: [[Lookup]]
    var calls: [PermutationTable.Call] = []
    /// The offset of the first byte that cannot be computed by a single move or lookup.
    var firstOpaqueByte: Int

    init(program: [SymmetryOperation], images: [UInt8], bytes: Int) {
      self.program = program
      self.images = images
      origins = Array(0..<bytes)
      isInMap = Array(repeating: false, count: bytes)
      replacements = Array(repeating: [], count: bytes)
      firstOpaqueByte = bytes
    }

    func move(to byte: Int) -> Move { Move(source: UInt16(origins[byte]), target: UInt16(byte)) }

    func needsMove(to byte: Int) -> Bool { origins[byte] != byte && replacements[byte].first?.condition.mask != 0 }

    func isRun(_ bytes: Range<Int>) -> Bool {
      bytes.upperBound <= origins.count && bytes.dropFirst().allSatisfy { origins[$0] == origins[$0 - 1] + 1 }
    }

    mutating func add(_ operations: Range<Int>, at part: Move, if condition: PermutationTable.Condition = .init()) {
      for index in program.outermost(operations) {
        let operation = program[index]
        let inner = index + 1..<Int(operation.end)
        let field = part.advanced(by: operation.offset)
        let isFlat = program[inner].allSatisfy { $0.code == .identity || $0.code == .subset }
        switch operation.code {
        case .identity, .subset:
          let byte = Int(field.target)
          let table = 512 * UInt16(operation.kind) + (operation.code == .subset ? 512 : 256)
          if !replacements[byte].isEmpty { firstOpaqueByte = min(firstOpaqueByte, byte) }
          replacements[byte].append(Lookup(place: field, table: table, condition: condition))
        case .when where isFlat:
          add(inner, at: part, if: .init(offset: field.source, mask: UInt8(operation.mask), least: operation.value))
        case .list where isFlat && operation.isOrdered && Int(operation.count) * inner.count <= 8:
          addList(operation, inner, at: field)
        case .map: addMap(operation, inner, at: field)
        default:
          calls.append(PermutationTable.Call(place: part, operation: index))
          // A `when` operation's offset points to the enum's tag, which can come after the payload.
          let payload = operation.code == .when ? program[inner].map(\.offset) : []
          firstOpaqueByte = min(firstOpaqueByte, Int(part.target) + Int(payload.reduce(operation.offset, min)))
        }
      }
    }

    private mutating func addList(_ list: SymmetryOperation, _ element: Range<Int>, at field: Move) {
      // Unused slots must stay zero. Permuting leaves an empty set at zero, but would change identity 0, so an element
      // that contains an identity is permuted only if the list's count shows that its slot is in use.
      let needsCount = program[element].contains { $0.code == .identity }
      for slot in 0..<list.count {
        let isUsed = PermutationTable.Condition(
          offset: field.advanced(by: list.countOffset).source, mask: .max, least: UInt8(slot + 1),
          span: UInt8(list.count))
        add(
          element, at: field.advanced(by: list.elementsOffset + slot * list.stride), if: needsCount ? isUsed : .init())
      }
    }

    private mutating func addMap(_ map: SymmetryOperation, _ value: Range<Int>, at field: Move) {
      for key in 0..<map.count {
        let source = field.advanced(by: key * map.stride).source
        let target = field.advanced(by: Int32(images[Int(map.base + key)]) * map.stride).target
        for byte in 0..<Int(map.size) {
          origins[Int(target) + byte] = Int(source) + byte
          isInMap[Int(target) + byte] = true
        }
        add(value, at: Move(source: source, target: target))
      }
    }
  }
}

import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Runs code of the specification in *rounds*, in which each set and each dictionary has a new iteration order.
///
/// The order of a table follows from its seed. A table that is decoded from a state gets its seed here. A table that the
/// specification creates uses its address, which `ce_begin_table_round` chooses. Either way, the seeds are the same in
/// every run.
///
/// Code that runs during a round must not use sets or dictionaries of its own, because they would count as the
/// specification's.
final class Reordering {
  /// Some of the tables. All others keep the order that they have in the search.
  struct Selection {
    /// A value of `importedSite` that selects nothing, but fills in `seenSites`.
    static var noSite: UInt { 1 }

    /// Whether to reorder the decoded tables that are not inside a value of an imported type.
    var ownStored: Bool = false
    /// Whether to reorder the tables that are created while no imported function is running.
    var ownTemporary: Bool = false
    /// One of the `seenFields`.
    var importedField: String?
    /// One of the `seenSites`, or 0.
    var importedSite: UInt = 0
  }

  /// A value that was decoded for one place in a state.
  private struct Occurrence {
    let number: UInt64
    let coder: ValueCoder.Handle
    /// The offset of the value in the state, or nil if it is nested in another pooled value.
    let offset: Int?
    let value: UnsafeMutableRawPointer
  }

  /// Whether the tables that the specification creates are seeded and measured too. Otherwise their seeds are whatever
  /// addresses `malloc` returns.
  let controlsAllTables: Bool = ProgramTraits.isAlone && canRecordTables

  /// The fields of imported types in which tables have been decoded, such as `Machine.peers`.
  private(set) var seenFields: [String] = []
  /// The addresses in imported code at which tables have been created; see `ce_select_tables`.
  private(set) var seenSites: [UInt] = []

  private let selection: Selection?
  private let importedCode: UnsafeBufferPointer<ce_code_range>
  /// The innermost field of an imported type that contains the value that is being decoded.
  private var importedField: String?
  private let collisions: HashTable.Collisions = HashTable.Collisions()
  private var occurrences: [Occurrence] = []
  private var isDecoding: Bool = false
  private var decodedTables: [Unmanaged<AnyObject>] = []
  private var restorations: [() -> Void] = []
  /// Memory that stays allocated for a few rounds, so that `malloc` returns other addresses.
  private var blocks: [UnsafeMutableRawPointer] = []
  private var roundCount: Int = 0
  private var seedCount: UInt64 = 0

  /// - Parameter selection: The tables to reorder, or nil for all.
  init(_ selection: Selection?) {
    self.selection = selection
    let needsCode = selection.map { $0.ownTemporary || $0.importedSite != 0 } ?? false
    importedCode = needsCode ? ImportedCode.functions : UnsafeBufferPointer(start: nil, count: 0)
  }

  deinit { for block in blocks { block.deallocate() } }

  /// Whether the Swift runtime lets us see the tables that it allocates.
  private static var canRecordTables: Bool {
    beginTableRound()
    defer { ce_end_table_round() }
    ignoringTraps { withExtendedLifetime(Set(CommandLine.arguments + [""])) {} }
    return ce_recorded_table(0) != nil
  }

  private static func beginTableRound() {
    ce_begin_table_round(HashTable.Storage.ofSets.superclass, HashTable.Storage.ofDictionaries.superclass)
  }

  func round<Result>(_ body: () -> Result) -> (result: Result, tables: [HashTable]) {
    roundCount += 1
    isDecoding = false
    importedField = nil
    if controlsAllTables { Self.beginTableRound() } else { shiftAddresses() }

    if let selection {
      ce_select_tables(selection.ownTemporary, selection.importedSite, importedCode.baseAddress, importedCode.count)
    }
    ce_vary_hash_seeds(selection == nil)
    ValueCache.current.reordering = self
    let result = body()
    ValueCache.current.reordering = nil
    ce_vary_hash_seeds(false)
    ce_ignore_tables(true)

    var storages = decodedTables.map { UnsafeRawPointer($0.toOpaque()) }
    while controlsAllTables, let storage = ce_recorded_table(storages.count - decodedTables.count) {
      storages.append(storage)
    }
    // Hashing an element runs code of the specification.
    var tables = unlessFailing { [collisions] in storages.compactMap { HashTable($0, collisions) } } ?? []
    if selection != nil {
      tables.removeAll(where: \.hasFixedSeed)
      seenSites += (0...).lazy.map(ce_seen_site).prefix { $0 != 0 }.filter { [seenSites] in !seenSites.contains($0) }
    }

    for restore in restorations.reversed() { restore() }
    for table in decodedTables { table.release() }
    restorations = []
    decodedTables = []
    forgetOccurrences()
    if controlsAllTables { ce_end_table_round() }
    return (result, tables)
  }

  private func shiftAddresses() {
    if roundCount % 32 == 0 {
      for block in blocks { block.deallocate() }
      blocks = []
    }
    for size in stride(from: 72, through: 520, by: 16) { blocks.append(.allocate(byteCount: size, alignment: 8)) }
  }

  // MARK: Decoding

  /// The address of a value that holds tables. Equal values in different places do not share their tables.
  ///
  /// - Parameter field: The field of an imported type that holds the value, if there is one.
  func value(_ number: UInt64, _ coder: ValueCoder.Handle, at offset: Int, in field: String?, _ cache: ValueCache)
    -> UnsafeRawPointer
  {
    let isNested = isDecoding
    if !isNested {
      for known in occurrences where known.offset == offset && known.number == number && known.coder == coder {
        return UnsafeRawPointer(known.value)
      }
    }

    let value = UnsafeMutableRawPointer.allocate(byteCount: coder.pointee.witnesses.size, alignment: 16)
    let outerField = importedField
    isDecoding = true
    importedField = field ?? outerField
    cache.decode(number, coder, to: value)
    importedField = outerField
    isDecoding = isNested
    occurrences.append(Occurrence(number: number, coder: coder, offset: isNested ? nil : offset, value: value))
    return UnsafeRawPointer(value)
  }

  /// Makes later values independent of those decoded so far. No borrowed value may be in use.
  func forgetOccurrences() {
    for occurrence in occurrences {
      occurrence.coder.pointee.witnesses.destroy(occurrence.value)
      occurrence.value.deallocate()
    }
    occurrences = []
  }

  private func reordersCurrentValue() -> Bool {
    guard let selection else { return true }
    guard let importedField else { return selection.ownStored }
    if !seenFields.contains(importedField) { seenFields.append(importedField) }
    return importedField == selection.importedField
  }

  /// Builds a set or a dictionary that has its own order.
  func table<Table, Element>(of elements: [Element], _ make: ([Element], _ seed: Int?) -> Table) -> Table {
    guard reordersCurrentValue() else {
      ce_vary_hash_seeds(false)
      ce_ignore_tables(true)
      defer { ce_ignore_tables(!controlsAllTables) }
      return make(elements, nil)
    }

    guard elements.count > 1 else { return make(elements, nil) }
    seedCount += 1
    let start = roundCount % elements.count

    ce_ignore_tables(true)
    let table = make(Array(elements[start...] + elements[..<start]), Int(truncatingIfNeeded: hash(seedCount)))
    ce_ignore_tables(!controlsAllTables)

    decodedTables.append(Unmanaged<AnyObject>.fromOpaque(HashTable.storage(of: table)).retain())
    return table
  }

  /// Replaces a property of an object with a newly decoded value, until the round ends. The object keeps its identity.
  func replace(_ property: UnsafeMutableRawPointer, _ codec: ImageCodec, with image: UnsafeRawPointer) {
    guard reordersCurrentValue() else { return }
    let original = [UInt8](UnsafeRawBufferPointer(start: property, count: codec.size))
    codec.initialize(property, from: image, .current)
    restorations.append {
      codec.witnesses.destroy(property)
      property.copyMemory(from: original, byteCount: original.count)
    }
  }
}

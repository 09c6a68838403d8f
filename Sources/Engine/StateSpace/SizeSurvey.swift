import DistCheckKernel
import DistCheckRuntime

/// Finds out which fields make a state space large, using its own breadth-first search and a `DeepSample`.
///
/// All entries of a map count as one field. If the entries are structs, each field of the struct counts separately.
package final class SizeSurvey {
  private struct Field {
    var name: String
    var layout: Layout
    var offsets: [Int]
    var isOfStore: Bool = false
    /// For a field of the structs inside a collection: the collection, and the field within it.
    var inner: InnerField?
    var mask: [UInt64] = []
  }

  private let system: TransitionSystem
  private let states: StateSet
  private let scan: SuccessorScan
  /// Where each level ends. The deep states come after the last level.
  private var levelEnds: [Int] = []
  private var fields: [Field] = []
  private var probes: [[Int]] = []

  /// - Parameter bounds: When to stop searching, and to analyse the states found so far.
  package init(_ system: TransitionSystem, limit: Int, until bounds: EvaluationLimit) {
    self.system = system
    let graph = NumberedGraph(words: system.layout.words, initial: system.initialStates)
    states = graph.states
    scan = SuccessorScan(system)
    collect(system.ownLayout ?? system.layout, named: "", at: [0])
    for index in fields.indices { fields[index].mask = mask(of: fields[index]) }

    let limit = min(limit, (1 << 26) / states.words)
    let halfway: ContinuousClock.Instant = .now + bounds.time / 2
    ignoringTraps { [self] in explore(graph, limit: limit) { bounds.isReached || .now > halfway } }
    if levelEnds.last != states.count { levelEnds.append(states.count) }

    let sample = DeepSample(system, extending: states) { bounds.isReached }
    let frontier = max(0, graph.expanded - 1)..<states.count
    probes = sample.probes(of: min(limit, 50_000), beyond: frontier, networks: networkMask)
  }

  deinit { scan.deallocate() }

  private func collect(_ layout: Layout, named name: String, at offsets: [Int]) {
    switch layout.kind {
    case .record(let parts) where layout.feature != .duration:
      let known = fields.count
      defer {
        let isStore = ["Store<", "WatchedStore<", "StoreCache<", "StoreReply<"].contains(
          where: layout.typeName.hasPrefix)
        for index in known..<fields.count where isStore { fields[index].isOfStore = true }
      }
      for (index, part) in parts.enumerated() {
        collect(part.layout, named: Value.path(name, part.name, index), at: offsets.map { $0 + part.offset })
      }
    case .map(let keys, let value):
      collect(value, named: name, at: offsets.flatMap { offset in keys.indices.map { offset + $0 * value.stride } })
    case .hidden(_, let shown) where layout.pooled == nil:
      collect(shown.layout, named: name, at: offsets.map { $0 + shown.offset })
    default:
      guard layout.size > 0 else { return }
      fields.append(Field(name: name, layout: layout, offsets: offsets))
      fields += InnerField.all(in: layout).map {
        Field(name: "\(name).\($0.path)", layout: layout, offsets: offsets, inner: $0)
      }
    }
  }

  private func mask(of field: Field) -> [UInt64] {
    var mask = [UInt64](repeating: 0, count: states.words)
    mask.withUnsafeMutableBytes { bytes in
      for offset in field.offsets { for byte in offset..<offset + field.layout.size { bytes[byte] = 0xFF } }
    }
    return mask
  }

  private var networkMask: [UInt64] {
    var mask = [UInt64](repeating: 0, count: states.words)
    for field in fields {
      guard case .list(let list) = field.layout.kind, list.links != nil else { continue }
      mask = zip(mask, field.mask).map(|)
    }
    return mask
  }

  private func explore(_ graph: NumberedGraph, limit: Int, until isOver: () -> Bool) {
    while states.count < limit, let next = graph.takeNext() {
      if next == levelEnds.last ?? 0 { levelEnds.append(states.count) }
      if next > 0 && isOver() { return }
      scan.forEachSuccessor(of: states.state(next)) { choice, successor in
        system.packing.clearPadding(UnsafeMutablePointer(mutating: successor))
        if system.isWithinConstraint(successor) { graph.add(successor, from: next, by: choice) }
        return states.count < limit
      }
    }
  }

  /// Hashes the bytes of a state that belong to the field if `isInside` is true, and all the other bytes if it is
  /// false.
  private func hash(_ state: UnsafePointer<UInt64>, _ field: Field, isInside: Bool) -> UInt64 {
    var hash: UInt64 = 0x9E37_79B9_7F4A_7C15
    for word in 0..<states.words where !isInside || field.inner == nil {
      hash = mix(hash, state[word] & (isInside ? field.mask[word] : ~field.mask[word]))
    }
    guard let inner = field.inner else { return hash }
    return field.offsets.reduce(hash) { mix($0, inner.digest(at: UnsafeRawPointer(state) + $1, isInside: isInside)) }
  }

  // MARK: Findings

  package var analysis: SizeAnalysis {
    var found: [(field: SizeAnalysis.Field, advice: [String])] = []
    for field in fields {
      var values: Set<UInt64> = []
      // `rests` maps the hash of all other fields to a state with that hash. `pairs` collects some pairs of states that
      // differ only in this field.
      var rests: [UInt64: Int] = [:]
      var pairs: [(Int, Int)] = []
      var shallowRests = 0
      for index in 0..<states.count {
        values.insert(hash(states[index], field, isInside: true))
        if let first = rests.updateValue(index, forKey: hash(states[index], field, isInside: false)) {
          pairs.append((first, index))
        }
        if index < shallowCount { shallowRests = rests.count }
      }
      guard values.count > 1 else { continue }

      let summary = SizeAnalysis.Field(
        name: field.name, values: values.count,
        factor: factor(of: field, shallowRests: shallowRests, allRests: rests.count),
        isGrowing: isGrowing(field))
      found.append((summary, advice(on: summary, field, pairs)))
    }

    found.sort { $0.field.values > $1.field.values }
    return SizeAnalysis(
      states: states.count, fields: found.map(\.field),
      advice: LateRequestSurvey(system).advice(on: states) + found.flatMap(\.advice) + symmetryAdvice)
  }

  private var shallowCount: Int { levelEnds.last ?? 0 }

  /// The factor by which a field multiplies the state count: the number of states, divided by the number that remain
  /// distinct if the field is ignored.
  ///
  /// A sample misses most of the states that differ only in this field, so its ratio tends to be too low. The result is
  /// the highest ratio among the shallow states, each deep probe, and all states together.
  private func factor(of field: Field, shallowRests: Int, allRests: Int) -> Double {
    func ratio(_ states: Int, _ rests: Int) -> Double { (Double(states * 10) / Double(max(1, rests))).rounded() / 10 }
    let deep = probes.map { probe in
      ratio(probe.count, Set(probe.map { hash(states[$0], field, isInside: false) }).count)
    }
    return max(ratio(shallowCount, shallowRests), deep.max() ?? 1, ratio(states.count, allRests))
  }

  /// Whether the field's greatest value or length has risen in the first, middle and last third of the search levels,
  /// and is still below its limit.
  private func isGrowing(_ field: Field) -> Bool {
    func magnitude(_ address: UnsafeRawPointer) -> UInt {
      switch field.layout.kind {
      case .integer(let isSigned): field.layout.integer(at: address, isSigned: isSigned).magnitude
      case .list(let list): UInt(list.count(at: address))
      default: UInt(field.layout.integer(at: address, isSigned: false))
      }
    }

    let most: UInt
    switch field.layout.kind {
    case .integer: most = .max
    case .list(let list): most = UInt(list.capacity)
    case .ordinal(let values):
      guard case .integer? = values.first, field.layout.feature == nil else { return false }
      most = UInt(values.count - 1)
    default: return false
    }

    guard levelEnds.count >= 6 else { return false }
    let ends = [1] + (1...3).map { levelEnds[levelEnds.count * $0 / 3 - 1] }
    let greatest = ends.map { end in
      (0..<end).reduce(UInt(0)) { found, index in
        field.offsets.reduce(found) { max($0, magnitude(UnsafeRawPointer(states[index]) + $1)) }
      }
    }
    return zip(greatest, greatest.dropFirst()).allSatisfy(<) && greatest[3] < most
  }

  private func advice(on summary: SizeAnalysis.Field, _ field: Field, _ pairs: [(Int, Int)]) -> [String] {
    var advice: [String] = []
    if summary.isGrowing && summary.factor >= 2 {
      let counter = if case .list = field.layout.kind { "" } else { ", or make it a Counter if only its order matters" }
      advice.append("\(field.name) takes many values: bound it more tightly\(counter)")
    }
    if summary.factor >= 2 && canBecomeGhost(field) && behaveAlike(pairs, ignoring: field) {
      advice.append("\(field.name) seems only to record history: if so, mark it with @Ghost")
    }
    return advice
  }

  /// Whether the field is neither a ghost field already nor part of one of the library's types.
  private func canBecomeGhost(_ field: Field) -> Bool {
    let owned = system.layout.sites { if case .line = $0 { true } else { $0 == .ghost || $0 == .service } }
    return !field.isOfStore && field.inner == nil && !owned.map(\.field).covers(field.name)
  }

  /// Whether states that differ only in this field also have the same successors, ignoring the field. Tests a sample,
  /// and as many states that get the field from any other state, because a rare guard may read it.
  private func behaveAlike(_ pairs: [(Int, Int)], ignoring field: Field) -> Bool {
    func successors(_ state: [UInt64]) -> Set<UInt64> {
      Set(scan.steps(from: state).map { mix(hash($0.target, field, isInside: false), UInt64($0.choice.action)) })
    }
    var random = RandomSource(seed: 0, walk: 0)
    let sample = pairs.count <= 200 ? pairs : (0..<200).map { _ in pairs[random.below(pairs.count)] }
    let mixtures = (0..<200).map { _ in
      let own = states.state(random.below(states.count))
      let other = states.state(random.below(states.count))
      return (own, own.indices.map { own[$0] & ~field.mask[$0] | other[$0] & field.mask[$0] })
    }
    let isAlike = unlessFailing { [self] in
      sample.allSatisfy { successors(states.state($0)) == successors(states.state($1)) }
    }
    // An unreachable state may overflow a history that no step reads.
    return isAlike == true
      && mixtures.allSatisfy { own, mixed in unlessFailing { successors(own) == successors(mixed) } ?? true }
  }

  private var symmetryAdvice: [String] {
    guard !system.isSymmetric, system.flawOfSymmetry() == nil else { return [] }
    let kinds = system.layout.identityKinds.filter { $0.count > 1 }
    func gain(_ kinds: [Layout.IdentityKind]) -> String {
      let factor = kinds.flatMap { 1...$0.count }.reduce(1) { min($0 * $1, 1_000_000_000) }
      return "up to \(groupedDigits(factor)) times fewer states"
    }
    if !system.interchangeable.isEmpty { return ["--symmetry can give \(gain(system.interchangeable))"] }
    guard !kinds.isEmpty else { return [] }
    let names = kinds.map(\.name).joined(separator: " and ")
    return ["if all \(names) behave alike, declare them interchangeable: symmetry can give \(gain(kinds))"]
  }
}

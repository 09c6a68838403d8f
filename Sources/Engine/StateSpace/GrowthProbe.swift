import DistCheckKernel

/// Looks for a collection that grows without bound, which would keep a search from finishing.
///
/// A breadth-first search spends all its time on states with short collections, so the probe always expands the largest
/// state that it knows. The result is only a suspicion, and never decides whether a property holds.
package final class GrowthProbe {
  package struct Growth {
    /// The path of the field, without indices.
    package var field: String
    /// Names the field, and gives a state constraint that limits it.
    package var remark: String
    /// The index of the action that last made the state larger.
    package var action: Int
    /// The depth limit that keeps a search from building excessively large values.
    package var safeDepth: Int
  }

  /// The number of times that the probe must find a new largest state before it reports growth.
  private static let neededRecords: Int = 200
  private static let hugeSize: Int = 50_000
  /// The probe gives up after expanding this many states without finding a larger one.
  private static let patience: Int = 400
  /// Once it has run for `slowAfter`, it gives up sooner, so that slow steps do not make it a large part of the search.
  private static let patienceIfSlow: Int = 25
  private static let slowAfter: Duration = .milliseconds(200)

  private let system: TransitionSystem
  private let sizes: PooledSizes = PooledSizes()
  private var seen: Set<[UInt64]> = []
  /// The states that have not been expanded, by their size.
  private var waiting: [Int: ArraySlice<(state: [UInt64], depth: Int, action: Int)>] = [:]

  private init(_ system: TransitionSystem) { self.system = system }

  package static func run(on system: TransitionSystem) -> Growth? {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    // Report no growth after an evaluation error, because the same error will end the search.
    let probe = GrowthProbe(system)
    return SideBudget.current.run(.preparation, atMost: .seconds(5)) { limit in
      unlessFailing { probe.climb(scan, until: limit) }
    }
  }

  private func climb(_ scan: SuccessorScan, until limit: EvaluationLimit) -> Growth? {
    let fields = PooledSizes.fields(of: system.layout)
    func add(_ state: [UInt64], depth: Int, action: Int) {
      guard seen.insert(state).inserted, evaluating({ system.isWithinConstraint(state) }) else { return }
      waiting[sizes.total(of: fields, at: state), default: []].append((state, depth, action))
    }
    for state in system.initialStates.prefix(Self.patience) { add(state, depth: 1, action: 0) }

    let start = ContinuousClock.now
    let initial = sizes.known
    var largest = waiting.keys.max() ?? 0
    var records = 0
    var sinceRecord = 0
    while let size = waiting.keys.max(), sinceRecord < Self.patience, !limit.isReached {
      if sinceRecord >= Self.patienceIfSlow && records < Self.patienceIfSlow && .now - start > Self.slowAfter { break }
      guard let (state, depth, action) = waiting[size]?.popFirst() else {
        waiting[size] = nil
        continue
      }

      sinceRecord += 1
      if size > largest {
        let isHuge = size - largest > Self.hugeSize && records > 3
        largest = size
        records += 1
        sinceRecord = 0
        if records == Self.neededRecords || isHuge {
          let field = GrowingField(in: system.layout, at: state, initial: initial)
          return Growth(
            field: field.name, remark: remark(on: field, depth: depth), action: action,
            safeDepth: isHuge ? depth : 4 * depth)
        }
      }
      for step in scan.steps(from: state) {
        add(system.canonical(step.target), depth: depth + 1, action: step.choice.action)
      }
    }
    return nil
  }

  private func remark(on field: GrowingField, depth: Int) -> String {
    let advice = field.condition.map { "func constraint(_ s: State) -> Bool { \($0) }" }
    // A nested field may be private, which reflection cannot detect. Warn that the suggested constraint could not read
    // it.
    let access = advice != nil && field.name.contains(".") ? " (which cannot read private fields)" : ""
    return "\(field.name) seems to grow without bound: it was still growing after \(depth - 1) steps; "
      + "limit it with a guard, or with a state constraint\(access)\(advice.map { ": \($0)" } ?? "")"
  }
}

/// Counts the elements of pooled values, including the elements of those elements.
final class PooledSizes {
  typealias Fields = [(offset: Int, type: PooledType)]

  /// A cache of the sizes of pool entries, keyed by type and entry number.
  typealias Table = [ObjectIdentifier: [UInt64: Int]]

  private(set) var known: Table

  init(known: Table = [:]) { self.known = known }

  static func fields(of layout: Layout) -> Fields {
    layout.sites(where: \.isPooled).compactMap { site in
      site.layout.pooled.flatMap { $0.form == .ignored ? nil : (site.offset, $0) }
    }
  }

  func total(of fields: Fields, at address: UnsafeRawPointer) -> Int {
    fields.reduce(0) { $0 + size(of: $1.type, at: address + $1.offset) }
  }

  private func size(of type: PooledType, at field: UnsafeRawPointer) -> Int {
    guard let content = PooledContent(at: field) else { return 0 }
    if let size = known[type.identifier]?[content.number] { return size }

    let element = type.element(tag: content.tag)
    let inner = element.map(Self.fields) ?? []
    var size = content.size / (element?.stride ?? 1)
    if !inner.isEmpty { size += type.addresses(in: content).reduce(0) { $0 + total(of: inner, at: $1) } }
    known[type.identifier, default: [:]][content.number] = size
    return size
  }
}

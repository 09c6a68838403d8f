extension ConsistencyModel {
  /// Looks up a consistency model by its distcheck name, its Elle name, or the name of an anomaly that it forbids.
  ///
  /// The lookup ignores case, and the leading colon of a Clojure keyword.
  package init?(resolving text: String) {
    let name = (text.hasPrefix(":") ? String(text.dropFirst()) : text).lowercased()
    let known =
      (Lattice.objects.entries + Lattice.transactions.entries + Lattice.workloads.entries).map(\.model.name)
      + DerivedModel.all.map(\.name)
    guard let found = Self.aliases[name] ?? known.first(where: { $0.lowercased() == name }) else { return nil }
    self.init(found)
  }

  private static let aliases = [
    "strong-serializable": "strict-serializable", "pl-ss": "strict-serializable", "strict-1sr": "strict-serializable",
    "session-serializable": "strong-session-serializable", "pl-3": "serializable", "1sr": "serializable",
    "conflict-serializable": "serializable", "view-serializable": "serializable", "pl-3u": "update-serializable",
    "pl-si": "snapshot-isolation", "pl-2.99": "repeatable-read", "pl-2+": "parallel-snapshot-isolation",
    "consistent-view": "parallel-snapshot-isolation", "pl-cs": "cursor-stability", "pl-2": "read-committed",
    "pl-1": "read-uncommitted", "strong-session-pl-2": "strong-session-read-committed",
    "strong-session-pl-1": "strong-session-read-uncommitted", "strong-pl-2": "strong-read-committed",
    "strong-pl-1": "strong-read-uncommitted", "pl-fcv": "forward-consistent-view", "pl-msr": "monotonic-snapshot-read",
    "pl-2l": "monotonic-view", "rola": "update-atomic", "g-cursor": "lost-update", "gsi": "G-SI", "gsia": "G-SIa",
    "gsib": "G-SIb", "counter": "counter-bounds", "broadcast": "set-full", "g-set": "set-full", "g-counter": "eventual",
    "pn-counter": "eventual", "lin-kv": "linearizable",
  ]
}

/// An isolation level without a check of its own. Its verdict is derived from other levels and from the anomalies that
/// were found.
struct DerivedModel {
  var name: String
  var title: String
  /// The model is violated if any model in `needs` is violated, or if any anomaly in `forbids` occurs.
  var needs: [String] = []
  var forbids: [String] = []
  /// The name of a stronger model. If that one holds, so does this one.
  var impliedBy: String
  /// The model also holds if all models in `needs` hold and none of these anomalies occurs. Nil if the model has no
  /// such sufficient condition.
  var clearOf: [String]?

  static let all = levels + reads + cycles + unlisted

  private static let levels = [
    Self(
      name: "forward-consistent-view", title: "forward consistent view", needs: ["parallel-snapshot-isolation"],
      impliedBy: "snapshot-isolation"),
    Self(
      name: "monotonic-snapshot-read", title: "monotonic snapshot reads", needs: ["read-committed"],
      impliedBy: "snapshot-isolation"),
    Self(
      name: "monotonic-view", title: "monotonic view", needs: ["read-committed"],
      impliedBy: "parallel-snapshot-isolation"),
    Self(
      name: "causal-cerone", title: "causal consistency of Cerone et al.", needs: ["read-atomic"],
      impliedBy: "non-monotonic-snapshot-isolation"),
    Self(
      name: "update-atomic", title: "update atomic", needs: ["read-atomic", "cursor-stability"],
      impliedBy: "non-monotonic-snapshot-isolation"),
    ordered("strong-session-read-uncommitted", "read-uncommitted", ["G0-process"]),
    ordered("strong-read-uncommitted", "read-uncommitted", ["G0-process", "G0-realtime"]),
    ordered("strong-read-committed", "strong-session-read-committed", ["G0-realtime", "G1c-realtime"]),
  ]

  private static func ordered(_ name: String, _ base: String, _ cycles: [String]) -> Self {
    Self(
      name: name, title: name.replacing("-", with: " "), needs: [base], forbids: cycles,
      impliedBy: modelsThatForbid(cycles[cycles.count - 1])[0], clearOf: cycles)
  }

  private static func absence(_ name: String, of kinds: [String], clearOf: [String]?) -> Self {
    Self(
      name: name, title: "absence of \(name)", forbids: kinds, impliedBy: modelsThatForbid(kinds[kinds.count - 1])[0],
      clearOf: clearOf)
  }

  private static let reads =
    ([
      "future-read", "unwritten", "duplicate-elements", "reversed-appends", "G1b", "incompatible-order",
      "non-repeatable-read", "lost-update", "long-fork",
    ].map { absence($0, of: [$0], clearOf: [$0]) })
    + [
      // In Elle, a read has to agree with the earlier reads of its transaction, as well as with its writes.
      absence("internal", of: ["internal", "non-repeatable-read"], clearOf: []),
      absence("G1a", of: ["incompatible-order", "G1a"], clearOf: []),
      absence("dirty-update", of: ["G1a"], clearOf: []),
      absence("write-skew", of: ["write-skew"], clearOf: ["G2-item"]),
      absence("fractured-read", of: ["fractured-read"], clearOf: ["G-single"]),
    ]

  /// The models that each forbid one kind of dependency cycle. As in Elle, forbidding a kind also forbids its special
  /// cases, and a `-realtime` model also forbids the corresponding `-process` cycles.
  private static let cycles: [Self] = {
    let single = ["lost-update", "G-single"]
    let classes = [
      ("G0", ["G0"]), ("G1c", ["future-read", "G0", "G1c"]),
      ("G1", ["future-read", "incompatible-order", "G1a", "G1b", "G0", "G1c"]), ("G-single", single),
      ("G-single-item", single), ("G-nonadjacent", single + ["G-nonadjacent"]),
      ("G-nonadjacent-item", single + ["G-nonadjacent"]), ("G2", single + ["G-nonadjacent", "G2-item"]),
      ("G2-item", single + ["G-nonadjacent", "G2-item"]),
    ]
    let suffixes = ["", "-process", "-realtime"]
    return classes.flatMap { name, kinds in
      suffixes.indices.map { level in
        absence(
          name + suffixes[level], of: suffixes[...level].flatMap { suffix in kinds.map { $0 + suffix } }, clearOf: [])
      }
    }
  }()

  /// These anomalies are not detected directly. They are known to be absent only if an isolation level that forbids
  /// them holds.
  private static let unlisted = [
    ("G-SI", "snapshot-isolation"), ("G-SIa", "snapshot-isolation"), ("G-SIb", "snapshot-isolation"),
    ("G-MSR", "snapshot-isolation"), ("G-monotonic", "parallel-snapshot-isolation"),
    ("G-update", "update-serializable"), ("cyclic-versions", "read-committed"),
  ].map { Self(name: $0, title: "absence of \($0)", impliedBy: $1) }

  var entry: Lattice.Entry { Lattice.Entry(name, title, "Elle", implies: [], needsRealTime: needsRealTime, "") }

  private var needsRealTime: Bool { forbids.contains { $0.hasSuffix("-realtime") } }

  /// `hasLists` says whether reads show the order of versions. Otherwise anti-dependencies may be unknown.
  func verdict(_ anomalies: AnomalyList, hasLists: Bool, of model: (String) -> Verdict) -> Verdict {
    func first(of names: [String]) -> Anomaly? {
      anomalies.all.first {
        names.contains($0.name) || names.contains($0.example.anomaly?.replacing(" ", with: "-") ?? "")
      }
    }
    if let found = first(of: forbids) { return .violated(found.example) }
    let needed = needs.map(model)
    if let broken = needed.first(where: { $0.violation != nil }) { return broken }

    let hasAntiDependencies = (forbids + (clearOf ?? [])).contains {
      $0.hasPrefix("G-") || $0.hasPrefix("G2") || $0 == "long-fork"
    }
    if let clearOf, first(of: clearOf) == nil, anomalies.gap == nil, hasLists || !hasAntiDependencies,
      needed.allSatisfy(\.isHolding)
    {
      return .holds
    }
    if model(impliedBy).isHolding { return .holds }
    return .unknown(
      anomalies.gap
        ?? "no violation was found, but \(name) could not be confirmed, "
        + "and neither could the stronger model \(impliedBy)"
    )
  }
}

extension Lattice {
  /// The models that the user has named. Models for which the history cannot be checked are left out.
  package static func models(of history: RecordedHistory, named models: [ConsistencyModel]) -> Lattice {
    let isDerivable = history.hasTransactions && history.type != .bank
    let derived = DerivedModel.all.filter { isDerivable && models.contains(ConsistencyModel($0.name)) }
    let all: Lattice = .models(of: history, withConvergence: true)
    return Lattice(all.only { models.contains($0.model) }.entries + derived.map(\.entry))
  }
}

import DistCheckSystem

/// Counters that each worker keeps. They are added up over workers and ranks, and the JSON report has each under its
/// name.
///
/// Every property must be an `Int`. A resumed search counts from 0.
package struct SearchStatistics: BitwiseCopyable, Equatable, Sendable {
  /// The number of explored states for which the guard filter chose the instances to run.
  package var sievedStates: Int = 0

  package init() {}

  package static let names: [String] = StoredProperty.all(of: Self.self).map {
    precondition($0.type == Int.self)
    return $0.name
  }

  /// The counters, in the order of `names`.
  package var words: [Int] {
    get { withUnsafeBytes(of: self) { Array($0.assumingMemoryBound(to: Int.self)) } }
    set { self = newValue.withUnsafeBytes { $0.load(as: Self.self) } }
  }

  package mutating func add(_ other: Self) { words = zip(words, other.words).map(+) }
}

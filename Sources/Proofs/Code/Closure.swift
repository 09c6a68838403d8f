import DistCheckCore

/// How Swift keeps a closure: its code, and what it has captured.
struct Closure {
  var code: UInt
  var context: UInt

  /// - Parameter value: A structure with the closure alone. Handed over by itself, it would be wrapped in another one.
  private init<T>(wrapping value: T) { self = withUnsafeBytes(of: value) { $0.load(as: Closure.self) } }

  private struct Expansion { var code: ActionTable.Expand }
  private struct Predicate { var code: (UnsafeRawPointer) -> Bool }
  private struct StepPredicate { var code: (UnsafeRawPointer, UnsafeRawPointer) -> Bool }
  private struct Mapping { var code: (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void }
  private struct Count { var code: (UnsafeRawPointer) -> Int }

  init(of expansion: @escaping ActionTable.Expand) { self.init(wrapping: Expansion(code: expansion)) }
  init(of predicate: @escaping (UnsafeRawPointer) -> Bool) { self.init(wrapping: Predicate(code: predicate)) }
  init(ofStep predicate: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Bool) {
    self.init(wrapping: StepPredicate(code: predicate))
  }
  init(ofMapping mapping: @escaping (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void) {
    self.init(wrapping: Mapping(code: mapping))
  }
  init(ofCount count: @escaping (UnsafeRawPointer) -> Int) { self.init(wrapping: Count(code: count)) }
}

public import CDistCheckEngine

/// Swift's representation of a closure: a pointer to its code, and a pointer to its captured context.
@usableFromInline
package struct Closure {
  @usableFromInline package var code: UInt
  @usableFromInline package var context: UInt

  package init(code: UInt, context: UInt) {
    self.code = code
    self.context = context
  }

  /// - Parameter value: A struct whose only field is the closure. A closure passed directly would be wrapped in a
  ///   thunk.
  private init<T>(wrapping value: T) { self = withUnsafeBytes(of: value) { $0.load(as: Closure.self) } }

  private struct Expansion { var code: ActionTable.Expand }
  private struct Predicate { var code: (UnsafeRawPointer) -> Bool }
  private struct StepPredicate { var code: (UnsafeRawPointer, UnsafeRawPointer) -> Bool }
  private struct InstancePredicate { var code: (UnsafeRawPointer, Int) -> Bool }
  private struct Mapping { var code: (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void }
  private struct Count { var code: (UnsafeRawPointer) -> Int }

  package init(of expansion: @escaping ActionTable.Expand) { self.init(wrapping: Expansion(code: expansion)) }
  package init(of predicate: @escaping (UnsafeRawPointer) -> Bool) { self.init(wrapping: Predicate(code: predicate)) }
  package init(ofStep predicate: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Bool) {
    self.init(wrapping: StepPredicate(code: predicate))
  }
  package init(ofInstance predicate: @escaping (UnsafeRawPointer, Int) -> Bool) {
    self.init(wrapping: InstancePredicate(code: predicate))
  }
  package init(ofMapping mapping: @escaping (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void) {
    self.init(wrapping: Mapping(code: mapping))
  }
  package init(ofCount count: @escaping (UnsafeRawPointer) -> Int) { self.init(wrapping: Count(code: count)) }
}

extension Closure {
  /// Calls a closure that takes up to four words of arguments.
  @inlinable @inline(__always)
  package func call(_ first: UInt64, _ second: UInt64 = 0, _ third: UInt64 = 0, _ fourth: UInt64 = 0) -> UInt64 {
    withUnsafePointer(to: (first, second, third, fourth)) { arguments in
      ce_call(
        UnsafeRawPointer(bitPattern: code), UnsafeRawPointer(arguments).assumingMemoryBound(to: UInt64.self),
        UnsafeRawPointer(bitPattern: context)
      ).first
    }
  }
}

extension UnsafeRawPointer {
  @inlinable package var word: UInt64 { UInt64(UInt(bitPattern: self)) }
}

extension Int {
  @inlinable package var word: UInt64 { UInt64(truncatingIfNeeded: self) }
}

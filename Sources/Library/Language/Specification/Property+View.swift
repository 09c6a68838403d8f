/// Claims that some states behave alike, so that a search needs to explore only one of them. Declare it among the
/// properties.
///
/// ```swift
/// View("time is relative") { s in
///   s.expiry -= s.now
///   s.now = 0
/// }
/// ```
/// The closure turns a state into the representative of all states that behave like it. As with TLC's `VIEW`, you are
/// responsible for the claim. The search tests the claim on samples, and its verdict says that it depends on the view.
/// Traces show the states without the view. A counterexample that is not a real execution is reported as an error.
@inlinable @inline(__always)
public func View<State>(
  _ name: String, file: String = #fileID, line: Int = #line, represent: @escaping (inout State) -> Void
) -> Property<State> {
  Property(name, file, line, representing: { represent(&$0.assumingMemoryBound(to: State.self).pointee) })
}

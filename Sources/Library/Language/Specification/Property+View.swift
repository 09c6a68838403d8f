/// The claim that some states behave alike, so that a search need explore only one of them. It stands among the properties.
///
/// ```swift
/// View("time is relative") { s in
///   s.expiry -= s.now
///   s.now = 0
/// }
/// ```
/// The closure changes a state into the representative of all that behave like it. As with TLC's `VIEW`, you are responsible
/// for the claim. The search tests it on samples, and its verdict says that it rests on the view. Traces show the states
/// without the view, and a counterexample that is no execution is an error.
@inlinable @inline(__always)
public func View<State: BitwiseCopyable>(
  _ name: String, file: String = #fileID, line: Int = #line, represent: @escaping (inout State) -> Void
) -> Property<State> {
  Property(name, file, line, representing: { represent(&$0.assumingMemoryBound(to: State.self).pointee) })
}

import DistCheckKernel

/// This specification implements a more abstract one: every step is one that the abstract specification allows.
///
/// The mapping computes the abstract state that corresponds to a state. Each initial state must map to an initial state
/// of the abstract specification. Each step must either be a step of the abstract specification, or leave the abstract
/// state unchanged.
/// ```swift
/// Refines("voting is consensus", Consensus<2>()) { s in
///   Consensus<2>.State(chosen: chosen(s))
/// }
/// ```
/// Every safety property of the abstract specification then also holds for this one. The fairness and the state
/// constraint of the abstract specification are ignored. (Abadi and Lamport, "The Existence of Refinement Mappings",
/// 1991.)
///
/// The mapping is evaluated twice for each transition. For each transition that changes the abstract state, all actions
/// of the abstract specification are tried.
@inlinable @inline(__always)
public func Refines<State, Abstract: Specification>(
  _ name: String, _ abstract: Abstract, file: String = #fileID, line: Int = #line,
  by mapping: @escaping (borrowing State) -> Abstract.State
) -> Property<State> {
  Property(
    name, file, line,
    RefinementClaim(
      abstract: Abstract.self, state: Abstract.State.self,
      lower: { () throws(SpecificationError) in try abstract.lowered(properties: { _ in [] }) },
      map: {
        $1.initializeMemory(as: Abstract.State.self, to: mapping($0.assumingMemoryBound(to: State.self).pointee))
      }))
}

/// A refinement whose abstract specification still has to be lowered.
@usableFromInline
struct RefinementClaim {
  private let abstract: Any.Type
  private let state: Any.Type
  private let lower: () throws(SpecificationError) -> TransitionSystem
  private let map: (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void

  @usableFromInline
  init(
    abstract: Any.Type, state: Any.Type, lower: @escaping () throws(SpecificationError) -> TransitionSystem,
    map: @escaping (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void
  ) {
    self.abstract = abstract
    self.state = state
    self.lower = lower
    self.map = map
  }

  func adapted(by bridge: StateBridge) -> RefinementClaim {
    RefinementClaim(abstract: abstract, state: state, lower: lower, map: bridge.mapping(to: state, map))
  }

  func lowered(of property: String, at location: SourceLocation) throws(SpecificationError) -> Refinement {
    do throws(SpecificationError) {
      let system = try lower()
      guard system.hasPooledValues else { return Refinement(name: "\(abstract)", abstract: system, map: map) }

      let codec = ImageCodec.of(state)
      return Refinement(name: "\(abstract)", abstract: system) { concrete, image in
        map(concrete, image)
        codec.consume(image, .current)
      }
    } catch {
      throw .formula(property, location, reason: "\(abstract) cannot be used: \(error)")
    }
  }
}

import DistCheckKernel

/// The counterpart of `StateBridge` for flat code. It repeats only the evaluations that have seen an iteration order,
/// because `FlatComparison` tests the others.
struct FlatBridge {
  let codec: ImageCodec
  /// It is unmanaged, because all threads would contend for its reference count.
  let usage: Unmanaged<PoolUsage>
  let cacheLimit: Int

  @inline(__always)
  private func begin(round: Int) -> ValueCache {
    FlatOrders.begin(round: round)
    let cache = ValueCache.current
    cache.beginFlatEvaluation()
    cache.trim(to: cacheLimit)
    return cache
  }

  @inline(__always)
  func evaluate<Result>(_ image: UnsafeRawPointer, round: Int = 0, _ body: (UnsafeRawPointer) -> Result) -> Result {
    body(codec.flatState(of: image, begin(round: round)))
  }

  /// Evaluates a function that affects the verdict.
  @inline(__always)
  func judge<Result: Equatable>(_ image: UnsafeRawPointer, _ body: (UnsafeRawPointer) -> Result) -> Result {
    let result = evaluate(image, body)
    if FlatOrders.hasSeenOrder { FlatOrders.confirm { evaluate(image, round: $0, body) == result } }
    return result
  }

  @inline(__always)
  func reading<Result>(_ function: @escaping (UnsafeRawPointer) -> Result) -> (UnsafeRawPointer) -> Result {
    { evaluate($0, function) }
  }

  @inline(__always)
  func reading<Result>(instance function: @escaping (UnsafeRawPointer, Int) -> Result)
    -> (UnsafeRawPointer, Int) -> Result
  {
    { image, ordinal in evaluate(image) { function($0, ordinal) } }
  }

  @inline(__always)
  func judging<Result: Equatable>(step function: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Result)
    -> (UnsafeRawPointer, UnsafeRawPointer) -> Result
  {
    { before, after in
      @inline(__always) func evaluate(round: Int) -> Result {
        let cache = begin(round: round)
        return function(codec.flatState(of: before, cache), codec.flatState(of: after, cache, isOnly: false))
      }
      let result = evaluate(round: 0)
      if FlatOrders.hasSeenOrder { FlatOrders.confirm { evaluate(round: $0) == result } }
      return result
    }
  }

  // MARK: Actions

  func expand(of action: ActionTable, _ comparison: SuccessorComparison) -> ActionTable.Expand {
    let confirm = confirmation(of: action, comparison)
    return { [expand = action.expand] image, buffer, first, limit in
      let start = buffer.pointee
      let next = run(expand, image, buffer, first, limit, round: 0)
      let count = start.room &- buffer.pointee.room
      if FlatOrders.hasSeenOrder {
        // As after any evaluation error, the caller must not get the successors.
        let end = buffer.pointee
        buffer.pointee = start
        confirm(image, Successors(start: start, count: count, instances: first..<max(first, limit), next: next))
        buffer.pointee = end
      }
      if count > 0 { usage._withUnsafeGuaranteedRef { $0.collect() } }
      return next
    }
  }

  @inline(__always)
  private func run(
    _ expand: ActionTable.Expand, _ image: UnsafeRawPointer, _ buffer: UnsafeMutablePointer<SuccessorBuffer>,
    _ first: Int, _ limit: Int, round: Int
  ) -> Int {
    let cache = begin(round: round)
    return codec.run(expand, on: codec.flatState(of: image, cache), image, buffer, first, limit, cache)
  }

  /// The result of expanding some instances of an action.
  private struct Successors {
    var start: SuccessorBuffer
    var count: Int
    var instances: Range<Int>
    var next: Int

    /// Removes the part that belongs to the first instance.
    mutating func removeFirstInstance() -> Successors {
      let ordinal = instances.removeFirst()
      let own = count > 0 && Int(start.ordinals.pointee) == ordinal ? 1 : 0
      let first = Successors(start: start, count: own, instances: ordinal..<ordinal + 1, next: -1)
      start.next += own * start.stride
      start.ordinals += own
      count -= own
      return first
    }
  }

  private func confirmation(of action: ActionTable, _ comparison: SuccessorComparison)
    -> (UnsafeRawPointer, Successors) -> Void
  {
    func isSame(_ image: UnsafeRawPointer, _ known: Successors, round: Int) -> Bool {
      comparison.agrees(with: known.start, count: known.count) {
        run(action.expand, image, $0, known.instances.lowerBound, known.instances.upperBound, round: round)
          == known.next
      }
    }

    return { image, successors in
      // An action that lists its choices would list them again for each instance. It repeats single effects itself.
      guard !action.listsChoices, successors.instances.count > 1, FlatOrders.current.pointee.largest > 2 else {
        return FlatOrders.confirm { isSame(image, successors, round: $0) }
      }

      var rest = successors
      let end = successors.next >= 0 ? successors.next : evaluate(image, action.instanceCount)
      while let ordinal = rest.instances.first, ordinal < end {
        let single = rest.removeFirstInstance()
        let isSameAlone = isSame(image, single, round: 0)
        if FlatOrders.hasSeenOrder { FlatOrders.confirm { isSameAlone && isSame(image, single, round: $0) } }
      }
    }
  }
}

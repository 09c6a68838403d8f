import DistCheckKernel

/// The counterpart of `StateBridge` for flat code. It repeats no evaluations, because `FlatComparison` tests them.
struct FlatBridge {
  let codec: ImageCodec
  /// It is unmanaged, because all threads would contend for its reference count.
  let usage: Unmanaged<PoolUsage>
  let cacheLimit: Int

  @inline(__always)
  private func begin() -> ValueCache {
    let cache = ValueCache.current
    cache.beginFlatEvaluation()
    cache.trim(to: cacheLimit)
    return cache
  }

  @inline(__always)
  func evaluate<Result>(_ image: UnsafeRawPointer, _ body: (UnsafeRawPointer) -> Result) -> Result {
    body(codec.flatState(of: image, begin()))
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
  func reading<Result>(step function: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Result)
    -> (UnsafeRawPointer, UnsafeRawPointer) -> Result
  {
    { before, after in
      let cache = begin()
      return function(codec.flatState(of: before, cache), codec.flatState(of: after, cache, isOnly: false))
    }
  }

  func adapted(_ expand: @escaping ActionTable.Expand) -> ActionTable.Expand {
    { image, buffer, first, limit in
      let cache = begin()
      let room = buffer.pointee.room
      let next = codec.run(expand, on: codec.flatState(of: image, cache), image, buffer, first, limit, cache)
      if buffer.pointee.room < room { usage._withUnsafeGuaranteedRef { $0.collect() } }
      return next
    }
  }
}

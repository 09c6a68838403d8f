import CDistCheckEngine
import DistCheckKernel
import DistCheckSystem

/// Adapts a specification whose state has Swift collections or other pooled values. Its functions take Swift values,
/// whereas the engine works on encoded states (*images*).
struct StateBridge {
  /// How much memory each thread may use for Swift values before it empties its cache. Tests lower this limit.
  @TaskLocal static var cacheLimit: Int = 16 << 20

  let codec: ImageCodec
  let usage: PoolUsage
  /// Whether the functions are flat code. `FlatComparison` then takes the place of `RepetitionTest`.
  private let isFlat: Bool = ce_makes_constants()
  private let cacheLimit: Int = Self.cacheLimit

  /// Returns nil if the state has no pooled values, and so needs no conversion.
  init?(_ type: Any.Type, _ layout: Layout) throws(SpecificationError) {
    guard layout.hasPooledValues else { return nil }

    let result: Result<ImageCodec, LayoutError>
    do {
      result = try resultCatchingTraps { () throws(LayoutError) in try ImageCodec.validated(type) }
    } catch { throw .typeFault(type: "a type in the state", error) }
    do { codec = try result.get() } catch { throw .layout(type: "State", RefusedFields(of: type).summary ?? error) }

    usage = PoolUsage { ValueCache.current.trim(to: 0) }
  }

  private var flat: FlatBridge { FlatBridge(codec: codec, usage: .passRetained(usage), cacheLimit: cacheLimit) }

  // MARK: Functions that read

  func reading<Result>(_ function: @escaping (UnsafeRawPointer) -> Result) -> (UnsafeRawPointer) -> Result {
    if isFlat { return flat.reading(function) }
    return { codec.withValue(of: $0, .current, function) }
  }

  func reading<Result>(instance function: @escaping (UnsafeRawPointer, Int) -> Result)
    -> (UnsafeRawPointer, Int) -> Result
  {
    if isFlat { return flat.reading(instance: function) }
    return { image, ordinal in codec.withValue(of: image, .current) { function($0, ordinal) } }
  }

  /// Adapts a function that affects the verdict to take encoded states, and tests on a sample that it is deterministic.
  @inline(__always)
  func judging<Result: Equatable>(_ function: @escaping (UnsafeRawPointer) -> Result) -> (UnsafeRawPointer) -> Result {
    if isFlat { return { [flat] in flat.judge($0, function) } }
    let test = RepetitionTest()
    return { [codec] image in Self.tested(by: test) { codec.withValue(of: image, $0, function) } }
  }

  /// The same without generic code, which would cost as much as a simple predicate.
  func judging(_ predicate: @escaping (UnsafeRawPointer) -> Bool) -> (UnsafeRawPointer) -> Bool {
    if isFlat { return { [flat] in flat.judge($0, predicate) } }
    let test = RepetitionTest()
    return { [codec] image in Self.tested(by: test) { codec.withValue(of: image, $0, predicate) } }
  }

  @inline(__always)
  func judging<Result: Equatable>(step function: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Result)
    -> (UnsafeRawPointer, UnsafeRawPointer) -> Result
  {
    if isFlat { return flat.judging(step: function) }
    let test = RepetitionTest()
    return { [codec] before, after in
      Self.tested(by: test) { cache in
        codec.withValue(of: before, cache) { before in codec.withValue(of: after, cache) { function(before, $0) } }
      }
    }
  }

  @inline(__always)
  private func judging<Result: Equatable>(instance function: @escaping (UnsafeRawPointer, Int) -> Result)
    -> (UnsafeRawPointer, Int) -> Result
  {
    if isFlat { return { [flat] image, ordinal in flat.judge(image) { function($0, ordinal) } } }
    let test = RepetitionTest()
    return { [codec] image, ordinal in
      Self.tested(by: test) { cache in codec.withValue(of: image, cache) { function($0, ordinal) } }
    }
  }

  @inline(__always)
  private static func tested<Result: Equatable>(by test: RepetitionTest, _ evaluate: (ValueCache) -> Result) -> Result {
    let cache = ValueCache.current
    RepetitionTest.end(in: cache)

    let result = evaluate(cache)
    let isPositive = Result.self != Bool.self || unsafeBitCast(result, to: Bool.self)
    if test.isDue(after: isPositive, cache) { test.run(after: isPositive, cache) { evaluate(cache) == result } }
    return result
  }

  func adapted(_ predicate: PropertyTable.Predicate) -> PropertyTable.Predicate {
    switch predicate {
    case .always(let holds): .always(judging(holds))
    case .sometimes(let holds): .sometimes(judging(holds))
    case .possible(let holds): .possible(judging(holds))
    case .step(let holds): .step(judging(step: holds))
    case .temporal: preconditionFailure("a temporal formula must be adapted with Formula.adapted(by:)")
    }
  }

  func adapted(_ atom: TemporalProperty.Atom) -> TemporalProperty.Atom {
    switch atom {
    case .state(let holds): .state(judging(holds))
    case .step(let holds): .step(judging(step: holds))
    }
  }

  func adapted(_ quantity: QuantityTable) -> QuantityTable {
    func adapted(_ reward: RewardTable) -> RewardTable {
      var reward = reward
      reward.state = reward.state.map { judging($0) }
      reward.step = reward.step.map { judging(step: $0) }
      return reward
    }

    var quantity = quantity
    quantity.goal = quantity.goal.map { judging($0) }
    quantity.condition = quantity.condition.map { judging($0) }
    quantity.value = quantity.value.map { judging($0) }
    quantity.reward = quantity.reward.map(adapted)
    quantity.per = quantity.per.map(adapted)
    return quantity
  }

  func adapted(_ result: ActionResult) -> ActionResult {
    ActionResult(action: result.action, parameters: result.parameters) { before, after, arguments in
      codec.withValue(of: before) { before in codec.withValue(of: after) { result.value(before, $0, arguments) } }
    }
  }

  // MARK: Functions that write

  /// Adapts a function that writes a Swift value of some type to uninitialised memory, and tests it on a sample.
  func mapping(to type: Any.Type, _ map: @escaping (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void)
    -> (UnsafeRawPointer, UnsafeMutableRawPointer) -> Void
  {
    let test = RepetitionTest()
    func content(_ image: UnsafeRawPointer) -> [UInt8] {
      let target = ImageCodec.of(type)
      return withScratch(target.size) { value in
        codec.withValue(of: image) { map($0, value) }
        defer { target.witnesses.destroy(value) }
        return target.canonicalImage(of: value)
      }
    }

    return { image, value in
      let cache = ValueCache.current
      RepetitionTest.end(in: cache)
      if test.isDue(after: true, cache) {
        let first = content(image)
        test.run(after: true, cache) { content(image) == first }
      }
      codec.withValue(of: image) { map($0, value) }
    }
  }

  func changing(_ change: @escaping (UnsafeMutableRawPointer) -> Void) -> (UnsafeMutableRawPointer) -> Void {
    let changed = mapping(to: codec.type) { state, copy in
      codec.witnesses.initialize(copy, withCopyOf: state)
      change(copy)
    }
    return { state in
      changed(state, state)
      codec.consume(state, .current)
    }
  }

  /// Tests that the initial states are the same when they are computed again.
  func test(initialStates states: [[UInt64]], _ layout: Layout, compute: () -> [[UInt64]]) {
    // A `HiddenInputCheck` compares the initial states itself.
    guard !ValueCache.current.isComparingCopies, !isFlat else { return }
    // Skip the test for very many states, or if they hold closures or objects, which would differ on every run.
    guard states.count <= 1_000, !layout.pooledTypes.contains(where: { $0.type.form == .opaque }) else { return }

    let packing = Packing(layout.withFreshCounters)
    let first = Set(states.map(packing.canonical))
    RepetitionTest().run(after: true, .current) { Set(compute().map(packing.canonical)) == first }
  }

  func adapted(_ action: ActionTable, comparingBy comparison: SuccessorComparison) -> ActionTable {
    var adapted = action
    adapted.expand = comparison.ghosts.fillingBefore(
      isFlat ? flat.expand(of: action, comparison) : tested(action.expand, comparison))
    adapted.instanceCount = reading(action.instanceCount)
    adapted.arguments = reading(instance: action.arguments)
    adapted.isFair = action.isFair.map { judging(instance: $0) }
    adapted.isFaulty = action.isFaulty.map {
      isFlat || action.hasWrittenFaultCondition ? judging(instance: $0) : reading(instance: $0)
    }
    adapted.takesMessage = action.takesMessage.map { reading(instance: $0) }
    adapted.messageOffset = action.messageOffset.map { reading(instance: $0) }
    adapted.rate = action.rate.map { judging(instance: $0) }

    if let actor = action.actor {
      adapted.actor = { image, ordinal, arguments in codec.withValue(of: image) { actor($0, ordinal, arguments) } }
    }
    if case .bytes(let parameters, let limit, let write) = action.identity, !action.hasFixedArguments {
      adapted.identity = .bytes(parameters: parameters, limit: limit) {
        [flat, isFlat] image, ordinal, parameter, bytes in
        if isFlat { return flat.evaluate(image) { write($0, ordinal, parameter, bytes) } }
        return flat.codec.withValue(of: image) { write($0, ordinal, parameter, bytes) }
      }
      if !isFlat, let ranks = action.domains?.chosen?.ranks {
        adapted.domains = action.domains
        adapted.domains?.chosen?.ranks = { image, owner, argument, limit in
          codec.withValue(of: image) { ranks($0, owner, argument, limit) }
        }
      }
    }
    return adapted
  }

  func adapted(_ expand: @escaping ActionTable.Expand) -> ActionTable.Expand {
    { run(expand, $0, $1, $2, $3, .current) }
  }

  private func tested(_ expand: @escaping ActionTable.Expand, _ comparison: SuccessorComparison) -> ActionTable.Expand {
    let test = RepetitionTest()
    return { image, buffer, first, limit in
      let cache = ValueCache.current
      RepetitionTest.end(in: cache)
      usage.collect()
      cache.trim(to: cacheLimit)

      let start = buffer.pointee
      let draws = ce_current_draws().unsafelyUnwrapped
      var earlierDraws = draws.pointee
      let next = run(expand, image, buffer, first, limit, cache)

      let count = start.room - buffer.pointee.room
      guard test.isDue(after: count > 0, cache) else { return next }

      // Each repetition makes the same random draws, and does not record them again.
      let laterDraws = draws.pointee
      earlierDraws.record = nil
      test.run(after: count > 0, cache) {
        draws.pointee = earlierDraws
        return comparison.agrees(with: start, count: count) { run(expand, image, $0, first, limit, cache) == next }
      }
      draws.pointee = laterDraws
      return next
    }
  }

  private func run(
    _ expand: ActionTable.Expand, _ image: UnsafeRawPointer, _ buffer: UnsafeMutablePointer<SuccessorBuffer>,
    _ first: Int, _ limit: Int, _ cache: ValueCache
  ) -> Int {
    codec.withValue(of: image, cache) { codec.run(expand, on: $0, image, buffer, first, limit, cache) }
  }

  // MARK: Reports

  static func assumptions(about state: Layout) -> [(field: String, text: String)] {
    state.pooledFields.compactMap { field, layout, type in
      ValueCoder.of(type).assumption.map { (field, "the field \(field) (\(layout.typeName)) \($0)") }
    }
  }

  /// The reason why identities cannot be permuted in the pooled fields of a state, or nil if they can.
  static func flawOfSymmetry(_ kinds: [Layout.IdentityKind], _ layout: Layout) -> String? {
    let found = layout.pooledTypes.first {
      $0.type.form == .existential || $0.type.form == .object && $0.layout.contains(anyOf: kinds)
    }
    return found.map {
      "identities cannot be swapped inside the field \($0.field), which holds \($0.layout.typeName); "
        + "use a struct or an enum there, or check without symmetry"
    }
  }
}

extension ImageCodec {
  /// Runs an action, which writes its successors as Swift values, and then encodes those successors.
  @inline(__always)
  func run(
    _ expand: ActionTable.Expand, on state: UnsafeRawPointer, _ image: UnsafeRawPointer,
    _ buffer: UnsafeMutablePointer<SuccessorBuffer>, _ first: Int, _ limit: Int, _ cache: ValueCache
  ) -> Int {
    // Advance the caller's buffer last, so that an evaluation error cannot leave unencoded Swift values in it.
    var own = buffer.pointee
    let next = expand(state, &own, first, limit)
    for index in 0..<buffer.pointee.room - own.room {
      consume(buffer.pointee.next + index * own.stride, cache, origin: (state, image))
    }
    buffer.pointee = own
    return next
  }
}

import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime

/// Compares the `state` in a driver's reply with states of the specification.
///
/// A reply may describe only a part of the state, and what an omitted key means can depend on the run's initial state.
/// So `differences(in:)` first *completes* the reply, and then compares values. That is slow, so `agrees(with:)` tries
/// two shortcuts first. A shortcut can only accept a state: every mismatch comes from the full comparison.
///
/// The driver's session overwrites `reply` in place. The owner must call `forgetReply` before it compares a new reply.
final class StateComparison {
  private let system: TransitionSystem
  private let reply: Reply
  private let decoder: PlainDecoder
  /// Nil for a view without a layout.
  private lazy var viewDecoders: [PlainDecoder?] = system.views.map { view in
    view.layout.map { PlainDecoder($0, hasDefaults: true) }
  }
  let hasMapOfStructs: Bool
  private let words: Int
  private let scratch: UnsafeMutablePointer<UInt64>

  /// The index of the current run's initial state.
  private var initial: Int = 0
  /// The initial state of the current run as JSON, cached when a comparison first needs it.
  private var initialJSON: JSON?
  /// The completed state of the current reply, cached when a comparison first needs it.
  @exclusivity(unchecked) private var reported: JSON?
  /// Hashes of the (state, reply) pairs that are known to agree. They are cached because runs revisit states often. The
  /// top 16 bits of a hash are its index.
  @exclusivity(unchecked) private var agreed: [UInt64] = Array(repeating: 0, count: 1 << 16)

  init(_ system: TransitionSystem, _ reply: Reply) {
    self.system = system
    self.reply = reply
    decoder = PlainDecoder(system.layout, hasDefaults: true)
    hasMapOfStructs = decoder.hasMapOfStructs
    words = system.layout.words
    scratch = .allocate(capacity: system.layout.words)
  }

  deinit { scratch.deallocate() }

  func beginRun(initial: Int) {
    if initial != self.initial { initialJSON = .none }
    self.initial = initial
  }

  func forgetReply() { reported = nil }

  /// Whether the reply matches a state. A reply without a `state` matches every state.
  func agrees(with state: UnsafePointer<UInt64>) -> Bool {
    guard let value = reply.fields.state else { return true }
    let key = mix(hash(state, width: words), reply.hash &+ UInt64(initial))
    let slot = Int(key >> 48)
    if agreed[slot] == key { return true }

    guard decodingChangesNothing(value, in: state) || differences(in: state).isEmpty else { return false }
    agreed[slot] = key
    return true
  }

  /// Decodes a value of the reply into a copy of the state. If the copy keeps its bytes, the value matches the state.
  private func decodingChangesNothing(_ value: Int, in state: UnsafePointer<UInt64>) -> Bool {
    scratch.update(from: state, count: words)
    let isDecoded = (try? decoder.decode(value, of: reply, to: scratch)) != nil
    return isDecoded && equal(scratch, state, width: words)
  }

  func differences(in state: UnsafePointer<UInt64>) -> [DriveReport.Difference] {
    reported = reported ?? reply.fields.state.map(completed)
    guard let reported else { return [] }
    let expected = system.shownValue(of: Array(UnsafeBufferPointer(start: state, count: words)))
    return expected.differences(from: reported)
  }

  /// The reply's state, with the values that its omitted keys stand for.
  private func completed(_ state: Int) -> JSON {
    let initialState: JSON = initialJSON ?? JSON(system.shownValue(of: system.initialStates[initial]))
    initialJSON = initialState

    let isPartial = reply.fields.partial != nil
    var json = decoder.completed(reply.json(state), initial: initialState, isPartial: isPartial)
    // The views are the last members of a shown state.
    let initialViews = initialState.members.suffix(system.views.count)
    for case (let viewDecoder?, let view) in zip(viewDecoders, initialViews) {
      let completedView = viewDecoder.completed(json[view.key], initial: view.value, isPartial: isPartial)
      json = json.replacing(view.key, by: completedView)
    }
    return json
  }

  /// The path of a struct that the reply's `value` omits from a map, although the struct has changed in `state`.
  func lostStruct(in value: Int, comparedWith state: UnsafePointer<UInt64>) -> String? {
    decoder.lostKey(in: value, of: reply, state, initial: system.initialStates[initial], ofStructs: true)
  }
}

import DistCheckRuntime
import DistCheckSystem

/// Records what properties and other processes ask about the processes of a role, such as `isAt("write")`.
///
/// A step that changes the answer to a *binding* question is not merged. A question is not binding if only a
/// `SkippedLineCheck` asks it. Flags are only ever set, so threads need no lock.
@frozen @usableFromInline
struct ProcessObservations {
  @frozen @usableFromInline
  enum Flag: UInt8 { case ignored, awaited, binding }

  // The indices of the questions in the table of flags.
  @inlinable static var done: Int { 0 }
  @inlinable static var crashed: Int { 1 }
  /// A read of any local beyond the first 64 bytes. `StateErasure` records the reads of the other locals.
  @inlinable static var distantLocals: Int { 2 }
  /// The first slot of the `LineTable`. The other slots follow.
  @inlinable static var firstName: Int { 3 }

  /// While a thread's questions are not binding, its value for this key points to a `Bool` that each question sets.
  private static let listener: pthread_key_t = {
    var key = pthread_key_t()
    let status = pthread_key_create(&key, nil)
    precondition(status == 0, "the process has run out of thread-specific keys")
    return key
  }()

  @usableFromInline let flags: UnsafeMutablePointer<Flag>
  private let asked: UnsafeMutablePointer<Bool>
  /// Changes whenever a question is asked for the first time, or becomes binding.
  let version: UnsafeMutablePointer<Int>
  private let count: Int

  init(names: Int) {
    count = Self.firstName + names
    flags = .copying(Array(repeating: .ignored, count: count))
    asked = .copying(Array(repeating: false, count: count))
    version = .copying([0])
  }

  /// Until this is called, `note` does nothing, so that proofs can translate the code that calls it.
  func beginRecording() {
    for question in 0..<count where flags[question] == .ignored { flags[question] = .awaited }
  }

  /// Stops recording by making every question binding. The transition cache cannot trace `record`.
  func endRecording() {
    for question in 0..<count where flags[question] == .awaited { record(question) }
  }

  @inlinable @inline(__always)
  func note(_ question: Int) {
    if case .awaited = flags[question] { record(question) }
  }

  @usableFromInline @inline(never)
  func record(_ question: Int) {
    if question != Self.distantLocals, let hasAsked = pthread_getspecific(Self.listener) {
      hasAsked.assumingMemoryBound(to: Bool.self).pointee = true
      if asked[question] { return }
    } else {
      flags[question] = .binding
    }

    asked[question] = true
    version.pointee &+= 1
  }

  func wasAsked(_ question: Int) -> Bool { asked[question] }
  func isBinding(_ question: Int) -> Bool { flags[question] == .binding }

  /// Runs code whose questions do not become binding, and returns whether it asked one that is not binding already.
  /// The code has to catch its evaluation errors.
  static func listening(to body: () -> Void) -> Bool {
    var hasAsked = false
    withUnsafeMutablePointer(to: &hasAsked) { hasAsked in
      pthread_setspecific(listener, hasAsked)
      body()
      pthread_setspecific(listener, nil)
    }
    return hasAsked
  }
}

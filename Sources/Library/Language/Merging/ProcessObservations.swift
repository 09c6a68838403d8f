import DistCheckRuntime

/// Records what properties and other processes ask about the processes of a role, such as `isAt("write")`.
///
/// A step that changes the answer to a recorded question is not merged. Flags are only ever set, so threads need no lock.
@frozen @usableFromInline
struct ProcessObservations {
  @frozen @usableFromInline
  enum Flag: UInt8 { case ignored, awaited, asked }

  // The numbers of the questions.
  @inlinable static var done: Int { 0 }
  @inlinable static var crashed: Int { 1 }
  /// A read of any local beyond the first 64 bytes. `StateErasure` records the reads of the other locals.
  @inlinable static var distantLocals: Int { 2 }
  /// The first slot of the `LineTable`. The other slots follow.
  @inlinable static var firstName: Int { 3 }

  @usableFromInline let flags: UnsafeMutablePointer<Flag>
  /// Changes whenever a new question is asked.
  @usableFromInline let version: UnsafeMutablePointer<Int>
  private let count: Int

  init(names: Int) {
    count = Self.firstName + names
    flags = .copying(Array(repeating: .ignored, count: count))
    version = .copying([0])
  }

  /// Until this is called, `note` writes nothing, so that proofs can translate the code that calls it.
  func beginRecording() {
    for question in 0..<count where flags[question] == .ignored { flags[question] = .awaited }
  }

  @inlinable @inline(__always)
  func note(_ question: Int) {
    guard case .awaited = flags[question] else { return }
    flags[question] = .asked
    version.pointee &+= 1
  }

  func has(_ question: Int) -> Bool { flags[question] == .asked }
}

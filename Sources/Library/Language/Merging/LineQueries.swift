/// Records the lines of a role that the library's own steps test from other threads, as `ProcessObservations` does for
/// the specification's code. A step that enters or leaves such a line is not merged.
@frozen @usableFromInline
struct LineQueries {
  @usableFromInline let observations: ProcessObservations

  init() { observations = ProcessObservations(names: RoleTable.maxThreads * RoleTable.maxLines) }

  @inlinable @inline(__always)
  static func question(_ line: Int, of thread: Int) -> Int {
    ProcessObservations.firstName &+ thread &* RoleTable.maxLines &+ line
  }

  @inlinable @inline(__always)
  func note(_ line: UInt8, of thread: Int) { observations.note(Self.question(Int(line), of: thread)) }

  func testedLines(of thread: Int) -> [UInt64] {
    (0..<RoleTable.maxLines).filter { observations.wasAsked(Self.question($0, of: thread)) }.map { 1 << UInt64($0) }
  }
}

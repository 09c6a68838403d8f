/// A part of a specification that allocates memory whenever it is evaluated, for example for an array, a string, an
/// object, or a large value of a protocol type.
///
/// Allocations do not change any verdict, but can take most of the time.
package struct Allocation: Equatable, Sendable {
  /// The name of the part, such as `action RMPrepare` or `property "consistent"`.
  package var place: String
  /// Code addresses, innermost first, as in `EvaluationError`.
  package var frames: [UInt64]

  package init(place: String, frames: [UInt64]) {
    self.place = place
    self.frames = frames
  }
}

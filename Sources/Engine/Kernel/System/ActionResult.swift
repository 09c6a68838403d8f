/// The value that the steps of an action return to their caller. Only `drive` evaluates it.
package struct ActionResult {
  package typealias Evaluation = (_ before: UnsafeRawPointer, _ after: UnsafeRawPointer, [UnsafeRawPointer]) -> Value

  package var action: String
  /// The types of the leading arguments, which are passed to `value`.
  package var parameters: [Any.Type]
  package var value: Evaluation

  package init(action: String, parameters: [Any.Type], value: @escaping Evaluation) {
    self.action = action
    self.parameters = parameters
    self.value = value
  }
}

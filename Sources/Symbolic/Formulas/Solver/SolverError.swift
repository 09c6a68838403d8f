/// Z3 has done something that makes its answers unusable.
package struct SolverError: Error {
  /// A sentence that names the version of Z3, says what it did, and says how to choose another version.
  package let message: String

  /// - Parameter event: What Z3 did, without a subject: `rejected an option`.
  package init(_ event: String) {
    let version = SolverLibrary.version ?? ""
    message = "Z3 \(version) \(event). To use another version of Z3, set DISTCHECK_Z3 to its library file."
  }
}

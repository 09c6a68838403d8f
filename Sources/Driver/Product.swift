/// Which distcheck this is.
package enum Product {
  package static let version = "0.1.0"

  /// Whether it was built to search, or only to be tried out and tested.
  package static var isOptimized: Bool {
    #if DEBUG
      false
    #else
      true
    #endif
  }
}

/// When two builds of a specification are compared, their states are hashed in blocks of this size.
package enum ComparisonBlock {
  package static let size = 64
}

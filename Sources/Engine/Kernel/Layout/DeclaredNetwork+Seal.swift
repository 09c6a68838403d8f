extension DeclaredNetwork {
  /// Whether one of these networks is sealed in an encoded value of the layout that they were found in.
  package func isSealed(in image: UnsafeRawPointer) -> Bool {
    lists(image).contains { ($0 + transport).load(as: UInt8.self) & Layout.NetworkSite.seal != 0 }
  }
}

// Takes collections apart and rebuilds them, for experiments with single elements.
extension PooledType {
  package func elements(in field: [UInt8]) -> [[UInt8]] {
    guard let content = field.withUnsafeBytes({ PooledContent(at: $0.baseAddress!) }), let size = element()?.size else {
      return []
    }
    return addresses(in: content).map { Array(UnsafeRawBufferPointer(start: $0, count: size)) }
  }

  /// The bytes of a field that refers to a collection with these elements.
  package func field(with elements: [[UInt8]], size: Int) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: size)
    bytes.withUnsafeMutableBytes { content(elements: elements).store(at: $0.baseAddress!, size: size) }
    return bytes
  }
}

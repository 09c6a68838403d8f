import DistCheckKernel

/// The key path of an `each:` parameter that follows `for:` parameters.
///
/// If it names a network, the step cache and network sets run the action for one message at a time, as they do for
/// `receiving:`. So the parameter may list that network although it is sealed.
@frozen @usableFromInline
struct ChoicePath<State, Elements> {
  @usableFromInline let path: KeyPath<State, Elements>
  /// Nil unless the path names a network that is a stored property.
  @usableFromInline let networkOffset: Int?
  @usableFromInline let transportOffset: Int

  @usableFromInline
  init(_ path: KeyPath<State, Elements>) {
    let network = Elements.self as? any AnyNetwork.Type
    self.path = path
    networkOffset = network == nil ? nil : MemoryLayout<State>.offset(of: path)
    transportOffset = network?.transportOffset ?? 0
  }

  @inlinable @inline(__always)
  func elements(in state: State) -> Elements {
    var all = state[keyPath: path]
    guard networkOffset != nil else { return all }
    withUnsafeMutableBytes(of: &all) { bytes in
      if Layout.NetworkSite.number(sealedAs: bytes[transportOffset]) >= 0 {
        bytes[transportOffset] = MarkedTransport(raw: bytes[transportOffset]).unmarked.raw
      }
    }
    return all
  }
}

private protocol AnyNetwork {
  static var transportOffset: Int { get }
}

extension Network: AnyNetwork {
  fileprivate static var transportOffset: Int { MemoryLayout<Self>.offset(of: \.markedTransport)! }
}

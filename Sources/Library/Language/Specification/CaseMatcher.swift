import DistCheckKernel

/// Matches one case of an enum, and extracts its payload, by inspecting a value's bytes. Swift can refer to a case only
/// through its constructor, so the matcher identifies the case by calling that constructor. The matcher's memory is
/// never released.
@frozen @usableFromInline
struct CaseMatcher<Message: NetworkMessage, Value, Payload> {
  @usableFromInline let tests: UnsafeBufferPointer<Layout.ByteTest>
  /// The bits of each byte that belong to the payload. The other bits may hold the enum's tag.
  @usableFromInline let mask: UnsafePointer<UInt8>
  /// The matcher for values that contain references. If it is set, the other fields are unused.
  @usableFromInline var pooled: UnsafePointer<PooledCase>?

  /// Whether the values are their own images.
  @inlinable @inline(__always)
  static var isPlain: Bool { _isPOD(Value.self) && !Message.holdsHandles }

  @inlinable @inline(__always)
  func matches(_ value: Value) -> Bool {
    guard Self.isPlain else { return withMemory(of: value) { pooled.unsafelyUnwrapped.pointee.matches($0) } }
    return withMemory(of: value) { bytes in
      for test in tests where !test.passes(bytes) { return false }
      return true
    }
  }

  @inlinable @inline(__always)
  func payload(of value: Value) -> Payload {
    guard Self.isPlain else { return pooledPayload(of: value) }
    return withUnsafeTemporaryAllocation(of: Payload.self, capacity: 1) { payload in
      let target = UnsafeMutableRawPointer(payload.baseAddress.unsafelyUnwrapped)
      withMemory(of: value) { source in
        for byte in 0..<MemoryLayout<Payload>.size {
          let bits = UnsafeRawPointer(source).load(fromByteOffset: byte, as: UInt8.self) & mask[byte]
          target.storeBytes(of: bits, toByteOffset: byte, as: UInt8.self)
        }
      }
      return payload.baseAddress.unsafelyUnwrapped.pointee
    }
  }

  @inlinable
  func pooledPayload(of value: Value) -> Payload {
    let pooled = pooled.unsafelyUnwrapped
    guard pooled.pointee.isDirect else { return withImage(of: value) { Images.loadPooled(PooledCase.payload(of: $0)) } }
    return withUnsafeTemporaryAllocation(byteCount: MemoryLayout<Value>.size, alignment: 16) { buffer in
      withMemory(of: value) { source in
        let copy = buffer.baseAddress.unsafelyUnwrapped
        copy.copyMemory(from: source, byteCount: MemoryLayout<Value>.size)
        pooled.pointee.project(copy)
        return copy.load(as: Payload.self)
      }
    }
  }

  /// - Parameter constructor: The constructor of a case with a payload.
  @usableFromInline @inline(never)
  init(_ constructor: (Payload) -> Value) {
    guard Self.isPlain else {
      guard let pooled = PooledCase(constructor) else { Self.refuse() }
      self = Self(pooled: pooled)
      return
    }
    self = Self(bounded: constructor)
  }

  /// - Parameter value: A case without a payload.
  @usableFromInline @inline(never)
  init(equalTo value: Value) {
    self = Self.isPlain ? Self(equalToBounded: value) : Self(pooled: PooledCase(equalTo: value))
  }

  private init(pooled: PooledCase) {
    tests = UnsafeBufferPointer(start: nil, count: 0)
    mask = UnsafeBufferPointer(lasting: [0]).baseAddress!
    self.pooled = UnsafeBufferPointer(lasting: [pooled]).baseAddress
  }

  private init(bounded constructor: (Payload) -> Value) {
    guard let layout = try? Layout.of(Value.self), case .enumeration(let enumeration) = layout.kind,
      _isPOD(Payload.self), let payloadLayout = try? Layout.of(Payload.self), payloadLayout.size <= layout.size
    else { Self.refuse() }
    let bits = Packing.significantBits(payloadLayout).withUnsafeBytes { Array($0) }

    /// The tag of the value that the constructor builds from `bytes`, or nil if that value has a different payload.
    func tag(of bytes: [UInt8]) -> Int? {
      withMemory(of: constructor(bytes.withUnsafeBytes { $0.loadUnaligned(as: Payload.self) })) { value in
        let found = (0..<payloadLayout.size).map {
          UnsafeRawPointer(value).load(fromByteOffset: $0, as: UInt8.self) & bits[$0]
        }
        let isSame = [found + [0], bytes].map { $0.withUnsafeBytes { payloadLayout.value(at: $0.baseAddress!) } }
        return isSame[0] == isSame[1] ? enumeration.tag(value) : nil
      }
    }

    let zeros = bits.map { _ in UInt8(0) }
    guard let own = tag(of: zeros), enumeration.cases[own].payload?.size == payloadLayout.size,
      let tests = enumeration.tests(for: own, size: layout.size)
    else { Self.refuse() }

    // Reject a closure that changes the payload, because it is not a constructor.
    for byte in bits.indices where bits[byte] & 1 == 1 {
      var bytes = zeros
      bytes[byte] = 1
      if tag(of: bytes) != own { Self.refuse() }
    }

    self.tests = UnsafeBufferPointer(lasting: tests)
    mask = UnsafeBufferPointer(lasting: bits).baseAddress!
  }

  private init(equalToBounded value: Value) {
    guard let layout = try? Layout.of(Value.self) else { Self.refuse() }
    var bytes = [UInt8](repeating: 0, count: layout.size + 1)
    UnusedBytes.write(value, to: &bytes)
    let bits = Packing.significantBits(layout).withUnsafeBytes { Array($0) }

    // For a case without a payload, compare only the tag bits. Otherwise compare everything except padding, because
    // containers zero the unused payload bytes.
    var used = bits
    if case .enumeration(let enumeration) = layout.kind {
      let tag = withMemory(of: value) { enumeration.tag($0) }
      if enumeration.cases[tag].payload == nil { used = enumeration.tagBits(size: layout.size)[tag] }
    }

    tests = UnsafeBufferPointer(
      lasting: (0..<layout.size).filter { used[$0] != 0 }.map {
        Layout.ByteTest(offset: $0, mask: used[$0], value: bytes[$0] & used[$0], isEqual: true)
      })
    mask = UnsafeBufferPointer(lasting: [0]).baseAddress!
  }

  private static func refuse() -> Never {
    specificationFailure("On needs an enum case such as Message.vote, not another function or closure")
  }
}

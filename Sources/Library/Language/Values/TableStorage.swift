import CDistCheckEngine

/// The object in which a set or a dictionary keeps its elements. Its fields are part of Swift's stable ABI.
///
/// Reading them directly is several times as fast as an iterator that is not specialised for the element type.
struct TableStorage {
  private let object: UnsafeMutableRawPointer

  init(at object: UnsafeRawPointer) { self.object = UnsafeMutableRawPointer(mutating: object) }

  var count: Int { object.load(fromByteOffset: 16, as: Int.self) }

  var bucketCount: Int { 1 << Int(object.load(fromByteOffset: 32, as: Int8.self)) }

  var seed: Int {
    get { object.load(fromByteOffset: 40, as: Int.self) }
    nonmutating set { object.storeBytes(of: newValue, toByteOffset: 40, as: Int.self) }
  }

  var keys: UnsafeRawPointer { object.load(fromByteOffset: 48, as: UnsafeRawPointer.self) }
  var values: UnsafeRawPointer { object.load(fromByteOffset: 56, as: UnsafeRawPointer.self) }

  /// A bit for each bucket, which is set if the bucket is occupied. The bits after the last bucket are set too.
  func bitmap(isSet: Bool) -> UnsafePointer<UInt64> {
    UnsafeRawPointer(object + (isSet ? 56 : 64)).assumingMemoryBound(to: UInt64.self)
  }

  /// Calls the body with each occupied bucket, and with the number of such buckets before it.
  @inline(__always)
  func forEachBucket(isSet: Bool, atMost limit: Int = .max, _ body: (_ bucket: Int, _ position: Int) -> Void) {
    var cursor = ce_first_bucket(bitmap(isSet: isSet))
    for position in 0..<min(count, limit) { body(ce_next_bucket(&cursor), position) }
  }
}

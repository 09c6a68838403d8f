import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Assigns a number to each message that a search has seen. Under symmetry, it also holds all permuted versions of each
/// message.
///
/// Permutations are numbered as in `Canonicalizer.permutationNumber`.
struct MessageTable {
  struct Address {
    var receiver: Int
    /// The position of the message in the receiver's inbox.
    var index: Int
  }

  let records: KeyNumbers
  let addresses: FlatList<Address> = FlatList()
  /// For each receiver, all messages that are addressed to it.
  let inboxes: UnsafeMutableBufferPointer<FlatList<Int32>>
  private let permutationCount: Int
  private let images: FlatList<Int32> = FlatList()
  private let networks: Networks

  @_optimize(none)
  init(_ networks: Networks, receiverCount: Int, permutationCount: Int, in memory: ScratchMemory) {
    self.networks = networks
    self.permutationCount = permutationCount
    records = KeyNumbers(width: networks.recordWords)
    inboxes = memory.copy(of: (0..<receiverCount).map { _ in FlatList() })
  }

  func deallocate() {
    records.deallocate()
    addresses.deallocate()
    images.deallocate()
    for inbox in inboxes { inbox.deallocate() }
  }

  var count: Int { addresses.count }
  var byteCount: Int { records.byteCount + images.byteCount }

  func image(of message: Int, under permutation: Int) -> Int { Int(images[message &* permutationCount &+ permutation]) }

  func insertImages(of set: MessageSet, under permutation: Int, into target: MessageSet) {
    if permutation == 0 { return target.formUnion(set) }
    for word in 0..<set.width {
      for bit in set.words[word].bits { target.insert(image(of: 64 &* word &+ bit, under: permutation)) }
    }
  }

  /// Adds a message, and all its permuted versions under symmetry.
  ///
  /// - Parameter core: Any state with empty networks. It is needed because a message can only be permuted inside a
  ///   state.
  func insert(_ record: UnsafePointer<UInt64>, _ receivers: Receivers, _ group: SmallGroup?, core: [UInt64]) {
    records.insert(record)
    var image = core
    while count < records.count {
      let message = count
      let receiver = receivers.receiver(of: records[message] + 1, in: Int(records[message][0]))
      addresses.append(Address(receiver: receiver, index: inboxes[receiver].count))
      inboxes[receiver].append(Int32(message))

      var state = core
      networks.insert(records[message], into: &state)
      images.append(Int32(message))
      for permutation in 1..<permutationCount {
        group?.permute(state, by: permutation - 1, into: &image)
        images.append(Int32(records.insert(networks.messages(in: image)[0]).number))
      }
    }
  }
}

internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Numbers the different messages of a search, and knows how their networks order them.
///
/// Outside a state, a message is a *record*: one word for its network and that network's `Order`, and then its canonical
/// bytes. Only one thread at a time may add messages. Other threads can look messages up meanwhile.
struct MessageNumbers {
  /// The bits of a `Transport` that say how a network keeps its messages.
  enum Order: UInt8 {
    case growing = 0
    case unordered = 4
    case fifo = 8

    init(transport: UInt8) { self = transport & 8 != 0 ? .fifo : transport & 4 != 0 ? .unordered : .growing }
  }

  struct Facts {
    /// Only the oldest message of a queue can be received. On a FIFO network a queue is a link, and on any other
    /// network it has the copies of one message. A queue has the number of its first message.
    let queue: UInt16
    let network: UInt8
    let order: Order
    /// The message's term in a `ContentHash`.
    let hash: UInt64
  }

  /// The offsets and sizes of one network, in bytes. An observed set counts as a growing network, of which only the
  /// start is in the state.
  struct Network {
    let start: Int
    let elements: Int
    let count: Int
    let transport: Int
    let messageSize: Int
    let messageStride: Int
    let capacity: Int
    let significantBits: UnsafeMutableBufferPointer<UInt64>
    /// Nil for an observed set.
    unowned(unsafe) let links: Layout.Links?

    var isSet: Bool { links == nil }
  }

  let networks: UnsafeMutableBufferPointer<Network>
  let recordWords: Int
  let facts: UnsafeMutablePointer<Facts>
  private let records: UnsafeMutablePointer<ValueTable>
  /// The `link` of each message on a FIFO network.
  private let links: UnsafeMutablePointer<Int>
  /// The first message of each link.
  private let queues: FlatList<UInt16>
  private let memory: ScratchMemory

  /// The layout must outlive the result.
  init(_ layout: Layout, observing sets: [Layout.SetSite], capacity: Int) throws(OutOfMemory) {
    let sites = layout.networks
    let elements = sets.map { $0.type.element()! }
    recordWords = 1 + (sites.map(\.list.element) + elements).reduce(1) { max($0, $1.words) }
    records = .filled(with: try ValueTable(bits: Array(repeating: .max, count: recordWords), capacity: capacity))

    let memory = ScratchMemory()
    self.memory = memory
    facts = memory.allocate(capacity)
    links = memory.allocate(capacity)
    queues = FlatList()
    let declared = sites.map { site in
      let start = site.bytes.lowerBound
      return Network(
        start: start, elements: start + site.list.elementsOffset, count: start + site.list.countOffset,
        transport: site.transport, messageSize: site.list.element.size, messageStride: site.list.element.stride,
        capacity: site.list.capacity, significantBits: memory.copy(of: Packing.significantBits(site.list.element)),
        links: site.list.links!)
    }
    let observed = zip(sets, elements).map { site, element in
      Network(
        start: site.offset, elements: -1, count: -1, transport: -1, messageSize: element.size,
        messageStride: element.stride, capacity: capacity + 1,
        significantBits: memory.copy(of: Packing.significantBits(element)), links: nil)
    }
    networks = memory.copy(of: declared + observed)
  }

  func deallocate() {
    records.pointee.deallocate()
    records.deallocate()
    queues.deallocate()
    memory.deallocate()
  }

  var count: Int { records.pointee.count }

  func bytes(of message: UInt16) -> UnsafeRawPointer { UnsafeRawPointer(records.pointee.words(of: Int(message)) + 1) }

  func record(of message: UInt16) -> UnsafeBufferPointer<UInt64> {
    UnsafeBufferPointer(start: records.pointee.words(of: Int(message)), count: recordWords)
  }

  /// Whether some words name a network and an order.
  func isRecord(_ words: [UInt64]) -> Bool {
    words[0] & 255 < networks.count && UInt8(exactly: words[0] >> 8).flatMap(Order.init(rawValue:)) != nil
  }

  /// - Parameter message: A message whose unused payload bytes are cleared.
  func writeRecord(
    of message: UnsafeRawPointer, in network: Int, transport: UInt8, to record: UnsafeMutablePointer<UInt64>
  ) {
    let site = networks[network]
    record.update(repeating: 0, count: recordWords)
    record[0] = UInt64(truncatingIfNeeded: network) | UInt64(Order(transport: transport).rawValue) &<< 8
    UnsafeMutableRawPointer(record + 1).copyMemory(from: message, byteCount: site.messageSize)
    for word in site.significantBits.indices { record[1 &+ word] &= site.significantBits[word] }
  }

  /// Returns nil if the message is new.
  func number(of record: UnsafePointer<UInt64>) -> UInt16? {
    records.pointee.number(in: record).map { UInt16(truncatingIfNeeded: $0) }
  }

  /// The argument for `add`. This runs the specification's code, so the caller must not hold a lock.
  func link(of record: UnsafePointer<UInt64>) -> Int {
    record[0] >> 8 == Order.fifo.rawValue ? networks[Int(record[0] & 255)].links!.link(record + 1) : 0
  }

  /// Adds the message only if it is new. Returns nil if there is no room for it.
  func add(_ record: UnsafePointer<UInt64>, link: Int) -> UInt16? {
    if let known = number(of: record) { return known }
    guard count < records.pointee.capacity else { return nil }

    let number = UInt16(count)
    let network = Int(record[0] & 255)
    let site = networks[network]
    let order = Order(transport: UInt8(record[0] >> 8))
    var queue = number
    if order == .fifo {
      let known = queues.elements.first {
        facts[Int($0)].network == network
          && site.links!.compare(bytes(of: $0), on: links[Int($0)], record + 1, on: link) == 0
      }
      if let known { queue = known } else { queues.append(number) }
    }

    // Other threads can find the message as soon as its record is added.
    links[Int(number)] = link
    facts[Int(number)] = Facts(
      queue: queue, network: UInt8(network), order: order,
      hash: ContentHash.of(message: record + 1, size: site.messageSize, inNetworkAt: site.start))
    _ = records.pointee.add(record)
    return number
  }

  /// Whether a network keeps the left message in an earlier slot than the right one, whichever was sent first.
  func precedes(_ left: UInt16, _ right: UInt16) -> Bool {
    let first = facts[Int(left)]
    let second = facts[Int(right)]
    if first.queue == second.queue { return false }
    if first.network != second.network { return first.network < second.network }

    let site = networks[Int(first.network)]
    if first.order == .fifo {
      return site.links!.compare(bytes(of: left), on: links[Int(left)], bytes(of: right), on: links[Int(right)]) < 0
    }
    // This is the order of `precedesInContainers`.
    return site.messageSize > 8
      ? memcmp(bytes(of: left), bytes(of: right), site.messageSize) < 0
      : bytes(of: left).load(as: UInt64.self) < bytes(of: right).load(as: UInt64.self)
  }
}

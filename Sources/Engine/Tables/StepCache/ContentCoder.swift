internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Converts between a state and its content, which is the number of its core and the list of its messages. Each thread
/// has its own coder.
struct ContentCoder {
  struct Content {
    var core: Int
    var list: MessageList
  }

  unowned(unsafe) let numbers: ContentNumbers
  // These are copies of the fields of `numbers`, which the inner loops can read without counting references.
  let messages: MessageNumbers
  let lists: ListNumbers
  let stateWords: Int
  let listWords: Int
  private let record: UnsafeMutablePointer<UInt64>
  private let sorted: UnsafeMutablePointer<UInt16>

  init(_ numbers: ContentNumbers, stateWords: Int, in memory: ScratchMemory) {
    let capacity = numbers.messages.networks.reduce(0) { $0 + $1.capacity }
    self.numbers = numbers
    self.stateWords = stateWords
    messages = numbers.messages
    lists = numbers.lists
    listWords = MessageList.width(count: capacity)
    record = memory.allocate(messages.recordWords)
    sorted = memory.allocate(capacity)
  }

  // MARK: Keys

  @inline(__always)
  static func key(core: Int, list: Int) -> UInt64 { UInt64(truncatingIfNeeded: core &<< StepCache.numberBits | list) }

  @inline(__always)
  static func core(of key: UInt64) -> Int { Int(truncatingIfNeeded: key &>> StepCache.numberBits) }

  @inline(__always)
  static func list(of key: UInt64) -> Int { Int(truncatingIfNeeded: key) & (1 &<< StepCache.numberBits &- 1) }

  @inline(__always)
  func content(of key: UInt64) -> Content {
    Content(core: Self.core(of: key), list: lists[Self.list(of: key)])
  }

  func overflows(_ list: MessageList) -> Bool {
    messages.networks.enumerated().contains { number, network in
      list.messages.count { messages.facts[Int($0)].network == number } > network.capacity
    }
  }

  // MARK: From states

  /// Returns nil if the core or a message has no number.
  ///
  /// - Parameters:
  ///   - state: A state whose unused payload bytes are cleared.
  ///   - words: Receives the list, and has room for `listWords`.
  func content(of state: UnsafePointer<UInt64>, listAt words: UnsafeMutablePointer<UInt64>) -> Content? {
    guard let core = numbers.core(of: state) else { return nil }
    var list = MessageList.Builder(at: words)
    guard forEachMessage(in: state, { list.send($0, messages.facts) }) else { return nil }
    return Content(core: core, list: list.finish())
  }

  /// Returns false if a message has no number.
  @inline(__always)
  func forEachMessage(in state: UnsafeRawPointer, _ body: (UInt16) -> Void) -> Bool {
    for network in messages.networks.indices {
      let site = messages.networks[network]
      if site.isSet {
        guard forEachMessage(inSet: state.load(fromByteOffset: site.start, as: UInt64.self), of: network, body) else {
          return false
        }
        continue
      }
      let transport = state.load(fromByteOffset: site.transport, as: UInt8.self)
      for index in 0..<Int(state.loadUnaligned(fromByteOffset: site.count, as: UInt16.self)) {
        let message = state + (site.elements &+ index &* site.messageStride)
        messages.writeRecord(of: message, in: network, transport: transport, to: record)
        guard let number = numbers.message(of: record) else { return false }
        body(number)
      }
    }
    return true
  }

  /// The same for a pooled value of an observed set.
  func forEachMessage(inSet number: UInt64, of network: Int, _ body: (UInt16) -> Void) -> Bool {
    var hasNumbers = true
    PooledContent(number: number)?.forEachElement(ofStride: messages.networks[network].messageStride) { image, _ in
      if let message = message(withImage: image, inSet: network) { body(message) } else { hasNumbers = false }
    }
    return hasNumbers
  }

  func message(withImage image: UnsafeRawPointer, inSet network: Int) -> UInt16? {
    messages.writeRecord(of: image, in: network, transport: MessageNumbers.Order.growing.rawValue, to: record)
    return numbers.message(of: record)
  }

  // MARK: To states

  /// Adds the set of some messages to the pool, and returns its number. Messages of other networks are left out.
  func number(ofSet all: some Collection<UInt16>, of network: Int) -> UInt64 {
    let stride = messages.networks[network].messageStride
    return withUnsafeTemporaryAllocation(byteCount: all.count * stride + 8, alignment: 16) { buffer in
      let images = buffer.baseAddress.unsafelyUnwrapped
      var count = 0
      for message in all where messages.facts[Int(message)].network == network {
        (images + count * stride).copyMemory(from: messages.bytes(of: message), byteCount: stride)
        count += 1
      }
      ce_sort_elements(images, count, stride)
      return count == 0 ? 0 : PooledContent(elements: images, count: count, stride: stride).number
    }
  }

  /// Writes a state with empty networks.
  func write(core: Int, to state: UnsafeMutablePointer<UInt64>) {
    state.update(repeating: 0, count: stateWords)
    numbers.write(core: core, to: state)
  }

  func write(_ content: Content, to state: UnsafeMutablePointer<UInt64>) {
    write(core: content.core, to: state)
    // A state has either sets or networks.
    guard !messages.networks[0].isSet else {
      for (network, site) in messages.networks.enumerated() {
        state[site.start / 8] = number(ofSet: content.list.messages, of: network)
      }
      return
    }

    // An insertion sort is stable, so the messages of a link stay in their order.
    var count = 0
    for message in content.list.messages {
      var index = count
      while index > 0 && messages.precedes(message, sorted[index &- 1]) {
        sorted[index] = sorted[index &- 1]
        index &-= 1
      }
      sorted[index] = message
      count &+= 1
    }
    for index in 0..<count { append(sorted[index], to: state) }
  }

  func append(_ message: UInt16, to state: UnsafeMutableRawPointer) {
    let site = messages.networks[Int(messages.facts[Int(message)].network)]
    let count = state.loadUnaligned(fromByteOffset: site.count, as: UInt16.self)
    let slot = state + (site.elements &+ Int(count) &* site.messageStride)
    slot.copyMemory(from: messages.bytes(of: message), byteCount: site.messageSize)
    state.storeBytes(of: count &+ 1, toByteOffset: site.count, as: UInt16.self)
  }
}

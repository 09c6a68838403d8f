import DistCheckKernel

/// The requests of a service that differ only in their identities and in one counter. Symmetry and the renumbering of
/// counters turn these requests into each other, so a search has to treat them all alike.
struct RequestShape: Hashable {
  /// Each probe costs as much as a step.
  static let maxProbes: Int = 32

  /// The index in `ProgramLowering.services`.
  let service: Int
  /// One body for each combination of identities. The counter is 0.
  let bodies: [[UInt8]]
  /// The significant bits of a body, apart from its counter.
  let mask: [UInt8]
  /// The offset of the counter in a body.
  let counter: Int?
  /// The number of a method's targets, or of a service's callers. A server sees nothing else of an address.
  let addressCount: Int

  /// An estimate of the number of trial requests per state. If the request has a counter, the estimate assumes that the
  /// state has one counter too, so that four values have to be tried.
  var cost: Int { bodies.count * addressCount * (counter == nil ? 1 : 4) }

  /// The shapes of the late requests in some states. Requests on open FIFO connections are left out.
  static func all(of channel: MergeRules.Channel, in states: [[UInt64]]) -> [RequestShape] {
    let list = channel.requests
    var bodies: [[UInt8]] = []
    for state in states {
      state.withUnsafeBytes { bytes in
        for index in 0..<list.count(in: bytes.baseAddress!) {
          let request = list.request(index, in: bytes.baseAddress!)
          guard request[list.marks] & channel.drainableMarks == channel.drainableMarks else { continue }
          bodies.append(Array(UnsafeBufferPointer(start: request, count: list.bodySize)))
        }
      }
    }
    return bodies.withoutRepetitions.compactMap { RequestShape($0, of: channel) }.withoutRepetitions
  }

  /// Returns nil if the body has several counters, too many identities, or a container of either.
  private init?(_ body: [UInt8], of channel: MergeRules.Channel) {
    // A store whose leases end with their holders also looks at the caller.
    guard channel.service.store?.endOfLeases == nil, let (layout, addressCount) = channel.service.requestLayout,
      let parts = RenamedByte.all(of: layout, in: body[...]), parts.count(where: \.isCounter) <= 1
    else { return nil }

    service = channel.number
    self.addressCount = addressCount
    counter = parts.first(where: \.isCounter)?.offset

    var mask = Packing.significantBits(layout).withUnsafeBytes { Array($0.prefix(body.count)) }
    if let counter { mask[counter] = 0 }
    self.mask = mask

    let masked = zip(body, mask).map { $0 & $1 }
    guard let bodies = RenamedByte.variants(of: masked, parts, atMost: Self.maxProbes) else { return nil }
    self.bodies = bodies
  }
}

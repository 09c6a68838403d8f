import DistCheckKernel

/// A service that receives requests from processes through `Call`, and is answered by a server. It holds the requests
/// and replies that are in flight.
///
/// ```swift
/// var catalog = Service<Writer, 4, Swap, Bool>(.unordered.losing)
/// ```
/// The ``Transport`` applies to both directions. Each thread of each caller has its own connection. Having more than
/// `capacity` requests or more than `capacity` replies in flight is an evaluation error.
///
/// Several processes can answer one service, and a crash of any of them closes all its connections. With `.fifo`, such
/// a process can then skip an earlier request, which may be meant for another process, unless it waits at the only
/// `Answer` without `fault:` that accepts that request. A timeout is then a fault if a server is ready for the call's
/// own request. A `Serve` still takes the oldest request first, and only the oldest can be lost.
@frozen
public struct Service<Caller: Finite, let capacity: Int, Request, Reply> {
  @usableFromInline var requests: Network<capacity, Envelope<Caller, Request>>
  @usableFromInline var replies: Network<capacity, Envelope<Caller, Reply>>

  /// Creates a service with no messages in flight.
  @inlinable @inline(__always)
  public init(_ transport: Transport = .unordered) {
    requests = Network(transport)
    replies = Network(transport)
  }

  /// The number of requests and replies in flight.
  @inlinable @inline(__always)
  public var count: Int {
    requireAllRequests()
    return storedCount
  }

  @inlinable @inline(__always)
  var storedCount: Int { requests.count &+ replies.count }

  @inlinable @inline(__always)
  func requireAllRequests() {
    let mark = requests.markedTransport.raw &>> InertRequests.markShift
    if mark != 0 { ErasedRead.ofService(mark) }
    requireAllSteps()
  }

  /// Restarts the search without the call reduction for this service, if that reduction is on. Code that inspects the
  /// messages could otherwise miss states, because the reduction skips some.
  @inlinable @inline(__always)
  func requireAllSteps() {
    let mark = replies.markedTransport.raw &>> InertRequests.markShift
    if mark != 0 { ErasedRead.ofMessages(mark) }
  }

  /// Whether a reply to the caller is in flight, or is waiting to be read.
  @inlinable @inline(__always)
  public func hasReply(for caller: Caller) -> Bool {
    requireAllSteps()
    return replies.contains { $0.caller.ordinal == caller.ordinal }
  }

  /// Whether a request from the caller is in flight, even if the caller no longer waits for its reply.
  @inlinable @inline(__always)
  public func hasRequest(from caller: Caller) -> Bool {
    requireAllRequests()
    return requests.contains { $0.caller.ordinal == caller.ordinal }
  }

  /// Closes the connections of a caller. Its requests can still arrive, but it gets no reply to them.
  @inlinable @inline(__always)
  public mutating func disconnect(_ caller: Caller) {
    requireAllRequests()
    abandon { sender, _ in sender.ordinal == caller.ordinal }
    close { sender, _ in sender.ordinal == caller.ordinal }
  }

  /// Drops the replies of finished calls, and marks their requests as late so that they get no reply. This loses no
  /// behaviour, because a real caller would recognise late replies by a request number that never repeats. Storing such
  /// numbers would make the state space infinite, whereas a flag keeps it finite.
  @inlinable @inline(__always)
  mutating func abandon(where isOver: (Caller, _ port: UInt8) -> Bool) {
    if replies.contains(where: { isOver($0.caller, $0.port) }) { replies.removeAll { isOver($0.caller, $0.port) } }
    var hasMarked = false
    for index in 0..<requests.count {
      var request = requests.elements[index]
      guard !request.isLate && isOver(request.caller, request.port) else { continue }
      request.isLate = true
      hasMarked = true
      requests.elements[index] = request
    }
    if hasMarked && !requests.markedTransport.isFIFO {
      requests.elements.sort(droppingCopies: requests.markedTransport.isGrowing)
    }
  }

  /// Closes the matching connections, so that later requests can overtake those that are now in flight.
  @inlinable @inline(__always)
  mutating func close(where isClosed: (Caller, _ port: UInt8) -> Bool) {
    guard requests.markedTransport.isFIFO else { return }
    for index in 0..<requests.count {
      let request = requests.elements[index]
      let isLast = index &+ 1 == requests.count || requests.elements[index &+ 1].link != request.link
      if isLast && isClosed(request.caller, request.port) { requests.elements[index].endsConnection = true }
    }
  }

  /// Whether the request at an index is the oldest on its connection or, on an unordered network, the first of its
  /// copies.
  @inlinable @inline(__always)
  func isDeliverable(at index: Int) -> Bool {
    requests.markedTransport.allowLooking()
    return requests.isDeliverable(at: index) || requests.elements[index &- 1].endsConnection
  }

  @inlinable @inline(__always)
  mutating func reply(_ reply: Reply, to request: Envelope<Caller, Request>) {
    if !request.isLate { replies.send(Envelope(reply, caller: request.caller, port: request.port)) }
  }
}

extension Service: BitwiseCopyable where Request: BitwiseCopyable, Reply: BitwiseCopyable {}

@frozen @usableFromInline
struct Envelope<Caller: Finite, Body>: NetworkMessage {
  @usableFromInline var body: Body
  @usableFromInline var caller: Caller
  /// The number of the calling thread, among the threads that call the service.
  @usableFromInline var port: UInt8
  @usableFromInline var marks = EnvelopeMarks()

  /// Whether the caller has stopped waiting for the reply to this request.
  @inlinable
  var isLate: Bool {
    @inline(__always) get { marks.bits & 1 != 0 }
    @inline(__always) set { marks.bits = marks.bits & 6 | (newValue ? 1 : 0) }
  }

  /// Whether this is the last request on a closed connection. The flag takes less memory than numbering the
  /// connections.
  @inlinable
  var endsConnection: Bool {
    @inline(__always) get { marks.bits & 2 != 0 }
    @inline(__always) set { marks.bits = marks.bits & 5 | (newValue ? 2 : 0) }
  }

  /// Whether this request asks for a lease, and its caller has crashed since sending it.
  @inlinable
  var isOrphan: Bool {
    @inline(__always) get { marks.bits & 4 != 0 }
    @inline(__always) set { marks.bits = marks.bits & 3 | (newValue ? 4 : 0) }
  }

  @inlinable @inline(__always)
  init(_ body: Body, caller: Caller, port: UInt8) {
    self.body = body
    self.caller = caller
    self.port = port
  }

  @inlinable @inline(__always)
  var link: Int { caller.ordinal &* 256 &+ Int(port) }
}

extension Envelope: BitwiseCopyable where Body: BitwiseCopyable {}

@frozen @usableFromInline
struct EnvelopeMarks: BitwiseCopyable, LayoutDescribing {
  @usableFromInline var bits: UInt8 = 0

  @inlinable @inline(__always)
  init() {}

  /// The default layout stores only the `isLate` flag. Lowering adds `endsConnection` if a FIFO connection can be
  /// closed, and `isOrphan` if leases have holders.
  @usableFromInline
  static func layout() throws(LayoutError) -> Layout { try Layout.of(Bool.self) }
}

extension Service: LayoutDescribing {
  /// The layout with messages as plain records. Lowering adds their addresses later.
  public static func layout() throws(LayoutError) -> Layout {
    let fields = try [Layout.Field("requests", \Self.requests), Layout.Field("replies", \Self.replies)]
    return Layout(Self.self, .record(fields), feature: .service)
  }

  @usableFromInline static var repliesOffset: Int { MemoryLayout<Self>.offset(of: \.replies)! }
}

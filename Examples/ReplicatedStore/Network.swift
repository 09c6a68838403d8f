import Foundation

/// Sends datagrams between the processes of a run, over the loopback interface. One in ten is lost; the others take up
/// to five milliseconds, so that they overtake each other.
final class Network {
  #if canImport(Glibc)
    private let socket = Glibc.socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
  #else
    private let socket = Foundation.socket(AF_INET, SOCK_DGRAM, 0)
  #endif
  private let run: pid_t
  private var inFlight: [(due: ContinuousClock.Instant, datagram: Data, port: Int)] = []

  /// - Parameter run: A number that is unique among concurrent runs, so that each run gets its own address.
  init(run: pid_t, port: Int) throws {
    self.run = run
    let result = withAddress(port) { bind(socket, $0, $1) }
    guard result == 0 else { throw POSIXError(POSIXErrorCode(rawValue: errno)!) }
  }

  func send(_ datagram: Data, to port: Int) {
    guard drand48() > 0.1 else { return }
    inFlight.append((.now + .milliseconds(5) * drand48(), datagram, port))
  }

  /// Returns the next datagram, or nil at the deadline. While waiting, it sends any delayed datagrams that become due.
  func receive(until deadline: ContinuousClock.Instant) -> Data? {
    while true {
      let now = ContinuousClock.now
      for (_, datagram, port) in inFlight.filter({ $0.due <= now }) {
        _ = datagram.withUnsafeBytes { bytes in
          withAddress(port) { sendto(socket, bytes.baseAddress, bytes.count, 0, $0, $1) }
        }
      }
      inFlight.removeAll { $0.due <= now }
      if isReadable(socket, until: min(deadline, inFlight.map(\.due).min() ?? deadline)) {
        var datagram = Data(count: 65_536)
        let count = datagram.withUnsafeMutableBytes { recv(socket, $0.baseAddress, $0.count, 0) }
        return datagram.prefix(max(0, count))
      }
      if now >= deadline { return nil }
    }
  }

  /// Calls `body` with the socket address 127.x.y.z for a port, where x, y and z encode the run number.
  private func withAddress<Result>(_ port: Int, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result) -> Result {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    #if os(macOS)
      // macOS has only one loopback address, so the run number goes into the port instead.
      address.sin_port = UInt16(10_000 + Int(run) % 4_000 * 8 + port % 8).bigEndian
      address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    #else
      address.sin_port = UInt16(port).bigEndian
      address.sin_addr.s_addr = (127 << 24 | UInt32(run) % (1 << 24)).bigEndian
    #endif
    return withUnsafePointer(to: address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, socklen_t(MemoryLayout<sockaddr_in>.size)) }
    }
  }
}

/// Waits until there is something to read, or until the deadline passes.
func isReadable(_ file: Int32, until deadline: ContinuousClock.Instant) -> Bool {
  var request = pollfd(fd: file, events: Int16(POLLIN), revents: 0)
  let wait = (deadline - .now) / .milliseconds(1)
  return poll(&request, 1, Int32(max(0, wait.rounded(.up)))) > 0
}

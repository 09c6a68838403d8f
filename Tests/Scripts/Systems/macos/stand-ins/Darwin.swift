// swift-format-ignore-file: AlwaysUseLowerCamelCase
// What Apple's Swift overlay adds to Darwin's C headers. Only the types matter, because this code never runs.
@_exported import Darwin

public var errno: Int32 {
  get { 0 }
  set {}
}
public var stdin: UnsafeMutablePointer<FILE> { __stdinp }
public var stdout: UnsafeMutablePointer<FILE> { __stdoutp }
public var stderr: UnsafeMutablePointer<FILE> { __stderrp }
public var environ: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?> { fatalError() }

public var MAP_FAILED: UnsafeMutableRawPointer! { nil }
public var SIG_DFL: sig_t? { nil }
public var SIG_IGN: sig_t { fatalError() }
public var TIOCGWINSZ: UInt { 0 }

public var S_IFMT: mode_t { 0 }
public var S_IFIFO: mode_t { 0 }
public var S_IFCHR: mode_t { 0 }
public var S_IFDIR: mode_t { 0 }
public var S_IFBLK: mode_t { 0 }
public var S_IFREG: mode_t { 0 }
public var S_IFLNK: mode_t { 0 }
public var S_IFSOCK: mode_t { 0 }
public var S_IRWXU: mode_t { 0 }
public var S_IRUSR: mode_t { 0 }
public var S_IWUSR: mode_t { 0 }
public var S_IXUSR: mode_t { 0 }

public var CLOCK_REALTIME: clockid_t { _CLOCK_REALTIME }
public var CLOCK_MONOTONIC: clockid_t { _CLOCK_MONOTONIC }
public var CLOCK_PROCESS_CPUTIME_ID: clockid_t { _CLOCK_PROCESS_CPUTIME_ID }
public var CLOCK_THREAD_CPUTIME_ID: clockid_t { _CLOCK_THREAD_CPUTIME_ID }

public func open(_: UnsafePointer<CChar>, _: Int32, _: mode_t = 0) -> Int32 { 0 }
public func openat(_: Int32, _: UnsafePointer<CChar>, _: Int32, _: mode_t = 0) -> Int32 { 0 }
public func fcntl(_: Int32, _: Int32, _: Int32 = 0) -> Int32 { 0 }
public func fcntl(_: Int32, _: Int32, _: UnsafeMutableRawPointer) -> Int32 { 0 }
public func ioctl(_: Int32, _: UInt, _: UnsafeMutableRawPointer) -> Int32 { 0 }

public func frexp<Number: BinaryFloatingPoint>(_: Number) -> (Number, Int) { fatalError() }
public func scalbn<Number: FloatingPoint>(_ number: Number, _: Int) -> Number { number }
public func lgamma(_: Double) -> (Double, Int) { fatalError() }

public enum POSIXErrorCode: Int32, Sendable {
  case EIO = 5
  case EINVAL = 22
}

extension timespec { public init(_: Duration) { self.init() } }
extension timeval { public init(_: Duration) { self.init() } }

extension Duration {
  public init(_: timespec) { self = .zero }
  public init(_: timeval) { self = .zero }
}

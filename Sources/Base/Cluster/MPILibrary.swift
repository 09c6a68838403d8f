import DistCheckSystem

/// The few functions of MPI that distcheck calls, from a library that is loaded at run time.
///
/// Their types and constants are those of the standard ABI (MPI 5.0, chapter 20). For an older MPI the command builds a
/// shim, which has the same functions under names that begin with `shim_`.
package struct MPILibrary {
  typealias Handle = UnsafeMutableRawPointer?

  /// `MPI_Status`: the source, the tag, an error code, and five private numbers.
  typealias Status = SIMD8<Int32>

  static var world: Handle { UnsafeMutableRawPointer(bitPattern: 0x101) }
  static var errorsReturn: Handle { UnsafeMutableRawPointer(bitPattern: 0x143) }
  static var byte: Handle { UnsafeMutableRawPointer(bitPattern: 0x247) }
  static let anySource: Int32 = -1
  static let anyTag: Int32 = -2
  static let threadSerialized: Int32 = 2048

  typealias Number = UnsafeMutablePointer<Int32>
  typealias Transfer =
    @convention(c) (Handle, Int32, Handle, Int32, Int32, Handle, UnsafeMutablePointer<Handle>) -> Int32

  let initialize: @convention(c) (Handle, Handle, Int32, Number) -> Int32
  let finalize: @convention(c) () -> Int32
  let setErrorHandler: @convention(c) (Handle, Handle) -> Int32
  let rank: @convention(c) (Handle, Number) -> Int32
  let size: @convention(c) (Handle, Number) -> Int32
  let send: Transfer
  let receive: Transfer
  let probe: @convention(c) (Int32, Int32, Handle, Number, UnsafeMutableRawPointer) -> Int32
  let count: @convention(c) (UnsafeRawPointer, Handle, Number) -> Int32
  let test: @convention(c) (UnsafeMutablePointer<Handle>, Number, Handle) -> Int32
  private let describe: @convention(c) (UnsafeMutablePointer<UInt8>, Number) -> Int32

  /// - Parameter path: The path of the library or the shim, or a name that the dynamic loader can resolve.
  package init(path: String) throws(ClusterError) {
    // The plug-ins of Open MPI look for its symbols among the global ones.
    guard let library = Self.keepingSignalHandlers({ dlopen(path, RTLD_NOW | RTLD_GLOBAL) }) else {
      throw ClusterError("MPI cannot be loaded: \(dlerror().map { String(cString: $0) } ?? path)")
    }

    let prefix = dlsym(library, "shim_MPI_Init_thread") != nil ? "shim_MPI_" : "MPI_"
    // An MPI library without the standard ABI has the same function names but different constants, so reject it.
    guard prefix != "MPI_" || dlsym(library, "MPI_Abi_get_version") != nil && Self.isStandard(library) else {
      throw ClusterError("\(path): does not use the standard MPI ABI; set DISTCHECK_MPI to its mpicc instead")
    }

    func function<Function>(_ name: String) throws(ClusterError) -> Function {
      guard let symbol = dlsym(library, prefix + name) else {
        throw ClusterError("\(path): the function \(prefix)\(name) is missing")
      }
      return unsafeBitCast(symbol, to: Function.self)
    }
    initialize = try function("Init_thread")
    finalize = try function("Finalize")
    setErrorHandler = try function("Comm_set_errhandler")
    rank = try function("Comm_rank")
    size = try function("Comm_size")
    send = try function("Isend")
    receive = try function("Irecv")
    probe = try function("Iprobe")
    count = try function("Get_count")
    test = try function("Test")
    describe = try function("Get_library_version")
  }

  /// Whether a library has the standard ABI. An MPI 5 library with its own ABI reports version -1.
  private static func isStandard(_ library: UnsafeMutableRawPointer) -> Bool {
    var major: Int32 = 0
    var minor: Int32 = 0
    let version = unsafeBitCast(
      dlsym(library, "MPI_Abi_get_version"), to: (@convention(c) (Number, Number) -> Int32).self)
    return version(&major, &minor) == 0 && major == 1
  }

  /// The name of the implementation, such as `MPICH Version: 4.0.2` or `Open MPI v4.1.4`.
  package var version: String {
    var text = [UInt8](repeating: 0, count: 1 << 14)
    var length = Int32(0)
    _ = describe(&text, &length)
    let line = String(decoding: text.prefix { $0 != 0 && $0 != 10 && $0 != UInt8(ascii: ",") }, as: UTF8.self)
    return line.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  /// Runs a body, and then restores the signal handlers. Libraries that MPI loads install handlers that print a stack
  /// trace, but distcheck needs those signals to catch evaluation errors.
  static func keepingSignalHandlers<Value>(_ body: () -> Value) -> Value {
    let signals = [SIGILL, SIGTRAP, SIGSEGV, SIGBUS, SIGFPE, SIGABRT, SIGHUP, SIGINT, SIGTERM]
    var actions = signals.map { _ in sigaction() }
    for (index, signal) in signals.enumerated() { sigaction(signal, nil, &actions[index]) }
    defer { for (index, signal) in signals.enumerated() { sigaction(signal, &actions[index], nil) } }
    return body()
  }
}

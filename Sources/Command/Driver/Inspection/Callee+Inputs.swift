import DistCheckKernel
import DistCheckSystem

// What is known about the functions whose code is not read. The standard library and distcheck are deterministic, apart
// from the functions that are listed here. For the system's other libraries, it is the other way round.
extension Callee {
  /// The hidden input that a foreign function returns, if any.
  ///
  /// - Parameter trustsUnknown: Whether an unknown function counts as a part of the imported code, whose reads are
  ///   watched while it runs.
  func input(signature: Substring, trustsUnknown: Bool) -> HiddenInput? {
    guard isForeign, !name.begins(with: "default argument "), !name.begins(with: "thunk for ") else { return nil }
    if readsClock { return .clock }
    if drawsRandomNumber { return .randomNumber }
    if ["hashValue", "_hashValue", "_rawHashValue"].contains(member)
      || owner == "Hasher" && member.hasSuffix("finalize")
    {
      return .hashValue
    }
    if Self.sharedCells.contains(owner) && member != "init" && member != "__allocating_init" { return .variable }
    if isOfLibrary || onlyPrints { return nil }

    let isAddress =
      name.includes("(bitPattern:)") && (signature.includes("Pointer") || signature.includes("ObjectIdentifier"))
    if isAddress || readsEnvironment { return .externalCall }
    guard isOfSystem, !Self.pureOwners.contains(owner), !(owner.isEmpty && Self.isPure(function: member)) else {
      return nil
    }
    return trustsUnknown && !symbol.includes("Foundation") ? nil : .externalCall
  }

  var path: String { owner.isEmpty ? "\(member)" : "\(owner).\(member)" }

  /// Whether the function's arguments can have no effect on a result.
  var onlyPrints: Bool {
    guard owner.isEmpty else {
      return owner == "Logger"
        || owner == "FileHandle" && ["write", "standardError", "standardOutput"].contains(member)
    }
    return Self.printers.contains(member) && !name.includes("to:")
  }

  /// Whether the function belongs to the C library, to Foundation or to Dispatch.
  var isOfSystem: Bool {
    guard !symbol.isEmpty else { return owner.begins(with: "NS") }
    return symbol.begins(with: "$sSo") || !symbol.begins(with: "$s") && !symbol.begins(with: "swift_")
      || ["Foundation", "8Dispatch", "5Glibc", "6Darwin", "4Musl"].contains(where: symbol.includes)
  }

  /// Whether the function belongs to a Swift module whose code has not been read, and which is not one of the toolchain's.
  var isOfDependency: Bool {
    let isStandard = symbol.isEmpty || ["$ss", "$sS", "swift_"].contains(where: symbol.begins)
    return isForeign && !isStandard && !isOfLibrary && !isOfSystem && !onlyPrints && !name.begins(with: "thunk for ")
  }

  private var readsClock: Bool {
    switch owner {
    case "": Self.clockFunctions.contains(member)
    case "ContinuousClock", "SuspendingClock", "Clock", "DispatchTime", "DispatchWallTime":
      ["now", "measure"].contains(member)
    case "Date", "NSDate":
      name.hasSuffix("init()") || member == "now" || name.includes("SinceNow")
        || member == "timeIntervalSinceReferenceDate" && symbol.hasSuffix("Z")
    default: member == "systemUptime" || owner == "Calendar" && member.begins(with: "isDateIn")
    }
  }

  private var drawsRandomNumber: Bool {
    if owner == "SystemRandomNumberGenerator" || ["UUID", "NSUUID"].contains(owner) && name.hasSuffix("init()") {
      return true
    }
    return !owner.isEmpty && !isOfLibrary && ["random", "randomElement", "shuffle", "shuffled"].contains(member)
      && !name.includes("using:")
  }

  private var readsEnvironment: Bool {
    if owner.isEmpty { return Self.externalFunctions.contains(member) }
    return Self.externalOwners.contains(owner) || isOfSystem && member == "init" && name.includes("(contentsOf")
      || owner == "ObjectIdentifier" && member.begins(with: "<")
      || owner == "Task" && ["init", "detached"].contains(member)
  }

  private static func isPure(function: Substring) -> Bool {
    pureFunctions.contains(function)
      || ["f", "l"].contains(function.last) && pureFunctions.contains(function.dropLast())
      || function.begins(with: "_stdlib_") || function.hasSuffix(" infix") || function.hasSuffix(" prefix")
  }

  private static let printers: Set<Substring> = [
    "_assertionFailure", "_fatalErrorMessage", "NSLog", "debugPrint", "dump", "fflush", "fputs", "print", "putchar",
    "puts",
  ]

  private static let sharedCells: Set<Substring> = [
    "Atomic", "AtomicLazyReference", "ManagedAtomic", "Mutex", "NIOLockedValueBox", "NSCache", "NSMutableArray",
    "NSMutableDictionary", "NSMutableSet", "NSMutableString", "OSAllocatedUnfairLock", "UnsafeAtomic",
  ]

  private static let clockFunctions: Set<Substring> = [
    "CFAbsoluteTimeGetCurrent", "clock", "clock_gettime", "clock_gettime_nsec_np", "gettimeofday", "mach_absolute_time",
    "mach_continuous_time", "time", "timespec_get",
  ]

  private static let externalFunctions: Set<Substring> = [
    "arc4random", "arc4random_buf", "arc4random_uniform", "drand48", "fgets", "fopen", "fread", "getchar", "getentropy",
    "getenv", "getpid", "getppid", "getrandom", "getrusage", "lrand48", "mrand48", "open", "pthread_self", "rand",
    "random",
    "read", "readLine", "times",
  ]

  private static let externalOwners: Set<Substring> = [
    "Bundle", "CommandLine", "DispatchQueue", "FileHandle", "FileManager", "Host", "Process", "ProcessInfo", "Thread",
    "URLSession", "UserDefaults",
  ]

  private static let pureOwners: Set<Substring> = [
    "Array", "BidirectionalCollection", "BinaryFloatingPoint", "BinaryInteger", "CGFloat", "Calendar", "Character",
    "CharacterSet", "Collection", "ComparisonResult", "ContiguousBytes", "Data", "DataProtocol", "Date",
    "DateComponents",
    "DateFormatter", "DateInterval", "Decimal", "DispatchSemaphore", "DispatchTime", "DispatchTimeInterval", "Double",
    "Duration", "Error", "Float", "ISO8601DateFormatter", "IndexPath", "IndexSet", "Int", "JSONDecoder", "JSONEncoder",
    "JSONSerialization", "KeyPathComparator", "Locale", "LocalizedError", "Measurement", "MutableCollection",
    "MutableDataProtocol", "NSDecimalNumber", "NSLock", "NSLocking", "NSNumber", "NSRange", "NSRecursiveLock",
    "NSRegularExpression", "NSString", "NumberFormatter", "PropertyListDecoder", "PropertyListEncoder", "Range",
    "RangeReplaceableCollection", "Sequence", "SortDescriptor", "String", "StringProtocol", "Substring", "TimeZone",
    "URL",
    "URLComponents", "UUID",
  ]

  /// These have no result that could differ between two calls with the same arguments.
  private static let pureFunctions: Set<Substring> = [
    "_exit", "_swift_stdlib_gettid", "abort", "abs", "acos", "asin", "atan", "atan2", "atof", "atoi", "cbrt", "ceil",
    "cos", "cosh", "erf", "exit",
    "exp", "exp2", "expm1", "fabs", "floor", "fmax", "fmin", "fmod", "free", "htonl", "htons", "hypot", "isalnum",
    "isalpha",
    "isdigit", "isspace", "ldexp", "lgamma", "log", "log10", "log1p", "log2", "lround", "malloc", "memcmp", "memcpy",
    "memmove", "memset", "nanosleep", "ntohl", "ntohs", "pow", "rint", "round", "sin", "sinh", "sleep", "sqrt",
    "strcmp",
    "strlen", "strncmp", "tan", "tanh", "tgamma", "tolower", "toupper", "trunc", "usleep",
  ]
}

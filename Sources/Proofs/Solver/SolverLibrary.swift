#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The library of Z3, if there is one on this machine.
public enum SolverLibrary {
  private static let names = ["libz3.so.4", "libz3.so", "libz3.so.4.8", "libz3.dylib"]

  static var handle: UnsafeMutableRawPointer? { names.lazy.compactMap { dlopen($0, RTLD_NOW) }.first }

  /// `4.8.12`; nil where there is none.
  public static var version: String? {
    typealias GetVersion =
      @convention(c) (
        UnsafeMutablePointer<UInt32>, UnsafeMutablePointer<UInt32>, UnsafeMutablePointer<UInt32>,
        UnsafeMutablePointer<UInt32>
      ) -> Void
    guard let handle, let function = dlsym(handle, "Z3_get_version") else { return nil }
    var (major, minor, build, revision): (UInt32, UInt32, UInt32, UInt32) = (0, 0, 0, 0)
    unsafeBitCast(function, to: GetVersion.self)(&major, &minor, &build, &revision)
    return "\(major).\(minor).\(build)"
  }
}

#if canImport(Darwin)
  import MachO
#endif

package enum OwnExecutable {
  /// A path at which the executable can be read.
  package static var path: String {
    #if canImport(Darwin)
      var buffer = [CChar](repeating: 0, count: 4096)
      var size = UInt32(4096)
      _ = _NSGetExecutablePath(&buffer, &size)
      return String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    #else
      return "/proc/self/exe"
    #endif
  }

  /// The executable's symbols, or nil if they cannot be read. The file is mapped, because they are a small part of it.
  ///
  /// - Parameter areRelative: Whether addresses count from the start of the executable.
  package static func symbols(onlyVariables: Bool = false, areRelative: Bool = false) -> ExecutableSymbols? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }

    var status = stat()
    guard let headers, fstat(descriptor, &status) == 0 else { return nil }
    let size = Int(status.st_size)
    guard let start = mmap(nil, size, PROT_READ, MAP_PRIVATE, descriptor, 0), start != MAP_FAILED else { return nil }
    defer { munmap(start, size) }

    return ExecutableSymbols(
      UnsafeRawBufferPointer(start: start, count: size), headers: areRelative ? headers % UInt64(Pages.size) : headers,
      onlyVariables: onlyVariables)
  }

  /// The address of the executable's headers in memory: the program headers of ELF, or the header of Mach-O.
  private static var headers: UInt64? {
    #if canImport(Darwin)
      return _dyld_get_image_header(0).map { UInt64(UInt(bitPattern: $0)) }
    #else
      // Swift does not import this function. 3 is AT_PHDR.
      return loadedSymbol("getauxval").map { UInt64(unsafeBitCast($0, to: (@convention(c) (UInt) -> UInt).self)(3)) }
    #endif
  }
}

import DistCheckReporting
import Foundation

/// The installed Swift compiler, and the parts of distcheck that a specification is compiled against.
package struct Toolchain: Sendable {
  /// swiftc, as it is on PATH.
  package var compiler: URL
  /// Where `DistCheck.swiftmodule` is.
  var modules: URL
  var moduleMap: URL
  /// Paths, since each URL of so many files would cost a look at the disk.
  var objects: [String]
  /// What optimises the LLVM IR of a specification, after `CopyRemoval` has looked at it; nil where Swift does it all.
  package var optimizer: URL?
  /// Whether LLVM's linker is used. The default one takes longer than it takes to compile a small specification.
  var usesLLD = false

  package static let shared = Result { () throws(CommandError) in try Toolchain() }

  private init() throws(CommandError) {
    compiler = try Self.find("swiftc")
    let folder = try Self.libraryFolder()
    modules = folder.appending(path: "Modules")
    moduleMap = folder.appending(path: "CDistCheckEngine.build/module.modulemap")
    objects = Self.objects(in: folder)
    let module = modules.appending(path: "DistCheck.swiftmodule")
    guard !objects.isEmpty, FileManager.default.fileExists(atPath: module.path),
      FileManager.default.fileExists(atPath: moduleMap.path)
    else {
      throw CommandError(
        .internalFault,
        "\(folder.path): the library that specifications are compiled against is not here; "
          + "run distcheck from the folder it was built in, or set DISTCHECK_LIBRARY to that folder")
    }
    #if os(Linux)
      usesLLD = companion("ld.lld") != nil
      // Elsewhere clang need not be of one make with Swift.
      optimizer = companion("clang")
    #endif
  }

  /// The parts of distcheck that go into a program. How that is compiled is up to this executable, too.
  var files: [String] {
    let names = Self.libraryTargets.map { "\(modules.path)/\($0).swiftmodule" }
    return [Bundle.main.executablePath ?? ""] + names + objects
  }

  /// A program loads the runtime from the compiler's folder. The version is implied: a compiler reads only its own modules.
  var compilerIdentity: String { compiler.resolvingSymlinksInPath().path }

  /// The targets that `DistCheck` depends on, directly or not.
  private static let libraryTargets =
    [
      "", "Conformance", "Core", "Engine", "Graphs", "JSON", "Language", "Logs", "Messages", "Proofs", "Reporting",
      "Runtime",
      "Search", "Simulation", "StateSpace", "Symbolic", "Symmetry", "Temporal",
    ].map { "DistCheck\($0)" } + ["CDistCheckEngine"]

  /// The objects of the library: those that this executable was linked from, since a build folder may hold others, of
  /// source files that are gone.
  private static func objects(in folder: URL) -> [String] {
    let list = folder.appending(path: "distcheck.product/Objects.LinkFileList").path
    // With its folder, since a file keeps its name when it moves to another target.
    let linked = Set(
      String(decoding: FileManager.default.contents(atPath: list) ?? Data(), as: UTF8.self).utf8
        .split(separator: UInt8(ascii: "\n")).map { line in
          let folder = line[..<(line.lastIndex(of: UInt8(ascii: "/")) ?? line.startIndex)]
          let path = line[(folder.lastIndex(of: UInt8(ascii: "/")) ?? line.startIndex)...]
          return String(Substring(path.last == UInt8(ascii: "'") ? path.dropLast() : path))
        })
    return libraryTargets.flatMap { target in
      let build = "\(folder.path)/\(target).build"
      let names = (try? FileManager.default.contentsOfDirectory(atPath: build)) ?? []
      return names.filter { $0.hasSuffix(".o") && (linked.isEmpty || linked.contains("/\(target).build/\($0)")) }
        .sorted()
        .map { "\(build)/\($0)" }
    }
  }

  /// A tool on PATH.
  private static func find(_ name: String) throws(CommandError) -> URL {
    let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
    for folder in path.split(separator: ":") {
      let file = URL(fileURLWithPath: String(folder)).appending(path: name)
      if FileManager.default.isExecutableFile(atPath: file.path) { return file }
    }
    throw CommandError(.internalFault, "\(name) is not on PATH; specifications are compiled with the Swift toolchain")
  }

  /// The build folder that this executable lies in.
  private static func libraryFolder() throws(CommandError) -> URL {
    if let folder = ProcessInfo.processInfo.environment["DISTCHECK_LIBRARY"], !folder.isEmpty {
      return URL(fileURLWithPath: folder)
    }
    guard let executable = Bundle.main.executableURL else {
      throw CommandError(.internalFault, "the folder of the executable is not known; set DISTCHECK_LIBRARY")
    }
    return executable.resolvingSymlinksInPath().deletingLastPathComponent()
  }

  /// A tool that comes with the compiler; nil when it does not.
  package func companion(_ name: String) -> URL? {
    let file = compiler.resolvingSymlinksInPath().deletingLastPathComponent().appending(path: name)
    return FileManager.default.isExecutableFile(atPath: file.path) ? file : nil
  }
}

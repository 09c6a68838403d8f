import DistCheckReporting
import DistCheckSystem
import Foundation

/// The library that specifications are compiled against: its modules, its C headers and its code.
///
/// The code is the static library `DistCheckArchive`, a product that every build system has to build. But `swift run`
/// neither builds it nor updates an old one. So the object files of a build folder are preferred if their layout is
/// known.
package struct CompiledLibrary: Sendable {
  private let modules: URL
  private let headers: URL
  /// The library's object files, or none if the archive is used. They are stored as paths, because creating a URL for
  /// each file would access the disk.
  private let objects: [String]
  private let archive: String
  let sdk: SDK?

  /// The modules that a specification can import: `DistCheckSwift`, and those that it depends on, directly or not.
  static let moduleNames: [String] =
    [
      "", "Cluster", "Conformance", "Driving", "Explanations", "Flat", "Formulas", "Graphs", "JSON", "Kernel",
      "Language", "Logs", "Mappings", "Markov", "Messages", "Participants", "Prover", "Reductions", "Reporting",
      "Runtime", "Saturation", "Scenarios", "Search", "Simulation", "StateSpace", "Swift", "Symmetry", "System",
      "Tables", "Temporal",
    ].map { "DistCheck\($0)" } + ["CDistCheckEngine"]

  /// Finds the library in the folder that `DISTCHECK_LIBRARY` names, or else next to the executable.
  package init() throws(CommandError) {
    let named = ProcessInfo.processInfo.environment["DISTCHECK_LIBRARY"].flatMap { $0.isEmpty ? nil : $0 }
    guard let folder = named.map({ URL(fileURLWithPath: $0).absoluteURL }) ?? Installation.folder else {
      throw CommandError(.internalError, "cannot find the folder of the distcheck executable; set DISTCHECK_LIBRARY")
    }

    func first(of folders: [URL], with name: String) -> URL? { folders.first { Self.exists("\($0.path)/\(name)") } }
    let sources = Installation.checkout.appending(path: "Sources/Base/CEngine/include")
    objects = Self.objects(in: folder.path)
    archive = "\(folder.path)/libDistCheckArchive.a"
    guard let modules = first(of: [folder.appending(path: "Modules"), folder], with: "DistCheck.swiftmodule"),
      let headers = first(of: [folder.appending(path: "include"), sources], with: "module.modulemap"),
      !objects.isEmpty || Self.exists(archive)
    else {
      throw CommandError(
        .internalError,
        "\(folder.path): the library that specifications are compiled against is missing; "
          + "build it with swift build --product DistCheckArchive, or set DISTCHECK_LIBRARY to its folder")
    }
    self.modules = modules
    self.headers = headers
    sdk = try SDK.choose()
  }

  package var compilerFlags: [String] { ["-I", modules.path, "-I", headers.path] + systemFlags }

  /// The target and the SDK, which a run of the compiler needs even if it only links.
  var systemFlags: [String] { Platform.compilerFlags + (sdk?.flags ?? []) }

  /// The objects go directly to the linker. Passing them as compiler inputs would make linking nearly twice as slow.
  var linkerFlags: [String] { objects.isEmpty ? Platform.linkerFlags(wholeArchive: archive) : objects }

  var files: [String] { Self.moduleNames.flatMap(moduleFiles) + (objects.isEmpty ? [archive] : objects) }

  /// The version of the compiler that built the library, which is recorded near the start of a module.
  var compilerVersion: String? {
    let beginning = moduleFiles("DistCheck").first.flatMap {
      try? FileHandle(forReadingAtPath: $0)?.read(upToCount: 1 << 16)
    }
    return beginning.flatMap { Toolchain.version(in: String(decoding: $0, as: UTF8.self)) }
  }

  /// The files of a Swift module, which is either a single file or a folder with a file for each target triple.
  private func moduleFiles(_ target: String) -> [String] {
    let path = "\(modules.path)/\(target).swiftmodule"
    guard let names = try? FileManager.default.contentsOfDirectory(atPath: path) else { return [path] }
    return names.filter { $0.hasSuffix(".swiftmodule") }.sorted().map { "\(path)/\($0)" }
  }

  /// The object files of Swift Build, or of the package manager's native build system. Empty for any other folder.
  private static func objects(in folder: String) -> [String] {
    let whole = moduleNames.map { "\(folder)/\($0).o" }
    if whole.allSatisfy(exists) { return whole }

    // Use only the objects that the executable was linked from, because objects remain after their sources are deleted.
    // Compare their folders too, because a file keeps its name when it moves to another target.
    let list = FileManager.default.contents(atPath: "\(folder)/distcheck.product/Objects.LinkFileList") ?? Data()
    let linked = Set(
      String(decoding: list, as: UTF8.self).utf8.split(separator: UInt8(ascii: "\n")).map { line in
        let folder = line[..<(line.lastIndex(of: UInt8(ascii: "/")) ?? line.startIndex)]
        let path = line[(folder.lastIndex(of: UInt8(ascii: "/")) ?? line.startIndex)...]
        return String(Substring(path.last == UInt8(ascii: "'") ? path.dropLast() : path))
      })

    let objects = moduleNames.map { target in
      let names = (try? FileManager.default.contentsOfDirectory(atPath: "\(folder)/\(target).build")) ?? []
      return names.filter { $0.hasSuffix(".o") && (linked.isEmpty || linked.contains("/\(target).build/\($0)")) }
        .sorted().map { "\(folder)/\(target).build/\($0)" }
    }
    return objects.contains(where: \.isEmpty) ? [] : objects.flatMap { $0 }
  }

  private static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }
}

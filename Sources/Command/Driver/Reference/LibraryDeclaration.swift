import DistCheckReporting
import Foundation

package struct LibraryDeclaration: Codable, Sendable {
  /// The names of the enclosing types and of the declaration, without argument labels: `["Network", "send"]`.
  package let path: [String]
  package let isType: Bool
  package let signature: String
  package let comment: [String]
}

extension LibraryDeclaration {
  private struct CacheFile: Codable {
    let key: String
    let declarations: [LibraryDeclaration]
  }

  /// The modules whose declarations `import DistCheck` provides.
  private static let exportedModules: [String] = ["DistCheck", "DistCheckLanguage", "DistCheckMappings"]
  /// The modules that declare the types behind type aliases such as `Fairness`.
  private static let aliasedModules: [String] = ["DistCheckKernel", "DistCheckLogs", "DistCheckMessages"]

  /// All declarations. The compiler takes seconds to extract them from the compiled library, so they are cached.
  package static func all() async throws -> [LibraryDeclaration] {
    let toolchain = try Toolchain.shared.get()
    let cache = try SpecificationCache.shared.get()
    let commentFiles = toolchain.files.filter { $0.hasSuffix(".swiftmodule") }.map {
      "\($0.dropLast("module".count))doc"
    }
    let key = CacheMemo(about: toolchain.files + commentFiles, in: cache.folder).key

    // Earlier releases may share the cache. They accept files with this prefix, but refuse a folder with unknown files.
    let file = cache.folder.appending(path: "\(CacheMemo.fileName)-declarations")
    if let cached = try? JSONDecoder().decode(CacheFile.self, from: Data(contentsOf: file)), cached.key == key {
      return cached.declarations
    }

    let exported = try await extract(exportedModules, toolchain, cache)
    let types = Set(exported.filter { $0.isType && $0.path.count == 1 }.map { $0.path[0] })
    let aliases = Set(exported.filter { $0.signature.hasPrefix("typealias ") }.map(\.path))
    let aliasedMembers = try await extract(aliasedModules, toolchain, cache).filter {
      $0.path.count > 1 && aliases.contains([$0.path[0]])
    }
    let declarations = (exported + aliasedMembers).filter { $0.path.count == 1 || types.contains($0.path[0]) }

    // A partly written file is not valid JSON, so a concurrent reader ignores it.
    try? JSONEncoder().encode(CacheFile(key: key, declarations: declarations)).write(to: file)
    return declarations
  }

  private static func extract(
    _ modules: [String], _ toolchain: Toolchain, _ cache: SpecificationCache
  ) async throws -> [LibraryDeclaration] {
    let folder = try PrivateFolder.make()
    var flags = toolchain.library.compilerFlags
    flags += ["-skip-synthesized-members", "-output-dir", folder.path]
    if let moduleCache = cache.moduleCache { flags += ["-module-cache-path", moduleCache.path] }

    let swift = toolchain.companion("swift")?.path ?? "swift"
    for module in modules {
      let arguments = ["symbolgraph-extract", "-module-name", module] + flags
      let result = try await ChildProcess(swift, arguments, role: .disposable).run()
      if result.isSuccess { continue }

      let reason = result.errors.split(separator: "\n").first.map(String.init) ?? result.ending
      let mismatch = await toolchain.mismatch
      throw CommandError(.internalError, mismatch ?? "swift symbolgraph-extract failed: \(reason)")
    }

    return try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: nil).flatMap { file in
      try JSONDecoder().decode(SymbolGraph.self, from: Data(contentsOf: file)).symbols.map { LibraryDeclaration($0) }
    }
  }
}

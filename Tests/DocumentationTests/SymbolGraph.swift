import Foundation
import TestSupport
import Testing

/// What the compiler knows of the public declarations of modules.
struct SymbolGraph: Decodable {
  struct Symbol: Decodable {
    struct Identifier: Decodable { var precise: String }
    struct Kind: Decodable { var identifier: String }
    struct Fragment: Decodable { var spelling: String }
    struct Names: Decodable { var subHeading: [Fragment]? }
    struct Comment: Decodable {
      struct Line: Decodable { var text: String }
      var lines: [Line]
    }
    struct Location: Decodable {
      struct Position: Decodable { var line: Int }
      var uri: String
      var position: Position
    }

    var identifier: Identifier
    var kind: Kind
    var pathComponents: [String]
    var names: Names
    var docComment: Comment?
    var location: Location?
  }

  var symbols: [Symbol]

  /// The declarations of these modules, also those with which they extend other modules' types.
  static func extracted(_ modules: String...) async throws -> SymbolGraph {
    let path = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").map(String.init)
    let tools = path.map { URL(fileURLWithPath: $0).appending(path: "swiftc").resolvingSymlinksInPath() }
      .map { $0.deletingLastPathComponent().appending(path: "swift-symbolgraph-extract") }
      .filter { FileManager.default.isExecutableFile(atPath: $0.path) }
    let tool = try #require(tools.first, "swift-symbolgraph-extract is not beside swiftc")
    let build = Executable.url.deletingLastPathComponent().path
    let headers = ["-I", Package.root.appending(path: "Sources/CEngine/include").path]
    let workspace = try Workspace()
    for module in modules {
      let arguments = [
        "-module-name", module, "-target", target, "-I", "\(build)/Modules", "-minimum-access-level", "public",
        "-skip-synthesized-members", "-output-dir", workspace.folder.path,
      ]
      let outcome = try await Outcome.of(tool, arguments + headers, in: workspace.folder)
      try #require(outcome.code == 0, "\(module): \(outcome.errors)")
    }
    let symbols = try workspace.names().flatMap { name in
      try JSONDecoder().decode(SymbolGraph.self, from: Data(workspace.contents(of: name).utf8)).symbols
    }
    // A module may repeat the declarations that it re-exports.
    var seen: Set<String> = []
    return SymbolGraph(symbols: symbols.filter { seen.insert($0.identifier.precise).inserted })
  }

  private static var target: String {
    #if os(macOS)
      "arm64-apple-macosx15.0"
    #elseif arch(arm64)
      "aarch64-unknown-linux-gnu"
    #else
      "x86_64-unknown-linux-gnu"
    #endif
  }
}

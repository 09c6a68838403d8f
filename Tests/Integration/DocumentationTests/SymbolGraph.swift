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
    let headers = ["-I", Package.root.appending(path: "Sources/Base/CEngine/include").path]
    let workspace = try Workspace()
    for module in modules {
      let arguments = [
        "-module-name", module, "-I", Executable.modules.path, "-minimum-access-level", "public",
        "-skip-synthesized-members", "-output-dir", workspace.folder.path,
      ]
      let outcome = try await Outcome.of(
        URL(filePath: "/bin/sh"), ["-c", command, "sh"] + arguments + headers, in: workspace.folder)
      try #require(outcome.code == 0, "\(module): \(outcome.errors)")
    }
    let symbols = try workspace.names().flatMap { name in
      try JSONDecoder().decode(SymbolGraph.self, from: Data(workspace.contents(of: name).utf8)).symbols
    }
    // A module may repeat the declarations that it re-exports.
    var seen: Set<String> = []
    return SymbolGraph(symbols: symbols.filter { seen.insert($0.identifier.precise).inserted })
  }

  #if os(macOS)
    private static let command =
      #"xcrun swift-symbolgraph-extract -sdk "$(xcrun --show-sdk-path)" -target $(uname -m)-apple-macosx26.0 "$@""#
  #else
    private static let command = #"swift symbolgraph-extract -target $(uname -m)-unknown-linux-gnu "$@""#
  #endif
}

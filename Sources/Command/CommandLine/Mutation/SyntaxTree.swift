import DistCheckDriver
import DistCheckReporting
import Foundation

/// A source file as the compiler understands it: declarations, statements and expressions, each with its source range and type.
struct SyntaxTree {
  let file: SourceFile
  let text: [UInt8]
  let root: JSON

  /// The trees of the files that can have mutants: the main file first, and its continuations if any of them declares
  /// actions.
  static func all(of builds: Builds) async throws -> [SyntaxTree] {
    var trees: [SyntaxTree] = []
    for part in builds.file.parts where trees.isEmpty || builds.file.continuesActions {
      trees.append(try await SyntaxTree(of: part, builds))
    }
    return trees
  }

  private init(of file: SourceFile, _ builds: Builds) async throws {
    self.file = file
    text = Array(file.source.utf8)
    let output = try PrivateFolder.make().appending(path: "syntax.json")
    let result = try await builds.examine(
      builds.file, ["-dump-ast", "-dump-ast-format", "json", "-o", output.path], primary: file)
    guard result.isSuccess, let data = FileManager.default.contents(atPath: output.path),
      let json = JSON(parsing: String(decoding: data, as: UTF8.self))
    else {
      throw CommandError(
        .internalError, "\(file.path): the compiler could not produce its syntax tree: \(result.errors.prefix(200))")
    }
    root = json
  }

  /// The source range of a node, or nil if the node is not in the source or its end is unknown.
  func range(_ node: JSON) -> Range<Int>? {
    guard let start = node["range"]["start"].integer, let last = node["range"]["end"].integer, start <= last,
      text.indices.contains(last)
    else { return nil }
    // The compiler reports where the last token begins, not where it ends.
    if ")]}!".utf8.contains(text[last]) { return start..<last + 1 }
    let length = text[last...].prefix { isWordByte($0) }.count
    return length == 0 ? nil : start..<last + length
  }

  private func isWordByte(_ byte: UInt8) -> Bool {
    byte >= 0x80 || byte == UInt8(ascii: "_") || byte == UInt8(ascii: "$")
      || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
      || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
  }

  func words(_ range: Range<Int>) -> String { String(decoding: text[range], as: UTF8.self) }
}

// A node of the tree.
extension JSON {
  var kind: String { self["_kind"].string ?? "" }
  var isImplicit: Bool { self["implicit"].boolean ?? false }

  /// The children of the node, without those that the compiler lists a second time.
  var parts: [JSON] {
    members.flatMap { member -> [JSON] in
      switch member.value {
      case .object where !["range", "decl", "processed_init"].contains(member.key): [member.value]
      case .array(let values): values
      default: []
      }
    }
  }

  /// The expression as it was written, without the implicit nodes that the compiler wrapped around it.
  var written: JSON {
    var node = self
    while node.isImplicit, let inner = ["sub_expr", "single_expr_body"].map({ node[$0] }).first(where: { !$0.isNull }) {
      node = inner
    }
    return node
  }

  var declarationName: String? { self["decl"]["base_name"].string }

  var arguments: [JSON] { self["args"]["args"].array.map { $0["expr"].written } }
}

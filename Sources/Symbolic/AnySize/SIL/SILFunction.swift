import DistCheckSystem

/// How a function receives its parameters and returns its results.
struct Convention {
  var generics: [String] = []
  /// Whether each parameter is a value that is passed by its address.
  var parameters: [Bool] = []
  /// Whether each result is a value that is passed by its address.
  var results: [Bool] = []
  /// The number of addresses that precede the parameters. They are for indirect results and for an indirect error.
  var leading: Int = 0
  /// The type of the only result, such as `Bool`. Nil if there are several, or none.
  var resultType: Substring?

  init(_ type: Substring) throws {
    let words = type.pieces(" ")
    guard let arrow = words.firstIndex(of: "->"), arrow > 0, let list = words[arrow - 1].group("(") else {
      throw Refusal.unknown(type)
    }
    generics = words[..<arrow].prefix { $0 != "@substituted" }.flatMap(\.genericParameters)
    parameters = list.inside.pieces().map { $0.hasPrefix("@in ") || $0.hasPrefix("@in_guaranteed ") }
    let rest = type[words[arrow].endIndex...].dropFirst()
    let all = rest.hasPrefix("(") ? rest.group("(")?.inside.pieces() ?? [] : [rest]
    results = all.filter { !$0.hasPrefix("@error") }.map { $0.hasPrefix("@out ") }
    resultType = results.count == 1 ? all.first?.before(" {") : nil
    leading = all.count { $0.hasPrefix("@out ") || $0.hasPrefix("@error_indirect ") }
  }
}

/// A line of SIL, whose parts are parsed on demand.
final class SILInstruction {
  let results: [Int]
  let name: String
  /// The text after the name, without the location.
  let text: Substring
  let place: Place?

  lazy var operands: [Int] = text.before(" : $").numbers(after: "%")
  lazy var convention: Result<Convention, any Error> = Result { try Convention(text.after(" : $")) }
  lazy var substitutions: [Substring] = text.before(" : $").group("<")?.inside.pieces() ?? []
  lazy var targets: [Int] =
    name == "br"
    ? text.numbers(after: "bb")
    : text.pieces().compactMap { piece in
      piece.pieces(" ").last.flatMap { $0.hasPrefix("bb") ? Int($0.dropFirst(2).before("(")) : nil }
    }

  init(_ line: Substring) {
    let assignment = line.hasPrefix("%") || line.hasPrefix("(") ? line.cut(at: " = ") : nil
    let rest = assignment?.after ?? line
    results = assignment?.before.numbers(after: "%") ?? []
    name = String(rest.before(" "))
    text = name == "string_literal" ? rest.after("\"") : rest.after(" ").before(", loc ").before(", scope ")
    place = rest.after(", loc ").after("\"").cut(at: "\":").flatMap { file, rest in
      Int(rest.before(":")).flatMap { $0 > 0 ? (String(file), $0) : nil }
    }
  }

  var callsNeverFunction: Bool { name == "apply" && (try? convention.get())?.resultType == "Never" }

  var string: String {
    var rest = text.unicodeScalars
    var result = "".unicodeScalars
    let escapes: [Unicode.Scalar: Unicode.Scalar] = ["n": "\n", "t": "\t", "r": "\r", "0": "\0"]
    while let next = rest.popFirst(), next != "\"" {
      result.append(next == "\\" ? rest.popFirst().map { escapes[$0] ?? $0 } ?? next : next)
    }
    return String(result)
  }
}

/// The body of a function, with its dominator tree.
final class SILFunction {
  struct Block {
    var parameters: [Int]
    var instructions: [SILInstruction] = []
    /// The blocks that this block dominates immediately, in reverse postorder.
    var children: [Int] = []
    var isLoopHeader: Bool = false
  }

  let convention: Convention
  private(set) var blocks: [Block] = []

  init(_ lines: ArraySlice<Substring>) throws {
    convention = try Convention(lines.first!.after(" : $"))
    // A thunk can have a location in the library.
    let isThunk = lines.first!.before("@").includes("thunk]")
    for line in lines.dropFirst() {
      let text = line.drop { $0 == " " }
      if line.hasPrefix("bb\(blocks.count)") {
        blocks.append(Block(parameters: line.before("//").numbers(after: "%")))
      } else if !text.hasPrefix("//") {
        guard !blocks.isEmpty else { throw Refusal.unknown(line) }
        blocks[blocks.count - 1].instructions.append(SILInstruction(isThunk ? text.before(", loc ") : text))
      }
    }

    let successors = blocks.map { $0.instructions.last?.targets ?? [] }
    guard !blocks.isEmpty, successors.joined().allSatisfy(blocks.indices.contains) else {
      throw Refusal.unknown(lines.first!)
    }

    var order: [Int] = []
    var seen: Set<Int> = []
    func visit(_ block: Int) {
      guard seen.insert(block).inserted else { return }
      successors[block].forEach(visit)
      order.append(block)
    }
    visit(0)

    // Swift has no goto, so one pass in reverse postorder finds all dominators.
    var dominators: [Int: [Int]] = [0: []]
    for block in order.reversed() {
      if let parent = dominators[block]!.last { blocks[parent].children.append(block) }
      let chain = dominators[block]! + [block]
      for next in successors[block] {
        if chain.contains(next) {
          blocks[next].isLoopHeader = true
        } else {
          dominators[next] = (dominators[next] ?? chain).filter(chain.contains)
        }
      }
    }
  }
}

import DistCheckKernel
import DistCheckSystem

/// One function of `CompiledCode`. Values are the numbers that SIL gives them.
final class CodeFunction: Hashable {
  let symbol: Substring
  /// The name for people, such as `closure #2 in Raft.actions.getter`.
  let name: Substring
  /// Nil if the compiler has generated the function.
  let location: SourceLocation?
  let text: Substring
  let isImported: Bool
  unowned let code: CompiledCode
  private let attributes: Substring

  init(_ text: Substring, comment: Substring, isImported: Bool, in code: CompiledCode) {
    self.text = text
    self.isImported = isImported
    self.code = code
    attributes = text.before(" @")
    symbol = text.after(" @").before(" ")
    name = comment.before(", loc ").before(", scope ")
    location = SourceLocation(after: comment)
  }

  static func == (left: CodeFunction, right: CodeFunction) -> Bool { left === right }
  func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }

  /// SIL also has copies of the libraries' functions, and the code that distcheck generates for a file.
  func isOwn(inModule mark: String) -> Bool {
    let isWritten = symbol.includes(mark) || !symbol.begins(with: "$s") && !attributes.includes("public_external")
    return isWritten && !name.begins(with: "specialized ") && !attributes.includes("[reabstraction_thunk]")
      && location?.file != GeneratedSource.mainName
  }

  /// Whether the function computes the first value of a global or a static variable.
  var initializesGlobal: Bool { attributes.includes("[global_init_once_fn]") }

  /// The user's functions that this one names, or may call through a protocol or a class.
  private(set) lazy var references: [CodeFunction] = {
    func texts(after mark: String) -> some Sequence<Substring> {
      sequence(first: text.after("\n")) { $0.cut(at: mark)?.after }.dropFirst()
    }
    let named = texts(after: " @$s").compactMap { code.function("$s" + $0.before(" ").before(",")) }
    let silently = texts(after: "function_ref @").filter { !$0.begins(with: "$") }.compactMap {
      code.function($0.before(" "))
    }
    let dispatched = texts(after: "_method ").flatMap { code.implementations(of: $0.after(", #").before(" : ")) }
    return (named + silently + dispatched).withoutRepetitions
  }()

  /// The types with method tables whose names occur in the function.
  private(set) lazy var mentionedTypes: Set<Substring> = code.typesWithTables.filter(text.mentions)

  /// The names of the functions that this one calls, which is much less to read than its instructions.
  private(set) lazy var calleeNames: [Substring] =
    sequence(first: text) { $0.cut(at: "// function_ref ")?.after }.dropFirst().map { $0.before("\n") }

  // MARK: Instructions

  struct Block {
    var parameters: [Int]
    var instructions: [CodeInstruction] = []
  }

  private(set) lazy var blocks: [Block] = {
    var blocks: [Block] = []
    var comment: Substring = ""
    for line in text.lines.dropFirst() {
      if line.begins(with: "bb") {
        blocks.append(Block(parameters: line.before("//").numbers(after: "%")))
      } else if line.begins(with: "  //") {
        comment = line.after("function_ref ")
      } else if line.begins(with: "  "), !blocks.isEmpty, !line.begins(with: "  debug_") {
        blocks[blocks.count - 1].instructions.append(
          CodeInstruction(line.after("  "), comment: comment, block: blocks.count - 1, in: self))
      }
    }
    return blocks
  }()

  private(set) lazy var instructions: [CodeInstruction] = blocks.flatMap(\.instructions)
  var parameters: [Int] { blocks.first?.parameters ?? [] }
  private(set) lazy var calls: [CodeInstruction] = instructions.filter(\.isCall)

  /// The declarations of the parameters, such as `%2 : @closureCapture $*State`.
  private lazy var parameterTexts: [Substring] = text.after("\nbb0").before("\n").group("(")?.inside.pieces() ?? []

  func parameter(_ value: Int, has mark: String) -> Bool {
    parameters.firstIndex(of: value).map { $0 < parameterTexts.count && parameterTexts[$0].includes(mark) } ?? false
  }

  private lazy var flows: (definitions: [Int: CodeInstruction], users: [Int: [CodeInstruction]]) = {
    var definitions: [Int: CodeInstruction] = [:]
    var users: [Int: [CodeInstruction]] = [:]
    for instruction in instructions {
      for value in instruction.results { definitions[value] = instruction }
      for value in instruction.operands { users[value, default: []].append(instruction) }
    }
    return (definitions, users)
  }()

  /// Nil for a parameter of a block.
  func definition(of value: Int) -> CodeInstruction? { flows.definitions[value] }
  func users(of value: Int) -> [CodeInstruction] { flows.users[value] ?? [] }

  // MARK: Control flow

  /// The blocks that run or not, depending on how the branch at the end of a block goes. A path that traps does not count
  /// as an alternative.
  func blocks(controlledBy branch: Int) -> [Int] {
    func reached(avoiding avoided: Int?) -> [Int] {
      var found: [Int] = []
      var seen: Set<Int> = []
      func visit(_ block: Int) {
        for next in blocks[block].instructions.last?.successors ?? []
        where next != avoided && seen.insert(next).inserted {
          found.append(next)
        }
      }
      visit(branch)
      var next = 0
      while next < found.count {
        visit(found[next])
        next += 1
      }
      return found
    }
    func leaves(_ block: Int) -> Bool { blocks[block].instructions.last?.leavesFunction ?? false }

    let all = reached(avoiding: nil)
    let join = all.first { $0 != branch && !reached(avoiding: $0).contains(where: leaves) }
    return all.contains(where: leaves) ? reached(avoiding: join) : all
  }
}

extension SourceLocation {
  /// The location in a line of SIL, without the folders of its file.
  init?(after line: Substring) {
    guard let (path, rest) = line.after(", loc ").after("\"").cut(at: "\":"), let number = Int(rest.before(":")),
      number > 0
    else { return nil }
    self.init(file: String(path.split(separator: "/").last ?? path), line: number)
  }
}

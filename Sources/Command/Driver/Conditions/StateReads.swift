/// Finds the parts of the state that an expression in a guard names, such as `s.nodes[n].term`.
///
/// It follows the guard's local names and the functions that it calls. It knows no types, so a path can go on beyond the
/// stored fields, as in `s.queue.first`. `WatchedCondition` uses as much of it as the state has.
struct StateReads {
  typealias Words = ArraySlice<SourceWord>

  enum Step: Hashable {
    case member(String)
    /// A subscript, with an expression for its key.
    case key(String)
    /// A subscript whose key is not known.
    case anyKey
    /// The locals of the process that takes the step.
    case process
    /// Begins a path that only a called function names.
    case guess
  }

  struct Path: Hashable {
    var steps: [Step] = []

    var keys: [String] { steps.compactMap { if case .key(let key) = $0 { key } else { nil } } }

    func description(keys: [String]) -> String {
      steps.map { step in
        switch step {
        case .member(let name): name
        case .key(let key): "#\(keys.firstIndex(of: key) ?? 0)"
        case .anyKey: "*"
        case .process: "@"
        case .guess: "?"
        }
      }.joined(separator: ".")
    }
  }

  /// The functions and computed properties of all sources.
  struct Helpers {
    /// By name. `states` are the names that stand for the state in the body.
    fileprivate var all: [String: [(states: [String], body: Words)]] = [:]
    /// The fields to which subscripts pass on their key, as `replicas` in `subscript(i: Int) -> Replica { replicas[i] }`.
    fileprivate var subscripted: Set<String> = []

    init(in sources: [String]) {
      for words in sources.map({ SourceWord.all(in: $0, SourceTokens($0)) }) {
        for index in words.indices where words[index].text == "subscript" {
          let declaration = words[(index + 1)...].statement
          let key = declaration.group.prefix { $0.text != ":" }.last?.text
          let body = Array(declaration.afterGroup.drop { $0.text != "{" }.map(\.text).filter { $0 != "get" })
          let start = body.drop { ["{", "return", "self", "."].contains($0) }.prefix(4)
          subscripted.insert(start.dropFirst() == ["[", key ?? "", "]"] ? start[start.startIndex] : "")
        }
        for index in words.indices.dropLast() where ["func", "var"].contains(words[index].text) {
          let declaration = words[index...].statement
          guard let brace = declaration.outsideBrackets.first(where: { ["{", "="].contains(words[$0].text) }),
            words[brace].text == "{", !["actions", "properties", "models"].contains(words[index + 1].text)
          else { continue }
          let parameters = words[index..<brace].drop { $0.text != "(" }.group.dropFirst().dropLast().items
          let states = parameters.filter { $0.last?.text == "State" }.compactMap { parameter in
            parameter.prefix { $0.text != ":" }.last?.text
          }
          all[words[index + 1].text, default: []].append((states + ["self"], words[brace...].group))
        }
      }
    }
  }

  private enum Meaning {
    /// The name stands for this part, so its members are parts too.
    case part(Path)
    case computed(from: [Path])
  }

  private let code: SourceCode
  private let helpers: Helpers
  private var names: [String: Meaning] = [:]
  private var variables: Set<String> = []

  /// - Parameter parameters: The names of the closure's parameters, of which the first is the state.
  init(parameters: [String], isOfRole: Bool, _ code: SourceCode, _ helpers: Helpers) {
    self.code = code
    self.helpers = helpers
    let parameters = parameters.isEmpty ? ["$0", "$1"] : parameters
    for name in parameters { names[name] = .computed(from: []) }
    names[parameters[0]] = .part(Path())
    if isOfRole, parameters.count > 1 { names[parameters[1]] = .part(Path(steps: [.process])) }
    names["_"] = nil
  }

  // MARK: Local names

  /// Takes note of the names that a declaration, a clause of a condition, or the head of a loop introduces.
  mutating func bind(_ clause: Words, isVariable: Bool = false) {
    let equals = code.operators(in: clause).first { $0.text == "=" }?.index
    guard let index = equals ?? clause.outsideBrackets.first(where: { clause[$0].text == "in" }) else { return }
    let pattern = clause[..<index].drop { ["let", "var"].contains($0.text) }
    let value = clause[(index + 1)...]
    if isVariable {
      let guesses =
        [Path(steps: [.guess])] + paths(in: value).map { Path(steps: [.guess] + $0.steps.drop { $0 == .guess }) }
      guard let name = pattern.first?.text else { return }
      define(name, as: .computed(from: guesses))
      variables.insert(name)
    } else if equals != nil, pattern.count == 1, let name = pattern.last?.text, let (root, rest) = Self.name(at: value),
      case .part(let start)? = names[root], case let (path, end) = chain(from: start, rest, isNested: false),
      end.isEmpty, !value.contains(where: { helpers.all[$0.text] != nil })
    {
      define(name, as: .part(path))
    } else {
      bind(pattern: pattern, to: value)
    }
  }

  mutating func bind(pattern: Words, to value: Words) {
    let read = paths(in: value)
    let untyped = pattern[..<(pattern.outsideBrackets.first { pattern[$0].text == ":" } ?? pattern.endIndex)]
    for index in untyped.indices where untyped[index].isName && !untyped.isMember(index) {
      let isLabel = untyped[(index + 1)...].first?.text == ":"
      if !isLabel, !["let", "var", "case", "_"].contains(untyped[index].text) {
        define(untyped[index].text, as: .computed(from: read))
      }
    }
  }

  /// Keys are computed at the condition, so a remembered key must not use a name that may mean something else by then.
  private mutating func define(_ name: String, as meaning: Meaning) {
    names[name] = meaning
    let unstable = variables.union([name])
    func stable(_ path: Path) -> Path {
      Path(
        steps: path.steps.map { step in
          guard case .key(let key) = step else { return step }
          return SourceTokens(key).tokens.contains { unstable.contains($0.text) } ? .anyKey : step
        })
    }
    names = names.mapValues { meaning in
      switch meaning {
      case .part(let path): .part(stable(path))
      case .computed(let paths): .computed(from: paths.map(stable))
      }
    }
  }

  // MARK: Paths

  /// - Parameter isNested: Whether the words may use names that are not in scope where the keys are computed.
  func paths(in words: Words, isNested: Bool = false) -> [Path] {
    let own = ownPaths(in: words, isNested: isNested)
    let passesState = own.contains { path in
      if case .member(let name)? = path.steps.first { helpers.all[name] != nil } else { path.steps.isEmpty }
    }
    let guesses = passesState ? [Path()] + pathsOfHelpers(in: words) : []
    return (own.filter { !$0.steps.isEmpty } + guesses.map { Path(steps: [.guess] + $0.steps) }).withoutRepetitions
  }

  private func ownPaths(in words: Words, isNested: Bool) -> [Path] {
    var found: [Path] = []
    var closureEnd = words.startIndex
    for index in words.indices where !words.isMember(index) {
      if words[index].text == "{" { closureEnd = max(closureEnd, index + words[index].span) }
      guard let (name, rest) = Self.name(at: words[index...]), index >= closureEnd || name.first != "$" else {
        continue
      }
      switch names[name] {
      case .part(let start)?: found.append(chain(from: start, rest, isNested: isNested || index < closureEnd).path)
      case .computed(let paths)?: found += paths
      case nil: break
      }
    }
    return found
  }

  /// In a helper, any name may be a field of the state.
  private func pathsOfHelpers(in words: Words) -> [Path] {
    var found: [Path] = []
    var seen: Set<String> = []
    var pending: [String] = words.map(\.text)
    while let name = pending.popLast() {
      guard seen.insert(name).inserted else { continue }
      for (states, body) in helpers.all[name] ?? [] {
        pending += body.map(\.text)
        for index in body.indices where body[index].isName && !body.isMember(index) {
          let start = Path(steps: states.contains(body[index].text) ? [] : [.member(body[index].text)])
          found.append(chain(from: start, body[(index + 1)...], isNested: nil).path)
        }
      }
    }
    return found
  }

  private static func name(at words: Words) -> (name: String, rest: Words)? {
    guard let first = words.first else { return nil }
    if first.text == "$", let digit = words.dropFirst().first { return ("$" + digit.text, words.dropFirst(2)) }
    return first.isName ? (first.text, words.dropFirst()) : nil
  }

  /// Follows members and subscripts. `isNested` is nil where no key can be computed.
  private func chain(from start: Path, _ words: Words, isNested: Bool?) -> (path: Path, rest: Words) {
    var path = start
    var rest = words
    while true {
      let next = ["?", "!"].contains(rest.first?.text) ? rest.dropFirst() : rest
      if next.first?.text == ".", let member = next.dropFirst().first, member.isName {
        path.steps.append(.member(member.text))
        rest = next.dropFirst(2)
      } else if next.first?.text == "[", next.first?.startsLine == false {
        if path.steps.isEmpty {
          guard helpers.subscripted.count == 1, let field = helpers.subscripted.first, !field.isEmpty else {
            return (path, rest)
          }
          path.steps = [.member(field)]
        }
        let items = next.group.dropFirst().dropLast().parts(separatedBy: ",")
        path.steps.append(isNested.flatMap { isNested in items.first.map { key($0, isNested: isNested) } } ?? .anyKey)
        rest = next.afterGroup
      } else {
        return (path, rest)
      }
    }
  }

  private func key(_ argument: Words, isNested: Bool) -> Step {
    let words = argument.dropFirst().first?.text == ":" ? argument.dropFirst(2) : argument
    if words.count == 2, words.first?.text == ".", let name = words.last { return .key("\"\(name.text)\"") }
    // The copy of the key must fit into a line, and compile without the type that the subscript gives it.
    let isPlain = words.indices.allSatisfy { index in
      let text = words[index].text
      if text == "." { return index > words.startIndex && (words[index - 1].isName || words[index - 1].endsOperand) }
      let isUnknown = text == "$" || words[index].isName && !words.isMember(index) && names[text] == nil
      return text != "{" && !(isNested && isUnknown)
    }
    guard isPlain, !words.isEmpty, case let text = code.verbatim(words), !text.contains(where: \.isNewline) else {
      return .anyKey
    }
    return .key(text)
  }
}

extension SourceWord {
  fileprivate var endsOperand: Bool { [")", "]", "!"].contains(text) || text.first?.isNumber == true }
}

extension ArraySlice<SourceWord> {
  /// Whether a word follows a single dot.
  fileprivate func isMember(_ index: Int) -> Bool {
    index > startIndex && self[index - 1].text == "." && (index - 1 == startIndex || self[index - 2].text != ".")
  }
}

extension Programs.Sort {
  var type: String {
    switch self {
    case .bounded: "Small"
    case .flag: "Bool"
    case .hue: "Hue"
    case .optional: "Small?"
    case .integer, .parity: "Int"
    case .counter: "Counter"
    case .optionalCounter: "Counter?"
    }
  }

  /// A Swift expression that converts a number to a value of this type.
  func value(_ number: String) -> String {
    switch self {
    case .bounded: "Small(\(number))"
    case .flag: "isOdd(\(number))"
    case .hue: "Hue(ordinal: \(number))"
    case .optional: "maybe(\(number))"
    case .integer, .parity: number
    case .counter: "Counter()"
    case .optionalCounter: "nil"
    }
  }

  /// A Swift expression that reads a variable of this type as a number or a counter.
  func reading(_ variable: String) -> String {
    switch self {
    case .bounded: "\(variable).value"
    case .flag: "bit(\(variable))"
    case .hue: "\(variable).ordinal"
    case .optional: "number(\(variable))"
    case .integer, .counter: variable
    case .parity: "bit(isOdd(\(variable)))"
    case .optionalCounter: "orLeast(\(variable))"
    }
  }
}

extension Programs.Jobs {
  var adding: String { self == .set || self == .bag ? "insert" : self == .queue ? "enqueue" : "append" }
}

extension Programs {
  /// Writes terms, conditions and effects as Swift.
  struct Code {
    /// The declarations that all specifications in a file share.
    static let preamble = """
      import DistCheck

      typealias Small = Bounded<0, 2>
      enum Hue: Enumeration { case red, green, blue }
      enum Note: NetworkMessage { case m0, m1(Small), m2(Small, Bool), m3(Small, Bool, Counter); var link: Int { 0 } }
      func sum(_ a: Int, _ b: Int) -> Int { (a + b) % 3 }
      func same(_ a: Int, _ b: Int) -> Bool { a == b }
      func less(_ a: Int, _ b: Int) -> Bool { a < b }
      func few(_ a: Int) -> Int { a < 2 ? a : 2 }
      func bit(_ a: Bool) -> Int { a ? 1 : 0 }
      func isOdd(_ a: Int) -> Bool { a % 2 == 1 }
      func maybe(_ a: Int) -> Small? { a == 0 ? nil : Small(a) }
      func number(_ a: Small?) -> Int { a?.value ?? 0 }
      func orLeast(_ a: Counter?) -> Counter { a ?? Counter() }
      func turn(_ a: inout Small) { a = Small(sum(a.value, 1)) }
      func upTo<I>(_ all: Subset<I>, _ a: Int) -> Subset<I> {
        var set = all
        for i in all where i.ordinal > a { set.remove(i) }
        return set
      }
      func content(_ m: Note) -> Int {
        switch m {
        case .m0: 2
        case .m1(let a), .m2(let a, _), .m3(let a, _, _): a.value
        }
      }

      """

    let design: Design
    var role: Int?
    var arguments: [String] = []
    var state = "s"

    func with(_ arguments: String...) -> Code { Code(design: design, role: role, arguments: arguments) }

    func name(of local: Int) -> String { design.roles[role!].local(local).name }

    private func sort(_ cell: Cell) -> Sort { design.sort(of: cell, role: role) }

    private func variable(_ cell: Cell) -> String {
      switch cell {
      case .shared(let index): "\(state).\(design.shared[index].name)"
      case .local(let index): "me.\(name(of: index))"
      case .cachedVersion(let key?): "me.cache.version(of: \(key == 1))"
      case .cachedVersion(nil): "me.cache.revision"
      case .argument(let index): arguments[index]
      case .entry(let key): "s.map[\(design.mapKey.value(text(key)))]"
      }
    }

    func text(_ cell: Cell) -> String { sort(cell).reading(variable(cell)) }

    func text(_ term: Term) -> String {
      switch term {
      case .constant(let value): "\(value)"
      case .cell(let cell): text(cell)
      case .sum(let a, let b): "sum(\(text(a)), \(text(b)))"
      case .ordinal: "me.id.ordinal"
      case .current: "me.cursor.value.value"
      case .stored(let key): "number(s.\(design.services.last!.name)[\(key == 1)])"
      case .cached(let key?): "number(me.cache[\(key == 1)])"
      case .cached(nil): "me.cache.count"
      case .votes(3): "few(me.votes.count)"
      case .votes(let limit): "few(me.votes.count(where: { v in less(v.value, \(limit)) }))"
      case .traffic(let service): "few(s.\(design.services[service].path).count)"
      case .spread: "s.near.spread"
      case .census(let role, let question, let usesSets): census(design.roles[role], question, usesSets: usesSets)
      }
    }

    private func census(_ role: Role, _ question: Question, usesSets: Bool) -> String {
      let process = role.family == .single ? "s.\(role.name).process" : "s.\(role.name)[i]"
      let test: String
      let count: String?
      switch question {
      case .isAt(let name):
        test = "\(process).isAt(\"\(name)\")"
        count = "count(at: \"\(name)\")"
      case .isDone:
        test = "\(process).isDone"
        count = "done.count"
      case .hasCrashed:
        test = "\(process).hasCrashed"
        count = "crashed.count"
      case .has(let index, let value):
        let local = role.locals[index]
        let reading = local.sort.reading("\(process).\(local.name)")
        test = local.sort.isCounter ? "\(reading) == Counter()" : "same(\(reading), \(value))"
        count = nil
      }
      if usesSets, let count { return "few(s.\(role.name).\(count))" }
      return role.family == .single ? "bit(\(test))" : "few(\(role.family.rawValue).all.count(where: { i in \(test) }))"
    }

    func text(_ condition: Condition) -> String {
      switch condition {
      case .equal(let a, let b): "same(\(text(a)), \(text(b)))"
      case .less(let a, let b): "less(\(text(a)), \(text(b)))"
      case .older(let a, let b): "(\(text(a)) < \(text(b)))"
      case .not(let a): "(!\(text(a)))"
      case .and(let a, let b): "(\(text(a)) && \(text(b)))"
      case .or(let a, let b): "(\(text(a)) || \(text(b)))"
      case .owns: "(s.owner == me.id)"
      case .isSynced: "me.cache.isSynced"
      case .always: "true"
      case .hasNext, .asserted: preconditionFailure("a statement implies it")
      }
    }

    func text(_ effects: [Effect]) -> String { effects.map(text).joined(separator: "; ") }

    private func text(_ effect: Effect) -> String {
      switch effect {
      case .assign(let cell, let term): return "\(variable(cell)) = \(sort(cell).value(text(term)))"
      case .turn(.shared(Shared.ghost)): return "s.$ghost.update { turn(&$0) }"
      case .turn(let cell):
        switch sort(cell) {
        case .bounded: return "turn(&\(variable(cell)))"
        case .flag: return "\(variable(cell)).toggle()"
        case .parity: return "\(variable(cell)) += 1"
        case .counter: return "\(variable(cell)).makeLargest()"
        default: return text(.assign(cell, .sum(.cell(cell), .constant(1))))
        }
      case .copy(let cell, let source, let isNext):
        let copied = isNext ? "{ var made = \(text(source)); made.makeLargest(); return made }()" : text(source)
        return "\(variable(cell)) = \(copied)"
      case .clearCounter: return "s.held = nil"
      case .when(let condition, let yes, let no):
        return "if \(text(condition)) { \(text(yes)) }" + (no.isEmpty ? "" : " else { \(text(no)) }")
      case .fill(let end, let isClosed, let value):
        return "for key in Small(0)\(isClosed ? "..." : "..<")Small(\(text(end))) { s.map[key] = \(value) }"
      case .send(let payloads, let term, let counter):
        let values = ["Small(\(text(term)))", "isOdd(\(text(term)))", counter.map(text) ?? "Counter()"]
        let list = payloads == 0 ? "" : "(\(values.prefix(payloads).joined(separator: ", ")))"
        return "if !s.network.isFull { s.network.send(.m\(payloads)\(list)) }"
      case .post(let term, let toAll):
        let room = design.packets!.capacity - (toAll ? design.clients - 1 : 1)
        let call = "\(toAll ? "broadcast" : "send")(Small(\(text(term))), from: me.id"
        return "if s.packets.count <= \(room) { s.packets.\(call)\(toAll ? "" : ", to: s.owner ?? me.id")) }"
      case .claim: return "s.owner = me.id"
      case .release: return "s.owner = nil"
      case .disconnect: return "s.service0.disconnect(me.id)"
      case .push(let term):
        return
          "if less(s.jobs.count, 2) { s.jobs.\(design.jobs.adding)(Small(\(text(term)))) } else { s.jobs = Jobs() }"
      case .appoint: return "s.owner = me.cursor.value"
      case .put(let key, let term):
        return "s.\(design.services.last!.name).put(\(key == 1), isOdd(\(text(term))) ? 2 : 1)"
      case .compact: return "s.\(design.services.last!.name).compact()"
      case .leave(let jump, let returns): return "\(returns ? "return " : "")me.\(jump)()"
      }
    }

    /// Renders the guard and effect closures. If `result` is given, the effect returns it as the reply.
    func closures(_ parameters: String, _ body: Body, result: Term? = nil) -> String {
      let condition = body.condition.map { "{ \(parameters) in \(text($0)) } then: " } ?? ""
      let reply = result.map { "\(body.effects.isEmpty ? "" : "; return ")Small(\(text($0)))" } ?? ""
      return "\(condition){ \(parameters) in \(text(body.effects))\(reply) }"
    }
  }
}

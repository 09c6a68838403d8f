import Foundation

extension Programs {
  /// Renders a trial as the Swift source of a specification.
  struct Renderer {
    let trial: Trial

    private var design: Design { trial.design }
    private var code: Code { Code(design: design) }

    static func file(of trials: [Trial]) -> String {
      Code.preamble + trials.flatMap { [""] + Renderer(trial: $0).lines }.joined(separator: "\n") + "\n"
    }

    private func braced(_ head: String, _ lines: [String]) -> [String] { ["\(head) {"] + indented(lines) + ["}"] }
    private func indented(_ lines: [String]) -> [String] { lines.map { "  " + $0 } }

    private var lines: [String] {
      var lines = [
        "typealias Client = ID<Clients, \(design.clients)>", "typealias Server = ID<Servers, \(design.servers)>",
      ]
      if design.features.contains(.jobs) { lines.append("typealias Jobs = \(design.jobs.rawValue)<2, Small>") }
      for (index, role) in design.roles.enumerated() {
        let text = (procedures(index) + self.role(index)).joined()
        var locals = role.locals.map(declaration)
        if text.contains(".cursor") {
          locals.append("var cursor = Cursor<\(design.loopsOverClients ? "Client.Set" : "Jobs")>()")
        }
        if text.contains(".votes") {
          locals.append("var votes = \(design.services[0].target.rawValue).Answers<Small>()")
        }
        if text.contains(/\.own(?!er)/) { locals.append("@PerRequest " + declaration(role.local(Local.perRequest))) }
        if role.watches { locals.append("var cache = \(code.storeType).Cache()") }
        lines += braced("struct Locals\(role.name): Variables", locals)
      }
      lines += braced("struct State: Variables", fields)
      lines += design.roles.indices.flatMap(procedures)
      lines += braced("var actions: Actions<State>", design.roles.indices.flatMap(role) + actions)
      lines += braced("var properties: Properties<State>", properties)
      if trial.models.contains(where: \.isSymmetric) {
        lines += ["var interchangeable: Interchangeable { Client.self }"]
      }
      lines += braced("static var models: Models", trial.models.map(model) + trial.scenarios.flatMap(scenario))
      return braced("struct Design\(design.seed): Specification", lines)
    }

    private func declaration(_ field: Field) -> String {
      "var \(field.name): \(field.sort.type) = \(field.sort.value("\(field.initial)"))"
    }

    private var fields: [String] {
      var lines = Shared.plain.map { declaration(design.shared[$0]) } + ["var owner: Client?"]
      let add = design.jobs.adding
      let optional: [(Feature, String)] = [
        (.ghost, "@Ghost var ghost: Small = 0"), (.view, "var time = 0"),
        (.map, "var map = \(design.mapKey.type).Map<Small>(0)"),
        (.counters, "var issued = Counter(), seen = Bool.Map<Counter>(Counter()), held: Counter?"),
        (.jobs, "var jobs = { var j = Jobs(); j.\(add)(2); j.\(add)(\(design.shared[0].initial)); return j }()"),
        (.clocks, "var near = Client.Clocks<2>(), far = Server.Clocks<2>()"),
      ]
      lines += optional.filter { design.features.contains($0.0) }.map(\.1)
      for role in design.roles {
        let given = role.given.map { role.locals[0].sort.value(code.text($0).replacing("me.", with: "")) }
        let arguments = given.map { " { id in Locals\(role.name)(v0: \($0)) }" } ?? "()"
        lines.append("var \(role.name) = \(role.family.rawValue).Processes<Locals\(role.name)>\(arguments)")
      }
      let channels = [
        design.network.map { "var network = Network<\($0.capacity), Note>(\($0.transport.source))" },
        design.packets.map { "var packets = Network<\($0.capacity), Packet<Client, Small>>(\($0.transport.source))" },
      ]
      return lines + channels.compactMap(\.self) + design.services.map(code.declaration)
    }

    private func procedures(_ index: Int) -> [String] {
      let role = design.roles[index]
      var known = Set(role.statements.filter(\.beginsHandler).map(\.name))
      return role.statements.filter { $0.isProcedure && known.insert($0.name).inserted }.flatMap { procedure in
        let name = procedure.name!
        let body = block(procedure.blocks[0], index)
        guard design.seed % 2 == 0 else {
          return braced("func \(name)() -> Steps", braced("Steps(\"\(name)\", of: \\State.\(role.name))", body))
        }
        return braced(
          "func \(name)() -> Statement<State, \(role.family.rawValue), Locals\(role.name)>",
          braced("Procedure(\"\(name)\")", body))
      }
    }

    private func handlers(_ routine: Routine, _ role: Int) -> [String] {
      func head(_ step: Instruction) -> String {
        let code = Code(design: design, role: role)
        if case .watch(let event, let listed) = step.kind {
          return code.watch(step.name!, event: event, listed: listed)
        }
        let threads = design.roles[role].statements.count { $0.beginsHandler && $0.name == step.name }
        return "Handle(\"\(step.name!)\", " + code.text(step.server!, concurrency: threads)
      }
      guard routine.kind != .plain && routine.rank == 0 else { return [] }
      let round = routine.program[0].blocks[0]
      if routine.kind == .shortHandlers { return round[0].blocks.map { head($0[0]) } }
      return braced(head(round[0]), block(round[1].blocks[0], role))
    }

    private func role(_ index: Int) -> [String] {
      let role = design.roles[index]
      var head = "Role(\\.\(role.name)"
      if role.crashes != .never { head += ", crashes: .\(role.crashes)" }
      let durable = role.durable.map { $0 == Local.cache ? "\\.cache" : "\\.\(role.locals[$0].name)" }
      if !durable.isEmpty { head += ", durable: [\(durable.joined(separator: ", "))]" }
      if role.fairness != .none { head += ", fairness: .\(role.fairness)" }
      func daemon(_ routine: Routine) -> String { routine.isDaemon ? ", daemon: true)" : ")" }
      let crash = "OnCrash { s, me in \(Code(design: design, role: index).text(role.onCrash)) }"
      var others = role.routines.flatMap { handlers($0, index) }
      if !role.onCrash.isEmpty { others.append(crash) }
      if role.mayCrashWhenDone { others.append("MayCrashWhenDone()") }
      if role.keepsInitialLocals { others.append("KeepsInitialLocals()") }
      let plain = role.routines.filter { $0.kind == .plain }
      if plain.count == 1 { return braced(head + daemon(plain[0]), block(plain[0].program, index) + others) }
      let routines = plain.enumerated().flatMap { number, routine in
        braced("Routine(\"t\(number)\"" + daemon(routine), block(routine.program, index))
      }
      return braced(head + ")", routines + others)
    }

    private func block(_ block: [Instruction], _ role: Int) -> [String] { block.flatMap { statement($0, role) } }

    private func statement(_ statement: Instruction, _ role: Int) -> [String] {
      let code = Code(design: design, role: role)
      let name = "\"\(statement.name ?? "")\""

      func test(_ condition: Condition) -> String {
        statement.name == nil
          ? "({ me in \(code.text(condition)) })" : "(\(name), { s, me in \(code.text(condition)) })"
      }

      func compound(_ head: String, separator: String = "") -> [String] {
        statement.blocks.enumerated().flatMap { number, inner in
          [number == 0 ? "\(head) {" : "} \(separator): {"] + indented(block(inner, role))
        } + ["}"]
      }

      switch statement.kind {
      case .line(let body, chooses: false): return ["Line(\(name)) " + code.closures("s, me", body)]
      case .line(let body, chooses: true):
        return ["Line(\(name), for: Small.self) " + code.with("k.value").closures("s, me, k", body)]
      case .wait(let condition): return ["Await(\(name)) { s, me in \(code.text(condition)) }"]
      case .receive(let body, let isPacket):
        let closures = code.with(isPacket ? "m.body.value" : "content(m)").closures("s, me, m", body)
        return ["Receive(\(name), from: \\.\(isPacket ? "packets" : "network")) " + closures]
      case .each(let body): return ["Line(\(name), each: \\.jobs) " + code.with("k.value").closures("s, me, k", body)]
      case .assert(let condition): return ["Assert(\(name)) { s, me in \(code.text(condition)) }"]
      case .answer(let server): return ["Answer(\(name), " + code.text(server)]
      case .reply(let server):
        let service = design.services[server.service]
        let closure = code.closures("s, me", server.body, result: service.hasReply ? server.result : nil)
        return ["Reply(to: \\.\(service.name)) " + closure]
      case .call(let call): return code.lines(call, name: name)
      case .forEach:
        let body = statement.blocks[0][0].blocks[0]
        let peers = "{ s, me in Client.Set(\(design.roles[role].family == .client ? "me.id" : "")).complement }"
        let order = if case .next(isFixed: true) = body[0].kind { ", order: .fixed" } else { "" }
        return braced(
          "ForEach(\(name), \(design.loopsOverClients ? peers : "\\.jobs"), as: \\.cursor\(order))", block(body, role))
      case .unrolled: return braced("for _ in 0..<2", block(statement.blocks[0][0].blocks[0], role))
      case .next, .round, .watch: return []
      case .branch(let condition): return compound("If" + test(condition), separator: "else")
      case .loop(let condition): return compound(condition.map { "While" + test($0) } ?? "Loop")
      case .either where statement.blocks.count > 3 || design.seed % 3 == 0:
        return braced("Either", statement.blocks.flatMap { braced("Branch", block($0, role)) })
      case .either: return compound("Either", separator: "or")
      case .procedure: return ["\(statement.name!)()"]
      case .goto(let target): return ["Goto(\"\(target)\")"]
      case .jump(.break): return ["Break()"]
      case .jump(.continue): return ["Continue()"]
      case .jump(.exit): return ["Return()"]
      }
    }

    private var actions: [String] {
      var lines = design.actions.map(action)
      if design.network != nil { lines.append("Action(\"lose\", losing: \\.network)") }
      if design.packets != nil { lines.append("Action(\"drop\", losing: \\.packets)") }
      // The design may have no step that receives from a network, and so none that duplicates its messages.
      if [design.network, design.packets].contains(where: { $0?.transport.duplicates == true }) {
        lines.append("Action(\"idle duplication\", fault: .duplication) { _ in false } then: { _ in }")
      }
      if design.features.contains(.clocks) { lines.append("Ticks(\\.near, \\.far, drift: \(design.drift))") }
      return lines
    }

    private func action(_ action: Action) -> String {
      let name = "\"\(action.name)\""
      let body = action.body
      let one = code.with("k.value")
      let scope = design.isFairToEachCaller ? ".eachCaller" : action.isFairToEachTarget ? ".each(0)" : ""
      let fairness = action.fairness == .none ? "" : ", fairness: .\(action.fairness)\(scope)"
      switch action.kind {
      case .plain: return "Action(\(name)) " + code.closures("s", body)
      case .choosing: return "Action(\(name), for: Small.self) " + one.closures("s, k", body)
      case .finding(let term):
        return "Action(\(name)) { s -> Small? in \(code.text(body.condition!)) ? Small(\(code.text(term))) : nil }"
          + " then: { s, k in \(one.text(body.effects)) }"
      case .on(let payloads):
        let parameters = ["s", "k", "b", "c"].prefix(payloads + 1).joined(separator: ", ")
        return "On(\(name), \\.network, Note.m\(payloads)) "
          + code.with("k.value", "bit(b)", "c").closures(parameters, body)
      case .serve(let server): return "Serve(\(name), " + code.text(server, fairness: fairness)
      case .store:
        let expiry = design.hasHolders ? ", expiry: .whenHolderIsDown" : ""
        return "Serve(\(name), \\.\(design.services.last!.name)\(fairness)\(expiry))"
      }
    }

    private var properties: [String] {
      let view = design.features.contains(.view) ? ["View(\"parity\") { s in s.time %= 2 }"] : []
      return design.properties.compactMap { property -> String? in
        let name = "(\"\(property.name)\")"
        switch property.claim {
        case .always(.asserted): return nil
        case .always(let condition): return "Always\(name) { s in \(code.text(condition)) }"
        case .eventually(let goal): return "Eventually\(name) { s in \(code.text(goal)) }"
        case .leadsTo(let trigger, let goal):
          return "LeadsTo\(name) { s in \(code.text(trigger)) } then: { s in \(code.text(goal)) }"
        case .step(let cell, let other):
          let after = Code(design: design, state: "after")
          return "Step\(name) { s, after in \(code.text(other)) <= \(after.text(cell)) }"
        }
      } + view
    }

    private var budget: String {
      switch design.budget {
      case .unlimited: return ""
      case .total(let limit): return ".faults(\(limit == 0 ? ".none" : ".atMost(\(limit))"))"
      case .kinds(let limits):
        let pairs = limits.map { ".\($0): \($1 == .max ? ".max" : "\($1)")" }.sorted()
        return ".faults(\(pairs.isEmpty ? ".none" : "[\(pairs.joined(separator: ", "))]"))"
      }
    }

    private var fairnessOfHandlers: String {
      let routines = design.roles.flatMap(\.routines).filter { $0.kind == .shortHandlers && design.isFairToEachCaller }
      let names = routines.flatMap { $0.program[0].all }.filter { $0.server?.isFaulty == false }.map(\.title)
      return names.map { ".fairness(.weak.eachCaller, of: \"\($0)\")" }.joined()
    }

    private func model(_ model: Model) -> String {
      "Model(\"\(model.name)\", Design\(design.seed)()).checking(\"\(model.property.name)\")" + budget
        + (model.checksDeadlock ? "" : ".mayStopAnywhere()") + (model.isSymmetric ? ".symmetric()" : "")
        + fairnessOfHandlers
    }

    private func scenario(_ scenario: Scenario) -> [String] {
      let steps =
        scenario.titles.map { "\"\($0)\"" } + ["Check(\"values\") { s in \(code.text(scenario.check)) }"]
        + (scenario.impossible.map { ["\"\($0)\""] } ?? [])
      return braced("Scenario(\"\(scenario.name)\", Design\(design.seed)())", steps)
        + [".checking(\"nothing\").mayStopAnywhere()" + budget]
    }
  }
}

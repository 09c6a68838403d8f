/// Writes services, calls and servers as Swift.
extension Programs.Code {
  var storeType: String {
    let arguments = "Bool, 2, Small, \(design.services.last!.channel.capacity)"
    return design.history == 0 ? "Store<\(arguments)>" : "WatchedStore<\(arguments), \(design.history)>"
  }

  func declaration(_ service: Programs.Service) -> String {
    let capacity = service.channel.capacity
    let transport = service.channel.transport.source
    let types = [service.hasRequest, service.hasReply].map { $0 ? "Small" : "Void" }.joined(separator: ", ")
    let stale = design.features.contains(.staleReads) ? ", staleReads: true" : ""
    let value =
      switch service.kind {
      case .service: "Service<\(design.roles[0].family.rawValue), \(capacity), \(types)>(\(transport))"
      case .method: "Method<\(service.target.rawValue), \(capacity), \(types)>(\(transport))"
      case .store: "\(storeType)(\(transport)\(stale))"
      }
    return "var \(service.name) = \(value)"
  }

  /// Renders a `Serve`, an `Answer` or a `Handle`, starting at its second argument.
  func text(_ server: Programs.Server, fairness: String = "", concurrency: Int = 1) -> String {
    let service = design.services[server.service]
    let code = with(service.hasRequest ? "k.value" : "0")
    var head = "\\.\(service.name)\(fairness)\(server.isFaulty ? ", fault: .byzantine" : "")"
    guard let result = server.result else {
      if case .assign(.local(let local), _) = server.body.effects.first { head += ", into: \\.\(name(of: local))" }
      if concurrency > 1 { head += ", concurrency: \(concurrency)" }
      if let condition = server.body.condition { head += ", when: { s, me, k in \(code.text(condition)) }" }
      return head + ")"
    }
    let parameters = role == nil ? "s, c, k" : service.kind == .service ? "s, me, c, k" : "s, me, k"
    return head + ") " + code.closures(parameters, server.body, result: service.hasReply ? result : nil)
  }

  func watch(_ name: String, event: [Programs.Effect], listed: [Programs.Effect]) -> String {
    let head = "Watch(\"\(name)\", \\.\(design.services.last!.name), into: \\.cache"
    let onEvent = with("number(e.value)", "sum(number(e.oldValue), bit(e.key))", "e.revision").text(event)
    let onList = "listed: { s, me, old in \(with("number(old[false])", "old.count", "old.revision").text(listed)) }"
    if event.isEmpty { return listed.isEmpty ? "\(head))" : "\(head), \(onList))" }
    return "\(head)) { s, me, e in \(onEvent) }" + (listed.isEmpty ? "" : " \(onList)")
  }

  func lines(_ call: Programs.Call, name: String) -> [String] {
    let service = design.services[call.service]
    var head = "Call\(call.quorum == nil ? "" : "All")(\(name), to: \\.\(service.path)"
    head += text(call.targets, of: service.target)
    switch call.quorum {
    case nil, .all: break
    case .condition(let condition): head += ", until: .condition { me in \(text(condition)) }"
    case .majority: head += ", until: .majority"
    case .count(let count): head += ", until: .count(\(count))"
    }
    if !call.deduplicates { head += ", deduplicates: false" }
    let hasTimeout = call.givesUp && !call.timeout.isEmpty
    if let attempts = call.attempts, attempts > 1 || !hasTimeout {
      head += ", attempts: \(attempts == .max ? ".max" : "\(attempts)")"
    }
    if call.accepting != .toLastAttempt { head += ", accepting: .\(call.accepting)" }
    if call.reconnects { head += ", reconnects: true" }
    if let local = call.into { head += ", into: \\.\(local == Programs.Local.votes ? "votes" : self.name(of: local))" }
    let code =
      service.kind == .store
      ? with("number(r.value)", "bit(r.succeeded)", "r.version") : with(service.hasReply ? "r.value" : "0")
    var closures: [String] = []
    if !call.reply.isEmpty {
      closures.append("  reply: { s, me, \(call.quorum == nil ? "" : "t, ")r in \(code.text(call.reply)) }")
    }
    if hasTimeout { closures.append("  timeout: { s, me in \(text(call.timeout)) }") }
    guard service.hasRequest else { return [([head] + closures).joined(separator: ",") + ")"] }
    return ["\(head)) { s, me in \(request(of: call)) }"] + closures
  }

  private func text(_ targets: Programs.Targets, of family: Programs.Family) -> String {
    switch targets {
    case .fixed(let target): family == .single ? "" : ", at: \(target)"
    case .computed(let term):
      ", at: { s, me in \(family.rawValue)(ordinal: \(text(term)) % \(design.size(of: family))) }"
    case .owner: ", at: { s, me in s.owner ?? me.id }"
    case .current: ", at: { s, me in me.cursor.value }"
    case .all: ""
    case .others: ", among: { s, me in \(family.rawValue).Set(me.id).complement }"
    case .upTo(let term): ", among: { s, me in upTo(\(family.rawValue).Set().complement, \(text(term))) }"
    }
  }

  private func request(of call: Programs.Call) -> String {
    guard let operation = call.operation else { return "Small(\(text(call.request)))" }
    let key = operation.key == 1
    let tests = ["always", "absent", "value(1)", "version(me.token)", "versionOf(\(!key), me.token)"]
    let test = operation.test == .always ? "" : ", if: .\(tests[operation.test.rawValue])"
    guard operation.kind == .put || operation.kind == .lease else { return ".\(operation.kind)(\(key)\(test))" }
    return
      ".put(\(key), isOdd(\(text(call.request))) ? 2 : 1\(test)\(operation.kind == .lease ? ", leased: true" : ""))"
  }
}

/// The Swift source of a small random protocol that exercises the analyses of `--reduce` together.
///
/// Workers run short programs, written as roles or with an explicit program counter. They often write a value that a
/// variable already has, so the variable is dead at points where every execution gives it the same value. A received
/// message is ignored, is recorded, or resets the network.
struct Workshop {
  let text: String

  init(seed: Int) {
    var random = RandomSource(seed: seed)
    let (hasRoles, hasNetwork) = random.pick([(true, false), (false, false), (false, true), (random.chance(0.3), true)])
    let transport = random.pick(["unordered", "unordered", "fifo", "unordered.losing"])
    var fields = ["var shut0 = false, shut1 = false, heard = false"]
    var actions = (0...1).map { "Action(\"Shut\($0)\") { s in !s.shut\($0) } then: { s in s.shut\($0) = true }" }
    var goals = ["s.shut0 && !s.shut1"]
    var sends = 0
    for worker in 0..<random.int(1...2) {
      let own = hasRoles ? "me.flag" : "s.flag\(worker)"
      func statement() -> String {
        if hasNetwork && sends < 3 && random.chance(0.7) {
          sends += 1
          return "s.network.send(.\(["note", "reset", "noise"][(seed + sends) % 3]))"
        }
        return "\(own) = \(random.weighted([(9, "true"), (1, "false"), (1, "s.shut1")]))"
      }
      let condition = random.pick(["!s.shut0", "!s.shut1", hasNetwork ? "!s.heard" : "!s.shut0"])
      let effects = ["\(own) = true"] + (0..<random.int(1...3)).map { _ in statement() }
      let lines = effects.map { ("true", $0) } + [("\(own) && \(condition)", "s.done\(worker) = true")]
      let steps = lines.enumerated().map { number, line in
        let name = "\"step \(worker).\(number)\""
        // Which fields the analysis finds dead depends on the order of the conditions.
        var conditions = line.0.split(separator: " && ")
        conditions.insert("s.line\(worker) == \(number)", at: min(seed % 3, conditions.count))
        return hasRoles
          ? "Line(\(name)) { s, me in \(line.0) } then: { s, me in \(line.1) }"
          : "Action(\(name)) { s in \(conditions.joined(separator: " && ")) } then: { s in \(line.1); s.line\(worker) = \(number + 1) }"
      }.joined(separator: "\n")
      fields.append(
        hasRoles
          ? "var worker\(worker) = Single.Processes<Locals>()"
          : "var line\(worker): Bounded<0, 7> = 0, flag\(worker) = false")
      fields.append("var done\(worker) = false")
      actions.append(hasRoles ? "Role(\\.worker\(worker)) {\n\(steps)\n}" : steps)
      goals.append("s.done\(worker)")
    }
    if hasNetwork {
      fields.append("var network = Network<3, Message>(.\(transport))")
      actions.append(
        """
        Action("Hear", receiving: \\.network) { s, m in
          if m == .note { s.heard = true }
          if m == .reset\(random.pick(["", "", " && s.shut0"])) { s.network = Network(.\(transport)) }
        }
        Action("Lose", losing: \\.network)
        """)
      goals.append("s.heard")
    }
    text = """
      struct Workshop\(seed): Specification {
        enum Message: NetworkMessage { case note, reset, noise; var link: Int { 0 } }
        struct Locals: Variables { var flag = false }
        struct State: Variables {
          \(fields.joined(separator: "\n"))
        }
        var actions: Actions<State> {
          \((random.chance(0.5) ? actions : actions.shuffled(using: &random)).joined(separator: "\n"))
        }
        func mayStop(_ s: State) -> Bool { \(hasNetwork ? "s.heard" : "!s.done0") }
        var properties: Properties<State> {
          \(goals.dropFirst(random.int(0...1)).map { "Sometimes(\"\($0)\") { s in \($0) }" }.joined(separator: "\n"))
          Always("nothing") { _ in true }
        }
        static var models: Models {
          Model("goals \(seed)", Self()).mayStopAnywhere()\(random.chance(0.2) ? ".faults(.atMost(1))" : "")
          Model("deadlock \(seed)", Self()).checking("nothing")
        }
      }

      """
  }
}

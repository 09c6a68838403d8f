import DistCheck

/// Each value of `slip` selects one mistake that the compiler accepts, and that distcheck must report.
struct Misuses: Specification {
  typealias Node = ID<Nodes, 2>
  var slip = 0
  struct Locals: Variables {
    var n = 0, stop = false, isDone = false, peer = Cursor<Node.Set>()
    var goesOn: Bool { !stop }
  }
  struct State: Variables {
    var node = Node.Processes<Locals>(), other = Single.Processes<NoLocals>(), get = Method<Node, 2, Void, Bool>()
  }
  var actions: Actions<State> {
    Role(\.other) { Call("ask", to: \.get, at: 0) }
    Role(\.node) {
      Line("begin") { s, me in if slip == 1 { me.break() } }
      if slip == 2 { If({ me in me.n == 0 && me.stop }) { Line("abort") { s, me in } } }
      if slip == 3 { If({ me in me.goesOn }) { Line("go on") { s, me in } } }
      if slip == 4 { Call("whom", to: \.get) }
      if slip == 5 { Call("wrong type", to: \.get, at: 0, into: \.n) }
      if slip == 6 { CallAll("too many", to: \.get, until: .count(3)) }
      if slip == 7 { Reply(to: \.get) { s, me in true } }
      if slip == 8 { Loop { Handle("nested", \.get) { s, me, _ in true } } }
      if slip == 9 { Either { Line("bare") { s, me in } } }
      if slip == 10 { Steps("foreign", of: \State.other) { Line("a") { s, me in } } }
      if slip > 12 { more() }
      Handle("get", \.get) {
        Line("stop") { s, me in me.stop = true }
        for _ in 0..<(slip == 11 ? 2 : 1) { Reply(to: \.get) { s, me in true } }
      }
    }
  }
  var properties: Properties<State> { Always("hidden") { s in slip != 12 || !s.node[0].isDone } }
  @ProgramBuilder<State, Node, Locals> func more() -> Statement<State, Node, Locals> {
    if slip == 13 { OnCrash { s, me in } }
    if slip == 14 { CallAll("tell", to: \.get, among: { s, me in [] }, until: .count(0), attempts: 1) }
    if slip == 15 { Goto("inside") }
    ForEach("outer", { s, me in .all }, as: \.peer) {
      Line("inside") { s, me in }
      if slip == 16 { ForEach("inner", { s, me in .all }, as: \.peer) {} }
    }
    if slip == 17 { Handle("second", \.get) { ForEach("also", { s, me in .all }, as: \.peer) {} } }
  }
  static var models: Models { Model("m", Misuses()) }
}

import DistCheck

/// `Examples/Incidents/table-commit.swift` with three writers, and the same design cut into actions by hand.
struct TableCommit<let writers: Int>: Specification {
  typealias Writer = ID<Writers, writers>
  enum Policy { case trustRefusal, verifyAlways, verifyRefusalOnly }
  var policy = Policy.verifyRefusalOnly

  struct Locals: Variables { var base: Writer?, isRefused = false }
  struct State: Variables {
    var pointer: Writer?
    var history = Writer.Set(), files = Writer.Set()
    var writer = Writer.Processes<Locals>()
    var catalog = Service<Writer, 6, Writer?, Bool>(.unordered.losing)
  }

  var actions: Actions<State> {
    Role(\.writer, crashes: .anywhere) {
      Line("read") { s, me in me.base = s.pointer }
      Line("write") { s, me in s.files.insert(me.id) }
      Call("commit", to: \.catalog, attempts: 2) { s, me in me.base }
        reply: { s, me, ok in me.isRefused = !ok } timeout: { s, me in me.isRefused = policy == .verifyAlways }
      If({ me in me.isRefused }) {
        if policy != .trustRefusal { If("verify", { s, me in s.history.contains(me.id) }) { Return() } }
        Line("clean up") { s, me in s.files.remove(me.id) }
      }
    }
    Serve("swap", \.catalog) { s, writer, base in
      if s.pointer != base { return false }
      s.pointer = writer
      s.history.insert(writer)
      return true
    }
  }

  var properties: Properties<State> {
    Always("the file exists") { s in s.pointer == nil || s.files.contains(s.pointer!) }
    Sometimes("all commit") { s in s.history == .all }
  }

  static var models: Models { Model("program", TableCommit<3>()) }
}

struct TableCommitByHand<let writers: Int>: Specification {
  typealias Writer = ID<Writers, writers>
  enum Line { case read, write, send, wait, verify, cleanUp, done }
  enum Policy { case trustRefusal, verifyAlways, verifyRefusalOnly }

  var policy = Policy.verifyRefusalOnly

  enum Message: NetworkMessage {
    case swap(Writer, base: Writer?, attempt: Int)
    case reply(Writer, ok: Bool, attempt: Int)
  }

  struct State: BitwiseCopyable {
    var pointer: Writer? = nil
    var history = Writer.Set()
    var files = Writer.Set()
    var line = Writer.Map<Line>(.read)
    var base = Writer.Map<Writer?>(nil)
    var attempt = Writer.Map<Int>(0)
    var network = Network<6, Message>(.unordered.losing)
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("ReadPointer", for: Writer.self) { s, w in s.line[w] == .read } then: { s, w in
      s.base[w] = s.pointer
      s.line[w] = .write
    }
    Action("WriteFile", for: Writer.self) { s, w in s.line[w] == .write } then: { s, w in
      s.files.insert(w)
      s.line[w] = .send
    }
    Action("SendSwap", for: Writer.self) { s, w in s.line[w] == .send } then: { s, w in
      s.attempt[w] += 1
      s.network.send(.swap(w, base: s.base[w], attempt: s.attempt[w]))
      s.line[w] = .wait
    }
    Action("Swap", receiving: \.network) { s, m in
      if case .swap(let w, let base, let attempt) = m { (w, base, attempt) } else { nil }
    } then: { s, m, found in
      let (w, base, attempt) = found
      let ok = s.pointer == base
      if ok { s.pointer = w; s.history.insert(w) }
      s.network.send(.reply(w, ok: ok, attempt: attempt))
    }
    Action("HearReply", receiving: \.network) { s, m in
      if case .reply(let w, let ok, let attempt) = m { (w, ok, attempt) } else { nil }
    } then: { s, m, found in
      let (w, ok, attempt) = found
      if s.line[w] != .wait || attempt != s.attempt[w] { return }
      s.line[w] = ok ? .done : policy == .trustRefusal ? .cleanUp : .verify
    }
    Action("TimeOut", for: Writer.self) { s, w in s.line[w] == .wait } then: { s, w in
      s.line[w] = s.attempt[w] < 2 ? .send : policy == .verifyAlways ? .verify : .done
    }
    Action("Verify", for: Writer.self) { s, w in s.line[w] == .verify } then: { s, w in
      s.line[w] = s.history.contains(w) ? .done : .cleanUp
    }
    Action("RemoveFile", for: Writer.self) { s, w in s.line[w] == .cleanUp } then: { s, w in
      s.files.remove(w)
      s.line[w] = .done
    }
    Action("Crash", for: Writer.self, fault: .crash) { s, w in s.line[w] != .done } then: { s, w in
      s.line[w] = .done
    }
    Action("Lose", losing: \.network)
  }

  var properties: Properties<State> {
    Always("the pointer names a file that exists") { s in s.pointer == nil || s.files.contains(s.pointer!) }
    Sometimes("all commit") { s in s.history == .all }
  }

  func mayStop(_ s: State) -> Bool { s.line.allSatisfy { $0 == .done } }

  static var models: Models { Model("by hand", TableCommitByHand<3>()) }
}

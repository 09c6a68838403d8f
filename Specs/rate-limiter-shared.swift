import DistCheck

/// A fixed-window rate limiter whose counter is shared by several servers through a store such as Redis.
///
/// This follows the "rate limiter" pattern in the documentation for the Redis INCR command. The store keeps each
/// client's request count under a key. The key expires at the end of the window, provided that the server that created
/// it has set an expiry.
///
/// Each command is atomic, but commands from different servers can interleave. A script runs atomically as a whole.
///
/// Assumptions: the store does not fail. Not modelled: the length of a window, so an EXPIRE that extends the window has
/// no effect here. The state space is finite without any extra bounds.
struct SharedRateLimiter<let servers: Int>: Specification {
  enum Commands: Enumeration {
    /// GET to compare with the limit, then INCR to count the request, then EXPIRE if it is the first.
    case readThenWrite
    /// The result of INCR is compared with the limit. If the result is 1, the server then sends EXPIRE.
    case increment
    /// A script runs INCR and EXPIRE atomically.
    case script
  }

  var commands = Commands.script
  var limit = 2

  typealias Server = ID<Servers, servers>
  enum Step: Enumeration { case idle, hasRead, mustExpire }

  struct State: Variables {
    /// The requests that were let through in this window; 0 while there is no key.
    var count: Bounded<0, 8> = 0
    var expires = false
    var step = Server.Map<Step>(.idle)
  }

  var actions: Actions<State> {
    if commands == .readThenWrite {
      Action("Get", for: Server.self) { s, i in
        s.step[i] == .idle && s.count < limit
      } then: { s, i in
        s.step[i] = .hasRead
      }
    }
    // Lets a request through. A refused request is not modelled as a step.
    Action("Increment", for: Server.self) { s, i in
      commands == .readThenWrite ? s.step[i] == .hasRead : s.step[i] == .idle && s.count < limit
    } then: { s, i in
      s.count += 1
      s.step[i] = .idle
      if s.count > 1 { return }
      if commands == .script { s.expires = true } else { s.step[i] = .mustExpire }
    }
    if commands != .script {
      // The server that created the key sets its expiry.
      Action("Expire", for: Server.self) { s, i in
        s.step[i] == .mustExpire
      } then: { s, i in
        s.expires = true
        s.step[i] = .idle
      }
      // A crashed server restarts immediately, and forgets the request that it was handling.
      Action("Crash", for: Server.self, fault: .crash) { s, i in
        s.step[i] != .idle
      } then: { s, i in
        s.step[i] = .idle
      }
    }
    Action("EndOfWindow") { s in
      s.expires
    } then: { s in
      s.count = 0
      s.expires = false
    }
  }

  var properties: Properties<State> {
    Always("keeps the limit") { s in s.count <= limit }
    AlwaysPossible("there will be another window") { s in s.count == 0 }
    Always("only a key that exists has an expiry") { s in s.count > 0 || !s.expires }
    if commands != .script { AlwaysPossible("servers finish their requests") { s in s.step == Server.Map(.idle) } }
    Sometimes("a request is refused") { s in s.count == limit }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("a script", SharedRateLimiter<3>()).expects(.holds, distinctStates: 3, generatedStates: 9, depth: 3)
    Model("read, then write", SharedRateLimiter<3>(commands: .readThenWrite)).faults(.none)
      .expects(.violates("keeps the limit"))
    Model("increment, then expire", SharedRateLimiter<3>(commands: .increment)).faults(.none)
      .expects(.holds, distinctStates: 9, generatedStates: 21, depth: 4)
    // The key never expires, and the client is locked out.
    Model("increment, then expire, a server crashes between", SharedRateLimiter<3>(commands: .increment))
      .faults([.crash: 1]).expects(.violates("there will be another window"))
    // A test with a single server does not show the race.
    Model("read, then write, one server", SharedRateLimiter<1>(commands: .readThenWrite)).faults(.none)
  }
}

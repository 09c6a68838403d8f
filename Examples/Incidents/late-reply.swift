import DistCheck

/// redis-py: the reply to a cancelled command goes to the next caller.
/// Report: https://github.com/redis/redis-py/issues/2624
///
/// Tasks share one connection. Redis replies in order, and a reply does not identify its command. A task that is
/// cancelled while it waits leaves the connection open. The next task then reads the reply that was meant for the
/// cancelled one. In the model, a timeout cancels the task.
///
/// A partial fix, which was shipped, shields pipelines from cancellation. But it misses plain commands, so the bug was
/// reported again: https://github.com/redis/redis-py/issues/2665
///
/// The fix, also shipped, closes the connection when a read is interrupted: https://github.com/redis/redis-py/pull/2695
struct LateReply: Specification {
  enum User: Enumeration { case alice, bob, carol }
  enum Policy { case keepOpen, shieldPipelines, closeOnCancel }
  var policy = Policy.closeOnCancel

  enum Command { case get(User) }
  enum Reply: Equatable { case profile(of: User) }
  struct State: Variables {
    var client = Single.Processes<NoLocals>()
    var redis = Service<Single, 4, Command, Reply>(.fifo)
    @Ghost var shown = User.Map<Reply?>(nil)
  }

  func request(_ name: String, for user: User, isShielded: Bool = false) -> Statement<State, Single, NoLocals> {
    Call(name, to: \.redis, attempts: isShielded ? nil : 1, accepting: .toAnyCall) { s, me in .get(user) }
      reply: { s, me, reply in s.shown[user] = reply }
      timeout: { s, me in if policy == .closeOnCancel { s.redis.disconnect(me.id) } }
  }

  var actions: Actions<State> {
    Role(\.client) {
      for user in User.allValues {
        Either {
          request("\(user)'s pipeline", for: user, isShielded: policy == .shieldPipelines)
        } or: {
          request("\(user)'s command", for: user)
        }
      }
    }
    Serve("execute", \.redis) { s, _, command in
      switch command { case .get(let user): .profile(of: user) }
    }
  }

  var properties: Properties<State> {
    Always("nobody sees another's profile") { s in
      User.allValues.allSatisfy { user in s.shown[user] == nil || s.shown[user] == .profile(of: user) }
    }
    Sometimes("a reply follows a cancellation") { s in s.shown[.alice] == nil && s.shown[.bob] != nil }
  }

  static var models: Models {
    Model("bug", LateReply(policy: .keepOpen)).expects(.violates("nobody sees another's profile"))
    Model("half a fix", LateReply(policy: .shieldPipelines)).expects(.violates("nobody sees another's profile"))
    Model("fix", LateReply())
    Scenario("off by one from then on", LateReply(policy: .keepOpen)) {
      "alice's command"
      "alice's command: timeout"
      "bob's command"
      "execute(get(alice))"
      "bob's command: reply"
      "carol's command"
      "execute(get(bob))"
      "carol's command: reply"
      Check("carol sees bob's profile") { s in s.shown[.carol] == .profile(of: .bob) }
    }.checking("a reply follows a cancellation")  // so that Bob's wrong reply does not end the scenario
  }
}

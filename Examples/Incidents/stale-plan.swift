import DistCheck

/// Amazon DynamoDB, October 2025: an old DNS plan replaces a newer one, and is deleted while it is in use.
/// Report: https://aws.amazon.com/message/101925/
///
/// A planner generates DNS plans. Each of several enactors takes the latest plan, checks once that it is newer than the
/// applied plan, writes it to every endpoint in Route 53, and deletes old plans. A slow enactor can overwrite a newer
/// plan long after its check. A fast enactor then deletes the stale plan, leaving the endpoint with no address.
///
/// Both fixes are our own. A partial fix checks before each write, but an enactor can stall there too. The full fix
/// also makes the write conditional on the version that the check saw, and checks again if the write is refused.
///
/// The model has two enactors instead of three, and each runs once. Its clean-up deletes all older plans, whereas the
/// real one deleted only much older plans. We also chose to let the check read the first endpoint.
struct StalePlan: Specification {
  enum Enactors {}
  typealias Enactor = ID<Enactors, 2>
  enum Endpoint: Enumeration { case regional, ipv6 }
  enum Policy { case checkOnce, checkEach, compareAndSet }
  var policy = Policy.compareAndSet

  struct Plans: Variables { var oldest = 1, latest = 1 }
  struct Locals: Variables {
    var plan = 0, endpoint = Cursor<Subset<Endpoint>>(), record = StoreReply<Int>()
  }
  struct State: Variables {
    var planner = Single.Processes<Plans>()
    var enactor = Enactor.Processes<Locals>()
    var latest = Method<Single, 2, Void, Int>(), deleteBefore = Method<Single, 2, Int, Void>()
    var route53 = Store<Endpoint, 2, Int, 2>()
  }

  var actions: Actions<State> {
    Role(\.planner) {
      Line("make plan") { s, me in me.latest += 1 }
      Handle("latest", \.latest) { s, me, _ in me.latest }
      Handle("delete before", \.deleteBefore) { s, me, plan in me.oldest = max(me.oldest, plan) }
    }
    Role(\.enactor) {
      Call("take plan", to: \.latest, into: \.plan)
      ForEach("endpoints", { s, me in Subset<Endpoint>.all }, as: \.endpoint, order: .fixed) {
        If({ me in policy != .checkOnce || me.endpoint.value == .regional }) {
          Call("check", to: \.route53.api, into: \.record) { s, me in .get(me.endpoint.value) } reply: { s, me, record in
            if let applied = record.value, applied >= me.plan { me.exit() }
          }
        }
        Call("apply", to: \.route53.api, into: \.record) { s, me in
          .put(me.endpoint.value, me.plan, if: policy == .compareAndSet ? .version(me.record.version) : .always)
        }
        If({ me in !me.record.succeeded }) { Goto("check") }
      }
      Call("clean up", to: \.deleteBefore) { s, me in me.plan }
    }
    Serve("route53", \.route53)
  }

  var properties: Properties<State> {
    Always("no plan in use is deleted") { s in
      Endpoint.all.allSatisfy { e in s.route53[e] == nil || s.route53[e]! >= s.planner.process.oldest }
    }
    Sometimes("a plan is deleted") { s in s.planner.process.oldest == 2 }
  }

  static var models: Models {
    Model("bug", StalePlan(policy: .checkOnce)).expects(.violates("no plan in use is deleted"))
    Model("half a fix", StalePlan(policy: .checkEach)).expects(.violates("no plan in use is deleted"))
    Model("fix", StalePlan())
  }
}

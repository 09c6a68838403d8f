import DistCheck

/// Kubernetes' client-go: a controller never hears that a pod is gone.
/// Report: https://github.com/kubernetes/kubernetes/issues/115658
///
/// An informer queues watch events, and the controller applies them to its index. If the watch breaks, the informer
/// relists and queues a deletion for each indexed pod that is missing from the list. However, a pod whose creation
/// event is still queued is not yet in the index. No deletion is queued for it, so it enters the index and stays.
///
/// Our own partial fix looks for missing pods in the queue instead, and so overlooks those in the index.
/// The fix, which was shipped, looks in both. https://github.com/kubernetes/kubernetes/pull/115620
struct MissedDelete: Specification {
  typealias Cluster = WatchedStore<Single, 1, Bool, 1, 2>
  enum Policy { case checkIndex, checkQueue, checkBoth }
  var policy = Policy.checkBoth

  enum Event { case added, deleted }
  struct Controller: Variables { var seen = Cluster.Cache(), queue = Queue<4, Event>(), isIndexed = false }
  struct State: Variables {
    var user = Single.Processes<NoLocals>()
    var controller = Single.Processes<Controller>()
    var cluster = Cluster()
  }

  var actions: Actions<State> {
    Role(\.user, fairness: .weak) {
      Call("create pod", to: \.cluster.api) { s, me in .put(0, true) }
      Call("delete pod", to: \.cluster.api) { s, me in .delete(0) }
    }
    Role(\.controller, fairness: .weak, daemon: true) {
      Watch("informer", \.cluster, into: \.seen) { s, me, event in
        me.queue.enqueue(event.value == nil ? .deleted : .added)
      } listed: { s, me, _ in
        if me.seen[0] != nil { return me.queue.enqueue(.added) }
        let isInIndex = policy != .checkQueue && me.isIndexed
        let isInQueue = policy != .checkIndex && !me.queue.isEmpty
        if isInIndex || isInQueue { me.queue.enqueue(.deleted) }
      }
      Loop {
        Line("apply") { s, me in !me.queue.isEmpty } then: { s, me in me.isIndexed = me.queue.dequeue() == .added }
      }
    }
    Serve("cluster", \.cluster, fairness: .weak)
  }

  var properties: Properties<State> {
    EventuallyAlways("no pod leaks") { s in !s.controller.process.isIndexed }
    Sometimes("the pod is indexed") { s in s.controller.process.isIndexed }
  }

  static var models: Models {
    Model("bug", MissedDelete(policy: .checkIndex)).expects(.violates("no pod leaks"))
    Model("half a fix", MissedDelete(policy: .checkQueue)).expects(.violates("no pod leaks"))
    Model("fix", MissedDelete())
  }
}

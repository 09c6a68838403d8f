import DistCheck

/// Kubernetes: a kubelet reads stale data, and starts a pod that has moved to another node.
/// Report: https://github.com/kubernetes/kubernetes/issues/59848
///
/// A controller deletes a pod, waits until its kubelet has stopped it, and creates it again on another node. Kubelets
/// list the pods through any API server, which answers from a cache. If that cache is stale, the first kubelet sees the
/// old pod again and starts it. Two nodes then run a pod with the same name.
///
/// A partial fix, which was shipped, requests data at least as new as the last version seen. But a kubelet forgets that
/// version when it restarts. https://github.com/kubernetes/kubernetes/pull/83520
///
/// The full fix also requires the first list to come from an up-to-date cache. This fix is our own: it follows a design
/// proposal, not a shipped patch. https://github.com/kubernetes/enhancements/pull/1404
struct StaleRead: Specification {
  enum APIServers: NamedKind { static var name: String { "api" } }
  typealias Node = ID<Nodes, 2>
  typealias Server = ID<APIServers, 2>
  enum Policy { case anyVersion, notOlder, currentFirst }
  var policy = Policy.currentFirst

  struct Pod: Equatable {
    var node: Node?, version = Counter()
    mutating func move(to target: Node?) {
      node = target
      version.makeLargest()
    }
  }
  enum List { case anyVersion, atLeast(Counter), current }
  enum Reply { case pod(Node?, Counter) }
  struct Kubelet: Variables { var seen: Counter?, isMine = false }
  struct Cache: Variables { var pod = Pod(node: 0) }
  struct State: Variables {
    var pod = Pod(node: 0)
    var running: Node.Set = [0]
    var kubelet = Node.Processes<Kubelet>()
    var server = Server.Processes<Cache>()
    var controller = Single.Processes<NoLocals>()
    var api = Service<Node, 4, List, Reply>(.fifo)
  }

  var actions: Actions<State> {
    Role(\.controller) {
      Line("delete pod") { s, me in s.pod.move(to: nil) }
      Line("create pod on n1") { s, me in s.running.isEmpty } then: { s, me in s.pod.move(to: 1) }
    }
    Role(\.kubelet, crashes: .restarting, daemon: true) {
      Loop {
        Call("list", to: \.api) { s, me in
          if policy != .anyVersion, let seen = me.seen { return .atLeast(seen) }
          return policy == .currentFirst ? .current : .anyVersion
        } reply: { s, me, reply in
          if case .pod(let node, let version) = reply {
            me.seen = version
            me.isMine = node == me.id
          }
        }
        If({ me in me.isMine }) { Line("run pod") { s, me in s.running.insert(me.id) } }
          else: { Line("stop pod") { s, me in s.running.remove(me.id) } }
      }
    }
    Role(\.server, daemon: true) {
      Loop {
        Either {
          Line("update cache") { s, me in me.pod = s.pod }
        } or: {
          Answer("read cache", \.api) { s, me, _, list in
            switch list {
            case .anyVersion: true
            case .atLeast(let seen): me.pod.version >= seen
            case .current: me.pod == s.pod
            }
          } then: { s, me, _, _ in .pod(me.pod.node, me.pod.version) }
        }
      }
    }
  }

  var properties: Properties<State> {
    Always("no pod runs twice") { s in s.running.count <= 1 }
    Sometimes("the pod moves") { s in s.running == [1] }
  }

  static var models: Models {
    Model("bug", StaleRead(policy: .anyVersion)).faults([.crash: 1]).expects(.violates("no pod runs twice"))
    Model("half a fix", StaleRead(policy: .notOlder)).faults([.crash: 1]).expects(.violates("no pod runs twice"))
    Model("fix", StaleRead()).faults([.crash: 1])
  }
}

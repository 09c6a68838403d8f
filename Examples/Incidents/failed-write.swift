import DistCheck

/// HashiCorp Vault: a read returns a secret whose write has failed.
/// Report: https://github.com/hashicorp/vault/issues/2028
///
/// Vault writes a secret to its storage backend, and keeps a copy in a cache. If the backend fails, the client gets an
/// error, but the cache stores the secret anyway. Reads return it until Vault restarts, and then it is gone.
///
/// Our own partial fix evicts the secret from the cache after an error, but a read can get there first.
/// The fix caches a secret only if the backend has confirmed the write, as later versions of Vault do.
///
/// In the report's example the backend refuses the write. Here the write times out, which leaves its outcome unknown.
/// Those later versions also lock each key, and let reads fill the cache. The model leaves both out.
struct FailedWrite: Specification {
  enum Policy { case cacheAlways, evictOnError, cacheOnSuccess }
  var policy = Policy.cacheOnSuccess

  struct Reader: Variables { var first: Int?, second: Int? }
  struct Vault: Variables { var cached: Int?, secret = 0, isSaved = false, found: Int? }
  struct State: Variables {
    var writer = Single.Processes<NoLocals>()
    var reader = Single.Processes<Reader>()
    var vault = Single.Processes<Vault>()
    var put = Method<Single, 1, Int, Bool>(), get = Method<Single, 2, Void, Int?>()
    var backend = Store<Single, 1, Int, 3>()
  }

  var actions: Actions<State> {
    Role(\.writer) { Call("write", to: \.put, attempts: 1) { s, me in 42 } }
    Role(\.reader) {
      Call("read", to: \.get, into: \.first, timeout: { s, me in me.exit() })
      Call("read again", to: \.get, into: \.second, timeout: { s, me in me.exit() })
      Assert("a secret stays") { s, me in me.first == nil || me.second == me.first }
    }
    Role(\.vault, crashes: .restarting) {
      Handle("put", \.put, into: \.secret) {
        Call("save", to: \.backend.api) { s, me in .put(0, me.secret) }
          reply: { s, me, _ in me.isSaved = true }
          timeout: { s, me in me.isSaved = false }
        If({ me in me.isSaved || policy != .cacheOnSuccess }) { Line("cache") { s, me in me.cached = me.secret } }
        if policy == .evictOnError { If({ me in !me.isSaved }) { Line("evict") { s, me in me.cached = nil } } }
        Reply(to: \.put) { s, me in me.isSaved }
      }
      Handle("get", \.get) {
        Line("look up") { s, me in me.found = me.cached }
        If({ me in me.found == nil }) {
          Call("load", to: \.backend.api) { s, me in .get(0) } reply: { s, me, entry in me.found = entry.value }
        }
        Reply(to: \.get) { s, me in me.found }
      }
    }
    Serve("backend", \.backend)
  }

  var properties: Properties<State> {
    Sometimes("the secret is read") { s in s.reader.process.first == 42 }
  }

  static var models: Models {
    Model("bug", FailedWrite(policy: .cacheAlways)).faults([.crash: 1, .delay: 1]).expects(.violates("a secret stays"))
    Model("half a fix", FailedWrite(policy: .evictOnError)).faults([.delay: 1]).expects(.violates("a secret stays"))
    Model("fix", FailedWrite()).faults([.crash: 1, .delay: 1])
  }
}

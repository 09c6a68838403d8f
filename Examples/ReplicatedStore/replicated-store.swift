import DistCheck

/// A value that is replicated so that it survives the crash of some replicas. One client writes it, and others read it.
///
/// A write sends a new version to all replicas, and completes once a majority has stored it. A read queries all
/// replicas and picks the newest version among the replies of a majority. It completes only once a majority has stored
/// that version, since otherwise a later read could return an older one.
///
/// Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", Journal of the ACM 42, 1995.
///
/// Assumptions: messages can be lost, delayed, duplicated and reordered. A replica can crash at any time, and restarts
/// from its saved state. Clients do not crash. A version number represents the value written with it.
///
/// Liveness is not checked: a write or a read may never complete.
struct ReplicatedStore<let replicas: Int, let readers: Int, let versions: Int>: Specification {
  enum Replicas {}
  typealias Replica = ID<Replicas, replicas>
  enum Client {}
  typealias Reader = ID<Client, readers>
  typealias Version = Bounded<0, versions>

  /// How many replicas have to answer a client.
  var quorum = replicas / 2 + 1
  /// Whether a replica saves a version before acknowledging it.
  var savesFirst = true
  /// Whether a read writes back the version that it returns.
  var readsStore = true

  struct State: BitwiseCopyable {
    /// The newest version that the writer has sent.
    var written: Version = 0
    var isWriting = false
    /// The version that each replica has in memory, and sends in its replies.
    var stored = Replica.Map<Version>(0)
    /// The version that each replica has on disk, and would recover after a crash.
    var saved = Replica.Map<Version>(0)
    var reads = Reader.Map<Read?>(nil)
    /// The newest version of any completed write or read.
    var ended: Version = 0
  }

  struct Read {
    /// What each replica had stored when the read began.
    var stored: Replica.Map<Version>
    /// The newest version of any write or read that had completed when this read began.
    var ended: Version
    /// The replicas that have answered, and the newest version in their answers.
    var heard = Replica.Set()
    var version: Version = 0
  }

  /// Whether a quorum has stored a version or a newer one.
  func isStored(_ version: Version, _ s: borrowing State) -> Bool { s.stored.count { $0 >= version } >= quorum }

  var initial: Initial<State> { State() }

  var interchangeable: Interchangeable {
    Replica.self
    Reader.self
  }

  var actions: Actions<State> {
    Action("BeginWrite") { s in
      !s.isWriting && s.written < .max
    } then: { s in
      s.isWriting = true
      s.written += 1
    }
    Action("EndWrite") { s in
      s.isWriting && isStored(s.written, s)
    } then: { s in
      s.isWriting = false
      s.ended = max(s.ended, s.written)
    }

    /// Every version that was ever sent can still arrive; an old one changes nothing.
    Action("Store", for: Replica.self, Version.self) { s, r, version in
      s.stored[r] < version && version <= s.written
    } then: { s, r, version in
      s.stored[r] = version
      if savesFirst { s.saved[r] = version }
    }
    if !savesFirst {
      Action("Save", for: Replica.self) { s, r in
        s.saved[r] < s.stored[r]
      } then: { s, r in
        s.saved[r] = s.stored[r]
      }
    }
    /// A replica starts, or restarts after a crash. The crash itself is not a step: a crashed replica is just silent.
    Action("Start", for: Replica.self) { _, _ in
      true
    } then: { s, r in
      s.stored[r] = s.saved[r]
    }

    Action("BeginRead", for: Reader.self) { s, c in
      s.reads[c] == nil
    } then: { s, c in
      s.reads[c] = Read(stored: s.stored, ended: s.ended)
    }
    /// A reply can be stale, but its version is at least the one that the replica had when the read began.
    Action("Hear", for: Reader.self, Replica.self, Version.self) { s, c, r, version in
      guard let read = s.reads[c] else { return false }
      return read.stored[r] <= version && version <= s.stored[r]
    } then: { s, c, r, version in
      s.reads[c]!.heard.insert(r)
      s.reads[c]!.version = max(s.reads[c]!.version, version)
    }
    Action("EndRead", for: Reader.self) { s, c in
      guard let read = s.reads[c] else { return false }
      return read.heard.count >= quorum && (!readsStore || isStored(read.version, s))
    } then: { s, c in
      s.ended = max(s.ended, s.reads[c]!.version)
      s.reads[c] = nil
    }
  }

  var properties: Properties<State> {
    Always("a read finds whatever had ended when it began") { s in
      s.reads.allSatisfy { read in
        guard let read, read.heard.count >= quorum else { return true }
        return read.version >= read.ended
      }
    }
    Sometimes("a read returns a version whose write has not ended") { s in s.isWriting && s.ended == s.written }
    Sometimes("a write ends though a replica has missed it") { s in s.ended > 0 && s.stored.contains(0) }
  }

  static var models: Models {
    Model("two readers", ReplicatedStore<3, 2, 1>())
    Model("two versions", ReplicatedStore<3, 1, 2>())
    Model("five replicas", ReplicatedStore<5, 1, 2>()).symmetric()

    Model("one answer is enough", ReplicatedStore<3, 1, 1>(quorum: 1))
      .expects(.violates("a read finds whatever had ended when it began"))
    Model("a crash forgets what was stored", ReplicatedStore<3, 1, 1>(savesFirst: false))
      .expects(.violates("a read finds whatever had ended when it began"))
    // The first read finds a version on one replica alone, and the second one asks the others.
    Model("reads that do not store", ReplicatedStore<3, 1, 1>(readsStore: false))
      .expects(.violates("a read finds whatever had ended when it began"))
  }
}

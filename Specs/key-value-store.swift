import DistCheck

/// A key-value store with snapshot isolation: each transaction works on a snapshot taken when it is opened, and its
/// writes are merged into the store when it is closed. A transaction must roll back if another transaction has
/// meanwhile committed a write to any key that it has written.
///
/// Berenson, Bernstein, Gray, Melton, O'Neil and O'Neil, "A Critique of ANSI SQL Isolation Levels", 1995. Actions and
/// names follow the module `KeyValueStore` by Helwer.
///
/// Assumptions: every action is atomic, including the merge. Transactions do not follow fixed programs: they make
/// arbitrary writes, and may close or roll back at any time. A finished transaction's ID can be reused. No bounds are
/// needed.
///
/// Snapshot isolation prevents lost updates, but it permits *write skew*: two transactions see the same store, write
/// different keys, and both commit. Together they can violate a constraint that each preserves on its own, such as
/// `keepsAKey`.
///
/// Liveness is not checked, because a transaction may stay open forever.
struct KeyValueStore<let transactions: Int, let keys: Int, let values: Int>: Specification {
  enum TxIds {}
  typealias TxId = ID<TxIds, transactions>
  typealias Key = ID<Keys, keys>
  enum Vals {}
  typealias Val = ID<Vals, values>
  /// The value of each key; nil where there is none.
  typealias Store = Key.Map<Val?>

  /// Whether a transaction is prevented from committing if it has written a key in its `missed` set.
  var detectsConflicts = true
  /// Whether a commit adds its keys to the `missed` set of every open transaction.
  var notesMissed = true
  /// Whether a snapshot stays as it is when others commit.
  var keepsSnapshots = true
  /// Whether a commit merges only the written keys into the store, rather than the whole snapshot.
  var mergesOnlyWritten = true
  /// Whether transactions obey an application constraint: never remove the last key in the snapshot.
  var keepsAKey = false

  struct State: Variables {
    var store = Store(nil)
    /// The transactions that are open.
    var tx = TxId.Set()
    /// Each transaction's snapshot: the store at the time that it was opened, plus its own writes.
    var snapshotStore = TxId.Map<Store>(Store(nil))
    /// The keys that each transaction has added, updated or removed.
    var written = TxId.Map<Key.Set>([])
    /// For each transaction, the keys that others have committed since it was opened.
    var missed = TxId.Map<Key.Set>([])

    /// Whether a transaction has written a key that another has committed since it was opened.
    func hasConflict(_ t: TxId) -> Bool { !missed[t].isDisjoint(with: written[t]) }

    mutating func write(_ t: TxId, _ k: Key, _ v: Val?) {
      snapshotStore[t][k] = v
      written[t].insert(k)
    }

    mutating func dispose(_ t: TxId) {
      tx.remove(t)
      snapshotStore[t] = Store(nil)
      written[t] = []
      missed[t] = []
    }
  }

  var interchangeable: Interchangeable {
    TxId.self
    Key.self
    Val.self
  }

  var actions: Actions<State> {
    Action("OpenTx", for: TxId.self) { s, t in
      !s.tx.contains(t)
    } then: { s, t in
      s.tx.insert(t)
      s.snapshotStore[t] = s.store
    }
    Action("Add", for: TxId.self, Key.self, Val.self) { s, t, k, _ in
      s.tx.contains(t) && s.snapshotStore[t][k] == nil
    } then: { s, t, k, v in
      s.write(t, k, v)
    }
    Action("Update", for: TxId.self, Key.self, Val.self) { s, t, k, v in
      s.tx.contains(t) && s.snapshotStore[t][k] != nil && s.snapshotStore[t][k] != v
    } then: { s, t, k, v in
      s.write(t, k, v)
    }
    Action("Remove", for: TxId.self, Key.self) { s, t, k in
      s.tx.contains(t) && s.snapshotStore[t][k] != nil && !(keepsAKey && s.snapshotStore[t].count { $0 != nil } == 1)
    } then: { s, t, k in
      s.write(t, k, nil)
    }
    Action("RollbackTx", for: TxId.self) { s, t in
      s.tx.contains(t)
    } then: { s, t in
      s.dispose(t)
    }
    Action("CloseTx", for: TxId.self) { s, t in
      s.tx.contains(t) && !(detectsConflicts && s.hasConflict(t))
    } then: { s, t in
      let written = s.written[t]
      for k in Key.all where written.contains(k) || !mergesOnlyWritten { s.store[k] = s.snapshotStore[t][k] }
      s.dispose(t)
      for other in s.tx {
        if notesMissed { s.missed[other].formUnion(written) }
        if !keepsSnapshots {
          for k in written.subtracting(s.written[other]) { s.snapshotStore[other][k] = s.store[k] }
        }
      }
    }
  }

  var properties: Properties<State> {
    // The TLA+ module's TxLifecycle, split in two. The types of the state already enforce its TypeInvariant.
    Always("a snapshot is the store, but for what was written or missed") { s in
      s.tx.allSatisfy { t in
        Key.all.allSatisfy { k in
          s.snapshotStore[t][k] == s.store[k] || s.written[t].contains(k) || s.missed[t].contains(k)
        }
      }
    }
    Always("a transaction that is over leaves nothing behind") { s in
      s.tx.complement.allSatisfy { t in
        s.snapshotStore[t] == Store(nil) && s.written[t].isEmpty && s.missed[t].isEmpty
      }
    }

    // A transaction sees its own writes on top of the snapshot taken when it was opened.
    Step("a transaction begins with the store as it is") { before, after in
      after.tx.subtracting(before.tx).allSatisfy { t in after.snapshotStore[t] == before.store }
    }
    Step("a snapshot changes only where its transaction writes") { before, after in
      after.tx.intersection(before.tx).allSatisfy { t in
        Key.all.allSatisfy { k in
          after.snapshotStore[t][k] == before.snapshotStore[t][k] || after.written[t].contains(k)
        }
      }
    }

    // The store changes only by a commit.
    Step("a transaction commits all of its writes, or none") { before, after in
      after.store == before.store
        || before.tx.subtracting(after.tx).contains { t in
          Key.all.allSatisfy { k in
            after.store[k] == (before.written[t].contains(k) ? before.snapshotStore[t][k] : before.store[k])
          }
        }
    }

    // No update is lost. Every open transaction records each change as missed, and a commit changes no key that it has
    // missed.
    Step("what changes is missed by all who are open") { before, after in
      after.tx.intersection(before.tx).allSatisfy { t in
        Key.all.allSatisfy { k in
          after.missed[t].contains(k) || !before.missed[t].contains(k) && after.store[k] == before.store[k]
        }
      }
    }
    Step("the first to commit wins") { before, after in
      before.tx.subtracting(after.tx).allSatisfy { t in
        before.missed[t].allSatisfy { k in after.store[k] == before.store[k] }
      }
    }

    if keepsAKey {
      Step("the store does not lose its last key") { before, after in
        before.store == Store(nil) || after.store != Store(nil)
      }
    }

    Sometimes("the store is full") { s in s.store.allSatisfy { $0 != nil } }
    if transactions > 1 {
      Sometimes("a conflict is in the way of a commit") { s in s.tx.contains { t in s.hasConflict(t) } }
      Sometimes("a transaction that has missed a write can commit one") { s in
        s.tx.contains { t in !s.missed[t].isEmpty && !s.written[t].isEmpty && !s.hasConflict(t) }
      }
    }
  }

  static var models: Models {
    Model("two keys", KeyValueStore<2, 2, 2>())
      .expects(.holds, distinctStates: 28_305, generatedStates: 314_965, depth: 17)
    Model("blind to conflicts", KeyValueStore<2, 2, 2>(detectsConflicts: false))
      .expects(.violates("the first to commit wins"))
    Model("a silent commit", KeyValueStore<2, 2, 2>(notesMissed: false))
      .expects(.violates("what changes is missed by all who are open"))
    Model("snapshots that follow the store", KeyValueStore<2, 2, 2>(keepsSnapshots: false))
      .expects(.violates("a snapshot changes only where its transaction writes"))
    Model("all of the snapshot is merged", KeyValueStore<2, 2, 2>(mergesOnlyWritten: false))
      .expects(.violates("the first to commit wins"))

    // Two transactions see the same two keys, and each removes one of them. Run serially, they would obey the rule.
    Model("write skew", KeyValueStore<2, 2, 2>(keepsAKey: true))
      .expects(.violates("the store does not lose its last key"))
    Model("one at a time", KeyValueStore<1, 2, 2>(keepsAKey: true))
      .expects(.holds, distinctStates: 138, generatedStates: 720, depth: 10)

    Model("three transactions", KeyValueStore<3, 2, 1>())
      .expects(.holds, distinctStates: 209_440, generatedStates: 2_209_009, depth: 24)

    // With symmetry, the search keeps one state per orbit. The expected counts were computed by brute force.
    Model("two keys alike", KeyValueStore<2, 2, 2>()).symmetric().expects(.holds, distinctStates: 3_654)
    Model("three transactions alike", KeyValueStore<3, 2, 1>()).symmetric().expects(.holds, distinctStates: 18_508)

    Scenario("a removal loses to an update", KeyValueStore<2, 2, 2>()) {
      "OpenTx"
      "Add"
      "CloseTx"
      "OpenTx"
      "OpenTx"
      "Update"
      "Remove"
      Check("one has changed the key, and one has removed it") { s in
        s.store[0] == 0 && s.snapshotStore[0][0] == 1 && s.snapshotStore[1][0] == nil
      }
      "CloseTx"
      Check("the second has a conflict") { s in s.store[0] == 1 && s.hasConflict(1) }
      "RollbackTx"
      Check("the update stays") { s in s.store[0] == 1 && s.tx.isEmpty }
    }
  }
}

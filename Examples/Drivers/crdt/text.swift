import DistCheck

/// The guarantees of a replicated text, in whatever order its updates arrive. The driver supplies the steps.
struct SharedText<let replicas: Int>: Specification {
  enum Edits {}
  typealias Replica = ID<Nodes, replicas>
  /// An insertion or a deletion of one character. A character is named after the edit that inserted it.
  typealias Edit = ID<Edits, 10>

  struct Change: Variables {
    /// The character that the edit deletes; nil for an insertion.
    var deletes: Edit? = nil
    /// The edits that the author had received.
    var follows = Edit.Set()
  }

  struct Copy: Variables {
    var text = Log<20, Edit>()
    var received = Edit.Set()
  }

  struct State: Variables {
    var replica = Replica.Map<Copy>(Copy())
    var edit = Edit.Map<Change>(Change())

    /// Whether an edit has overtaken one that it depends on. A replica may hold such an edit back.
    func hasGap(_ copy: Copy) -> Bool { copy.received.contains { !edit[$0].follows.isSubset(of: copy.received) } }
    func isDeleted(_ character: Edit, in copy: Copy) -> Bool {
      copy.received.contains { edit[$0].deletes == character }
    }
    func all(_ holds: (Copy) -> Bool) -> Bool { Replica.all.allSatisfy { holds(replica[$0]) } }
  }

  var actions: Actions<State> { DriverSteps() }

  func mayStop(_ s: State) -> Bool { true }

  func haveSameOrder(_ a: Copy, _ b: Copy) -> Bool {
    a.text.lazy.filter { b.text.contains($0) }.elementsEqual(b.text.lazy.filter { a.text.contains($0) })
  }

  var properties: Properties<State> {
    // Together these imply that replicas with the same edits and no gap have the same text.
    Always("no deletion is lost") { s in
      s.all { copy in s.hasGap(copy) || !copy.text.contains { s.isDeleted($0, in: copy) } }
    }
    Always("no insertion is lost") { s in
      s.all { copy in
        s.hasGap(copy)
          || copy.received.allSatisfy { e in
            s.edit[e].deletes != nil || copy.text.contains(e) || s.isDeleted(e, in: copy)
          }
      }
    }
    Always("nothing is invented or duplicated") { s in
      s.all { copy in
        copy.text.allSatisfy { e in
          copy.received.contains(e) && s.edit[e].deletes == nil && copy.text.count { $0 == e } == 1
        }
      }
    }
    Step("characters have one order") { s, next in
      next.all { a in s.all { haveSameOrder(a, $0) } && next.all { haveSameOrder(a, $0) } }
    }

    Sometimes("an edit overtakes another") { s in !s.all { !s.hasGap($0) } }
    Sometimes("all have every edit") { s in s.all { $0.received.count == Edit.all.count } }
  }

  static var models: Models {
    Model("all", SharedText<3>())
    Model("deletions", SharedText<3>()).checking("no deletion is lost")
    Model("insertions", SharedText<3>()).checking("no insertion is lost")
    Model("duplicates", SharedText<3>()).checking("nothing is invented or duplicated")
    Model("order", SharedText<3>()).checking("characters have one order")
  }
}

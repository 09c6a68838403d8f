import DistCheck

/// PBFT for one sequence number in one view, with a proof for every f: correct replicas execute the same request.
///
/// ```sh
/// distcheck prove Specs/pbft-proof.swift --any-size
/// ```
///
/// Castro and Liskov, "Practical Byzantine Fault Tolerance", 1999, section 4.2. The primary may be faulty, so a replica
/// can get a pre-prepare for any request. The primary's pre-prepare counts as its prepare.
///
/// Assumptions: at most f replicas are faulty, and they are treated as having sent every message that they can sign.
/// Any message can be lost or delayed.
struct PBFTProof<let replicas: Int, let f: Int, let requests: Int>: Specification {
  enum Requests: NamedKind { static var name: String { "m" } }
  enum Replicas {}
  typealias Replica = ID<Replicas, replicas>
  typealias Request = ID<Requests, requests>

  /// Whether a certificate needs 2f + 1 replicas, or only f + 1.
  var waitsForQuorum = true

  var assumptions: Assumptions { Assume("there are 3f + 1 replicas") { replicas == 3 * f + 1 } }

  struct State: BitwiseCopyable {
    var faulty: Replica.Set
    /// The replicas that have sent a prepare, and a commit, for each request.
    var prepares: Request.Map<Replica.Set>
    var commits: Request.Map<Replica.Set>
    /// The requests that correct replicas have executed.
    var executed = Request.Set()
  }

  var initial: Initial<State> {
    for faulty in Replica.Set.allValues where faulty.count <= f {
      State(faulty: faulty, prepares: Request.Map(faulty), commits: Request.Map(faulty))
    }
  }

  func isCertificate(_ senders: Replica.Set) -> Bool { senders.count >= (waitsForQuorum ? 2 * f + 1 : f + 1) }

  var actions: Actions<State> {
    Action("Prepare", for: Replica.self, Request.self) { s, i, _ in
      !s.prepares.contains { $0.contains(i) }
    } then: { s, i, m in
      s.prepares[m].insert(i)
    }
    Action("Commit", for: Replica.self, Request.self) { s, i, m in
      s.prepares[m].contains(i) && isCertificate(s.prepares[m])
    } then: { s, i, m in
      s.commits[m].insert(i)
    }
    Action("Execute", for: Request.self) { s, m in
      isCertificate(s.commits[m])
    } then: { s, m in
      s.executed.insert(m)
    }
  }

  var properties: Properties<State> {
    Always("agreement") { s in s.executed.count <= 1 }
    Always("commits are prepared") { s in
      Request.all.allSatisfy { m in
        isCertificate(s.prepares[m]) || s.commits[m].isSubset(of: s.faulty) && !s.executed.contains(m)
      }
    }
    Always("no phase is skipped") { s in Request.all.allSatisfy { s.commits[$0].isSubset(of: s.prepares[$0]) } }

    Inductive("at most f are faulty") { s in s.faulty.count <= f }
    Inductive("a correct replica prepares one request") { s in
      s.faulty.complement.allSatisfy { i in s.prepares.count { $0.contains(i) } <= 1 }
    }

    Sometimes("a request is executed") { s in !s.executed.isEmpty }
  }

  /// A faulty primary can stall a view.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("four replicas", PBFTProof<4, 1, 2>()).expects(.holds)
    Model("small certificates", PBFTProof<4, 1, 2>(waitsForQuorum: false)).expects(.violates("agreement"))
  }
}

import DistCheck

/// Models for which a bug in the prover could easily give a wrong verdict.
struct Verdicts: Specification {
  enum Claim: Enumeration { case copyOnWrite, unnamed, falseHelper, set, overflow, stray }

  var claim = Claim.set

  struct State: BitwiseCopyable {
    var n: Bounded<0, 3_000> = 0
    var m: Bounded<0, 3_000> = 0
    var i: Bounded<0, 3> = 0
    var out: UInt8 = 0
    var set = ValueSet<3, Bool>()
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    if claim == .set {
      Action("Add", for: Bool.self) { _, _ in
        true
      } then: { s, value in
        s.set.insert(value)
      }
    } else if claim == .overflow {
      Action("Overflow") { _ in
        true
      } then: { s in
        s.i += 4
      }
    } else {
      Action("Tick") { s in
        s.n < 2_500
      } then: { s in
        s.n += 1
        s.m += 1
      }
    }
    if claim == .copyOnWrite {
      Action("Copy") { s in
        s.n == 2_500 && s.i < 2
      } then: { s in
        let old = [s.out | 7, 0]
        var new = old
        new[Int(s.i)] = 0
        s.out = old[Int(s.i)] &+ new[Int(s.i)]
      }
    }
    if claim == .stray {
      Action("Peek") { s in
        s.n == 2_500
      } then: { s in
        let pair = (s.out, s.out)
        s.out = withUnsafeBytes(of: pair) { $0.baseAddress!.load(fromByteOffset: Int(s.i), as: UInt8.self) }  // strays
      }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  var properties: Properties<State> {
    switch claim {
    case .copyOnWrite: Always("ok") { s in s.out != 7 }
    case .unnamed:
      // This invariant would be inductive if the prover mistook the unnamed property for the state constraint.
      Always("ok") { s in s.m <= 2_500 }
      Sometimes("") { s in s.m == 3 }
    case .falseHelper:
      Always("ok") { s in s.m <= 2_500 }
      Inductive("wrong") { s in s.n < 5 }
    case .set: Always("ok") { s in s.set.count <= 2 }
    case .overflow, .stray: Always("ok") { s in s.n == s.m }
    }
  }

  static var models: Models { Model("m", Verdicts()) }
}

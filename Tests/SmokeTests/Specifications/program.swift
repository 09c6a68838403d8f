import DistCheck

typealias Small = Bounded<0, 2>
enum Hue: Enumeration { case red, green, blue }
enum Note: NetworkMessage { case m0, m1(Small), m2(Small, Bool), m3(Small, Bool, Counter); var link: Int { 0 } }
func sum(_ a: Int, _ b: Int) -> Int { (a + b) % 3 }
func same(_ a: Int, _ b: Int) -> Bool { a == b }
func less(_ a: Int, _ b: Int) -> Bool { a < b }
func few(_ a: Int) -> Int { a < 2 ? a : 2 }
func bit(_ a: Bool) -> Int { a ? 1 : 0 }
func isOdd(_ a: Int) -> Bool { a % 2 == 1 }
func maybe(_ a: Int) -> Small? { a == 0 ? nil : Small(a) }
func number(_ a: Small?) -> Int { a?.value ?? 0 }
func orLeast(_ a: Counter?) -> Counter { a ?? Counter() }
func turn(_ a: inout Small) { a = Small(sum(a.value, 1)) }
func upTo<I>(_ all: Subset<I>, _ a: Int) -> Subset<I> {
  var set = all
  for i in all where i.ordinal > a { set.remove(i) }
  return set
}
func content(_ m: Note) -> Int {
  switch m {
  case .m0: 2
  case .m1(let a), .m2(let a, _), .m3(let a, _, _): a.value
  }
}

struct Design225910: Specification {
  typealias Client = ID<Clients, 2>
  typealias Server = ID<Servers, 1>
  struct Localsp: Variables {
    var v0: Small = Small(1)
    var v1: Small? = maybe(2)
    var v2: Small? = maybe(0)
  }
  struct State: Variables {
    var x0: Bool = isOdd(1)
    var x1: Int = 1
    var owner: Client?
    @Ghost var ghost: Small = 0
    var map = Bool.Map<Small>(0)
    var p = Single.Processes<Localsp> { id in Localsp(v0: Small(2)) }
    var method0 = Method<Single, 2, Small, Void>(Transport.unordered.losing.duplicating)
  }
  var actions: Actions<State> {
    Role(\.p, crashes: .anywhere, durable: [\.v1], fairness: .strong) {
      Routine("t0") {
        Loop {
          Line("l2") { s, me in me.v2 = maybe(0) }
          Call("l1", to: \.method0, attempts: 1) { s, me in Small(me.v0.value) }
            reply: { s, me, r in me.v0 = Small(0) }
        }
      }
      Routine("t1") {
        If({ me in (!same(number(me.v1), 1)) }) {
          Return()
        }
        Call("l3", to: \.method0, attempts: .max, accepting: .toAnyAttempt) { s, me in Small(s.map[isOdd(number(me.v2))].value) }
          reply: { s, me, r in me.v2 = maybe(number(me.v1)) }
      }
      Handle("h4", \.method0) { s, me, k in if (same(k.value, 2) && (!same(k.value, 2))) { if same(bit(s.x0), 1) { if (!same(2, 1)) { if (!same(sum(number(me.v1), 1), 1)) { if (!same(sum(s.x1, 1), 2)) { s.$ghost.update { turn(&$0) } } } } } } }
      KeepsInitialLocals()
    }
    Action("a0") { s in s.map[isOdd(2)] = Small(s.x1) }
  }
  var properties: Properties<State> {
    Always("nothing") { s in true }
    Always("locals") { s in (((true && less(bit(same(s.p.process.v0.value, 0)), 3)) && less(bit(same(number(s.p.process.v1), 0)), 3)) && less(bit(same(number(s.p.process.v2), 0)), 3)) }
    Always("rare") { s in ((!(less(s.map[isOdd(s.map[isOdd(0)].value)].value, 2) && less(s.x1, 2))) || less(s.ghost.value, 3)) }
    Always("first") { s in (!(less(0, few(s.p.count(at: "l1"))) && ((!same(sum(s.x1, 1), 1)) && same(s.ghost.value, 2)))) }
    Always("second") { s in (!(less(0, bit(s.p.process.isAt("l1"))) && ((!same(few(s.p.count(at: "l2")), 2)) && same(few(s.p.done.count), 1)))) }
    Eventually("eventually") { s in same(2, 1) }
    LeadsTo("leads") { s in less(0, bit(s.p.process.isAt("l3"))) } then: { s in (!same(s.map[isOdd(few(s.p.count(at: "l3")))].value, 0)) }
  }
  var interchangeable: Interchangeable { Client.self }
  static var models: Models {
    Model("225910 nothing", Design225910()).checking("nothing").faults([.crash: 1, .delay: 1]).mayStopAnywhere()
    Model("225910 locals", Design225910()).checking("locals").faults([.crash: 1, .delay: 1]).mayStopAnywhere()
    Model("225910 rare", Design225910()).checking("rare").faults([.crash: 1, .delay: 1]).mayStopAnywhere()
    Model("225910 first", Design225910()).checking("first").faults([.crash: 1, .delay: 1]).mayStopAnywhere()
    Model("225910 second", Design225910()).checking("second").faults([.crash: 1, .delay: 1]).mayStopAnywhere()
    Model("225910 eventually", Design225910()).checking("eventually").faults([.crash: 1, .delay: 1]).mayStopAnywhere()
    Model("225910 leads", Design225910()).checking("leads").faults([.crash: 1, .delay: 1]).mayStopAnywhere()
    Model("225910 deadlock", Design225910()).checking("nothing").faults([.crash: 1, .delay: 1])
    Model("225910 nothing symmetric", Design225910()).checking("nothing").faults([.crash: 1, .delay: 1]).mayStopAnywhere().symmetric()
    Model("225910 locals symmetric", Design225910()).checking("locals").faults([.crash: 1, .delay: 1]).mayStopAnywhere().symmetric()
    Model("225910 rare symmetric", Design225910()).checking("rare").faults([.crash: 1, .delay: 1]).mayStopAnywhere().symmetric()
    Model("225910 first symmetric", Design225910()).checking("first").faults([.crash: 1, .delay: 1]).mayStopAnywhere().symmetric()
  }
}

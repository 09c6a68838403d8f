import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct LinkMemberTests {
  @Test(arguments: [
    ("struct A<let n: Int>: Specification { enum M { case a; var link: String { \"\" } } }", ["A.M": false]),
    ("struct M { var link: Int { 0 } }; struct A { struct M { var link: Int? { nil } } }", ["M": true, "A.M": false]),
    ("extension A.M: NetworkMessage { public var link: (Int, Int) { (0, 0) } }", ["A.M": false]),
    ("extension A { struct M { func link() -> Int { 0 } } }", ["A.M": false]),
    (
      "extension P { var link: Bool { true } }; struct M: Equatable, P {}; struct N<T: P> {}", ["P": false, "M": false]
    ),
    ("enum M { case link(Int); static var link: M { .link(0) }; func link(to: Int) {} }", [:]),
    ("struct M { func f() { let link: String = \"\" } } // struct N { var link: String }", [:]),
  ])
  func membersAreFoundInTheirOwnTypes(source: String, expected: [String: Bool]) {
    #expect(LinkMembers(in: [source]).types == expected)
  }
}

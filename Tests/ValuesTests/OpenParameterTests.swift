import DistCheckConformance
import DistCheckMessages
import DistCheckReporting
import DistCheck
import TestSupport
import Testing

/// Tests logs whose arguments the specification does not list.
@Suite(.timed) struct OpenParameterTests {
  private let verify = try! ValueLogVerifier()
  private let order = "step=Order id=f81d item=1 count=250"

  @Test func oneLogAgreesWithPlainRules() throws {
    var verify = verify
    var rejections = 0
    for seed in Scale.first(small: 12, ci: 40, of: 0..<1_000) {
      var random = SplitMix64(seed: seed)
      var events = PlainShop.run(length: 40, using: &random)
      if seed % 4 != 0 { PlainShop.damage(&events, using: &random) }
      var shop: PlainShop? = PlainShop()
      let wrong = events.firstIndex { event in
        shop = shop?.after(event)
        return shop == nil
      }

      verify.strategy = [.automatic, .breadth, .depth][seed % 3]
      let report = try verify(events.map(\.text), by: ShopLog())
      #expect(report.verdict == (wrong == nil ? .accepted : .rejected), "seed \(seed)")
      #expect(report.rejection?.place.line == wrong.map { $0 + 1 }, "seed \(seed)")
      if wrong != nil { rejections += 1 }
    }
    #expect(rejections > 2)
  }

  /// The set of ids passes the sizes from which it is looked up, stored in pieces and encoded by its differences.
  @Test(.needs(.fullSize)) func aLargeSetOfIdsKeepsEveryOne() throws {
    var random = SplitMix64(seed: 1)
    let events = PlainShop.run(length: 1_300, forgets: 0.02, using: &random)
    let forgotten = try #require(events.last { $0.step == "Forget" })
    let kept = try #require(events.first { old in !events.contains { $0.id == old.id && $0.step == "Forget" } })
    #expect(events.count { $0.step == "Order" } - events.count { $0.step == "Forget" } > 300)

    let lines = events.map(\.text) + [ShopEvent(step: "Order", id: forgotten.id).text]
    #expect(try verify(lines + [kept.text], by: ShopLog()).rejection?.place.line == lines.count + 1)
    let details = try verify(lines + ["step=Forget id=none"], by: ShopLog()).details
    #expect(details.first == #""none" is not among the choices in this state"#)
  }

  @Test func theReportNamesTheOpenParameters() throws {
    let report = try verify([order], by: ShopLog())
    #expect(report.verdict == .accepted)
    #expect(report.hasNote("parameter 0 of Order (String), parameter 2 of Order (Int)"))
  }

  @Test func aClosedParameterIsRejectedWithTheDeclaration() throws {
    let closed = try verify([order], by: ShopLog(openParameters: [:]))
    #expect(closed.verdict == .rejected)
    #expect(closed.details.last == #"  var openParameters: [String: [Int]] { ["Order": [0, 2]] }"#)

    let item = try verify(["step=Order id=f81d item=2 count=250"], by: ShopLog())
    #expect(item.details.first == "2 is not among the values that the specification lists for parameter 1")
    #expect(item.details.last?.contains(#"["Order": [0, 1, 2]]"#) == true)
  }

  @Test func aMessageThatIsNotInFlightIsShownWithTheNearest() throws {
    let orders = (1...5).map { "step=Order id=o\($0)x item=0 count=\($0)" }
    let details = try verify(orders + ["step=Ship id=o4x item=0 count=9"], by: ShopLog()).details
    #expect(details.first == #"order(id: "o4x", item: 0, count: 9) is not in flight"#)
    #expect(details.last?.hasPrefix(#"the nearest in flight: order(id: "o4x", item: 0, count: 4), "#) == true)
  }

  /// Only the listed values are tried for an argument that the log lacks, and the real one may be any other.
  @Test func aMismatchAfterAnUnknownArgumentIsInconclusive() throws {
    let ship = "step=Ship id=f81d item=1 count=250"
    #expect(try verify(["step=Order id=f81d item=1", ship], by: ShopLog()).verdict == .inconclusive)
    #expect(try verify([ship], by: ShopLog(hidden: HiddenActions("Order", atMost: 1))).verdict == .inconclusive)
    #expect(try verify([ship], by: ShopLog()).verdict == .rejected)
  }

  @Test func aBehaviourWithLoggedValuesHasNoToken() throws {
    let wrong = "step=Forget id=none"
    #expect(try verify([order, wrong], by: ShopLog()).trace?.token == "")
    #expect(try verify(["step=Order id=o1 item=1 count=2", wrong], by: ShopLog()).trace?.token.isEmpty == false)
  }

  @Test(arguments: [
    (["Buy": [0]], #"there is no action "Buy""#), (["Order": [3]], "there is no parameter 3 of Order"),
    (["Order": [-1]], "numbered from 0"), (["Forget": [0]], "not a `for:` parameter"),
    (["Ship": [0]], "not a `for:` parameter"),
  ])
  func wrongDeclarations(declared: [String: [Int]], reason: String) {
    let error = #expect(throws: (any Error).self) { try verify([order], by: ShopLog(openParameters: declared)) }
    #expect(String(describing: error).replacing("\\", with: "").contains(reason))
  }

  @Test func aMonitorTakesOpenParameters() throws {
    let monitor = try LogMonitor(ShopLog())
    let line = #"{"step": "Order", "id": "f81d", "item": 1, "count": 250}"#
    #expect(try monitor.observe(line) == .fits(states: 1))
    #expect(try monitor.observe(line) == .rejected)
  }
}

import DistCheckDriver
import TestSupport
import Testing

@Suite(.timed) struct AmbientUseTests {
  @Test(arguments: [
    "s.at = Date()", "let t=Date ( )", "Date.now", "var start: Date = .now", "if .now > deadline {}", "f(at: .now)",
    "ContinuousClock().now", "DispatchTime.now()", "Date(timeIntervalSinceNow: 5)", "time(nil)", "let now = Date.init",
    "clock_gettime(CLOCK_REALTIME, &t)", #"print("at \(Date())")"#,
    "Date.timeIntervalSinceReferenceDate", "let d: Date = .init()", "typealias Stamp = Date\nlet t = Stamp()",
    "typealias Stamp = Foundation.Date\nStamp()", "Stamp.now", "d ?? .now", "c ? .now : d", "time(&t)", "clock()",
    "let c: some Clock<Duration> = .continuous", "enum Due { case now }\nvar at: Date = .now",
  ])
  func aClock(source: String) { #expect(AmbientUse(in: source) == .clock) }

  @Test(arguments: [
    "Int.random(in: 0..<3)", "s.coin = .random()", "peers.randomElement()!", "peers.shuffled()", "s.list.shuffle()",
    "UUID().uuidString", "UUID.init()", "var generator = SystemRandomNumberGenerator()", "arc4random_uniform(3)",
    "Int.random(in: f(using: 1))", #"s.id = "r-\(f("\(UUID())"))""#, "sizes.map(Int.random)", "let id: UUID = .init()",
  ])
  func randomNumbers(source: String) { #expect(AmbientUse(in: source) == .randomNumbers) }

  @Test(arguments: [
    "// Date() and Int.random(in:)", #"Action("shuffle()")"#, "s.now += 1", "s.clock[n].now", "$0.now",
    "Date(timeIntervalSince1970: 0)", "UUID(uuidString: text)", "var id: UUID", "Int.random(in: 0..<3, using: &s.seed)",
    "func random() -> Int { 4 }", "case random", "time(of: node)", "state(for: x).now",
    "enum Due { case later(Int), now }\ns.due = .now", "s.last = .shuffle(1)", "x?.now", "var a: Log = .init()",
    "date.timeIntervalSinceReferenceDate", "enum Order { case random }\ns.order = .random", "s.time(1)",
    "func clock(_ n: Int) -> Int { n }\nclock(1)",
  ])
  func neither(source: String) { #expect(AmbientUse(in: source) == []) }
}

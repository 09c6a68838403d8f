import DistCheck
import Foundation
import TestSupport
import Testing

/// Compares a specification's checks of client sessions with the verdicts of
/// `Tests/Oracles/consistency.py` on the same operations.
///
/// `Tests/Scripts/Comparisons/histories` runs this suite on many more histories.
@Suite(.timed, .needs(.python))
struct SessionsTests {
  @Test(arguments: ["register", "kv", "repeated"])
  func verdicts(kind: String) async throws {
    let environment = ProcessInfo.processInfo.environment
    let count = environment["DISTCHECK_HISTORIES"] ?? "\(Scale.size(small: 10, ci: 40 * Scale.factor, nightly: 1500))"
    let seed = environment["DISTCHECK_HISTORIES_SEED"] ?? "2"
    let lines = try await Python.oracle(["--random", seed, count, "--kind", kind]).split(separator: "\n")
    #expect(lines.count == Int(count))
    var wrong = 0
    for line in lines {
      let object = try JSONSerialization.jsonObject(with: Data(line.utf8)) as! [String: Any]
      let differences = Self.differences(
        object["history"] as! [[String: Any]], object["verdicts"] as! [String: Any])
      if differences.isEmpty { continue }
      wrong += 1
      if wrong <= 3 { Issue.record("\(differences.joined(separator: "; ")): \(line)") }
    }
    if Int(count)! > 10_000 { print("histories: sessions, \(kind): \(lines.count), of which \(wrong) differ") }
    #expect(wrong == 0)
  }

  /// The consistency models whose verdicts differ from the oracle's.
  private static func differences(_ history: [[String: Any]], _ verdicts: [String: Any]) -> [String] {
    let timed = Recorded(history, keepsTime: true)
    let untimed = Recorded(history, keepsTime: false)
    var found: [String] = []
    for (name, expected) in verdicts {
      switch name {
      case "versions-stale":
        let least = (1...9).first { timed.isStale(byAtMost: $0) }
        if least != expected as? Int { found.append("\(name): \(least as Any), not \(expected)") }
      case "session-guarantees-together":
        let possible = Subset<SessionGuarantee>.allValues.filter { untimed.satisfies($0) }
        let greatest = possible.filter { some in !possible.contains { $0 != some && some.isSubset(of: $0) } }
        let sets = Set(greatest.map { Set($0.map { names[$0.ordinal] }) })
        if sets != Set((expected as! [[String]]).map { Set($0) }) { found.append("\(name): \(sets), not \(expected)") }
      default:
        guard let model = DistCheck.ConsistencyModel(rawValue: name) else { continue }
        let needsTime = [.linearizable, .regular, .safe].contains(model)
        for sessions in needsTime ? [timed] : [timed, untimed] where sessions.satisfies(model) != expected as! Bool {
          found.append("\(name): not \(expected)")
        }
      }
    }
    return found
  }

  /// The names of the session guarantees.
  private static let names = ["read-your-writes", "monotonic-reads", "writes-follow-reads", "monotonic-writes"]

  private typealias Recorded = Sessions<Bounded<0, 11>, 12, 10, Bounded<0, 2>, Bounded<0, 15>>
}

extension Sessions where Client == Bounded<0, 11>, Key == Bounded<0, 2>, Value == Bounded<0, 15> {
  /// Replays the events of a history. Failed operations have no effect.
  fileprivate init(_ history: [[String: Any]], keepsTime: Bool) {
    self.init(0, keepsTime: keepsTime)
    for (place, event) in history.enumerated() {
      let client = Client(event["process"] as! Int)
      let key = Key(["x", "y", "z"].firstIndex(of: event["key"] as? String ?? "x")!)
      let value = Value(event["value"] as? Int ?? 0)
      let isRead = event["f"] as! String == "read"
      switch event["type"] as! String {
      case "invoke":
        let end = history[place...].dropFirst().first { $0["process"] as! Int == client.value }
        if end?["type"] as? String != "fail" { invoke(isRead ? .read : .write(value), on: key, by: client) }
      case "ok":
        respond(isRead ? .value(value) : .ok, to: client, isFinal: event["final"] as? Bool ?? false)
      default: break
      }
    }
  }
}

import DistCheckAnySize
import DistCheckDriver
import DistCheckReporting
import Foundation

extension CompilerFeature {
  /// The compiler's raw SIL has only instructions that `GenericSystem` can translate.
  static let rawSIL: CompilerFeature = CompilerFeature("raw SIL", loss: "prove --any-size may refuse ordinary code") {
    let file: URL = try PrivateFolder.make().appending(path: "lease.swift")
    try Data(lease.utf8).write(to: file)
    let builds: Builds = try Builds(of: SpecificationFile(path: file.path))
    let json: JSON = .object([
      "constants": .object(["nodes": 3]), "properties": .object(["only the holder holds": false]),
    ])
    let sample: Sample = Sample(json, sizeNames: ["nodes"], holds: nil)
    do {
      let input: GenericSystem.Input = try GenericSystem.Input(
        sil: try await builds.sil(of: builds.file), name: "Lease", sizeNames: ["nodes"], model: ("three", [3]),
        defined: [], sample)
      return try GenericSystem(input) { Interrupts.count > 0 }.claims.count == 1
    } catch { return false }
  }

  /// A specification with the usual constructs: optionals, enums with payloads, loops, closures and a network.
  private static let lease: String = """
    import DistCheck
    struct Lease<let nodes: Int>: Specification {
      typealias Node = ID<Nodes, nodes>
      struct Grant { var holder: Node; var isRenewed = false }
      enum Message: NetworkMessage { case ask(Node), revoke(Node) }
      struct State: Variables {
        var grant: Grant? = nil
        var holds = Node.Map(false)
        var waiting = Node.Set()
        var term: Bounded<0, 3> = 0
        var network = Network<4, Message>(.unordered)
      }
      var actions: Actions<State> {
        Action("Ask", for: Node.self) { s, n in s.network.send(.ask(n)) }
        Action("Receive", receiving: \\.network) { s, message in
          switch message {
          case .ask(let n): s.waiting.insert(n)
          case .revoke(let n): s.holds[n] = false
          }
        }
        Action("Grant", for: Node.self) { s, n in s.grant == nil && s.waiting.contains(n) } then: { s, n in
          s.grant = Grant(holder: n)
          s.holds[n] = true
          if s.term < 3 { s.term += 1 }
        }
        Action("Renew") { s in s.grant?.isRenewed = true }
        Action("Revoke") { s in for n in Node.all where s.holds[n] { s.network.send(.revoke(n)) } }
      }
      var properties: Properties<State> {
        Always("only the holder holds") { s in Node.all.allSatisfy { n in !s.holds[n] || s.grant?.holder == n } }
      }
      static var models: Models { Model("three", Lease<3>()) }
    }
    """
}

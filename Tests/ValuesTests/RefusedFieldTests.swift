import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct RefusedFieldTests {
  final class Logger {}
  struct Peer {
    var logger: Logger = Logger()
    var onClose: (() -> Void)?
    weak var delegate: Logger?
    var port: Int = 0
  }
  struct Mail { var log: [String: Logger] = [:] }
  indirect enum Phase { case idle, busy(Mail, Phase) }
  struct Pool: OpaqueFields {
    static var ignoredFields: [String] { ["metrics"] }
    var metrics: Logger = Logger()
    var buffer: UnsafeRawPointer?
    var peers: [String: [Peer]] = [:]
    var spare: Peer?
    var phases: Member.Map<Phase> = .init { _ in .idle }
  }

  private func refusal<State>(of state: State) -> String {
    do {
      _ = try check(Machine(state) { Action("stay") { _ in } })
      return "accepted"
    } catch { return error.description }
  }

  @Test func oneMessageListsAllFields() {
    let message = refusal(of: Holder(field: Pool()))

    #expect(
      message.hasPrefix(
        "State: 5 fields cannot be in a state: field.peers.logger (the class Logger), field.peers.onClose (a closure), "
          + "field.peers.delegate (a weak or unowned reference), field.phases.busy.log (the class Logger), "
          + "field.buffer (a pointer); add these declarations, in place of earlier ones"))
    for (type, members) in [
      (
        "Peer",
        #"ignoredFields: [String] { ["logger", "delegate"] }; public static var constantFields: [String] { ["onClose"] }"#
      ),
      ("Mail", #"ignoredFields: [String] { ["log"] }"#),
      ("Pool", #"ignoredFields: [String] { ["metrics"] }; public static var constantFields: [String] { ["buffer"] }"#),
    ] {
      #expect(message.contains("extension RefusedFieldTests.\(type): OpaqueFields { public static var \(members) }"))
    }
  }

  @Test func aSingleFieldKeepsItsOwnMessage() {
    #expect(refusal(of: Mail()).hasPrefix("State.log: the class Logger cannot be in a state"))
  }
}

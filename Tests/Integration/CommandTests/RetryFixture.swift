import TestSupport

extension Fixture {
  /// The specifications that tests give to `--reduce`. They share a file, because each file costs an optimised build.
  static let retries: Fixture = Fixture(
    name: "retries.swift", source: [client, opaqueClient, pipe].joined(separator: "\n"),
    environment: Workspace.optimized, needsIR: true)

  /// A client sends a request up to three times, and accepts only the reply to its latest attempt.
  private static let client: String = """
    import DistCheck

    struct Retries: Specification {
      var isTidy = false
      typealias Number = Bounded<0, 3>
      struct Answer: NetworkMessage { var number: Number, value: Number }
      struct State: Variables {
        var number: Number = 0
        var hasAnswer = false
        var value: Number = 0
        var result: Number = 0
        var network = Network<3, Answer>(.unordered)
      }
      var actions: Actions<State> {
        Action("Ask", for: Number.self) { s, _ in s.number < 3 && !s.hasAnswer } then: { s, value in
          s.number += 1
          s.result = 0
          s.network.send(Answer(number: s.number, value: value))
        }
        Action("Receive", receiving: \\.network) { s, m in
          if m.number == s.number {
            s.hasAnswer = true
            s.value = m.value
          }
        }
        Action("Use") { s in s.hasAnswer } then: { s in
          s.hasAnswer = false
          s.result = s.value
          if isTidy { s.value = 0 }
        }
      }
      func mayStop(_ s: State) -> Bool { s.result != 3 || s.number < 3 }
      var properties: Properties<State> {
        for value in Number.all { Sometimes("result \\(value.value)") { s in s.result == value } }
      }
      static var models: Models {
        Model("lazy", Retries()).mayStopAnywhere()
        Model("tidy", Retries(isTidy: true)).mayStopAnywhere()
        Model("stuck", Retries()).expects(.deadlocks)
      }
    }

    """

  /// The same client with a guard that cannot be translated to formulas. The names of its models start with "opaque".
  private static var opaqueClient: String {
    let renamed = client.replacing("Retries", with: "Opaque").replacing("Model(\"", with: "Model(\"opaque ")
    return renamed.replacing("s.number < 3 &&", with: "\"\\(s.number.value)\" != \"3\" &&")
  }

  /// The second write overflows the queue, unless a read comes first.
  private static let pipe: String = """
    struct Pipe: Specification {
      struct State: BitwiseCopyable {
        var queue = Queue<1, Bool>()
        var written: Bounded<0, 2> = 0
        var read: Bounded<0, 2> = 0
        var hasMore = false
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Read") { s in !s.queue.isEmpty } then: { s in
          _ = s.queue.dequeue()
          s.read += 1
        }
        Action("Write") { s in s.written == 0 || s.written == 1 && s.hasMore } then: { s in
          s.queue.enqueue(true)
          s.written += 1
        }
        Action("Prepare") { s in s.written == 1 && !s.hasMore } then: { s in s.hasMore = true }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> { AlwaysPossible("all is read") { s in s.read == 2 } }
      static var models: Models { Model("pipe", Pipe()) }
    }
    """
}

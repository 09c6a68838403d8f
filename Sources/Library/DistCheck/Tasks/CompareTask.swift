import DistCheckKernel
import DistCheckMessages
import DistCheckSearch

/// Sends this build's results for the first states, so that the command can compare them with another build's.
struct CompareTask: ModelTask {
  let target: Target
  let request: Request.Comparison

  func run() throws(Event.Failure) {
    let comparison = BuildComparison(try target.system())
    channel.send(.began(.search))
    switch request {
    case .timed(let milliseconds): sendBlocks(comparison.explore(limit: .max, time: .milliseconds(milliseconds)))
    case .blocks(let states): sendBlocks(comparison.explore(limit: states))
    case .states(let block):
      _ = comparison.explore(limit: (block + 1) * BuildComparison.blockSize) { state, hashes in
        guard state / BuildComparison.blockSize == block else { return }
        channel.send(.compared(.state(hashes: (0..<comparison.placeCount).map { hashes[$0] })))
      }
    case .details(let state, let part):
      _ = comparison.explore(limit: state)
      guard let details = comparison.details(state: state, place: part) else { return }
      channel.send(
        .compared(
          .details(
            Event.Comparison.Details(
              place: details.place, depth: details.depth, state: details.state,
              results: details.results.map { .init(title: $0.title, text: $0.text) }, seconds: details.seconds))))
    }
  }

  private func sendBlocks(_ outcome: BuildComparison.Outcome) {
    channel.send(
      .compared(.blocks(states: outcome.states, hashes: outcome.blocks, endless: outcome.endless)))
  }
}

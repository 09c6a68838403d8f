import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSearch

/// The replayed execution may have more faults than the model allows.
struct ReplayTask: ModelTask {
  let target: Target
  let text: String

  func run() throws(Event.Failure) {
    do { try replay() } catch {
      // The token may come from a release that stored slices without their indices.
      guard SliceIndices.restartFromNowOn() else { throw error }
      try replay()
    }
  }

  private func replay() throws(Event.Failure) {
    // The `--from` starting point may belong to another model.
    if target.subject.start != nil, (try? target.system()) == nil {
      return channel.send(.replayed(Event.Replay(trace: nil)))
    }

    let system = try target.system()
    let bare = system.faultLimits == nil ? nil : try target.unlimited.system()
    guard let token = ReplayToken(text) else { throw .usage("--replay: \"\(text)\" is not a valid token") }

    let replay: Replay
    do throws(ReplayFailure) {
      do throws(ReplayFailure) {
        replay = try Checker(system).replay(token)
      } catch {
        guard case .notEnabled = error, let bare else { throw error }
        replay = try Checker(bare).replay(token)
      }
    } catch {
      switch error {
      case .otherSystem: return channel.send(.replayed(Event.Replay(trace: nil)))
      case .noSuchInitialState(let number):
        throw .usage("--replay: there is no initial state \(number)")
      case .notEnabled(let step):
        throw .usage("--replay: step \(step) of the token is not enabled")
      case .stopped: throw .inconclusive("--replay: interrupted")
      case .noLoop:
        throw .usage("--replay: the token does not lead back to the start of its loop")
      }
    }

    var event = Event.Replay(
      trace: Report.Trace(counterexample: replay.trace), violated: replay.violated, fault: replay.fault?.message)
    event.frames = replay.fault?.frames ?? []
    event.origin = replay.fault?.origin
    channel.send(.replayed(event))
  }
}

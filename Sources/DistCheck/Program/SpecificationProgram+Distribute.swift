import CDistCheckEngine
import DistCheckCluster
import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSearch
import DistCheckSystem

extension Program {
  /// Runs searches as one of several ranks. MPI can be started only once, so one process runs them all.
  ///
  /// Rank 0 answers each search with a report or a failure, and the other ranks with `Event.followed`.
  func distribute(_ distribution: Request.Distribution) {
    let world: Communicator
    do {
      world = try Communicator.join(library: distribution.library, Introduction(traits: distribution.traits)) {
        [channel] error in
        channel.send(
          .abandoned(error.map { Event.Failure(status: .internalFault, message: $0.message) }, isJoined: true))
        _exit(Status.internalFault.exitCode)
      }
    } catch {
      let failure = Event.Failure(code: error.code ?? Status.internalFault.rawValue, message: error.message)
      return channel.send(
        .abandoned(error.isToldByAnother ? nil : failure, isJoined: false, isKnownToAll: error.isKnownToAll))
    }
    // A rank that a signal had killed would leave the others waiting.
    catchInterrupts()
    channel.send(.joined(rank: world.rank))
    for search in distribution.searches {
      guard world.sum(ce_interrupted() ? 1 : 0) == 0 else { break }
      ProgramNumbers.beginAnew()
      var program = self
      (program.request.task, program.world) = (.check(search.subject, search.check), world)
      program.takePart(in: world)
    }
    world.close()
  }

  private func takePart(in world: Communicator) {
    do {
      try run()
    } catch  where world.rank > 0 {
      Checker.decline(world, because: error.message + (error.fault ?? ""))
    } catch { channel.send(.failed(error)) }
    if world.rank == 0 { Checker.dismiss(world) } else { channel.send(.followed) }
  }
}

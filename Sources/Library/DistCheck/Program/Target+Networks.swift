import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages

extension Target {
  /// Throws if a network's transport has a fault that the fault budget allows, and that no action injects.
  func requireFaultsOfTransports(in system: TransitionSystem) throws(Event.Failure) {
    do { try system.requireFaultsOfTransports(within: budget ?? model.faultBudget) } catch { throw failure(error) }
  }

  /// Throws if the message type of a `.fifo` network leaves its links open.
  func requireCertainLinks(in system: TransitionSystem) throws(Event.Failure) {
    do { try system.requireCertainLinks() } catch { throw failure(error) }
  }
}

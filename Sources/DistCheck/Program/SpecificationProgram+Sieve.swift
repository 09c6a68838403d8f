import DistCheckCore
import DistCheckMessages
import DistCheckSymbolic

extension Program {
  /// Writes the sieve of a system to a file, where a search in another process finds it.
  func writeSieve(of system: TransitionSystem, code: String, to path: String) throws(Event.Failure) {
    guard let program = ProgramCode(path: code, specification: request.path) else {
      throw Event.Failure(status: .internalFault, message: "the compiled specification cannot read its own file")
    }
    do { try SieveBuilder.sieve(of: system, program).write(to: path, behaviour: system.behaviour) } catch {
      throw Event.Failure(status: .internalFault, message: "\(error)")
    }
  }
}

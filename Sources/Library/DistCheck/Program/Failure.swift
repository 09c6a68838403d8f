import CDistCheckEngine
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting

extension Event.Failure {
  static func usage(_ message: String) -> Self { Self(code: Status.usage.rawValue, message: message) }
  static func inconclusive(_ message: String) -> Self { Self(code: Status.inconclusive.rawValue, message: message) }
  static func internalError(_ message: String) -> Self { Self(code: Status.internalError.rawValue, message: message) }
  static func notASpecification(_ message: String) -> Self {
    Self(code: Status.notASpecification.rawValue, message: message)
  }
  static var stopped: Self { inconclusive(ce_interrupted() ? "interrupted" : "stopped by --timeout") }

  static func specification(_ status: Status, _ message: String, line: Int? = nil, model: Model? = nil) -> Self {
    Self(code: status.rawValue, message: message, model: model?.name, isInSpecification: true, line: line)
  }

  static func evaluation(
    _ error: EvaluationError, in context: String, model: Model? = nil, status: Status = .evaluationError
  ) -> Self {
    guard error.signal == nil else { return .specification(.internalError, error.message, model: model) }
    var failure = Self(
      code: status.rawValue, message: "\(context): ", model: model?.name, isInSpecification: true, fault: error.message,
      frames: error.frames)
    failure.origin = error.origin
    return failure
  }
}

/// Runs code of the specification, and turns an evaluation error into a failure that begins with the context.
func evaluate<Value, Failure>(_ context: String, model: Model? = nil, _ body: @escaping () throws(Failure) -> Value)
  throws(Event.Failure) -> Result<Value, Failure>
{
  do { return try resultCatchingTraps(body) } catch { throw .evaluation(error, in: context, model: model) }
}

import DistCheckSystem

/// The solver Z3, if its library is there: it is looked for when it is needed, so that nobody has to have it.
///
/// Talks in SMT-LIB through `Z3_eval_smtlib2_string`, which Z3 has had since version 4.8.
/// (de Moura and Bjørner, "Z3: An Efficient SMT Solver", 2008.)
final class Z3 {
  private typealias Pointer = UnsafeMutableRawPointer
  private typealias Evaluate = @convention(c) (Pointer?, UnsafePointer<CChar>) -> UnsafePointer<CChar>?
  private typealias Act = @convention(c) (Pointer?) -> Void

  let isStopped: () -> Bool
  private let thread: SolverThread

  /// Nil where there is no library, or one that lacks what is needed.
  ///
  /// - Parameter isStopped: Asked all the time; a query is given up when it says so.
  init?(isStopped: @escaping () -> Bool) {
    guard let library = SolverLibrary.handle, let makeConfiguration = dlsym(library, "Z3_mk_config"),
      let makeContext = dlsym(library, "Z3_mk_context"),
      let evaluate = dlsym(library, "Z3_eval_smtlib2_string")
    else { return nil }
    let configuration = unsafeBitCast(makeConfiguration, to: (@convention(c) () -> Pointer?).self)()
    let context = unsafeBitCast(makeContext, to: (@convention(c) (Pointer?) -> Pointer?).self)(configuration)
    // Otherwise an error would end the process.
    if let setHandler = dlsym(library, "Z3_set_error_handler") {
      unsafeBitCast(setHandler, to: (@convention(c) (Pointer?, Pointer?) -> Void).self)(context, nil)
    }
    let evaluateText = unsafeBitCast(evaluate, to: Evaluate.self)
    let interrupt = dlsym(library, "Z3_interrupt").map { unsafeBitCast($0, to: Act.self) }
    self.isStopped = isStopped
    // The context stays: a library that was interrupted or has failed is better left alone.
    thread = SolverThread(
      evaluate: { commands in evaluateText(context, commands).map { String(cString: $0) } ?? "" },
      interrupt: { interrupt?(context) })
  }

  deinit { thread.end() }

  /// What Z3 answers to some commands; nothing once it has crashed, or did not hear that it was to stop.
  func evaluate(_ commands: String) -> String { thread.answer(to: commands, isStopped: isStopped) }
}

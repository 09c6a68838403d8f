import DistCheckReporting
import Foundation
import Synchronization

/// The line on a terminal that says what the command is doing. It shows the time of a search or a compilation.
package enum ProgressLine {
  private struct State {
    /// The progress, such as `3/24`, and the name of the model.
    var model: (count: String, name: String)?
    var detail = ""
    /// The compilations that are running, oldest first.
    var compilations: [(subject: String, start: ContinuousClock.Instant)] = []
    var start = ContinuousClock.now
    var isShown = false
    var clock: Task<Void, Never>?
  }

  private static let state = Mutex(State())

  /// Makes the line show a model's name. The clock keeps running from any earlier model.
  ///
  /// - Parameter count: The number of finished models out of the total, such as `3/24`.
  package static func begin(_ name: String, count: String) {
    guard Terminal.showsProgress else { return }
    state.withLock { state in
      if state.model == nil { state.start = .now }
      state.model = (count, name)
      state.detail = ""
      refresh(&state)
    }
  }

  package static func end() {
    state.withLock { state in
      state.model = nil
      state.detail = ""
      refresh(&state)
    }
  }

  /// Does the work of a compilation. Whenever the line has no other description, it names the oldest compilation.
  static func compiling<Result>(_ subject: String, _ work: () async -> Result) async -> Result {
    guard Terminal.showsProgress else { return await work() }
    let start = ContinuousClock.now
    state.withLock { state in
      state.compilations.append((subject, start))
      refresh(&state)
    }
    defer {
      state.withLock { state in
        state.compilations.removeAll { $0.subject == subject && $0.start == start }
        refresh(&state)
      }
    }
    return await work()
  }

  /// Draws the line, and keeps a clock running for as long as the line shows a time.
  private static func refresh(_ state: inout State) {
    if state.model == nil && state.compilations.isEmpty {
      state.clock.take()?.cancel()
    } else if state.clock == nil {
      state.clock = Task(executorPreference: .largeStacks) {
        while (try? await Task.sleep(for: .milliseconds(200))) != nil { Self.state.withLock { draw(&$0) } }
      }
    }
    draw(&state)
  }

  package static func show(_ detail: String) {
    guard Terminal.showsProgress, !detail.isEmpty else { return }
    state.withLock { state in
      state.detail = detail
      draw(&state)
    }
  }

  package static func clear() {
    state.withLock { state in
      state.detail = ""
      if state.model == nil { erase(&state) }
    }
  }

  /// Erases the line before other text is written to the terminal, so that the two do not run together.
  static func hidden<Result>(_ write: () -> Result) -> Result {
    state.withLock { state in
      erase(&state)
      return write()
    }
  }

  private static func erase(_ state: inout State) {
    if state.isShown { Terminal.writeAll("\r\u{1B}[K", to: 2) }
    state.isShown = false
  }

  private static func draw(_ state: inout State) {
    let seconds = (ContinuousClock.now - state.start).components.seconds
    let head = state.model.map { "[\($0.count), \(seconds) s] \($0.name)" }
    let line: String = text(
      head: head, detail: state.detail, compilation: state.compilations.first.map { ($0.subject, .now - $0.start) },
      columns: (Terminal.width(of: 2) ?? 80) - 1)
    if line.isEmpty { return erase(&state) }
    Terminal.writeAll("\r\u{1B}[K\(line)", to: 2)
    state.isShown = true
  }

  /// Cuts the line to the width of the terminal, because a line that wraps could not be erased. The time of a
  /// compilation is never cut off.
  static func text(head: String?, detail: String, compilation: (subject: String, time: Duration)?, columns: Int)
    -> String
  {
    func line(_ rest: String) -> String { [head ?? "", rest].filter { !$0.isEmpty }.joined(separator: ": ").visible() }

    // A build from the cache is over too soon to be shown.
    guard detail.isEmpty, let (subject, time) = compilation, time >= .milliseconds(150) else {
      return line(detail).fitted(to: columns)
    }
    let clock: String = time < .seconds(2) ? "" : " \(time.components.seconds) s"
    return line("compiling \(subject) …").fitted(to: columns - clock.count) + clock
  }
}

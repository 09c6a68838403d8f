import DistCheckReporting
import Foundation
import Synchronization

/// The line on a terminal that says what the command is doing. While a model is being checked, it also shows the time.
package enum ProgressLine {
  private struct State {
    /// The progress, such as `3/24`, and the name of the model.
    var model: (count: String, name: String)?
    var detail = ""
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
      state.model = (count, name)
      state.detail = ""
      if state.clock == nil {
        state.start = .now
        state.clock = Task {
          while (try? await Task.sleep(for: .milliseconds(200))) != nil {
            Self.state.withLock { if $0.model != nil { draw(&$0) } }
          }
        }
      }
      draw(&state)
    }
  }

  /// Stops the clock and erases the line, after the last model.
  package static func end() {
    state.withLock { state in
      state.clock?.cancel()
      erase(&state)
      state = State()
    }
  }

  /// Replaces the description of the current work.
  package static func show(_ detail: String) {
    guard Terminal.showsProgress, !detail.isEmpty else { return }
    state.withLock { state in
      state.detail = detail
      draw(&state)
    }
  }

  /// Removes the description of the current work.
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

  /// Cuts the line to the width of the terminal, because a line that wraps could not be erased.
  private static func draw(_ state: inout State) {
    let seconds = (ContinuousClock.now - state.start).components.seconds
    let head = state.model.map { "[\($0.count), \(seconds) s] \($0.name)" }
    let line = [head, state.detail.isEmpty ? nil : state.detail].compactMap { $0 }.joined(separator: ": ")
    Terminal.writeAll("\r\u{1B}[K\(line.visible().fitted(to: (Terminal.width(of: 2) ?? 80) - 1))", to: 2)
    state.isShown = true
  }
}

import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting

extension Program {
  /// Sends the reachable states as text for Graphviz.
  func draw(_ system: TransitionSystem, _ model: Model, _ options: Request.Drawing) throws(Event.Failure) {
    channel.beginSearch(timeoutMilliseconds: nil)
    let diagram: StateDiagram
    do throws(StateDiagram.Obstacle) {
      diagram =
        options.showsActions
        ? try StateDiagram(ofActionsOf: system, limit: options.maxStates)
        : try StateDiagram(of: system, by: options.fields, limit: options.maxStates)
    } catch { throw failure(error, options, model) }
    guard diagram.nodes.count <= options.maxNodes else {
      let count = grouped(diagram.nodes.count)
      throw Event.Failure(
        status: .inconclusive,
        message: "\(count) different states are too many for a drawing: merge them with --by, or take a smaller model")
    }
    let legend = options.showsActions ? "; green: enables, red: disables" : ""
    channel.send(
      .drawn(diagram.dot(title: "\(request.path), \(model.name): \(grouped(diagram.states)) states\(legend)")))
  }

  private func failure(_ obstacle: StateDiagram.Obstacle, _ options: Request.Drawing, _ model: Model) -> Event.Failure {
    switch obstacle {
    case .tooManyStates:
      Event.Failure(
        status: .inconclusive, message: "there are more than \(grouped(options.maxStates)) states: take a smaller model"
      )
    case .stopped: Event.Failure(status: .inconclusive, message: "interrupted")
    case .noSuchField(let name, let others):
      Event.Failure(
        status: .usage, message: "--by: there is no field \"\(name)\"; there are \(others.joined(separator: ", "))")
    case .fault(let fault): .fault(fault, in: "the specification fails", model: model)
    }
  }
}

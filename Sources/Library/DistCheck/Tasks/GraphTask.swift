import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting

struct GraphTask: ModelTask {
  let target: Target
  let request: Request.Drawing

  func run() throws(Event.Failure) {
    let system = try target.system()
    channel.beginSearch()
    let notes = try target.refuseHiddenInputs(in: system, .reachable)
    let diagram: StateDiagram
    do throws(StateDiagram.Obstacle) {
      diagram =
        request.showsActions
        ? try StateDiagram(ofActionsOf: system, limit: request.maxStates)
        : try StateDiagram(of: system, by: request.fields, limit: request.maxStates)
    } catch { throw failure(error) }

    guard diagram.nodes.count <= request.maxNodes else {
      let count = grouped(diagram.nodes.count)
      throw .inconclusive(
        "the graph has \(count) states, too many to draw; merge them with --by, or use a smaller model")
    }

    let legend = request.showsActions ? "; green: enables, red: disables" : ""
    let size = counted(diagram.states, "state") + system.fixedInputs.clause + notes.map { "; \($0)" }.joined()
    channel.send(.drawn(diagram.dot(title: "\(specification), \(model.name): \(size)\(legend)")))
  }

  private func failure(_ obstacle: StateDiagram.Obstacle) -> Event.Failure {
    switch obstacle {
    case .tooManyStates:
      .inconclusive("the model has more than \(grouped(request.maxStates)) states; use a smaller model")
    case .stopped: .inconclusive("interrupted")
    case .noSuchField(let name, let others):
      .usage("--by: there is no field \"\(name)\"; choose from \(others.joined(separator: ", "))")
    case .fault(let fault): .evaluation(fault, in: "the specification fails", model: model)
    }
  }
}

import DistCheckKernel

// A specification can be compiled with other files, its companions. The compiled program knows only their names, so
// the command replaces these by the paths that the user would write.

extension SourceLocation {
  /// The name of the file, or nil if it is the specification's own file.
  package func companion(of specification: String) -> String? {
    let name = file.split(separator: "/").last
    return specification.isEmpty || name == specification.split(separator: "/").last ? nil : name.map(String.init)
  }
}

extension Report {
  /// - Parameter path: Finds the path of a companion by its name.
  package mutating func resolveCompanions(_ path: (String) -> String?) {
    for index in properties.indices { properties[index].file = properties[index].file.flatMap(path) }
    for index in actions.indices { actions[index].file = actions[index].file.flatMap(path) }
    for index in specificationRemarks.indices {
      specificationRemarks[index].file = specificationRemarks[index].file.flatMap(path)
    }
    if let name = fault?.file { fault?.file = path(name) }
  }

  /// `Up (guard at counter.swift:12)`
  package func subject(of action: Action) -> String {
    "\(action.name) (guard at \(action.file ?? specification):\(action.line))"
  }
}

extension SimulationReport {
  /// - Parameter path: Finds the path of a companion by its name.
  package mutating func resolveCompanions(_ path: (String) -> String?) {
    for index in properties.indices { properties[index].file = properties[index].file.flatMap(path) }
    for index in actions.indices { actions[index].file = actions[index].file.flatMap(path) }
    if let name = fault?.file { fault?.file = path(name) }
  }
}

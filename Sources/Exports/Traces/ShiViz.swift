import DistCheckReporting

extension Report.Trace {
  /// A log with vector clocks for ShiViz (Beschastnikh et al., "Debugging Distributed Systems", 2016): first the regular
  /// expression that reads it. Steps that belong to no process are those of `environment`.
  var shiViz: [String] {
    let diagram = SequenceDiagram(self)
    let hosts = diagram.processes.map(Self.host) + ["environment"]
    var clocks = hosts.map { _ in hosts.map { _ in 0 } }
    /// For each step, the vector clock of its process after the step.
    var stamps = [clocks[0]]
    var lines = [#"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})"#, ""]
    for index in steps.indices.dropFirst() {
      let owner = diagram.owners[index] ?? hosts.count - 1
      for message in diagram.messages where message.receivedAt == index && !message.isLost {
        clocks[owner] = zip(clocks[owner], stamps[message.sentAt]).map { max($0, $1) }
      }
      clocks[owner][owner] += 1
      stamps.append(clocks[owner])
      let clock = JSON.object(
        zip(hosts, clocks[owner]).filter { $1 > 0 }.map { JSON.Member(key: $0, value: .integer($1)) })
      lines += [steps[index].title.visible(), "\(hosts[owner]) \(clock)"]
    }
    return lines
  }

  /// A name without spaces.
  private static func host(_ name: String) -> String {
    // The `\s` of JavaScript also matches U+FEFF.
    name.visible().unicodeScalars.map { $0.properties.isWhitespace || $0 == "\u{FEFF}" ? "_" : String($0) }.joined()
  }
}

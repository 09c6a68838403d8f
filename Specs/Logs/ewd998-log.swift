import DistCheck

/// Maps the logs of the Java program in `specifications/ewd998` of tlaplus/Examples to ``SafraTermination``.
///
/// The first line gives the number of nodes: `{"N": 5}`. In every subsequent line, a node sends a packet (`>`),
/// receives one (`<`) or becomes passive (`d`):
/// `{"event": ">", "node": 1, "pkt": {"snd": 1, "rcv": 0, "msg": {"type": "pl"}, "vc": {"1": 1}}}`. A packet holds a
/// message (`pl`), the token (`tok`) or the result (`trm`). Only the vector clocks order the lines.
struct SafraLog<let nodes: Int>: LogMapping {
  typealias Spec = SafraTermination<nodes>
  typealias Node = Spec.Node

  static func sizes(_ log: LogPreview) throws -> [Int] {
    var size = 0
    try log.forEachLine { line in
      if line["N"].isPresent { size = try line["N"].integer }
      return size == 0
    }
    return [size]
  }

  var specification: Spec { Spec(allBeginActive: true) }

  var order: LogOrder { .partial() }

  mutating func begin(_ log: LogPreview) throws {
    try log.names(Node.self, are: (0..<nodes).map { String($0) })
  }

  mutating func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
    if line["N"].isPresent { return event.skip() }
    if try line.fields.contains(where: { $0.name == "failure" }) {
      throw line["failure"].error("the program reports a failure")
    }
    let node = try line["node"].as(Node.self)
    let packet = line["pkt"]
    event.actor(node)
    event.process = try line["node"].name
    event.clock = try Dictionary(packet["vc"].fields.map { ($0.name, try $0.value.integer) }, uniquingKeysWith: max)

    switch line["event"] {
    case ">": try sends(node, packet, &event)
    case "<": try receives(node, packet, &event)
    case "d": event.is("BecomePassive", node)
    default: throw line["event"].error("there is no event \(line["event"].shown)")
    }
  }

  private func sends(_ node: Node, _ packet: LogValue, _ event: inout LogEvent<Spec>) throws {
    let receiver = try packet["rcv"].as(Node.self)
    let type = packet["msg"]["type"]
    try expect("snd", of: packet, is: node, &event)
    switch type {
    case "pl": event.is("Send", node, receiver)
    case "tok":
      if node == 0 { event.is("BeginProbe") } else { event.is("ForwardToken", node) }
      try showsToken(packet, &event)
    case "trm":
      event.is("Announce", receiver)
      try expect("snd", of: packet, is: 0, &event)
    default: throw type.error("\(type.shown) is no type of packet")
    }
  }

  private func receives(_ node: Node, _ packet: LogValue, _ event: inout LogEvent<Spec>) throws {
    let type = packet["msg"]["type"]
    try expect("rcv", of: packet, is: node, &event)
    switch type {
    case "pl": event.is("Receive", node, try packet["snd"].as(Node.self))
    case "tok":
      // An active node puts the token back into its own inbox, so it can receive the token many times.
      event.isNoStep()
      try showsToken(packet, &event)
      // Node 0 begins with a token from itself.
      let isFirst = try node == 0 && packet["vc"]["0"].integer == 1
      try expect("snd", of: packet, is: isFirst ? node : node.next, &event)
    case "trm":
      event.is("Stop", node)
      try expect("snd", of: packet, is: 0, &event)
    default: throw type.error("\(type.shown) is no type of packet")
    }
  }

  private func showsToken(_ packet: LogValue, _ event: inout LogEvent<Spec>) throws {
    event.after("token's position", is: try packet["rcv"].as(Node.self)) { s in s.token.position }
    event.after("token's count", is: try packet["msg"]["q"].integer) { s in s.token.count }
    event.after("token's colour", is: try packet["msg"]["color"].as(Spec.Colour.self)) { s in s.token.colour }
  }

  /// Rejects the line unless a field of its packet names this node.
  private func expect(_ field: String, of packet: LogValue, is node: Node, _ event: inout LogEvent<Spec>) throws {
    event.after(field, is: try packet[field].as(Node.self)) { _ in node }
  }
}

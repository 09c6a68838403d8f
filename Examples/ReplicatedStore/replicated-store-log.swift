import DistCheck

/// Maps the logs of the program in this folder, one file for each process, to the steps of ``ReplicatedStore``.
struct ReplicatedStoreLog: LogMapping {
  /// The sizes match the program's replicas and readers, with room for more versions than a run can write.
  typealias Spec = ReplicatedStore<3, 2, 9_999>

  /// Vector clocks order the lines that are linked by messages. Timestamps order the rest to within a millisecond,
  /// because all processes share the clock of one machine.
  var order: LogOrder { .partial(skew: 0.001) }

  var identitiesComeFromLines: Bool { true }

  mutating func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
    event.process = try line["process"].string
    event.clock = try Dictionary(uniqueKeysWithValues: line["seen"].fields.map { ($0.name, try $0.value.integer) })
    event.time = try line["time"].number

    let name = try line["event"].string
    switch name {
    case "BeginWrite", "EndWrite":
      event.is(name)
      event.after("version", is: try version(line)) { s in s.written }
    case "Start", "Store":
      let replica = try line["process"].as(Spec.Replica.self)
      let version = try version(line)
      event.actor(replica)
      if name == "Store" {
        event.is(name, replica, version)
      } else {
        event.is(name, replica)
        // The replica may have crashed after saving a version but before logging it.
        event.is(steps: event.step("Store", replica, version), event.step(name, replica))
        event.after("version", is: version) { s in s.stored[replica] }
      }
    case "BeginRead", "Hear", "EndRead":
      let reader = try line["process"].as(Spec.Reader.self)
      event.actor(reader)
      if name == "Hear" {
        event.is(name, reader, try line["from"].as(Spec.Replica.self), try version(line))
      } else {
        event.is(name, reader)
      }
      if name == "EndRead" { event.before("version", is: try version(line)) { s in s.reads[reader]?.version } }
    default: throw line["event"].error("there is no event \(line["event"].shown)")
    }
  }

  private func version(_ line: LogValue) throws -> Spec.Version { Spec.Version(try line["version"].integer) }
}

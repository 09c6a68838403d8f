/// Orders the writes of all replicas: first by a Lamport clock, and then by the name of the writer.
struct Version: Comparable {
  var time: Int
  var writer: String

  static func < (left: Version, right: Version) -> Bool { (left.time, left.writer) < (right.time, right.writer) }
}

/// A write to one setting.
struct Update {
  var key: String
  /// Nil if the setting is deleted.
  var value: String?
  var version: Version
}

/// One server's copy of the settings. Every replica accepts writes, and the write with the highest version wins.
///
/// The replica does no I/O: its caller sends the updates, and passes on those that arrive.
/// It has a deliberate bug, which Documentation/ProductionCode.md finds and fixes.
struct Replica {
  let name: String
  private let peers: [String]
  private var clock: Int = 0
  private var latest: [String: Update] = [:]

  init(name: String, cluster: [String]) {
    precondition(cluster.contains(name), "\(name) is not in the cluster")
    self.name = name
    peers = cluster.filter { $0 != name }
  }

  var settings: [String: String] { latest.compactMapValues(\.value) }

  /// Changes or deletes a setting, and returns the messages to send.
  mutating func write(_ value: String?, to key: String) -> [(peer: String, update: Update)] {
    let update = Update(key: key, value: value, version: Version(time: clock + 1, writer: name))
    apply(update)
    return peers.map { ($0, update) }
  }

  mutating func apply(_ update: Update) {
    clock = max(clock, update.version.time)
    if let known = latest[update.key], known.version >= update.version { return }

    latest[update.key] = update
    if update.value == nil { latest.removeValue(forKey: update.key) }
  }
}

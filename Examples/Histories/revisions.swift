import DistCheck

/// A key-value store like etcd's. Each change increases the store's revision, and each key remembers the revision of
/// its last change. A transaction writes several keys, provided that other keys still have the expected revisions.
///
///     distcheck history revisions.ndjson --object revisions.swift
///
/// All keys share the revision, so the store cannot be split by key.
struct RevisionedStore: RecordedObject {
  struct Entry: Hashable {
    var value: String
    var revision: Int
  }

  enum Operation {
    case get(String)
    /// A key that does not exist has the revision 0. Writing nil deletes a key.
    case transaction(if: [String: Int], then: [String: String?])
  }

  enum Response: Equatable {
    case entry(Entry?)
    case done(succeeded: Bool, revision: Int)
  }

  var revision = 1
  var entries: [String: Entry] = [:]

  mutating func apply(_ operation: Operation) -> Response {
    switch operation {
    case .get(let key): return .entry(entries[key])
    case .transaction(let conditions, let writes):
      let succeeds = conditions.allSatisfy { key, revision in entries[key]?.revision ?? 0 == revision }
      // Deleting a key that does not exist does not count as a change.
      if succeeds, writes.contains(where: { key, value in value != nil || entries[key] != nil }) {
        revision += 1
        for (key, value) in writes { entries[key] = value.map { Entry(value: $0, revision: revision) } }
      }
      return .done(succeeded: succeeds, revision: revision)
    }
  }

  static func isReadOnly(_ operation: Operation) -> Bool { if case .get = operation { true } else { false } }

  static func operation(of call: RecordedCall) throws -> Operation {
    switch call.name {
    case "get": return .get(try call.key.string)
    case "put": return .transaction(if: [:], then: [try call.key.string: try call.value.string])
    case "delete": return .transaction(if: [:], then: [try call.key.string: nil])
    case "txn":
      let conditions = try call.value["if"].fields.map { ($0, try $1.integer) }
      let writes = try call.value["then"].fields.map { ($0, $1.isPresent ? try $1.string : nil) }
      return .transaction(
        if: Dictionary(uniqueKeysWithValues: conditions), then: Dictionary(uniqueKeysWithValues: writes))
    default: throw call.unknown
    }
  }

  static func response(_ result: LogValue, to operation: Operation) throws -> Response {
    guard case .get = operation else {
      let succeeded = result["succeeded"].isPresent ? try result["succeeded"].boolean : true
      return .done(succeeded: succeeded, revision: try result["revision"].integer)
    }
    guard result.isPresent else { return .entry(nil) }
    return .entry(Entry(value: try result["value"].string, revision: try result["revision"].integer))
  }
}

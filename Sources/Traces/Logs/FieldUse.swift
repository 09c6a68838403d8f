/// Tracks which fields the first lines of a log have, and which of them the mapping reads. This reveals misspelt names.
///
/// Fields are identified by their names alone, however deeply they are nested.
package final class FieldUse {
  private var present: [String] = []
  private var known: Set<String> = []
  private var read: Set<String> = []
  private var missed: [String] = []

  package init() {}

  /// Records the fields of a line that was read.
  package func note(_ record: LogRecord) {
    for name in record.names where known.insert(name).inserted { present.append(name) }
  }

  func noteRead(_ name: String) { read.insert(name) }

  func noteMissed(_ name: String) { if !missed.contains(name) { missed.append(name) } }

  package func wasRead(_ name: String) -> Bool { read.contains(name) }

  package var found: [String] { present.filter(read.contains) }

  /// The fields in the log that the mapping has never read.
  package var notRead: [String] { present.filter { !read.contains($0) } }

  /// Fields that the mapping looked for, but that no line has.
  package var notFound: [String] { missed.filter { !known.contains($0) } }
}

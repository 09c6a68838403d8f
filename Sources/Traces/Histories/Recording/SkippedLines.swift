import DistCheckLogs
import DistCheckRuntime

/// The lines of a file that were not read as events.
///
/// A *foreign* line, such as a line of a stack trace, was never an event. A *damaged* line holds an incomplete event,
/// and the crash that truncated it may have lost further events.
struct SkippedLines {
  /// A line, and the number of events that were read before it.
  typealias Place = (line: Int, event: Int32)

  private var firstForeignLine: Int?
  private var foreignCount: Int = 0
  /// The first line of each run of skipped lines.
  private var places: [Place] = []
  private(set) var firstDamage: (place: Place, reason: String)?
  private(set) var lastDamage: (place: Place, reason: String)?
  /// Whether the completion of an update was left out, because its invocation is lost.
  var hasDroppedUpdate: Bool = false
  /// For each word that a skipped line had in its process column, the last such line.
  var linesByProcess: [String: Place] = [:]
  var lostUpdates: LostUpdates = LostUpdates()
  /// The error to throw if the file has no events at all, because it is then probably not a history.
  var refusal: LogError?

  mutating func addComment(at place: Place) {
    if places.last?.event != place.event { places.append(place) }
  }

  mutating func addForeignLine(at place: Place) {
    addComment(at: place)
    firstForeignLine = firstForeignLine ?? place.line
    foreignCount += 1
  }

  mutating func addDamage(at place: Place, _ reason: String) {
    if place.event < firstDamage?.place.event ?? .max { firstDamage = (place, reason) }
    if place.event > lastDamage?.place.event ?? -1 { lastDamage = (place, reason) }
  }

  func first(after event: Int32) -> Place? {
    let index = places.indices.bisect { places[$0].event > event }
    return index < places.count ? places[index] : nil
  }

  var remark: String? {
    firstForeignLine.map { "Ignored \(counted(foreignCount, "line")) without an operation, starting with line \($0)." }
  }
}

extension HistoryBuilder {
  var position: Int32 { collectedCount ?? eventIndex }

  mutating func skipForeignLine(_ line: Int) { skipped.addForeignLine(at: (line, position)) }

  mutating func skipDamagedLine(_ line: Int, _ reason: String) {
    if skipped.firstDamage == nil { skipped.refusal = error(reason, line) }
    skipped.addComment(at: (line, position))
    skipped.addDamage(at: (line, position), reason)
  }

  /// Counts a record or an access that becomes part of the history only at the end of the file.
  mutating func countCollectedItem() { collectedCount = (collectedCount ?? 0) &+ 1 }

  func reportDamage(in history: inout RecordedHistory) {
    history.damage.isInTimeOrder = collectedCount == nil && hasEvents && firstCompletion == nil
    history.damage.mayRepeatValue =
      skipped.hasDroppedUpdate && !history.hasTransactions || options.mayBeTruncated && history.type != .listAppend
    history.damage.isDeclared = options.mayBeTruncated
    if options.mayBeTruncated { history.damage.loss = history.damage.isInTimeOrder ? .end : .anywhere }
    guard let first = skipped.firstDamage, let last = skipped.lastDamage else { return }

    func report(_ kind: HistoryGap.Kind, _ description: String) {
      if options.allowedGaps.contains(kind) {
        history.remarks.append("Allowed \(kind.rawValue): \(description).")
      } else {
        history.gaps.note("\(description); to accept that, pass --allow \(kind.rawValue)", acceptedBy: kind.option)
      }
    }

    let isInMiddle = first.place.event < position
    if isInMiddle { report(.missingLines, "line \(first.place.line) is damaged (\(first.reason))") }
    if last.place.event == position { report(.cutOff, "the file is cut off (line \(last.place.line): \(last.reason))") }

    history.damage.line = first.place.line
    if !history.damage.isInTimeOrder {
      history.damage.loss = .anywhere
    } else {
      history.damage.loss = isInMiddle ? .from(event: first.place.event) : .end
    }
  }
}

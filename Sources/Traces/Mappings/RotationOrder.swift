import DistCheckLogs
import DistCheckMessages

/// Puts rotated files in the order of their timestamps. Their numbers do not tell the order: logrotate gives the highest
/// number to the oldest file, and Log4j 2 gives it to the newest.
struct RotationOrder {
  private typealias Times = (first: Double, last: Double)

  /// The indices of a log's files, oldest first.
  struct Files {
    var order: [Int]
    /// Another order that the timestamps allow.
    var alternative: [Int]?
    /// Whether the timestamps speak for the alternative, so that it casts doubt on an acceptance too.
    var isContradicted: Bool = false
  }

  private let log: Request.Log
  private let pattern: String?
  private let isStopped: () -> Bool
  private let follower: LogFollower

  /// The number of lines in which a file's first timestamp has to appear.
  private static let maxLines: Int = 1_000
  private static let timeFields: [String] = ["time", "timestamp", "@timestamp", "ts"]

  /// `follower` makes a follower with a mapping of its own, because reading a line can change a mapping.
  static func groups(
    of log: Request.Log, pattern: String?, isStopped: @escaping () -> Bool, follower: () throws -> LogFollower
  ) throws -> [Files] {
    // The current file always comes last. A pipe cannot be read in advance.
    func isOpen(_ group: [Int]) -> Bool { group.count > 2 && group.allSatisfy { log.spools[log.paths[$0]] == nil } }
    guard log.groups.contains(where: isOpen) else { return log.groups.map { Files(order: $0) } }

    let order = RotationOrder(log: log, pattern: pattern, isStopped: isStopped, follower: try follower())
    return log.groups.map { isOpen($0) ? order.sorted($0) : Files(order: $0) }
  }

  private func sorted(_ group: [Int]) -> Files {
    let shared = LogFileContext.Shared()
    var times = times(of: group, shared, areWhole: false)
    if Set(times.values.map(\.first)).count < times.count { times = self.times(of: group, shared, areWhole: true) }

    // Clocks that start again with the program say nothing about the order of the files.
    let current = group[group.count - 1]
    let currentStart = times[current]?.first ?? .infinity
    var timed = group.dropLast().filter { times[$0] != nil }
    guard times.values.allSatisfy({ $0.first <= currentStart }), timed.count > 1 else { return Files(order: group) }

    let reversed: [Int] = group.dropLast().reversed() + [current]
    if timed.allSatisfy({ times[$0]! == times[timed[0]]! }) { return Files(order: group, alternative: reversed) }

    // Files with equal times are numbered in the same direction as the others.
    if times[timed[0]]! > times[timed[timed.count - 1]]! { timed.reverse() }
    var rest = timed.sorted { times[$0]! < times[$1]! }[...]
    let sorted = group.map { $0 == current || times[$0] == nil ? $0 : rest.removeFirst() }
    guard sorted != group else { return Files(order: group) }

    // Times of day that seem to contradict the numbers may just be from different days.
    if shared.lacksDates {
      guard sorted == reversed, areConsecutive(reversed, shared) else { return Files(order: group) }
    } else if !shared.hasLocalTimes || !mayEndSummerTime(group.compactMap { times[$0]?.first }) {
      return Files(order: sorted)
    }
    return Files(order: group, alternative: sorted, isContradicted: true)
  }

  private func areConsecutive(_ files: [Int], _ shared: LogFileContext.Shared) -> Bool {
    let times = times(of: files, shared, areWhole: true)
    let spans = files.compactMap { times[$0] }
    return zip(spans, spans.dropFirst()).allSatisfy { $0.last <= $1.first }
  }

  /// Whether local times decrease only once, at night and by at most an hour, as they do when summer time ends.
  private func mayEndSummerTime(_ starts: [Double]) -> Bool {
    let steps = zip(starts, starts.dropFirst()).filter { $0 > $1 }
    guard steps.count == 1, let (before, after) = steps.first else { return false }
    let hour = before.truncatingRemainder(dividingBy: 86_400) / 3_600
    return before - after <= 3_600 && !(4..<22).contains(hour)
  }

  /// The times of the files that have any.
  ///
  /// - Parameter areWhole: Whether to read the files to their ends. Otherwise the last time equals the first.
  private func times(of files: [Int], _ shared: LogFileContext.Shared, areWhole: Bool) -> [Int: Times] {
    let sources = LogSource.all(
      of: log, files.map { [$0] }, shared, pattern: pattern, keepsPipes: false, isStopped: isStopped)
    var mapped: [Int: Times] = [:]
    var own: [Int: Times] = [:]

    for (file, source) in zip(files, sources) {
      let record = LogRecord()
      var lineCount = 0
      // The verification itself reports a file that cannot be read.
      _ = try? source.forEachRecord(in: record) { _ in
        if let time = mappedTime(of: record) { mapped[file] = (mapped[file]?.first ?? time, time) }
        if mapped.isEmpty, let time = ownTime(of: record) { own[file] = (own[file]?.first ?? time, time) }
        lineCount += 1
        return areWhole || mapped[file] == nil && lineCount < Self.maxLines
      }
    }
    return mapped.isEmpty ? own : mapped
  }

  private func mappedTime(of record: LogRecord) -> Double? {
    (try? follower.interpret(record)) == nil ? nil : follower.current.pointee.time
  }

  /// The time of a line whose mapping does not read times.
  private func ownTime(of record: LogRecord) -> Double? {
    let line = record.root
    let fields = Self.timeFields.lazy.map { line[$0] }.filter(\.isPresent)
    return fields.compactMap { try? $0.time }.first ?? line.leadingTime
  }
}

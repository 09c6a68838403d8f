import DistCheckReporting

/// Reads the lines that the shards of one job have printed, and checks that each shard is present exactly once.
package struct ShardReader {
  package struct Refusal: Error {
    package var status: Status
    package var message: String
  }

  struct Result {
    var shard: Shard
    var place: ShardPlace
    var isInSweep: Bool
    var event: RunEvent
  }

  struct Closing {
    /// The file name and line number of the closing line.
    var source: String
    var job: ShardedJob
    var leftOut: Int
    var status: Status
    /// The plans of the shard's files, or nil if an earlier release wrote the shard.
    var plans: [FilePlan]?
  }

  private(set) var results: [Result] = []
  private(set) var closings: [Shard: Closing] = [:]
  /// For each shard whose closing line has not been read yet: the location of its first result, and its number of
  /// results.
  private var open: [Shard: (source: String, count: Int)] = [:]
  private var first: Shard?

  package init() {}

  /// - Parameter name: The name of the file, for error messages.
  package mutating func read(_ text: String, from name: String) throws(Refusal) {
    let lines = text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
    var isEmpty = true
    for (index, line) in lines.enumerated() {
      let line = line.drop { $0 == "\u{FEFF}" || $0.properties.isWhitespace }
      if line.isEmpty { continue }
      try read(JSON(parsing: String(line)), at: "\(name):\(index + 1)")
      isEmpty = false
    }
    if isEmpty {
      throw Refusal(status: .notASpecification, message: "\(name): is empty; the run that wrote it did not finish")
    }
    if let (shard, results) = open.min(by: { $0.key.number < $1.key.number }) {
      throw Refusal(
        status: .notASpecification,
        message: "\(results.source): shard \(shard) has no closing line; the run that wrote it did not finish")
    }
  }

  private mutating func read(_ json: JSON?, at source: String) throws(Refusal) {
    let unreadable = Refusal(
      status: .notASpecification, message: "\(source): this line was not written by distcheck --shard --json")
    guard let json, json["schema"].integer == Report.schema, let number = json["shard"]["number"].integer,
      let shard = json["shard"]["of"].integer.flatMap({ Shard(number: number, count: $0) })
    else { throw unreadable }
    if let earlier = closings[shard] {
      throw Refusal(
        status: .usage, message: "\(source): shard \(shard) appears twice; the other copy ends at \(earlier.source)")
    }

    guard json["kind"].string == "shard" else {
      guard let result = Result(json, of: shard) else { throw unreadable }
      results.append(result)
      open[shard, default: (source, 0)].count += 1
      return
    }

    guard let job = try? json["job"].decoded(as: ShardedJob.self), let count = json["results"].integer,
      let leftOut = json["leftOut"].integer, 0...1 << 32 ~= leftOut,
      let status = json["exitCode"].integer.flatMap(Status.init(rawValue:))
    else { throw unreadable }
    let plans = try? json["plans"].decoded(as: [FilePlan].self)
    guard plans != nil || json["plans"].isNull else { throw unreadable }

    let found = open.removeValue(forKey: shard)?.count ?? 0
    guard found == count else {
      throw Refusal(
        status: .notASpecification,
        message: "\(source): shard \(shard) wrote \(counted(count, "result")), but the file has \(found)")
    }

    try compare(shard, job, at: source)
    closings[shard] = Closing(source: source, job: job, leftOut: leftOut, status: status, plans: plans)
    first = first ?? shard
  }

  private func compare(_ shard: Shard, _ job: ShardedJob, at source: String) throws(Refusal) {
    guard let first, let other = closings[first] else { return }
    let option = Set(job.options).symmetricDifference(other.job.options).min()
    let difference: String? =
      if job.specifications != other.job.specifications {
        "checked a different specification"
      } else if job.command != other.job.command {
        "ran a different command"
      } else if job.version != other.job.version {
        "ran a different version of distcheck"
      } else if job.build != other.job.build {
        "ran a different build of distcheck"
      } else if shard.count != first.count {
        "has a different shard count"
      } else {
        option.map { "ran \(job.options.contains($0) ? "with" : "without") \($0), so it had different options" }
      }
    guard let difference else { return }
    throw Refusal(
      status: .usage, message: "\(source): shard \(shard) \(difference) than shard \(first) at \(other.source)")
  }

  /// - Throws: If a shard is missing.
  func job() throws(Refusal) -> (job: ShardedJob, count: Int) {
    guard let first else { throw Refusal(status: .usage, message: "there are no shards") }
    let missing = (1...first.count).filter { closings[Shard(number: $0, count: first.count)!] == nil }
    guard missing.isEmpty else {
      let numbers = missing.prefix(10).map(String.init).joined(separator: ", ") + (missing.count > 10 ? ", …" : "")
      let message =
        missing.count == 1
        ? "shard \(numbers)/\(first.count) is missing"
        : "\(missing.count) of \(first.count) shards are missing: \(numbers)"
      throw Refusal(status: .usage, message: message)
    }
    return (closings[first]!.job, first.count)
  }
}

extension ShardReader.Result {
  fileprivate init?(_ json: JSON, of shard: Shard) {
    let notes = json["shard"]
    guard let file = notes["file"].integer else { return nil }
    self.shard = shard
    place = ShardPlace(file: file, search: notes["search"].integer)
    isInSweep = notes["sweep"] == true

    var context = RunEvent.Context(
      values: notes["values"].members.map { ($0.key, $0.value.string ?? "") }, isChosen: notes["chosen"] == true,
      replayCommand: notes["replay"].string)
    context.replayPrefix = notes["replayPrefix"].string ?? ""
    context.traits = try? notes["traits"].decoded(as: ModelTraits.self)

    if json["verdict"] == "not-checked" {
      guard let code = json["exitCode"].integer, Status(rawValue: code) ?? .success != .success else { return nil }
      var unchecked = RunEvent.NotChecked(
        specification: json["spec"].string ?? "", model: json["model"].string, constants: json["constants"].members,
        values: context.values, exitCode: code, message: json["error"]["message"].string ?? "")
      unchecked.line = json["error"]["line"].integer
      unchecked.compileErrors = json["error"]["compileErrors"].array.compactMap { CompileError($0) }
      event = .notChecked(unchecked)
    } else if let report = MutationReport(json: json) {
      event = .mutated(report)
    } else if json["expectation"]["met"].boolean != json["expectation"]["mismatches"].array.isEmpty {
      // Reject a missing or inconsistent expectation, since the result could otherwise count as a pass.
      return nil
    } else if let report = SimulationReport(json) {
      event = .simulated(report, context)
    } else if let report = Report(json) {
      event = .checked(report.migrated, context)
    } else {
      return nil
    }
  }
}

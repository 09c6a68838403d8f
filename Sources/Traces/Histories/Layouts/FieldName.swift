/// What the name of a field suggests. A name only makes the field a candidate for a role, and its values decide.
struct FieldName {
  typealias Unit = ReadingOptions.TimeUnit

  /// The words of the name in lower case: `startTimeMs` and `start_time_ms` both have three.
  let words: [String]

  /// The last part of a nested name such as `request.key`.
  static func leaf(_ name: String) -> FieldName { FieldName(String(name.split(separator: ".").last ?? "")) }

  init(_ name: String) {
    var words: [String] = [""]
    var previous: Character = " "
    for character in name {
      let isSeparator = !character.isLetter && !character.isNumber
      if isSeparator || character.isUppercase && previous.isLowercase { words.append("") }
      if !isSeparator { words[words.count - 1] += character.lowercased() }
      previous = character
    }
    self.words = words.filter { !$0.isEmpty }
  }

  private static func set(_ words: String) -> Set<String> {
    Set(words.split(whereSeparator: \.isWhitespace).map(String.init))
  }

  /// Whether the name has one of the stems, and otherwise only words that add nothing to it.
  private func has(_ stems: Set<String>, beside fillers: Set<String> = []) -> Bool {
    stems.contains(words.joined())
      || words.contains(where: stems.contains) && words.allSatisfy { stems.contains($0) || fillers.contains($0) }
  }

  // MARK: Times

  private static let units: [(Unit, Set<String>)] = [
    (.seconds, set("s sec secs seconds")), (.milliseconds, set("ms msec millis milliseconds")),
    (.microseconds, set("us usec micros microseconds")), (.nanoseconds, set("ns nsec nano nanos nanoseconds")),
  ]
  private static let moments: Set<String> = set("t ts time timestamp at date datetime when clock")
  private static let aboutTime: Set<String> =
    units.reduce(moments) { $0.union($1.1) }.union(
      set("op operation unix epoch wall mono monotonic utc total timing timings times span"))
  private static let starts: Set<String> = set(
    "start started call called invoke invoked invocation inv begin began sent send issued issue submitted request "
      + "requested req before t0")
  private static let ends: Set<String> = set(
    "end ended return returned ret complete completed completion finish finished done stop stopped recv received "
      + "ack acked after response responded resp reply replied t1")
  private static let durations: Set<String> = set("duration dur latency lat elapsed took rtt")
  private static let replies: Set<String> = set("response resp reply completion")

  var unit: Unit? { Self.units.first { words.count > 1 && words.contains(where: $0.1.contains) }?.0 }
  var isStart: Bool { has(Self.starts, beside: Self.aboutTime) && !isBareMessage }
  var isEnd: Bool { has(Self.ends, beside: Self.aboutTime) && !isBareMessage }
  var isMoment: Bool { has(Self.moments, beside: Self.aboutTime) }
  /// `response_time` can be a moment or a duration, and so can `time_ms` beside a start.
  var mayBeDuration: Bool { isDuration || isMoment || isEnd && words.contains(where: Self.replies.contains) }
  var isDuration: Bool { has(Self.durations, beside: Self.aboutTime.union(Self.replies)) }
  private var isBareMessage: Bool { isRequest || words.count == 1 && Self.replies.contains(words[0]) }

  // MARK: Other roles

  private static let identifiers: Set<String> = set("id name no num number idx index")
  private static let processes: Set<String> = set(
    "process proc pid client cid thread tid worker session goroutine caller")
  private static let places: Set<String> = set(
    "node server host replica leader peer region zone port ip via term epoch attempt attempts retry retries round run seq"
  )
  private static let keys: Set<String> = set("key k")
  private static let objects: Set<String> = set(
    "object obj register reg path account entity item row doc variable var table bucket collection namespace")
  private static let requests: Set<String> = set("input request req args params")
  private static let arguments: Set<String> = set(
    "value val v arg argument data payload body written new in amount delta element")
  private static let results: Set<String> = set(
    "output out result res response resp reply answer return returned ret retval read got observed seen")
  private static let statuses: Set<String> = set("status outcome code rc state")
  private static let errors: Set<String> = set("error err exception exc errno errmsg")
  private static let failures: Set<String> = set(
    "timeout timedout unknown persisted failed failure errored error indeterminate")
  private static let successes: Set<String> = set("ok success succeeded successful")
  private static let presences: Set<String> = set("found exists exist present")
  private static let absences: Set<String> = set("notfound missing absent")
  private static let verbs: Set<String> = set("is was has had key")
  private static let expectations: Set<String> = set("expected expect old prev previous compare")

  var isProcess: Bool { has(Self.processes, beside: Self.identifiers) }
  /// Whether the field says where or in which attempt an operation ran.
  var isPlace: Bool {
    has(Self.places, beside: Self.identifiers)
      || words.count == 1
        && Self.identifiers.contains {
          words[0].hasSuffix($0) && Self.places.contains(String(words[0].dropLast($0.count)))
        }
  }
  var isKey: Bool { has(Self.keys, beside: Self.identifiers.union(Self.objects)) }
  var isObject: Bool { has(Self.objects, beside: Self.identifiers) }
  var isRequest: Bool { words.count == 1 && Self.requests.contains(words[0]) }
  var isArgument: Bool { has(Self.arguments, beside: Self.requests.union(["in", "write", "put"])) }
  var isResult: Bool { has(Self.results, beside: Self.arguments) }
  var isStatus: Bool { has(Self.statuses, beside: Self.results.union(["http", "grpc", "op"])) }
  var isError: Bool { has(Self.errors, beside: Self.set("message msg code text type kind class str string")) }
  var isFailure: Bool { has(Self.failures, beside: Self.verbs) }
  var isSuccess: Bool { has(Self.successes, beside: Self.verbs) }
  var isPresence: Bool { has(Self.presences, beside: Self.verbs) }
  var isAbsence: Bool { has(Self.absences, beside: Self.verbs) }
  var isExpectation: Bool { has(Self.expectations, beside: ["value", "val"]) }
}

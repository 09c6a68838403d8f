// The parts of a report about the files of a log, and about the processes that wrote them.
extension VerificationReport {
  package struct File: ReflectedCodable, Equatable, Sendable {
    package var name: String
    /// If this file is part of a rotated log, the name of that log's current file. Otherwise, the file's own name.
    package var log: String
    /// A description of the file's format, such as `gzip, JSON behind a prefix`.
    package var format = ""
    /// The number of lines in the file. `matched` counts the lines that had fields, `skipped` counts the matched lines
    /// that the mapping skipped, and `checked` counts the lines that were compared with the specification.
    package var read = 0
    package var matched = 0
    package var skipped = 0
    package var checked = 0
    /// The number of lines without fields, such as those of a stack trace. `otherText` has the first few.
    package var other = 0
    package var otherText: [Place] = []
    /// The file's last line, if it was cut off and therefore ignored. Its `text` holds the reason.
    package var cutOff: Place?

    package init(name: String, log: String) {
      self.name = name
      self.log = log
    }
  }

  package struct Ordering: ReflectedCodable, Equatable, Sendable {
    package enum Means: String, Codable, Sendable { case lines, clocks, messages, spans, times }

    package var processes = 1
    /// The kinds of information that were used to order the lines, such as clocks or messages. Empty if nothing orders
    /// the lines of different processes.
    package var means = [Means.lines]
    package var skew: Double?
    /// Whether the log was rejected without trying every event order, because some events appeared to commute.
    package var isReduced = false
  }

  /// The status of a process at the point where no order of the events can continue.
  package struct Process: ReflectedCodable, Equatable, Sendable {
    package enum Standing: String, Codable, Sendable { case blamed, stuck, waits, finished }

    package var name: String
    package var standing: Standing
    /// The process's next line. `waitsFor` is the line that must come before it.
    package var place: Place?
    package var waitsFor: Place?

    package init(name: String, standing: Standing, place: Place? = nil, waitsFor: Place? = nil) {
      self.name = name
      self.standing = standing
      self.place = place
      self.waitsFor = waitsFor
    }
  }

  /// An event in the diagram of `--html`.
  package struct Moment: ReflectedCodable, Equatable, Sendable {
    package enum Kind: String, Codable, Sendable { case fits, skipped, blamed, stuck, waits }

    package var process: String
    package var place: Place
    /// The steps that match the event, if they are known.
    package var title: String?
    package var kind: Kind
    /// The indices of the timeline events from which this event received something.
    package var causes: [Int]

    package init(process: String, place: Place, title: String?, kind: Kind, causes: [Int] = []) {
      self.process = process
      self.place = place
      self.title = title
      self.kind = kind
      self.causes = causes
    }
  }

  package struct Instance: ReflectedCodable, Equatable, Sendable {
    package var action: Int
    package var ordinal: Int
    /// The words of the state, as signed integers so that JSON can represent them.
    private var state: [Int]

    package init(action: Int, ordinal: Int, words: [UInt64]) {
      self.action = action
      self.ordinal = ordinal
      state = words.map { Int(truncatingIfNeeded: $0) }
    }

    package var words: [UInt64] { state.map { UInt64(truncatingIfNeeded: $0) } }
  }

  /// Lines that say how each file's lines were handled, and how the events were ordered.
  package var fileLines: [String] {
    var lines: [String] = []
    for file in files {
      let format = file.format.isEmpty ? "" : " (\(file.format))"
      lines.append(
        "\(file.name)\(format): \(grouped(file.read)) read, \(grouped(file.matched)) matched, "
          + "\(grouped(file.skipped)) skipped, \(grouped(file.checked)) checked")
      if let first = file.otherText.first {
        let count =
          file.other == 1
          ? "1 line is not an event: line" : "\(grouped(file.other)) lines are not events; the first is line"
        lines.append("  \(count) \(first.line): \(first.text.count > 100 ? first.text.prefix(99) + "…" : first.text)")
      }
      if let cutOff = file.cutOff { lines.append("  line \(cutOff.line) was left out: \(cutOff.text)") }
    }
    for log in files.filter({ $0.name == $0.log }) {
      let parts = files.filter { $0.log == log.name }.map(\.name)
      if parts.count > 1 { lines.append("\(parts.joined(separator: ", ")) are one rotated log, read in this order") }
    }
    return lines + ["order: " + ordering.text]
  }
}

extension VerificationReport.Ordering {
  fileprivate var text: String {
    if means == [.lines] { return "as in the log" }
    let names = means.map { means in
      switch means {
      case .times:
        "timestamps with a clock skew of \(skew.map { $0 == $0.rounded() && $0 < 1e15 ? "\(Int($0))" : "\($0)" } ?? "")"
      case .spans: "parent spans"
      default: means.rawValue
      }
    }
    let order = names.isEmpty ? "with no order between them" : "ordered by \(names.joined(separator: " and "))"
    return "\(counted(processes, "process", "processes")), \(order)"
  }
}

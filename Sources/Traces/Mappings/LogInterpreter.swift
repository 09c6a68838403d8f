import DistCheckKernel
import DistCheckLogs

/// A mapping with its types erased. It turns the lines of a log into observations of a behaviour.
@usableFromInline
package class LogInterpreter {
  package let context = LogContext()

  @usableFromInline init() {}

  /// The actions that can happen without being logged, and the maximum number of such steps between two lines.
  var hidden: HiddenActions { HiddenActions() }
  var order: LogOrder { .file }
  var identitiesComeFromLines: Bool { false }
  /// Nil if there is no mapping that could declare any.
  var openParameters: [String: [Int]]? { nil }

  /// The states in which the log begins, or nil for the initial states of the specification.
  package func initialStates(_ layout: Layout) -> [[UInt64]]? { nil }

  package func begin(_ log: LogPreview) throws {}

  /// Whether reading a line has changed the mapping's own state. If so, the order in which it reads the lines matters.
  var remembersLines: Bool { false }

  /// Runs the mapping's code for a line. It usually throws a `LogError`, but may throw any error.
  func read(_ record: LogRecord, into event: inout RawEvent) throws {}
}

/// The interpreter for a mapping that a user has written.
@usableFromInline
package final class MappedLog<Mapping: LogMapping>: LogInterpreter {
  @usableFromInline
  typealias Read = (inout Mapping, LogValue, inout LogEvent<Mapping.Spec>) throws -> Void

  @exclusivity(unchecked) private var mapping: Mapping
  /// A copy of the mapping from before the first line was read. Holding this copy forces copy-on-write, so any array or
  /// dictionary that the mapping modifies gets a new address. The change can then be detected by comparing the
  /// mapping's bytes with `initialBytes`.
  @usableFromInline package private(set) var pristine: Mapping
  @exclusivity(unchecked) private var initialBytes: [UInt8] = []
  @exclusivity(unchecked) private var hasChanged = false
  @exclusivity(unchecked) private var event: LogEvent<Mapping.Spec>
  private let read: Read

  /// This is inlined into the caller, so that the compiler can specialise it for the mapping's type.
  @inlinable @inline(__always)
  package convenience init(_ mapping: Mapping) {
    self.init(mapping) { mapping, line, event in try mapping.read(line, &event) }
  }

  @usableFromInline
  init(_ mapping: Mapping, _ read: @escaping Read) {
    self.mapping = mapping
    pristine = mapping
    self.read = read
    event = LogEvent(LogContext())
    super.init()
    event = LogEvent(context)
  }

  override var hidden: HiddenActions { mapping.hidden }
  override var openParameters: [String: [Int]]? { mapping.openParameters }
  override var order: LogOrder { mapping.order }
  override var identitiesComeFromLines: Bool { mapping.identitiesComeFromLines }

  package override func initialStates(_ layout: Layout) -> [[UInt64]]? {
    mapping.initial.map { states in states.map { layout.words(of: $0) } }
  }

  package override func begin(_ log: LogPreview) throws {
    try mapping.begin(log)
    pristine = mapping
    // Take the bytes of the original, because a copy may have different padding.
    initialBytes = withUnsafeBytes(of: &mapping) { Array($0) }
  }

  override var remembersLines: Bool { hasChanged }

  override func read(_ record: LogRecord, into raw: inout RawEvent) throws {
    event.raw.removeAll()
    try read(&mapping, record.root, &event)
    swap(&raw, &event.raw)
    if !initialBytes.isEmpty, !withUnsafeBytes(of: &mapping, { $0.elementsEqual(initialBytes) }) {
      hasChanged = true
      initialBytes = []
    }
  }
}

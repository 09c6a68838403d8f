package import CDistCheckEngine
import DistCheckRuntime
import DistCheckSystem

/// The guard filter: a circuit that works out, for many states at once, which instances a search has to run.
///
/// The filter leaves out instances that are not enabled. It also *skips* instances whose successor is outside the state
/// constraint and violates nothing, and only counts them. The compiled code runs all other instances, so it produces
/// every stored state and every finding.
///
/// The circuit is bit-sliced: a wire has one bit for each state (Biham, "A Fast New DES Implementation in Software",
/// 1997). Wire 0 is false. The bits of the packed state follow it.
package struct GuardFilter: Sendable {
  package static var capacity: Int { 64 * CE_WIRE_WORDS }
  /// A gate has 15 bits for the number of a wire.
  package static var maxWires: Int { 1 << 15 }

  package struct Action: BitwiseCopyable, Sendable {
    /// The number of instances, or 0 if the action is not filtered.
    package var instanceCount = 0
    /// The first of the wires that say whether to run each instance. They come in groups of 64.
    package var runs = 0
    /// The wires that say whether any instance has to run, and whether any instance is skipped.
    package var runsAny = 0
    package var skipsAny = 0

    package init() {}

    package var groupCount: Int { (instanceCount + 63) / 64 }
  }

  /// An instance that is skipped in the states where `wire` is true.
  package struct Skip: BitwiseCopyable, Sendable {
    package var action: Int
    package var ordinal: Int
    package var wire: Int

    package init(action: Int, ordinal: Int, wire: Int) {
      self.action = action
      self.ordinal = ordinal
      self.wire = wire
    }
  }

  package var inputWords: Int
  package var wireCount = 0
  /// The wire that is true if the circuit does not apply to a state, because its network has a different transport from
  /// the initial state.
  package var isForeign = 0
  package var gates: [ce_gate] = []
  package var actions: [Action] = []
  package var skips: [Skip] = []

  package init(inputWords: Int) { self.inputWords = inputWords }

  package mutating func leaveOut(action: Int) {
    actions[action] = Action()
    skips.removeAll { $0.action == action }
  }
}

// MARK: In the cache

extension GuardFilter {
  /// Reads a filter from a file. Returns nil if the file is missing or damaged, or belongs to a system with another
  /// `behaviour`. Only the build that wrote the file can read it.
  package init?(contentsOf path: String, behaviour: () -> UInt64) {
    guard let file = try? ArrayFile(path, isNew: false), let head = try? file.read(Int.self), head.count == 4,
      let gates = try? file.read(ce_gate.self), let actions = try? file.read(Action.self),
      let skips = try? file.read(Skip.self)
    else { return nil }
    inputWords = head[0]
    wireCount = head[1]
    isForeign = head[2]
    self.gates = gates
    self.actions = actions
    self.skips = skips
    guard checksum(behaviour()) == head[3] else {
      // Delete the file, so that the next search builds a new one.
      unlink(path)
      return nil
    }
  }

  /// Writes the filter atomically, so a running search finds either the complete file or no file.
  package func write(to path: String, behaviour: UInt64) throws(FileError) {
    let draft = WholeFile.draftName(for: path)
    defer { unlink(draft) }
    let file = try ArrayFile(draft, isNew: true)
    try [inputWords, wireCount, isForeign, checksum(behaviour)].withUnsafeBufferPointer(file.write)
    try gates.withUnsafeBufferPointer(file.write)
    try actions.withUnsafeBufferPointer(file.write)
    try skips.withUnsafeBufferPointer(file.write)
    guard rename(draft, path) == 0 else { throw FileError(path) }
  }

  private func checksum(_ behaviour: UInt64) -> Int {
    func words(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
      stride(from: 0, to: bytes.count, by: 8).reduce(UInt64(bytes.count)) {
        mix($0 &+ 1, bytes.loadUnaligned(fromByteOffset: $1, as: UInt64.self))
      }
    }
    let parts = [
      [inputWords, wireCount, isForeign].withUnsafeBytes(words), gates.withUnsafeBytes(words),
      actions.withUnsafeBytes(words), skips.withUnsafeBytes(words), behaviour,
    ]
    return Int(truncatingIfNeeded: hash(parts, width: parts.count))
  }
}

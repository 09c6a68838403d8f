package import CDistCheckEngine
import DistCheckRuntime
import DistCheckSystem

/// A circuit that says, for many states at once, which instances a search has to run.
///
/// It leaves out instances that are not enabled. It also *skips* instances whose successor lies outside the state constraint
/// and breaks nothing: these are only counted. All other instances are run by the compiled code, so every stored state and
/// every finding comes from there.
///
/// The circuit is bit-sliced: a wire has one bit for each state (Biham, "A Fast New DES Implementation in Software", 1997).
/// Wire 0 is false. The bits of the packed state follow it.
package struct Sieve: Sendable {
  /// States that are sieved at once.
  package static var capacity: Int { 64 * CE_WIRE_WORDS }
  /// A gate has 15 bits for the number of a wire.
  package static var mostWires: Int { 1 << 15 }

  /// The wires that say something of one action.
  package struct Action: BitwiseCopyable, Sendable {
    /// 0 for an action that is not sieved.
    package var instanceCount = 0
    /// The first of the wires that say whether to run each instance. They come in groups of 64.
    package var runs = 0
    /// Whether to run any instance, and whether any is skipped.
    package var runsAny = 0
    package var skipsAny = 0

    package init() {}

    package var groupCount: Int { (instanceCount + 63) / 64 }
  }

  /// An instance that is skipped where a wire is true.
  package struct Skip: BitwiseCopyable, Sendable {
    package var action: Int
    package var ordinal: Int
    package var wire: Int

    package init(action: Int, ordinal: Int, wire: Int) {
      (self.action, self.ordinal, self.wire) = (action, ordinal, wire)
    }
  }

  /// Words of the packed state that are read.
  package var inputWords: Int
  package var wireCount = 0
  /// True for a state of which the circuit knows nothing, as its network has another transport than the initial state.
  package var isForeign = 0
  package var gates: [ce_gate] = []
  package var actions: [Action] = []
  package var skips: [Skip] = []

  package init(inputWords: Int) { self.inputWords = inputWords }

  /// Has all instances of an action run.
  package mutating func leaveOut(action: Int) {
    actions[action] = Action()
    skips.removeAll { $0.action == action }
  }
}

// MARK: In the cache

extension Sieve {
  /// Nil where there is no such file, or it is damaged, or it is about a system with another `behaviour`. Only the
  /// build that wrote it can read it.
  package init?(contentsOf path: String, behaviour: () -> UInt64) {
    guard let file = try? ArrayFile(path, isNew: false), let head = try? file.read(Int.self), head.count == 4,
      let gates = try? file.read(ce_gate.self), let actions = try? file.read(Action.self),
      let skips = try? file.read(Skip.self)
    else { return nil }
    (inputWords, wireCount, isForeign) = (head[0], head[1], head[2])
    (self.gates, self.actions, self.skips) = (gates, actions, skips)
    guard checksum(behaviour()) == head[3] else {
      // The next search makes a new one.
      unlink(path)
      return nil
    }
  }

  /// A search that looks for the file meanwhile finds all of it or nothing.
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

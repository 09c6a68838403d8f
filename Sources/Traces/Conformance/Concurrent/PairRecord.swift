import DistCheckKernel
import DistCheckRuntime

/// Counts how often pairs of events have commuted, for logs whose events seldom have the same arguments.
///
/// Two pairs are alike if their events have the same processes and actions, and share the same parts of their
/// arguments. So writes to one key are never judged by writes to different keys.
final class PairRecord {
  /// What an event has in common with others of its kind, and the hashes of the plain values in its arguments.
  struct Shape {
    var kind: UInt64
    var atoms: [UInt64]
  }

  private static var failed: Int { -1 }
  private static var maxAtoms: Int { 32 }
  private static var maxPairs: Int { 1 << 16 }

  private let tracker: LogTracker
  private var passes: [UInt64: Int] = [:]

  init(_ tracker: LogTracker) { self.tracker = tracker }

  func pair(_ first: LoggedEvent, _ second: LoggedEvent) -> UInt64 {
    let left = shape(of: first)
    let right = shape(of: second)
    var hash = mix(left.kind, right.kind)
    for (row, atom) in left.atoms.enumerated() {
      for (column, other) in right.atoms.enumerated() where atom == other {
        hash = mix(hash, UInt64(row << 8 | column))
      }
    }
    return hash
  }

  /// Whether the pair has passed this many tests, and has failed none.
  func hasPassed(_ pair: UInt64, _ count: Int) -> Bool { passes[pair] ?? 0 >= count }

  func note(_ pair: UInt64, agrees: Bool) {
    guard let known = passes[pair] ?? (passes.count < Self.maxPairs ? 0 : nil), known != Self.failed else { return }
    passes[pair] = agrees ? known + 1 : Self.failed
  }

  private func shape(of event: LoggedEvent) -> Shape {
    if let known = event.shape { return known }
    var kind = hash(UInt64(truncatingIfNeeded: event.isSkipped ? ~event.process : event.process))
    var texts: [String] = []
    for steps in event.observation.alternatives {
      kind = mix(kind, UInt64(steps.count))
      for step in steps {
        kind = mix(kind, UInt64(truncatingIfNeeded: step.action ?? -1))
        let types = step.action.map { tracker.system.actions[$0].parameterTypes } ?? []
        texts += zip(step.arguments, types).map { argument, type in
          argument.bytes.flatMap { tracker.describeArgument?($0, type) }?.description ?? "\(argument)"
        }
      }
    }
    for field in event.observation.parameters { kind = mix(kind, field.name) }
    texts += event.observation.parameters.map { $0.logged() }
    // The name of a field often says which key it is about.
    texts += event.observation.fields.flatMap { [$0.name, $0.logged()] }
    kind = mix(kind, UInt64(event.observation.fields.count))

    let words = texts.flatMap { $0.utf8.split { $0 <= 0x20 || "\",:()[]{}".utf8.contains($0) } }
    let shape = Shape(kind: kind, atoms: words.prefix(Self.maxAtoms).map { $0.reduce(0) { mix($0, UInt64($1)) } })
    event.shape = shape
    return shape
  }
}

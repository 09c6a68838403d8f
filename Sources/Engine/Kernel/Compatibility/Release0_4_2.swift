import DistCheckRuntime

/// Version 0.4.2 (commit 994b3caf) kept all messages of a `.fifo` network in one order, even if they had addresses. Its
/// fingerprint covered neither the addresses nor the unlisted constants.
struct Release0_4_2: ReleaseAdapter {
  func recognizes(_ fingerprint: UInt32, of system: TransitionSystem) -> Bool {
    if system.compatibility.sendingOrders.isEmpty { return fingerprint == system.basicFingerprint }
    var earlier = system
    earlier.initialStates = system.initialStates.indices.map { system.sendingOrder(ofInitialState: $0).reordered }
    let older: [any ReleaseAdapter] = [Release0_4_1(), Release0_4_0(), Release0_3_0(), Release0_1_0()]
    return fingerprint == earlier.basicFingerprint || older.contains { $0.recognizes(fingerprint, of: earlier) }
  }

  func translated(_ path: Path, in system: TransitionSystem) throws(ReplayFailure) -> Path? {
    if system.compatibility.addressedNetworks.isEmpty { return nil }
    return try SingleOrderPath(system: system).translated(path)
  }

  /// Messages that can now overtake each other enable more steps, which a fair lasso may have to take.
  func mayHaveUnfairLassos(in system: TransitionSystem) -> Bool { !system.compatibility.addressedNetworks.isEmpty }

  func wrote(_ text: String, for value: Value, of system: TransitionSystem) -> Bool {
    !system.compatibility.addressedNetworks.isEmpty && SingleOrderText(value).matches(text)
  }

  /// The stored identity lacks the word for addresses. Its fingerprint depends on the order of the messages in the
  /// initial states, and its properties on the options, so only the numbers of actions and bits are compared. An
  /// abstraction changes the number of bits too.
  func missedSteps(of system: TransitionSystem, in checkpoint: StoredCheckpoint) throws(FileError) -> Bool {
    guard !system.compatibility.addressedNetworks.isEmpty else { return false }
    var reader = try CheckpointReader(folder: checkpoint.folder)
    _ = try reader.readNotes()
    let stored = try reader.readWords()
    let own = system.checkpointIdentity
    let isAbstract = checkpoint.erasureNote != nil || system.reductions.abstractView != nil
    return stored.count == own.count - 1 && stored[2] == own[2] && (isAbstract || stored[1] == own[1])
  }
}

/// Recognises the text of a value in which each network was written as one queue: `[b, a]` for today's `[a], [b]`.
private struct SingleOrderText {
  private typealias Text = ArraySlice<UInt8>

  private let own: Text
  /// Today's text of each network with several links, and the texts of the messages on each of its links.
  private var networks: [(text: Text, links: [ArraySlice<Text>])] = []

  init(_ value: Value) {
    own = Text(value.description.utf8)
    addNetworks(in: value)
  }

  private mutating func addNetworks(in value: Value) {
    switch value {
    case .links(let links) where links.count > 1:
      networks.append((Text(value.description.utf8), links.map { $0.map { Text($0.description.utf8) }[...] }))
    case .variant(_, let payload): addNetworks(in: payload)
    case .record(let fields): for field in fields { addNetworks(in: field.value) }
    case .map(let entries): for entry in entries { addNetworks(in: entry.value) }
    case .set(let elements), .sequence(let elements): for element in elements { addNetworks(in: element) }
    default: break
    }
  }

  func matches(_ text: String) -> Bool {
    var expected = own
    var rest = Text(text.utf8)
    while !expected.isEmpty {
      if let network = networks.first(where: { expected.starts(with: $0.text) }),
        let after = Self.skipQueue(of: network.links, in: rest)
      {
        expected = expected.dropFirst(network.text.count)
        rest = after
      } else if expected.popFirst() != rest.popFirst() {
        return false
      }
    }
    return rest.isEmpty
  }

  /// The text after a queue that has exactly these messages, and keeps the order of each link.
  private static func skipQueue(of links: [ArraySlice<Text>], in text: Text) -> Text? {
    guard text.first == UInt8(ascii: "[") else { return nil }
    var links = links
    var rest = text.dropFirst()
    for left in (0..<links.reduce(0) { $0 + $1.count }).reversed() {
      let end = Text(left == 0 ? "]".utf8 : ", ".utf8)
      guard let link = links.firstIndex(where: { $0.first.map { rest.starts(with: $0 + end) } ?? false }) else {
        return nil
      }
      rest = rest.dropFirst(links[link].removeFirst().count + end.count)
    }
    return rest
  }
}

/// Translates the path of a replay token that was found with all messages in one order.
///
/// Each such execution is still possible, but its messages are now in other slots, so the same steps have other
/// ordinals. The translation runs the path with one order, and looks up each step by its arguments.
private struct SingleOrderPath {
  let system: TransitionSystem

  /// - Throws: `ReplayFailure` if the path is not an execution, or if its steps cannot be identified.
  func translated(_ path: Path) throws(ReplayFailure) -> Path {
    guard system.initialStates.indices.contains(path.initial) else { throw .noSuchInitialState(path.initial) }
    var old = system.sendingOrder(ofInitialState: path.initial).reordered
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    var result = Path(initial: path.initial, choices: [])
    var new = system.initialStates[path.initial]
    for (index, choice) in path.choices.enumerated() {
      guard system.actions.indices.contains(choice.action), let same = counterpart(of: choice, in: old, new) else {
        throw .notEnabled(step: index + 1)
      }
      result.choices.append(same)

      // The last step may have an evaluation error, which is for the replay to report.
      if index == path.choices.count - 1 { break }
      guard let next = LinkOverride.oneLink.run({ [old] in scan.successor(of: old, choice) }),
        let nextNew = unlessFailing({ [new] in scan.successor(of: new, same) })
      else { throw .notEnabled(step: index + 1) }
      old = next
      new = nextNew
    }
    return result
  }

  private func counterpart(of choice: Path.Choice, in old: [UInt64], _ new: [UInt64]) -> Path.Choice? {
    guard let wanted = LinkOverride.oneLink.run({ system.arguments(ifEnabled: choice, in: old) }) else { return nil }
    if system.arguments(ifEnabled: choice, in: new) == wanted { return choice }
    return system.instance(of: choice.action, with: wanted, in: new)
  }
}

import DistCheckCluster
import DistCheckKernel
import DistCheckRuntime

// Encodes and decodes findings for messages between ranks.
extension Findings {
  init(_ reader: inout WordReader) {
    self.init(propertyCount: reader.number())
    for property in properties.indices {
      if let position = reader.optional({ Position(&$0) }) { note(property: property, position) }
    }
    if let position = reader.optional({ Position(&$0) }) { note(deadlock: position) }
    if let error = reader.optional({ FailedEvaluation(&$0) }) { note(error) }
    if reader.flag() {
      var flaw = Flaw(place: reader.text(), message: reader.text(), namesState: reader.flag())
      flaw.part = reader.optional { SpecificationPart(&$0) }
      flaw.isEngineBug = reader.flag()
      note(flaw, at: Position(&reader))
    }
  }

  func write(to writer: inout WordWriter) {
    writer.put(properties.count)
    for position in properties + [deadlock] { writer.put(position) { $1.write(to: &$0) } }
    writer.put(evaluationError) { $1.write(to: &$0) }
    writer.put(flaw) { writer, found in
      writer.put(found.0.place)
      writer.put(found.0.message)
      writer.put(found.0.namesState)
      writer.put(found.0.part) { $1.write(to: &$0) }
      writer.put(found.0.isEngineBug)
      found.at.write(to: &writer)
    }
  }
}

extension Findings {
  var states: [UInt64] {
    (properties + [deadlock, evaluationError?.at, flaw?.at]).flatMap { $0?.source.state ?? [] }
  }
}

extension Position {
  fileprivate init(_ reader: inout WordReader) {
    let state = reader.words()
    let depth = reader.number()
    let choice = reader.optional { Path.Choice(action: $0.number(), ordinal: $0.number()) }
    self = choice.map { .transition(from: state, depth: depth, $0, nil) } ?? .state(state, depth: depth, nil)
  }

  fileprivate var choice: Path.Choice? { if case .transition(_, _, let choice, _) = self { choice } else { nil } }

  fileprivate func write(to writer: inout WordWriter) {
    writer.put(source.state)
    writer.put(source.depth)
    writer.put(choice) { writer, choice in
      writer.put(choice.action)
      writer.put(choice.ordinal)
    }
  }
}

extension SpecificationPart {
  fileprivate init(_ reader: inout WordReader) {
    let kind = reader.number()
    let index = reader.number()
    self = [.action(index), .property(index), .constraint, .mayStop][kind]
  }

  fileprivate func write(to writer: inout WordWriter) {
    let (kind, index) =
      switch self {
      case .action(let index): (0, index)
      case .property(let index): (1, index)
      case .constraint: (2, 0)
      case .mayStop: (3, 0)
      }
    writer.put(kind)
    writer.put(index)
  }
}

extension Findings.FailedEvaluation {
  fileprivate init(_ reader: inout WordReader) {
    self.init(
      part: SpecificationPart(&reader), at: Position(&reader),
      fault: EvaluationError(message: reader.text(), frames: reader.words(), isTrap: reader.flag()))
    fault.signal = reader.optional { Signal(Signal.Kind(rawValue: UInt8($0.number()))!, $0.number(), $0.number()) }
    fault.origin = reader.optional { $0.text() }
    fault.capacityError = reader.optional {
      CapacityError(CapacityError.Container(rawValue: $0.text())!, capacity: $0.number())
    }
  }

  fileprivate func write(to writer: inout WordWriter) {
    part.write(to: &writer)
    at.write(to: &writer)
    writer.put(fault.message)
    writer.put(fault.frames)
    writer.put(fault.isTrap)
    writer.put(fault.signal) { writer, signal in
      for number in [Int(signal.kind.rawValue), signal.first, signal.second] { writer.put(number) }
    }
    writer.put(fault.origin) { $0.put($1) }
    writer.put(fault.capacityError) { writer, full in
      writer.put(full.container.rawValue)
      writer.put(full.capacity)
    }
  }

  /// Reproduces the error in this process. The signal for reading an erased value can contain an address, which is
  /// meaningless on another rank.
  mutating func reproduce(in system: TransitionSystem) {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    let state = system.packing.unpack(at.source.state)
    let choice = at.choice

    do {
      try catchingEvaluationErrors { [part] in
        switch part {
        case .action: if let choice, choice.ordinal >= 0 { _ = scan.successor(of: state, choice) }
        case .constraint: _ = system.isWithinConstraint(state)
        case .mayStop: _ = system.mayStop(state)
        case .property(let index):
          for atom in system.properties[index].predicate.atoms {
            _ = atom.value(state)
            guard case .step(let holds) = atom else { continue }
            scan.forEachSuccessor(of: state) { other, successor in
              if other == choice ?? other { _ = holds(state, successor) }
              return true
            }
          }
        }
      }
    } catch { fault = error }
  }
}

extension FileError {
  init(_ reader: inout WordReader) { self.init(reader.text(), reason: reader.text(), isRefusal: reader.flag()) }

  /// Encodes the error. Prefixes its path with the rank, unless there is only one rank or the error is a refusal.
  func write(to writer: inout WordWriter, in world: Communicator) {
    writer.put(world.size > 1 && !isRefusal ? "rank \(world.rank): \(path)" : path)
    writer.put(reason)
    writer.put(isRefusal)
  }
}

extension Communicator {
  /// Gives all ranks the pooled values of some packed states. This is a collective operation.
  func shareValues(of states: [UInt64], in system: TransitionSystem) {
    guard let parcels = ValueParcels(system) else { return }
    for parcel in allGather(parcels.parcel(forPacked: states)) { ValueParcels.open(parcel) }
  }

  /// Runs the body on every rank, and throws on all ranks if it throws on any. This is a collective operation.
  func together(_ body: () throws(FileError) -> Void) throws(FileError) {
    var writer = WordWriter()
    do { try body() } catch { error.write(to: &writer, in: self) }
    guard var failure = allGather(writer.words).first(where: { !$0.isEmpty }).map({ WordReader($0) }) else { return }
    throw FileError(&failure)
  }
}

import DistCheckKernel

/// A list in the state that may have caused a capacity error. A container does not know which field it is stored in, so
/// the field has to be found after the error.
private struct Container {
  var field: String
  var offset: Int
  var list: Layout.List
  /// If the list is internal to a `Service` or a method, the name of the member that the list implements.
  var content: String?

  /// The kinds of error that this list can raise.
  var kinds: [CapacityError.Container] {
    switch content {
    case "asked": [.calls]
    case "handled": [.handlers, .leases]
    default: list.links != nil ? [.network] : list.isOrdered ? [.log, .queue] : [.bag, .set]
    }
  }

  static func all(in layout: Layout, field: String = "", at offset: Int = 0, content: String? = nil) -> [Container] {
    func all(_ part: Layout, _ distance: Int, field name: String = field, content: String? = content) -> [Container] {
      Self.all(
        in: part, field: name, at: offset + distance, content: content)
    }
    switch layout.kind {
    case .record(let parts) where layout.feature == .service || content != nil:
      return parts.flatMap { all($0.layout, $0.offset, content: $0.name) }
    case .record(let parts):
      return parts.enumerated().flatMap { all($1.layout, $1.offset, field: Value.path(field, $1.name, $0)) }
    case .map(let keys, let value): return keys.indices.flatMap { all(value, $0 * value.stride) }
    case .list(let list): return [Container(field: field, offset: offset, list: list, content: content)]
    default: return layout.storedFields.flatMap { all($0.layout, $0.offset) }
    }
  }

  func count(in state: UnsafeRawPointer) -> Int { list.count(at: state + offset) }

  func empty(in state: UnsafeMutableRawPointer) {
    (state + offset).initializeMemory(as: UInt8.self, repeating: 0, count: list.countOffset + 2)
  }
}

extension CheckResult.Fault {
  /// The lists that may have been full, if this is a capacity error.
  fileprivate var fullContainers: [Container] {
    guard let error = fault.capacityError, let trace, let system = trace.system, trace.steps.last?.state == nil,
      let choice = trace.token.path.choices.last
    else { return [] }

    let found = Container.all(in: system.layout).filter {
      $0.kinds.contains(error.container) && $0.list.capacity == error.capacity
    }
    guard !found.isEmpty else { return [] }

    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    func succeeds(from state: [UInt64]) -> Bool { unlessFailing { scan.successor(of: state, choice) } != nil }
    let culprits = found.filter { succeeds(from: trace.lastState.changed(by: $0.empty)) }
    // A single step can fill a list. So run the step again, and inspect the partial successor that it leaves behind at
    // the error.
    _ = succeeds(from: trace.lastState)
    let full = (culprits.isEmpty ? found : culprits).filter { $0.count(in: scan.successors) == $0.list.capacity }
    return full.isEmpty ? culprits : full
  }
}

extension Report.Fault {
  /// The report of an evaluation error. A capacity error also names the field whose capacity is too small.
  ///
  /// - Parameter declaration: The declaration to blame until the exact line is known.
  init(_ found: CheckResult.Fault, in specification: String, at declaration: SourceLocation?, trace: Report.Trace?) {
    self.init(
      message: found.fault.message, place: found.place, line: declaration?.line, frames: found.fault.frames,
      trace: trace, file: declaration?.companion(of: specification), capacityError: found.fault.capacityError,
      origin: found.fault.origin, lacksReason: found.fault.lacksReason)

    // The full container may be a local variable of the step, and not a field.
    let containers = found.fullContainers
    guard let first = containers.first else { return }
    let names = containers.map(\.field).withoutRepetitions
    let fields = names.joined(separator: " or ")
    if names.count == 1 { capacityError?.field = fields }

    guard containers.allSatisfy({ $0.content != nil && $0.list.links != nil }) else {
      message += " (\(fields))"
      return
    }
    let contents = containers.compactMap(\.content).withoutRepetitions
    message =
      "\(fields) has more \(contents.joined(separator: " or ")) in flight than its capacity of \(first.list.capacity)"
      + (contents == ["requests"] ? "; late requests count too" : "")
  }
}

extension CapacityError.Container: JSONScalar {}

extension CapacityError: JSONRecord {
  package static let blank: Self = Self(.network, capacity: 0)
  package static let keys: [JSONKey<Self>] = [
    .key("container", \.container), .key("capacity", \.capacity), .key("field", \.field),
  ]
}

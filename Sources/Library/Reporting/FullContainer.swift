import DistCheckKernel

/// A list in the state that may have caused a capacity error. A container does not know which field it is stored in, so
/// the field has to be found after the error.
private struct Container {
  var field: String
  var offset: Int
  var list: Layout.List
  /// If the list is internal to a `Service` or a method, the name of the member that the list implements.
  var content: String?

  /// The prefixes of the error messages that can refer to this container.
  var subjects: [String] {
    switch content {
    case "asked": ["the running calls"]
    case "handled": ["the handlers", "the leases"]
    default: list.links != nil ? ["a network"] : list.isOrdered ? ["a log", "a queue"] : ["a bag", "a set"]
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
  /// The error message. For a capacity error, it also names the field whose capacity is too small.
  var messageWithField: String {
    let message = fault.message
    guard let trace, let system = trace.system, trace.steps.last?.state == nil,
      let choice = trace.token.path.choices.last
    else { return message }

    var found = Container.all(in: system.layout).filter {
      $0.subjects.contains(where: message.hasPrefix) && message.contains("capacity \($0.list.capacity) ")
    }
    guard !found.isEmpty else { return message }

    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    func succeeds(from state: [UInt64]) -> Bool { unlessFailing { scan.successor(of: state, choice) } != nil }
    let culprits = found.filter { succeeds(from: trace.lastState.changed(by: $0.empty)) }
    // A single step can fill a list. So run the step again, and inspect the partial successor that it leaves behind at
    // the error.
    _ = succeeds(from: trace.lastState)
    let full = (culprits.isEmpty ? found : culprits).filter { $0.count(in: scan.successors) == $0.list.capacity }
    found = full.isEmpty ? culprits : full

    // The full container may be a local variable of the step, and not a field.
    guard !found.isEmpty else { return message }
    let fields = found.map(\.field).withoutRepetitions.joined(separator: " or ")
    guard found.allSatisfy({ $0.content != nil && $0.list.links != nil }) else { return "\(message) (\(fields))" }
    let contents = found.compactMap(\.content).withoutRepetitions.joined(separator: " or ")
    return "\(fields) has more \(contents) in flight than its capacity of \(found[0].list.capacity)"
      + (contents == "requests" ? "; late requests count too" : "")
  }
}

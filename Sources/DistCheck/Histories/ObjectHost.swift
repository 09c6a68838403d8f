import DistCheckLanguage
import DistCheckLogs

/// Runs a ``RecordedObject`` for the search of `distcheck history`, which knows operations and states only as numbers.
///
/// A type that is not deterministic may be in several states after one order of operations. A number stands for all of
/// them, so the search needs no further choice (the subset construction).
@_documentation(visibility: internal)
public final class ObjectHost<Object: RecordedObject> {
  @usableFromInline
  enum State: Hashable {
    case one(Object)
    case several(Set<Object>)
  }

  @usableFromInline @exclusivity(unchecked)
  var operations: [(operation: Object.Operation, response: Object.Response?, isReadOnly: Bool)] = []
  @usableFromInline @exclusivity(unchecked) var states: [State] = []
  @usableFromInline @exclusivity(unchecked) var numbers: [State: Int] = [:]
  @usableFromInline var decoder = CallDecoder()

  @inlinable public init() {}

  /// Decodes the next operation.
  ///
  /// - Parameter kind: Becomes 1 if the operation is read-only, 0 if it is not, and -1 if it cannot be decoded.
  /// - Returns: Its key, or the error. The text is valid until the next call.
  @inlinable
  public func add(_ json: UnsafePointer<CChar>, _ kind: UnsafeMutablePointer<Int>) -> UnsafePointer<CChar> {
    do {
      let call = try decoder.call(json)
      let operation = try Object.operation(of: call)
      let response = call.result.kind == .missing ? nil : try Object.response(call.result, to: operation)
      operations.append((operation, response, Object.isReadOnly(operation)))
      kind.pointee = Object.isReadOnly(operation) ? 1 : 0
      return decoder.keep(Object.key(of: operation))
    } catch {
      kind.pointee = -1
      return decoder.keep(error)
    }
  }

  @inlinable
  public func forget(operationsToo: Bool) {
    if operationsToo { (operations, decoder) = ([], CallDecoder()) }
    states = [.one(Object())]
    numbers = [states[0]: 0]
  }

  /// - Returns: -1 if the operation cannot have returned what it did, and -2 if it was not read-only as it claimed.
  @inlinable
  public func state(after index: Int, in number: Int) -> Int {
    let (operation, response, isReadOnly) = operations[index]
    var (first, others, isChanged) = (Object?.none, Set<Object>(), false)
    func visit(_ before: Object) {
      func note(_ after: Object, _ result: Object.Response) {
        guard response == nil || response == result else { return }
        if isReadOnly, after != before { isChanged = true }
        if first == nil { first = after } else if first != after { others.insert(after) }
      }
      var usual = before
      let result = usual.apply(operation)
      note(usual, result)
      for (object, result) in before.otherOutcomes(of: operation) { note(object, result) }
    }
    switch states[number] {
    case .one(let object): visit(object)
    case .several(let objects): objects.forEach(visit)
    }
    guard let first, !isChanged else { return isChanged ? -2 : -1 }
    let state = others.isEmpty ? State.one(first) : .several(others.union([first]))
    if state == states[number] { return number }
    func known(_ number: inout Int) -> Int { number }
    let after = known(&numbers[state, default: states.count])
    if after == states.count { states.append(state) }
    return after
  }
}

/// The part of ``ObjectHost`` that does not depend on the type.
@usableFromInline
final class CallDecoder {
  private let record = LogRecord()
  private var text = UnsafeMutableBufferPointer<CChar>.allocate(capacity: 1)

  @usableFromInline init() { record.context = LogContext() }

  deinit { text.deallocate() }

  @usableFromInline
  func call(_ json: UnsafePointer<CChar>) throws -> RecordedCall {
    try record.read(String(cString: json).utf8, file: "", line: 0)
    let root = record.root
    return RecordedCall(name: try root["f"].string, key: root["key"], value: root["value"], result: root["result"])
  }

  @usableFromInline
  func keep(_ string: String) -> UnsafePointer<CChar> {
    // A zero would end the text, and so make two keys one.
    let bytes = (string.utf8.contains(0) ? string.debugDescription : string).utf8CString
    text.deallocate()
    text = .allocate(capacity: bytes.count)
    _ = text.initialize(fromContentsOf: bytes)
    return UnsafePointer(text.baseAddress!)
  }

  @usableFromInline
  func keep(_ error: any Error) -> UnsafePointer<CChar> {
    keep((error as? LogError).map { LogError($0.reason, path: $0.path).description } ?? "\(error)")
  }
}

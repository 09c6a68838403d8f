import DistCheckJSON
import DistCheckLogs

/// A user-defined sequential data type, whose code is in a separate library.
///
/// Operations and states are identified by numbers. The library stores what the numbers stand for, so only one thread
/// may use it at a time.
package protocol ExternalObject: AnyObject, Sendable {
  /// The name of the type in reports.
  var name: String { get }

  /// Decodes and registers an operation. Operations are numbered from 0, in the order in which they are added.
  ///
  /// - Parameter json: An object with `f`, `key` and `value`, and with `result` if the outcome is known.
  /// - Returns: The key of the independent part of the state that the operation uses, and whether the operation never
  ///   changes the state.
  func add(_ json: String, line: Int) throws(LogError) -> (key: String, isReadOnly: Bool)

  /// Forgets all states but the initial one, which has the number 0.
  func forgetStates()

  /// The state after an operation, or nil if the operation cannot have returned its recorded result.
  func state(after operation: Int, in state: Int) -> Int?
}

extension RecordedHistory {
  /// Decodes the operations with a user-defined data type. Identical calls with identical results share one id.
  package mutating func use(_ object: any ExternalObject) throws(LogError) {
    var known: [WrittenCall: DecodedCall] = [:]
    try use(object, &known)
  }

  private typealias DecodedCall = (number: Int32, key: String, isReadOnly: Bool)

  /// Another reading of the file may have other outcomes, so each rival is decoded by itself.
  private mutating func use(_ object: any ExternalObject, _ known: inout [WrittenCall: DecodedCall]) throws(LogError) {
    guard workload == .object, case .operations(var operations) = content else { return }
    keys = Names()
    for (index, call) in calls.enumerated() {
      operations[index].key = 0
      guard operations[index].span.outcome != .failed else { continue }
      if known[call] == nil {
        let (key, isReadOnly) = try object.add(call.json, line: Int(operations[index].span.line))
        known[call] = (Int32(known.count), key, isReadOnly)
      }
      let (number, key, isReadOnly) = known[call]!
      // Store the operation's id as both argument and result, because the searches look at the result of a read and at
      // the argument of a write.
      operations[index] = Operation(
        span: operations[index].span, key: keys.number(of: key), call: isReadOnly ? .read : .write(number),
        result: number)
    }
    if keys.count == 0 { _ = keys.number(of: "") }
    reading.keys = keys.count > 1 ? "\(object.name).key" : nil
    reading.initial = "\(object.name)()"
    content = .operations(operations)
    self.object = object
    for index in rivals.indices { try rivals[index].history.use(object, &known) }
  }
}

extension WrittenCall {
  fileprivate var json: String {
    JSONWriter.object(["f": JSON.string(function).description, "key": key, "value": argument, "result": result])
  }
}

/// Adapts a user-defined data type to the interface that the searches use.
struct UserObject: SequentialSpecification {
  let effects: [Effect]
  let object: any ExternalObject
  let initial = 0

  init(effects: [Effect], _ object: any ExternalObject) {
    self.effects = effects
    self.object = object
    object.forgetStates()
  }

  func state(after operation: Int, in state: Int) -> Int {
    object.state(after: Int(effects[operation].value), in: state) ?? impossible
  }
}

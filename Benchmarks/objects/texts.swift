import DistCheck

/// Texts by keys, for Porcupine's recordings of a key-value store.
struct Text: RecordedObject {
  enum Change { case get, put(String), append(String) }
  typealias Operation = (key: String, change: Change)

  var text = ""

  mutating func apply(_ operation: Operation) -> String? {
    switch operation.change {
    case .get: return text
    case .put(let new): text = new
    case .append(let more): text += more
    }
    return nil
  }

  static func key(of operation: Operation) -> String { operation.key }

  static func isReadOnly(_ operation: Operation) -> Bool { if case .get = operation.change { true } else { false } }

  static func operation(of call: RecordedCall) throws -> Operation {
    switch call.name {
    case "get": (try call.key.string, .get)
    case "put": (try call.key.string, .put(try call.value.string))
    case "append": (try call.key.string, .append(try call.value.string))
    default: throw call.unknown
    }
  }

  static func response(_ result: LogValue, to operation: Operation) throws -> String? {
    isReadOnly(operation) ? try result.string : nil
  }
}

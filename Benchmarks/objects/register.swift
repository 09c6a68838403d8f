import DistCheck

/// A register with compare-and-set, for Porcupine's recordings of etcd.
struct CASRegister: RecordedObject {
  enum Operation { case read, write(Int), cas(Int, Int) }
  enum Response: Equatable { case value(Int?), done(Bool) }

  var value: Int?

  mutating func apply(_ operation: Operation) -> Response {
    switch operation {
    case .read: return .value(value)
    case .write(let new): value = new
    case .cas(let old, let new):
      guard value == old else { return .done(false) }
      value = new
    }
    return .done(true)
  }

  static func isReadOnly(_ operation: Operation) -> Bool { if case .read = operation { true } else { false } }

  static func operation(of call: RecordedCall) throws -> Operation {
    switch call.name {
    case "read": .read
    case "write": .write(try call.value.integer)
    case "cas": .cas(try call.value[0].integer, try call.value[1].integer)
    default: throw call.unknown
    }
  }

  static func response(_ result: LogValue, to operation: Operation) throws -> Response {
    guard case .read = operation else { return .done(true) }
    return .value(result.isPresent ? try result.integer : nil)
  }
}

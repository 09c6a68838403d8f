import DistCheck

/// Each counter hands out the numbers 1, 2, 3 and so on.
struct Tickets: RecordedObject {
  enum Operation { case draw(counter: String) }

  var last = 0

  mutating func apply(_ operation: Operation) -> Int {
    last += 1
    return last
  }

  static func key(of operation: Operation) -> String {
    switch operation {
    case .draw(let counter): counter
    }
  }

  static func operation(of call: RecordedCall) throws -> Operation {
    guard call.name == "draw" else { throw call.unknown }
    return .draw(counter: try call.key.name)
  }

  static func response(_ result: LogValue, to operation: Operation) throws -> Int { try result.integer }
}

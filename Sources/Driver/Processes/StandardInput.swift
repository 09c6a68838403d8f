import DistCheckSystem
import Foundation

/// Standard input, read so that a signal ends the waiting.
package enum StandardInput {
  /// What comes next; nothing at the end, and once there was a signal.
  static func read(from descriptor: Int32 = 0) -> Data {
    var bytes = [UInt8](repeating: 0, count: 1 << 16)
    while true {
      // A signal does not end a read.
      let ready = waitForInput(descriptor, milliseconds: 100)
      if Interrupts.count > 0 { return Data() }
      if ready == 0 || ready < 0 && errno == EINTR { continue }
      let count = Foundation.read(descriptor, &bytes, bytes.count)
      if count < 0 && errno == EINTR { continue }
      return Data(bytes.prefix(max(0, count)))
    }
  }

  /// Its lines; nil at the end, and once there was a signal.
  package struct Lines {
    private var rest = Data()

    package init() {}

    package mutating func next() -> String? {
      while !rest.contains(10) {
        let more = StandardInput.read()
        if more.isEmpty {
          defer { rest = Data() }
          return rest.isEmpty || Interrupts.count > 0 ? nil : String(decoding: rest, as: UTF8.self)
        }
        rest += more
      }
      let line = rest.prefix { $0 != 10 }
      rest = Data(rest.dropFirst(line.count + 1))
      return String(decoding: line, as: UTF8.self)
    }
  }
}

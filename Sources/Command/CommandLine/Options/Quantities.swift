import ArgumentParser
import DistCheckDriver

/// A time: `90`, `90s`, `5m`, `2h`, `500ms`.
struct TimeLimit {
  let text: String
  let duration: Duration

  var milliseconds: Int { Int(duration / .milliseconds(1)) }
  /// The time that is left after waiting for the compiler.
  var timeLeft: Duration { CompilerWait.timeLeft(of: duration) }
  var millisecondsLeft: Int { Int(timeLeft / .milliseconds(1)) }
  var deadline: SpecificationProcess.Deadline { .init(limit: duration) }

  init(_ text: String, of option: String = "--timeout", examples: String = "90, 90s, 5m or 2h") throws {
    let units: [Substring: Double] = ["ms": 0.001, "s": 1, "m": 60, "h": 3600]
    guard let match = text.wholeMatch(of: /(\d+(?:\.\d+)?)(ms|s|m|h)?/), let number = Double(match.output.1),
      let unit = units[match.output.2 ?? "s"], number > 0, number * unit < 1e9
    else { throw ValidationError("\(option) \(text): write a time such as \(examples)") }
    self.text = text
    duration = .milliseconds(Int(number * unit * 1000))
  }

  init(seconds: Int, _ text: String) {
    self.text = text
    duration = .seconds(seconds)
  }
}

/// An amount of memory: `512M`, `4G`, in powers of 1,024.
struct MemorySize {
  let text: String
  let bytes: Int

  init(_ text: String) throws {
    let units: [String: Double] = ["K": 0x1p10, "M": 0x1p20, "G": 0x1p30, "T": 0x1p40]
    guard let match = text.wholeMatch(of: /(\d+(?:\.\d+)?)([KMGT])(?:i?B)?/.ignoresCase()),
      let number = Double(match.output.1), let unit = units[match.output.2.uppercased()],
      (16 * 0x1p20..<1e15).contains(number * unit)
    else { throw ValidationError("--memory \(text): write an amount such as 512M or 4G, at least 16M") }
    self.text = text
    bytes = Int(number * unit)
  }
}

import DistCheckReporting
import TestSupport
import Testing

@testable import DistCheckMessages

/// Requests and events survive framing, whatever they contain. Bytes that are not a frame are rejected.
@Suite(.timed) struct FrameTests {
  private func frame(_ event: Event, number: UInt64 = 0) throws -> [UInt8] {
    try Frame.bytes(of: event, number: number, key: 7)
  }

  private func model(_ name: String) -> Event {
    .model(
      Event.ModelDescription(
        index: 3, name: name, specification: "S", sizes: .object(["n": 2]), constants: .object(["on": true]),
        expectation: "holds", isSymmetric: true,
        failure: Event.Failure(code: 75, message: "m", isInSpecification: true, fault: "f", frames: [.max, 1])))
  }

  /// The bytes arrive one at a time, and names contain characters that some readers take for line breaks.
  @Test(arguments: ["plain", "a\u{2028}b\u{2029}c\u{85}d\ne", "", "\u{0}\"\\", "größer ✓"])
  func modelsInPieces(name: String) throws {
    var reader = FrameReader(key: 7)
    var names: [String] = []
    for byte in try frame(model(name)) + frame(model("next"), number: 1) {
      reader.append([byte])
      while case .model(let model)? = try reader.next(Event.self) {
        names.append(model.name)
        #expect(model.index == 3 && model.isSymmetric && model.sizes["n"].integer == 2)
        #expect(model.failure?.frames == [.max, 1])
        #expect(model.failure?.line == nil)
      }
    }
    #expect(names == [name, "next"])
    #expect(!reader.isInFrame)
  }

  /// Long arrays are split across frames, wherever they occur in a message.
  @Test(arguments: [256, 257, 512, 3_000]) func longArrays(count: Int) throws {
    let steps = JSON.array((0..<count).map { .object(["n": .integer($0), "same": .array([1, 2])]) })
    let message = JSON.object(["first": steps, "empty": .array([]), "others": .array([7, steps, steps])])
    var reader = FrameReader(key: 7)
    var frames = [[UInt8]]()
    var read = [JSON]()
    try Frame.write(message, number: 0, key: 7) { frames.append($0) }
    for frame in frames {
      #expect(frame.count < 3 * 256 * 25)
      reader.append(frame)
      if let json = try reader.next(JSON.self) { read.append(json) }
      #expect(reader.isInFrame == read.isEmpty)
    }
    #expect(read == [message])
  }

  @Test func requests() throws {
    var check = Request.Check()
    check.extent.maxDepth = 4
    check.options.lossy = .bitstate(bytes: nil)
    check.options.checkpoint = .init(folder: "-x", notes: ["a\nb", ""])
    check.witnesses = ["w"]
    let subject = Request.Subject(model: 1, name: "m", constants: [.init(name: "n", text: "=2")], isChanged: true)
    let request = Request(key: .max, path: "p", task: .check(subject, check))
    var reader = FrameReader(key: 0)
    reader.append(try Frame.bytes(of: request, number: 0, key: 0))
    let read = try #require(try reader.next(Request.self))
    #expect(read.key == .max && read.version == Request.currentVersion)
    guard case .check(let readSubject, let readCheck) = read.task else {
      Issue.record("another task")
      return
    }
    #expect(readSubject == subject)
    #expect(
      readCheck.extent.maxDepth == 4 && readCheck.extent.maxStates == nil
        && readCheck.options.lossy == .bitstate(bytes: nil))
    #expect(readCheck.options.checkpoint?.notes == ["a\nb", ""] && readCheck.witnesses == ["w"])
  }

  /// The reader rejects an extra, missing or changed byte, a repeated frame, and a frame sealed with the wrong key.
  @Test func foreignBytes() throws {
    let good = try frame(.done)
    var bad: [[UInt8]] = [
      Array("R {\"verdict\":\"holds\"}\n".utf8) + good, [0] + good, Array(good.dropFirst()) + good,
      try Frame.bytes(of: Event.done, number: 0, key: 8), try frame(.done, number: 1),
    ]
    for offset in good.indices where !(4..<8).contains(offset) {
      var other = good
      other[offset] ^= 1
      bad.append(other)
    }
    for bytes in bad {
      var reader = FrameReader(key: 7)
      reader.append(bytes)
      #expect(throws: FrameReader.ForeignBytes.self) { while try reader.next(Event.self) != nil {} }
    }
    var reader = FrameReader(key: 7)
    reader.append(good + good)
    #expect(try reader.next(Event.self) != nil)
    #expect(throws: FrameReader.ForeignBytes.self) { try reader.next(Event.self) }
  }
}

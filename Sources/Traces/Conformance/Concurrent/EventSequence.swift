/// Some events in an order that fits the specification, with the state before each of them and after the last.
struct EventSequence {
  private(set) var events: [LoggedEvent] = []
  /// The cut after the last event.
  private(set) var cut: [UInt32]
  private var words: [UInt64]
  private let width: Int

  init(from state: UnsafePointer<UInt64>, width: Int, at cut: [UInt32]) {
    self.cut = cut
    self.width = width
    words = Array(UnsafeBufferPointer(start: state, count: width))
  }

  var count: Int { events.count }

  /// The state before the event at an index, or the last state.
  func state(_ index: Int) -> ArraySlice<UInt64> { words[index * width..<(index + 1) * width] }

  func includes(_ event: LoggedEvent) -> Bool { event.index < cut[event.process] }

  mutating func append(_ event: LoggedEvent, leadingTo state: UnsafePointer<UInt64>) {
    events.append(event)
    cut[event.process] += 1
    words += UnsafeBufferPointer(start: state, count: width)
  }

  mutating func truncate(to count: Int) {
    for event in events[count...] { cut[event.process] -= 1 }
    events.removeSubrange(count...)
    words.removeSubrange(((count + 1) * width)...)
  }
}

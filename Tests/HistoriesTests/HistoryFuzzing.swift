// The libFuzzer entry point. Tests/Scripts/Fuzzing/fuzz-histories compiles it with the history readers, and renames it
// as libFuzzer requires. A test replays the inputs that the fuzzer found.
#if canImport(DistCheckHistories)
  import DistCheckHistories
#endif

/// Parses bytes as a history, and accesses all of its contents.
@_cdecl("fuzzHistory")
public func fuzzHistory(_ bytes: UnsafePointer<UInt8>, _ count: Int) -> CInt {
  let text = String(decoding: UnsafeBufferPointer(start: bytes, count: count), as: UTF8.self)
  guard let history = try? RecordedHistory(parsing: text) else { return 0 }
  precondition(history.count <= count)
  for place in 0..<history.count {
    let span = history.span(place)
    precondition(span.begin < span.end && Int(span.process) < history.processes.count)
    precondition(span.line > 0 && span.line <= count + 1)
    _ = history.line(place)
  }
  for access in history.accesses {
    precondition(Int(access.key) < history.keys.count)
    // The value of a list read is an index into `lists` instead of `names`.
    precondition(access.value < max(history.names.count, history.lists.count))
  }
  precondition(history.times.isEmpty || history.times.count >= history.count)
  return 0
}

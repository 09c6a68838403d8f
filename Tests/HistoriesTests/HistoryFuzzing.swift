// The libFuzzer entry point: see Tests/Scripts/Fuzzing/fuzz-histories, which compiles it together with the readers, and
// gives it the name that it has to have. A test replays the inputs that the fuzzer found.
#if canImport(DistCheckHistories)
  import DistCheckHistories
#endif

/// Reads bytes as a history, and looks at everything in it.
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

// The libFuzzer entry point: see Tests/Scripts/Fuzzing/fuzz-logs, which compiles it together with the log reader. A
// test replays the inputs that the fuzzer found.
#if canImport(DistCheckLogs)
  import DistCheckLogs
#endif
#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The reader takes only files, so each input is written here first.
private let file = fileno(tmpfile())

/// Reads bytes as a log in each format, and reads every value in it.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzz(_ bytes: UnsafePointer<UInt8>, _ count: Int) -> CInt {
  guard ftruncate(file, 0) == 0, pwrite(file, bytes, count, 0) == count else {
    fatalError("the temporary file cannot be written")
  }
  // Compiling a regular expression dominates the time, so only some inputs get one.
  let text = count % 64 == 0 ? [LogFormat.pattern(#"(?<key>\w+)=(?<value>\S*)"#)] : []
  for format in [LogFormat.json, .itf] + text {
    // On macOS, opening `/dev/fd/N` shares the file offset with the original descriptor.
    lseek(file, 0, SEEK_SET)
    guard let reader = try? LogReader(path: "/dev/fd/\(file)", name: "log", format: format) else { continue }
    let record = LogRecord()
    while (try? reader.next(into: record)) == true {
      if count % 2 == 0 || !reader.dismisses(record, after: nil) { visit(record.root, depth: 0) }
    }
  }
  // A reused record must not keep its earlier contents.
  let record = LogRecord()
  if (try? record.read(UnsafeBufferPointer(start: bytes, count: count), file: "log", line: 1)) != nil {
    let whole = record.text(limit: .max)
    try? record.read(Array("{\"a\": [1, \"b\"]}".utf8), file: "log", line: 2)
    precondition((try? record.root["a"][1].string) == "b" && !record.root["b"].isPresent)
    precondition((try? record.read(Array(whole.utf8), file: "log", line: 3)) != nil)
  }
  return 0
}

private func visit(_ value: LogValue, depth: Int) {
  _ = (value.shown, value.kind, value.isPresent, value.error("").description)
  _ = (try? value.integer, try? value.number, try? value.boolean, try? value.string, try? value.name)
  _ = (try? value.time, try? value.parsed)
  for element in (try? value.elements) ?? [] where depth < 6 { visit(element, depth: depth + 1) }
  for (name, field) in (try? value.fields) ?? [] where depth < 6 {
    // If two fields have the same name, the subscript returns the first.
    precondition(value[name].kind != .missing)
    visit(field, depth: depth + 1)
  }
}

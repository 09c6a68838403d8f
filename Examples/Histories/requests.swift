import DistCheck

/// Reads an HTTP client's log, in which a request and its response are separate lines with the same id.
struct Requests: HistoryMapping {
  func operations(in line: LogValue) throws -> [RecordedOperation] {
    if let url = try line["url"].matching("/kv/(?<key>.+)") {
      return [.init(line["method"], process: line["client"], key: url["key"], value: line["body"], id: line["id"])]
    }
    guard line["code"].isPresent else { return [] }
    let code = try line["code"].integer
    let outcome: RecordedOperation.Outcome = code < 300 || code == 404 ? .ok : code < 500 ? .failed : .unknown
    return [.init(result: code == 200 ? line["body"] : nil, outcome: outcome, id: line["id"])]
  }
}

/// OTLP's JSON has camel-case names, but protobuf libraries can also write the snake_case names of its schema.
enum SnakeCase {
  private static let names: Set<String> = [
    "resource_logs", "resource_spans", "resource_metrics", "scope_logs", "scope_spans", "instrumentation_library_logs",
    "instrumentation_library_spans", "log_records", "schema_url", "time_unix_nano", "observed_time_unix_nano",
    "start_time_unix_nano", "end_time_unix_nano", "trace_id", "span_id", "parent_span_id", "trace_state", "event_name",
    "severity_number", "severity_text", "dropped_attributes_count", "dropped_events_count", "dropped_links_count",
    "string_value", "int_value", "bool_value", "double_value", "bytes_value", "array_value", "kvlist_value",
  ]

  /// The batch with camel-case names. The names of attributes are values in OTLP, so they stay as they are.
  static func converted(_ batch: LogRecord) throws(LogError) -> LogRecord {
    try batch.renamingFields { name in
      guard names.contains(name) else { return nil }
      let words = name.split(separator: "_")
      return words.dropFirst().reduce(String(words[0])) { $0 + $1.prefix(1).uppercased() + $1.dropFirst() }
    } ?? batch
  }
}

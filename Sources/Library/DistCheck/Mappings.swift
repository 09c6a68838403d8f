import DistCheckLogs
@_exported import DistCheckMappings

/// A line of a log, or a part of a line. A mapping's `read(_:_:)` receives the whole line.
public typealias LogValue = DistCheckLogs.LogValue
/// The error for a part of a log that cannot be read.
public typealias LogError = DistCheckLogs.LogError

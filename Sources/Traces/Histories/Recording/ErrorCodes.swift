/// The error codes of common clients.
///
/// A code is compared as a whole, ignoring case and punctuation. It is never searched for inside a longer text, because
/// "API key not found" does not say that the store lacks a key.
enum ErrorCodes {
  private static let absent: Set<String> = codes(
    """
    not found, key not found, no key, no such key, key does not exist, key not exist, NoNode, DocumentNotFound,
    BlobNotFound, redis: nil, redigo: nil returned, zk: node does not exist, etcdserver: key not found,
    sql: no rows in result set, no rows in result set, NoRows, mongo: no documents in result, leveldb: not found,
    pebble: not found, nats: key not found, memcache: cache miss
    """)

  private static let mismatch: Set<String> = codes(
    """
    precondition failed, 412, 412 Precondition Failed, compare failed, ConditionalCheckFailed, ConditionNotMet,
    BadVersion, zk: version conflict, CasMismatch, memcache: compare-and-swap conflict
    """)

  /// The errors that say nothing about the data in the store.
  private static let noAnswer: Set<String> = codes(
    """
    timeout, timed out, i/o timeout, read timeout, write timeout, connect timeout, socket timeout, request timeout,
    net timeout, operation timeout, read timed out, connect timed out, request timed out, operation timed out,
    connection timed out, deadline, deadline exceeded, context deadline exceeded, canceled, cancelled, context canceled,
    interrupted, connect, connection, connection refused, connection reset, connection reset by peer, connection closed,
    connection lost, ConnectionLoss, conn refused, conn reset, conn closed, conn lost, no conns, socket, socket closed,
    SessionExpired, broken pipe, EOF, unexpected EOF, network, unreachable, network is unreachable, no route to host,
    no such host, ETIMEDOUT, ECONNREFUSED, ECONNRESET, EHOSTUNREACH, EPIPE, unavailable, temporarily unavailable,
    NoHostAvailable, CLUSTERDOWN, no leader, not leader, not the leader, not a leader, wrong leader, leader changed,
    not primary, crash, abort, aborted, txn conflict, maybe, indeterminate, true, unauthorized, forbidden,
    Unauthenticated, PermissionDenied, ResourceExhausted, too many requests, internal server error, bad gateway,
    service unavailable, gateway timeout, 401, 403, 408, 429, 500, 502, 503, 504
    """)

  /// The prefixes that come before the error code in messages from gRPC, ZooKeeper and AWS clients.
  private static let markers: [String] = [
    "rpc error: code = ", "StatusRuntimeException: ", "StatusCode.", "KeeperErrorCode = ", "An error occurred (",
    "api error ",
  ]

  static func meaning(of text: String) -> ErrorMeaning? {
    if let meaning = meaning(ofCode: text[...]) { return meaning }
    // Jepsen's `:unknown` is an unknown outcome. A server's `ERR unknown` or `UnknownError` can mean anything.
    if text.trimmingPrefix(":") == "unknown" || text.hasPrefix("[") && embeddedCode(in: text) == "unknown" {
      return .info
    }

    // In `key "leader" not found`, the second word is the name of the key.
    let words = text.lowercased().split(separator: " ", maxSplits: 2)
    if words.count == 3, words[0] == "key", ["not found", "does not exist"].contains(words[2]),
      words[1].first?.isLetter == false
    {
      return .absent
    }

    // A wrapped error is a chain of causes, such as `dial tcp 10.0.0.1:2379: connect: connection refused`.
    let causes = text.replacing("; ", with: ": ").split(separator: ": ").compactMap(meaning(ofCode:))
    let code = embeddedCode(in: text).flatMap(meaning(ofCode:))
    let meanings = Set(causes + (code.map { [$0] } ?? []))
    return meanings == [.info] ? .info : meanings.count == 1 ? code : nil
  }

  /// Whether an unrecognised error looks like a connection failure. This heuristic only decides whether to ask the
  /// user.
  static func suggestsNoAnswer(_ text: String) -> Bool {
    let words = [
      "timeout", "timedout", "deadline", "cancel", "unavailable", "connection", "brokenpipe", "unreachable", "leader",
      "maybe", "indeterminate", "unexpectedeof", "network", "noroute",
    ]
    let letters = normalised(text[...])
    return letters == "unknown" || words.contains { letters.contains($0) }
  }

  /// Whether an unrecognised error looks like a real result from the store. This heuristic only decides whether to ask
  /// the user.
  static func suggestsAnswer(_ text: String) -> Bool {
    let letters = normalised(text[...])
    return [absent, mismatch].joined().contains { letters.contains($0) }
  }

  private static func embeddedCode(in text: String) -> Substring? {
    func word(_ rest: Substring) -> Substring {
      rest.drop { $0 == ":" }.prefix { $0.isLetter || $0.isNumber || $0 == "_" || $0 == "-" }
    }

    // Jepsen writes `[:code "description"]`, and JSON clients write an object with a field `code`.
    if text.hasPrefix("[") { return word(text.dropFirst()) }
    for marker in text.hasPrefix("{") ? ["{code ", ", code "] : markers {
      guard let range = text.firstRange(of: marker) else { continue }
      return word(text[range.upperBound...])
    }

    let parts = text.trimmingPrefix("HTTP ").split(separator: " ", maxSplits: 2)
    guard let first = parts.first else { return nil }
    if first.allSatisfy(\.isNumber) {
      // A leading number is an HTTP status, unless the message has gRPC's form `5 NOT_FOUND: description`.
      return first.count < 3 && parts.count > 1 && parts[1].hasSuffix(":") ? parts[1] : first
    }
    // The name of an exception, or a code in capitals, can come before a description.
    let name = word(first.split { $0 == "." || $0 == "$" }.last ?? first)
    return name.dropFirst().contains(where: \.isUppercase) ? name : nil
  }

  private static func meaning(ofCode text: Substring) -> ErrorMeaning? {
    let code = normalised(text)
    if absent.contains(code) { return .absent }
    if mismatch.contains(code) { return .mismatch }
    return noAnswer.contains(code) ? .info : nil
  }

  /// Reduces `ErrNoNode`, `NO_NODE` and `NoNodeException` to `nonode`.
  private static func normalised(_ text: Substring) -> String {
    var code = text.lowercased().filter { $0.isLetter || $0.isNumber }
    for suffix in ["exception", "error"] where code.hasSuffix(suffix) { code.removeLast(suffix.count) }
    return String(code.trimmingPrefix("error").trimmingPrefix("err"))
  }

  private static func codes(_ list: String) -> Set<String> { Set(list.split(separator: ",").map(normalised)) }
}

import TestSupport
import Testing

@testable import DistCheckHistories

/// Tests how a recorded error is interpreted: as a definite reply, as an unknown outcome, or as a
/// reason to give no verdict.
@Suite(.timed) struct ErrorTests {
  @Test(arguments: [("ErrNoKey", true), ("ErrVersion", true), ("timeout", false)])
  func anOwnTypeGetsAnError(error: String, isAnswer: Bool) throws {
    var options = ReadingOptions()
    options.workload = .object
    let output = #"{"Err":"\#(error)"}"#
    let history = try RecordedHistory(
      parsing: #"{"Call":1,"Return":2,"Input":{},"Output":\#(output)}"#, options: options)
    #expect(history.calls[0].result == (isAnswer ? output : nil))
  }

  @Test(arguments: [
    ("rpc error: code = NotFound desc = x", "absent"), ("5 NOT_FOUND: no row", "absent"), ("redis: nil", "absent"),
    ("KeeperErrorCode = NoNode for /leader", "absent"), ("kazoo.exceptions.NoNodeError()", "absent"),
    ("An error occurred (NoSuchKey) when calling GetObject", "absent"), ("{code NoSuchKey, key x}", "absent"),
    ("KeeperErrorCode = BadVersion for /x", "mismatch"), ("ConditionalCheckFailedException: no", "mismatch"),
    ("dial tcp 10.0.0.1:2379: connect: connection refused", "info"), ("401 Unauthorized: API key not found", "info"),
    ("java.net.SocketTimeoutException: slow", "info"), ("rpc error: code = Unavailable desc = key not found", "info"),
    ("API key not found", ""), ("auth: key not found", ""), ("TLS: no keystore configured", ""),
    ("key file not found", ""), ("node /service/leader does not exist", ""), ("timeout; precondition failed", ""),
    ("rpc error: code = Unknown desc = gone", ""), ("404 Not Found", ""), ("-ERR unknown", ""), ("UnknownError", ""),
    ("ERR: unknown", ""), ("2 UNKNOWN: gone", ""), ("unknown", "info"), ("[unknown x]", "info"),
  ]) func codesAreComparedAsAWhole(text: String, meaning: String) {
    #expect(ErrorCodes.meaning(of: text) == ErrorMeaning(rawValue: meaning))
  }

  @Test func anIgnoredRefusalIsNoSuccess() throws {
    var options = ReadingOptions()
    options.acknowledged = ["cas"]
    #expect(
      try Script.history("0 write 1; 0 cas [1 2] -> false; 0 read nil -> 2", options).answer("linearizable")
        == "violated")
  }

  @Test(arguments: [
    ("0 write 1; 0 read nil -> 1; 0 read nil :error [:key-does-not-exist \"\"] !", "violated"),
    ("0 write 1; 0 read nil -> 1; 0 read nil :error \"table not found\" !", "inconclusive"),
    ("0 write 1; 0 cas [1 2] :error :precondition-failed !", "violated"),
    ("0 write 1; 0 cas [1 2] !; 0 read nil -> 1", "holds"),
    ("0 read nil :error :not-found !; 0 add 2; 0 read nil -> 2", "holds"),
    ("0 write 1; 0 cas [3 2] :error :key-does-not-exist !", "violated"),
    ("0 write 1; 0 cas [1 2] :error :precondition-failed", "holds"),
    ("0 write 1; 0 read nil :error \"key 'leader' not found\" !", "violated"),
    ("0 write 1; 0 read nil -> 1; 0 read nil :error \"No keyspace\" !", "inconclusive"),
    ("0 write 1; 0 cas [1 2] -> 0", "inconclusive"), ("0 write 1; 0 cas [1 2] -> {:done false}", "inconclusive"),
    ("0 write 1; 0 read nil -> 1; 0 read nil :error \"get key x: leader not found\" ?", "holds"),
    ("0 read nil -> 9 :error :not-found", "violated"), ("0 write 1; 0 cas [3 2] -> 0; 0 read nil -> 1", "holds"),
    (#"0 put 1 :key 1; 0 put "1" :key 2; 0 append "2" :key 2; 0 get nil :key 2 -> "12""#, "holds"),
    (#"0 write 1 -> 1 :key 2; 0 read nil -> "1" :key 2"#, "inconclusive"),
    ("0 add 5; 0 remove 5 -> [5 false]", "violated"), ("0 add 5; 0 remove 5 -> 0", "violated"),
    ("0 add 5; 0 remove 5 -> 2; 0 read nil -> []", "inconclusive"),
    ("0 add 5 -> false; 0 read nil -> 5", "inconclusive"),
    (#"0 write "1"; 0 write "1 "; 0 read nil -> 1"#, "violated"),
    ("0 acquire nil; 0 release nil -> false", "violated"),
    ("0 add 5 -> 1; 0 remove 5 -> 1; 0 remove 5 -> 1", "violated"),
    ("0 add 5 -> true; 0 add 5 -> true; 0 read nil -> [5]", "inconclusive"),
    ("0 enqueue 1; 0 dequeue nil -> 1; 0 drain nil -> [7] ?", "inconclusive"),
    ("0 enqueue 1; 0 enqueue 1; 0 enqueue 2; 0 drain nil -> [2 1 1]", "inconclusive"),
    // A recorded outcome takes precedence over the error text.
    ("0 write 1; 0 cas [1 2] :error :precondition-failed ?; 1 read nil -> 2", "holds"),
    ("0 write 1; 0 read nil -> 1; 0 read nil :error :not-found ?", "holds"),
    // An unrecognised error matters only if it could be an incorrect reply.
    ("0 read nil :error :E42 !; 0 write 1; 0 read nil -> 1", "holds"),
    ("0 write 1; 0 write 2 :error :E42 !; 0 cas [3 4] :error :E42 !; 0 read nil -> 1", "holds"),
    ("0 write 1; 0 cas [1 2] :error :E42 !; 0 read nil -> 1", "inconclusive"),
    ("0 write 1; 0 read nil :error :E42 !; 0 read nil -> 2", "violated"),
    // The same reply can be encoded in several ways.
    ("0 read nil; 0 add 2; 0 read nil -> 2", "holds"), ("0 add 2; 0 read nil -> 2; 0 read nil", "violated"),
    (#"0 add 2; 0 read nil -> "2""#, "holds"), (#"0 add 2; 0 read nil -> "3""#, "violated"),
    ("0 contains 5 -> 0; 0 add 5; 0 contains 5 -> [5 1]", "holds"), (#"0 add 5; 0 contains 5 -> "False""#, "violated"),
    ("0 write 3; 0 cas [3 4] -> 1; 0 cas [3 5] -> 0", "holds"),
    ("0 write 3; 0 cas [3 4] -> 1; 0 cas [4 5] -> 0", "violated"),
    ("0 acquire nil -> 1; 1 acquire nil -> 0", "holds"), ("1 acquire 1; 0 acquire 0", "violated"),
    ("0 acquire nil -> t; 1 acquire nil -> f", "holds"), ("0 write 1; 0 cas [1 2] -> f; 1 read nil -> 2", "violated"),
    ("0 add 5; 0 contains 5 -> f", "violated"), ("0 add 5; 0 remove 5 -> f", "violated"),
    ("0 write f; 0 delete nil -> f; 0 read nil", "holds"), ("0 acquire f; 1 acquire g", "violated"),
    ("0 acquire nil -> 1.0; 1 acquire nil -> 0.0", "holds"), (#"0 add 5; 0 contains 5 -> "0.0""#, "violated"),
    ("0 write 1; 0 cas [1 2] -> 0.0; 1 read nil -> 2", "inconclusive"),
    // A reply that says neither success nor failure is not guessed.
    ("0 acquire nil -> OK; 1 acquire nil -> BUSY", "inconclusive"),
    ("0 acquire nil -> OK; 1 acquire nil -> OK", "violated"),
    ("0 acquire nil -> 200; 1 acquire nil -> 409", "inconclusive"),
    ("0 acquire nil; 1 acquire nil -> 0; 0 release nil", "holds"),
    ("0 write 1; 0 cas [1 2] -> no; 1 read nil -> 2", "inconclusive"),
    ("0 write 1; 0 cas [3 2] -> 1e9", "inconclusive"),
    ("0 write 1; 0 cas [1 2] -> no; 1 read nil -> 3", "violated"),
    ("0 write 5; 0 cas [5 6] -> 5; 1 read nil -> 6", "holds"),
  ]) func events(script: String, answer: String) throws {
    #expect(try Script.history(script).answer("linearizable") == answer)
  }

  @Test(arguments: [
    ("get", #""Err":"ErrNoKey""#, "violated", "violated"), ("get", #""Err":"i/o timeout""#, "holds", "holds"),
    ("get", #""Err":"E42""#, "inconclusive", "violated"), ("get", #""Value":1,"Version":3"#, "holds", "holds"),
    ("cas", #""Ok":false"#, "inconclusive", "holds"), ("cas", #""Ok":false,"Err":"""#, "violated", "holds"),
    ("get", #""Ok":false"#, "inconclusive", "inconclusive"),
    ("get", #""Value":7,"Timeout":5000"#, "violated", "violated"),
    ("cas", #""Swapped":false"#, "inconclusive", "holds"),
    ("delete", #""Found":false"#, "violated", "holds"),
    ("get", #""Value":7,"Timeout":"f""#, "violated", "violated"),
    ("put", #""Err":"E42""#, "holds", "holds"), ("get", #""Found":0"#, "violated", "violated"),
    ("get", #""Err":"ErrNoKey","Status":"timeout""#, "holds", "holds"),
    ("get", #""Err":"ErrNoKey","Status":"ok","Value":1"#, "holds", "holds"),
  ]) func records(function: String, output: String, plain: String, withOptions: String) throws {
    let text = [("put", "1", ""), ("get", "0", #""Value":1,"Ok":true"#), (function, "[1,2]", output)].enumerated().map {
      #"{"ClientId":0,"Call":\#(2 * $0),"Return":\#(2 * $0 + 1),"Input":{"Op":"\#($1.0)","Value":\#($1.1)},"Output":{\#($1.2)}}"#
    }.joined(separator: "\n")
    var options = ReadingOptions()
    #expect(try RecordedHistory(parsing: text).answer("linearizable") == plain)
    options.errors = [("E4", .absent)]
    options.ignored = ["Version"]
    options.acknowledged = ["delete", "cas"]
    #expect(try RecordedHistory(parsing: text, options: options).answer("linearizable") == withOptions)
  }
}

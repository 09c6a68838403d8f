import DistCheckKernel
import DistCheckMessages
import Foundation
import TestSupport
import Testing

/// Compares reflection-based coding with the coding that the compiler synthesises.
@Suite(.timed) struct ReflectionTests {
  private enum Derived: Codable {
    case bare, plain(String), labelled(count: Int), optional(Int?), mixed([String], flag: Bool, Double?, last: UInt8)
    case record(Record)
    struct Record: Codable { var flag = true, name: String?, numbers = [1, 2], time = Duration.seconds(1) }
  }

  private enum Reflected: ReflectedCodable {
    case bare, plain(String), labelled(count: Int), optional(Int?), mixed([String], flag: Bool, Double?, last: UInt8)
    case record(Record)
    struct Record: ReflectedCodable { var flag: Bool, name: String?, numbers: [Int], time: Duration }
  }

  @Test func hasTheDerivedForm() throws {
    let text = String(repeating: "on the heap ", count: 9)
    let derived: [Derived] = [
      .bare, .plain(text), .labelled(count: -1), .optional(nil), .optional(0),
      .mixed([text], flag: true, nil, last: 255), .mixed([], flag: false, 0.5, last: 0), .record(.init()),
      .record(.init(name: text)),
    ]
    let json = try JSON(encoding: derived)
    #expect(try JSON(encoding: json.decoded(as: [Reflected].self)) == json)
    let reflected = try JSONDecoder().decode([Reflected].self, from: JSONEncoder().encode(derived))
    #expect(try JSON(encoding: JSONDecoder().decode([Derived].self, from: JSONEncoder().encode(reflected))) == json)
  }

  @Test(arguments: [
    "{}", "1", #"{"other":{}}"#, #"{"plain":{}}"#, #"{"plain":{"_0":1}}"#, #"{"bare":{},"optional":{}}"#,
    #"{"mixed":{"_0":["a"],"flag":true,"last":256}}"#, #"{"record":{"_0":{"flag":true}}}"#,
  ])
  func refusesAnotherForm(text: String) throws {
    let json = try #require(JSON(parsing: text))
    #expect(throws: DecodingError.self) { try json.decoded(as: Derived.self) }
    #expect(throws: DecodingError.self) { try json.decoded(as: Reflected.self) }
  }

  @Test func optionsTravelAsTheyAre() throws {
    var check = Request.Check()
    check.options = SearchOptions(strategy: .depthFirst, lossy: .bitstate(bytes: 8), checkpoint: .init(folder: "f"))
    check.options.tables = TableThresholds(rows: 2)
    check.extent = SearchExtent(maxDepth: 4, maxStates: 9)

    let received = try JSON(encoding: check).decoded(as: Request.Check.self)
    #expect(received.options == check.options && received.extent == check.extent)
  }
}

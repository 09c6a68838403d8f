import TestSupport
import Testing

@testable import DistCheckDriver

/// Tests the diagnostics for members of a log mapping that Swift would silently ignore.
@Suite(.timed) struct MappingMemberTests {
  private func complaint(_ members: String) -> String? {
    MappingMembers(of: "M", in: "struct M<let n: Int>: LogMapping { \(members) }").complaint
  }

  @Test(arguments: [
    "static var order: LogOrder { let order = LogOrder.file; return order }",
    "static let identitiesComeFromLines = true",
    "static let hidden = HiddenActions()", "static func begin(_ log: LogPreview) {}",
    "static let specification = Spec()",
    "} extension M { static private(set) var initial: [Spec.State]? = nil",
  ])
  func wronglyStatic(members: String) { #expect(complaint(members)?.hasSuffix("is static; remove `static`") == true) }

  @Test(arguments: ["var pattern: String? { nil }", "static let x = 1; func sizes(_ log: LogPreview) -> [Int] { [] }"])
  func wronglyNotStatic(members: String) { #expect(complaint(members)?.hasSuffix("add `static`") == true) }

  @Test(arguments: [
    "static let order = LogOrder.file; var order: LogOrder { Self.order }", "static var pattern: String? { nil }",
    "let pattern = x; func f() { line.matching(pattern) }", #"let pattern = x; var y: String { "\(pattern)" }"#,
    "func f() { let sizes = 1 }", "} struct Other { static let order = 1", "/* static let order = 1 */",
  ])
  func helpersAreAllowed(members: String) { #expect(complaint(members) == nil) }
}

import Testing

@testable import DistCheckDriver

/// Library functions are distinguished from a specification's functions, whatever names the specification uses.
struct SwiftSymbolTests {
  static let loop =
    "$s17DistCheckLanguage6ActionV_6losing4file4lineACyxGSS_s15WritableKeyPathCyxAA7NetworkVyqd__qd_0_GGSSSitcSiRVd__"
    + "AA0K7MessageRd_0_r0_lufcSiSV_Spy0aB6Kernel15SuccessorBufferVGS2itcfU_"

  /// Each symbol with its expected classification.
  private static let symbols: [(String, String)] = [
    (loop, "loop"), (loop + "TA", "loop forwarder"), (loop + "TA.12", "loop forwarder"),
    (
      "$s17DistCheckLanguage4Step_4file4line5holdsAA8PropertyVyxGSS_SSSiSbx_xtcts15BitwiseCopyableRzlFSbSV_SVtcfU_",
      "condition"
    ),
    // The state constraint, specialised for a specification.
    (
      "$s17DistCheckLanguage13SpecificationPAAE7lowered10properties0aB6Kernel16TransitionSystemVSayAA8PropertyVy5StateQz"
        + "GGxc_tAA0D5ErrorOYKFSbSVcfU4_07CheckedD04RaftVy$2_G_TG5", "condition"
    ),
    ("$s20CheckedSpecification4RaftV6modelsSay17DistCheckLanguage5ModelVGvgZ", "models"),
    // Types with misleading names.
    ("$s20CheckedSpecification15SuccessorBufferV1fyS2iFZ", ""),
    ("$s20CheckedSpecification15SbSVcfU_6modelsV1fyS2iFZ", ""),
    // A closure in a user's extension of a library type.
    ("$s17DistCheckLanguage6ActionV20CheckedSpecificationE4mineySbSVcSpyAD16SuccessorBufferSVGFZSbSVcfU_", ""),
    // Library code that is specialised for a type with a misleading name.
    ("$s17DistCheckLanguage3LogV5countSivg20CheckedSpecification15SuccessorBufferV_Tg5", ""),
    (".str.4.DATA", ""),
  ]

  @Test(arguments: symbols) func roles(name: String, expected: String) {
    let symbol = SwiftSymbol(definedBy: "swiftcc i1 @\"\(name)\"(ptr %0) {")
    let roles = [
      ("loop", symbol.isLoopOfAction), ("condition", symbol.isCondition), ("models", symbol.makesModels),
      ("forwarder", symbol.isForwarder),
    ]
    #expect(roles.filter(\.1).map(\.0).joined(separator: " ") == expected)
  }
}

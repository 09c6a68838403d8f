import DistCheck
import TestSupport
import Testing

/// Swift stores the tag of an enum in the spare bits of its payloads. A permutation must not move those bits.
@Suite(.timed) struct SpareBitTests {
  enum Votes {
    case cast(Member.Map<Bool>), counted(Member.Map<Bool>)
  }

  enum Round {
    case open(Votes), closed(Votes)
  }

  struct Ballot: BitwiseCopyable, Equatable {
    var isValid = true
    var voter: Member
  }

  enum Box {
    case open(ValueSet<4, Ballot>), sealed(ValueSet<4, Ballot>)
  }

  /// Counts the states under symmetry reduction, when a field can hold any of the `forms` applied to
  /// any set of members.
  func orbits<Field>(_ forms: [(Member.Set) -> Field]) throws -> Int {
    let machine = Machine(Holder(field: forms[0]([]))) {
      Action("choose", for: forms.indices, 0..<16) { s, form, bits in
        s.field = forms[form](Member.Set(where: { bits >> $0.index & 1 == 1 }))
      }
    }
    let result = try check(Model("all", machine).symmetric())
    #expect(result.holds)
    return result.distinctStates
  }

  func flags(_ members: Member.Set) -> Member.Map<Bool> { Member.Map { members.contains($0) } }

  func ballots(_ members: Member.Set) -> ValueSet<4, Ballot> {
    var ballots = ValueSet<4, Ballot>()
    for member in members { ballots.insert(Ballot(voter: member)) }
    return ballots
  }

  /// Sets of four members have five orbits, one for each size.
  @Test func eachCaseKeepsItsOwnOrbits() throws {
    #expect(try orbits([{ Votes.cast(flags($0)) }, { .counted(flags($0)) }]) == 2 * 5)
    #expect(try orbits([{ [Votes.cast(flags($0))] }, { [.counted(flags($0))] }]) == 2 * 5)
    #expect(try orbits([{ Box.open(ballots($0)) }, { .sealed(ballots($0)) }]) == 2 * 5)

    let nested: [(Member.Set) -> Round] = [
      { .open(.cast(flags($0))) }, { .open(.counted(flags($0))) },
      { .closed(.cast(flags($0))) }, { .closed(.counted(flags($0))) },
    ]
    #expect(try orbits(nested) == 4 * 5)
  }
}

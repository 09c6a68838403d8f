/// A log, represented as a length and a function from indices to entries. Entries beyond the length are meaningless.
///
/// The formulas compare quantified indices, but do no arithmetic on them, because a solver would instantiate a formula
/// about `index - 1` forever.
struct SymbolicLog {
  var count: Term
  var entries: Table

  var value: Symbolic { .record(["count": .scalar(count), "entries": .table(entries)]) }
  var capacity: Term { entries.variables[0].sort.bounds!.upper }
  var indices: Table { get throws { try Table(entries.key) { .scalar(try $0.term.isAtMost(count)) } } }

  init(_ value: Symbolic) throws {
    count = try value["count"].term
    entries = try value["entries"].table
  }

  init(emptyOf shape: Shape) throws {
    var symbols: [Symbol] = []
    try self.init(shape.unknown("", symbols: &symbols).mapped(\.sort.first))
  }

  subscript(index: Term) -> Symbolic { entries.at([index]) }
  func has(_ index: Term) -> Term { Term.number(1).isAtMost(index) & index.isAtMost(count) }

  mutating func append(_ entry: Symbolic) throws {
    count = count + .number(1)
    entries = try entries.setting(.scalar(count), to: entry)
  }

  func agrees(with other: SymbolicLog, upTo last: Term, _ entry: Shape) throws -> Term {
    let differs = try entries.key.some { try $0.term.isAtMost(last) & !entry.equal(entries[$0], other.entries[$0]) }
    return last.isAtMost(count) & last.isAtMost(other.count) & !differs
  }
}

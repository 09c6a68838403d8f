/// A `Range` or a `ClosedRange` of integers.
struct SymbolicRange {
  private let first: Term
  private let last: Term
  /// An upper bound on `last`, whose own range may be known more precisely than that of `last`. For the indices of a
  /// log, this is the log's capacity.
  private let limit: Term

  init(_ value: Symbolic, _ type: String) throws {
    guard type == "Range" || type == "ClosedRange" else { throw Symbolic.unusable }
    first = try value["lowerBound"].term
    let excess = Term.number(type == "Range" ? 1 : 0)
    last = try value["upperBound"].term - excess
    limit = try value["limit"].term - excess
  }

  var count: Term { last - first + .number(1) }
  func contains(_ number: Term) -> Term { first.isAtMost(number) & number.isAtMost(last) }

  /// The range as a subset of a sort that depends only on the sizes.
  func set() throws -> Symbolic {
    guard let lower = first.interval?.lower, let upper = limit.interval?.upper,
      (upper - lower).first(where: { $0.literal?.magnitude ?? 0 > 1 << 40 }) == nil, upper.literal != .max
    else {
      throw Refusal(
        "cannot tell how large this range can be; compute its bounds from Bounded numbers, counts and sizes")
    }
    return try LibraryCall.set(.scalar(.range(lower, .greater(lower, upper)))) { contains(try $0.term) }
  }
}

extension Symbolic {
  /// - Parameter limit: An upper bound on `upper`. Every range has a limit, so that two ranges can be merged.
  static func range(_ lower: Term, _ upper: Term, limit: Term? = nil) -> Symbolic {
    .record(["lowerBound": .scalar(lower), "upperBound": .scalar(upper), "limit": .scalar(limit ?? upper)])
  }
}

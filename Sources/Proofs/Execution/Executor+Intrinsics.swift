extension Executor {
  /// What LLVM defines by itself; nil if it never returns.
  func callIntrinsic(
    _ name: String, _ arguments: [SymbolicValue], _ memory: inout Memory, _ location: Int?
  ) throws(Untranslatable) -> SymbolicValue? {
    let parts = name.split(separator: ".").map(String.init)
    func term(_ index: Int) throws(Untranslatable) -> Term { try scalar(arguments[index], location) }
    switch parts[1] {
    case "lifetime", "dbg", "assume", "stackrestore", "donothing": return .aggregate([])
    case "experimental" where parts.contains("noalias"): return .aggregate([])
    case "stacksave": return .scalar(terms.constant(0, 64))
    case "expect": return arguments[0]
    case "is": return .scalar(terms.isFalse)
    case "trap": return nil
    case "memcpy", "memmove":
      try copy(terms.zeroExtend(try term(2), to: 64), from: try term(1), to: try term(0), &memory, location)
      return .aggregate([])
    case "memset":
      let amount = terms.zeroExtend(try term(2), to: 64)
      let bytes = Array(repeating: try term(1), count: try bound(of: amount, location))
      try store(bytes, needed: terms.value(amount) == nil ? amount : nil, to: try term(0), &memory, location)
      return .aggregate([])
    case "cttz": return .scalar(terms.count(.trailingZeros, try term(0)))
    case "ctlz": return .scalar(terms.count(.leadingZeros, try term(0)))
    case "ctpop": return .scalar(terms.count(.population, try term(0)))
    case "umax", "umin", "smax", "smin":
      let (a, b) = (try term(0), try term(1))
      let isLess = parts[1].first == "u" ? terms.less(a, b) : terms.lessSigned(a, b)
      return .scalar(parts[1].hasSuffix("max") ? terms.choose(isLess, b, a) : terms.choose(isLess, a, b))
    case "abs":
      let a = try term(0)
      return .scalar(terms.choose(terms.lessSigned(a, terms.constant(0, terms.width(a))), terms.negate(a), a))
    case "sadd", "uadd", "ssub", "usub", "smul", "umul":
      guard parts.contains("overflow") else { fallthrough }
      let (value, overflows) = calculateWithOverflow(parts[1], try term(0), try term(1))
      return .aggregate([.scalar(value), .scalar(overflows)])
    default: throw Untranslatable(Reason.unknown(name), at: location)
    }
  }
}

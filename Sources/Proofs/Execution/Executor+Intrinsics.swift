extension Executor {
  /// What LLVM defines by itself; nil if it never returns.
  func callIntrinsic(
    _ name: String, _ arguments: [SymbolicValue], _ memory: inout Memory, _ location: Int?
  ) throws(Untranslatable) -> SymbolicValue? {
    let parts = name.split(separator: ".").map(String.init)
    func term(_ index: Int) throws(Untranslatable) -> Term { try scalar(arguments[index], location) }
    switch parts[1] {
    case "lifetime", "dbg", "assume", "stackrestore", "experimental", "donothing": return .aggregate([])
    case "stacksave": return .scalar(terms.constant(0, 64))
    case "expect": return arguments[0]
    case "is": return .scalar(terms.isFalse)
    case "trap": return nil
    case "memcpy", "memmove":
      guard let count = terms.value(try term(2)) else {
        throw Untranslatable("it copies a varying amount", at: location)
      }
      let bytes = try loadBytes(Int(count), from: try term(1), memory, location)
      try store(bytes, to: try term(0), &memory, location)
      return .aggregate([])
    case "memset":
      guard let count = terms.value(try term(2)) else {
        throw Untranslatable("it fills a varying amount", at: location)
      }
      try store(Array(repeating: try term(1), count: Int(count)), to: try term(0), &memory, location)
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
      let (value, overflows) = try calculateWithOverflow(parts[1], try term(0), try term(1), location)
      return .aggregate([.scalar(value), .scalar(overflows)])
    default: throw Untranslatable("it calls \(name)", at: location)
    }
  }

  private func calculateWithOverflow(
    _ operation: String, _ a: Term, _ b: Term, _ location: Int?
  ) throws(Untranslatable) -> (Term, Term) {
    let width = terms.width(a)
    let sign = UInt64(1) << UInt64(width - 1)
    let (first, second) = (condition.facts(of: a, terms), condition.facts(of: b, terms))
    func highest(_ term: Term) -> Term { terms.extract(term, from: width - 1, width: 1) }
    switch operation {
    case "uadd":
      let sum = terms.add(a, b)
      return (sum, terms.less(sum, a))
    case "usub": return (terms.subtract(a, b), terms.less(a, b))
    case "sadd":
      let sum = terms.add(a, b)
      if first.high < sign / 2 && second.high < sign / 2 { return (sum, terms.isFalse) }
      // Of different signs, both operands are further from the ends than their sum.
      if first.high < sign && second.low >= sign || first.low >= sign && second.high < sign {
        return (sum, terms.isFalse)
      }
      return (sum, terms.and(highest(terms.xor(a, sum)), highest(terms.xor(b, sum))))
    case "ssub":
      let difference = terms.subtract(a, b)
      if first.high < sign && second.high < sign { return (difference, terms.isFalse) }
      return (difference, terms.and(highest(terms.xor(a, b)), highest(terms.xor(a, difference))))
    default:
      let product = terms.multiply(a, b)
      let limit = operation == "umul" ? Facts.mask(width) : sign - 1
      let (high, isTooHigh) = first.high.multipliedReportingOverflow(by: second.high)
      if !isTooHigh && high <= limit && (operation == "umul" || first.high < sign && second.high < sign) {
        return (product, terms.isFalse)
      }
      if width > 32 {
        guard operation == "umul" || first.high < sign && second.high < sign else {
          throw Untranslatable("it multiplies numbers that can be large or negative", at: location)
        }
        // From 0 on, a product is too large where one number is larger than the limit divided by the other.
        let (factor, other) = terms.value(a) == nil ? (b, a) : (a, b)
        let largest = terms.divide(.unsignedDivide, terms.constant(limit, width), factor)
        let isZero = terms.equal(factor, terms.constant(0, width))
        return (product, terms.and(terms.not(isZero), terms.less(largest, other)))
      }
      let extend = operation == "umul" ? terms.zeroExtend : terms.signExtend
      let wide = terms.multiply(extend(a, 64), extend(b, 64))
      return (product, terms.not(terms.equal(wide, extend(product, 64))))
    }
  }
}

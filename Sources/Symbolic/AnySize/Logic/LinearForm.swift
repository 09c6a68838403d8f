/// A number written as a constant plus multiples of other terms, in which equal terms cancel.
struct LinearForm {
  private var factors: [Term: Int] = [:]
  private var constant: Int = 0

  init(_ number: Term) { add(number, sign: 1) }

  private mutating func add(_ term: Term, sign: Int) {
    if let value = term.literal, value.magnitude < 1 << 20 {
      constant += sign * value
    } else if term.operation == .add || term.operation == .subtract {
      add(term.parts[0], sign: sign)
      add(term.parts[1], sign: term.operation == .add ? sign : -sign)
    } else {
      factors[term, default: 0] += sign
    }
  }

  var term: Term {
    let multiples = factors.filter { $0.value != 0 }.sorted { ($1.value, $0.key.number) < ($0.value, $1.key.number) }
    let sum = multiples.reduce(Term.number(0)) { sum, multiple in
      .arithmetic(multiple.value > 0 ? .add : .subtract, sum, .number(abs(multiple.value)) * multiple.key)
    }
    return sum + .number(constant)
  }

  /// The only value of a variable that satisfies an equation such as `k = count + x - 1`, if that is easy to see.
  static func solution(of equation: Term, for variable: Term) -> Term? {
    guard equation.operation == .equal else { return nil }

    let difference = equation.parts[0] - equation.parts[1]
    return [variable - difference, variable + difference].map { LinearForm($0).term }.first {
      !$0.free.contains(variable)
    }
  }
}

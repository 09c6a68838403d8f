/// The syntax tree of a random specification, which can be rendered as Swift, interpreted and shrunk.
struct RandomSpecification {
  var name: String
  var declarations = Declarations()
  /// The ranges of the specification's `Bounded` types.
  var ranges: [ClosedRange<Int>] = [0...7, -2...61, -5...295]
  /// The number of variables. Each variable is identified by a unique number below this count.
  var variableCount = Variable.firstFree
  var functions: [Function] = []
  /// The specification's stored properties, which a model can override.
  var constants: [Constant] = []
  /// Whether the size of the first identity type is a generic parameter.
  var isGeneric = false
  var initial: [InitialState] = []
  var actions: [RandomAction] = []
  var properties: [RandomProperty] = []
  var constraint: RandomExpression?
  var mayStop: RandomExpression?
  var models: [RandomModel] = []
}

struct Constant {
  var variable: Variable
  var type: Type
  var value: Plain
}

struct RandomModel {
  var name: String
  /// The value of each constant, or nil for its default.
  var constants: [Plain?] = []
  var isSymmetric = false
  var mayStopAnywhere = false
  /// Overrides the fairness of all actions.
  var fairness: RandomFairness?
  /// The names of the properties that the model checks, or nil to check all of them.
  var checked: [String]?
}

/// One initial state, or one for each value of a finite type.
struct InitialState {
  var loop: (variable: Variable, type: Type)?
  var fields: [RandomExpression]
}

/// A variable, identified by its number.
struct Variable: Hashable {
  var number: Int

  /// The state parameter of an action, a guard or a property.
  static let state = Variable(number: 0)
  /// The state after a step.
  static let after = Variable(number: 1)
  /// The value that a method is called on.
  static let itself = Variable(number: 2)
  static let firstFree = 3

  var name: String {
    switch self {
    case .state: "s"
    case .after: "after"
    case .itself: "self"
    default: "v\(number)"
    }
  }
}

/// A part of a variable, which can be read and, if it is mutable, assigned.
struct Place: Hashable {
  var root: Variable
  var path: [Step] = []

  enum Step: Hashable {
    /// A field of a struct.
    case field(Int)
    /// A part of a tuple.
    case part(Int)
    /// An element of an `InlineArray`.
    case element(Int)
    /// The value of a map for a key, which is of a finite type.
    case key(Type, RandomExpression)
    /// The entry of a log at a one-based index.
    case entry(Int)
    /// Optional chaining with `?`.
    case wrapped
    /// A field of a packet: 0 is `body`, 1 is `from` and 2 is `to`.
    case packet(Int)
  }

  func then(_ step: Step) -> Place { Place(root: root, path: path + [step]) }
}

indirect enum RandomExpression: Hashable {
  case literal(Type, Plain)
  case read(Place)
  /// Builds a struct, tuple, array, packet or optional from its components.
  case construct(Type, [RandomExpression])
  /// A case of an enum with its payload.
  case variant(Type, Int, [RandomExpression])
  /// An operation; the type is that of its first operand.
  case apply(Operation, Type, [RandomExpression])
  /// Applies `contains`, `allSatisfy` or `count` with a predicate to the elements of a collection.
  case quantified(Quantifier, Type, RandomExpression, Variable, RandomExpression)
  /// A quantifier over all values of a finite type.
  case overAll(Quantifier, Type, Variable, RandomExpression)
  /// The set of all values of a finite type that satisfy a predicate.
  case filtered(Type, Variable, RandomExpression)
  /// A call to one of the specification's functions.
  case call(Int, [RandomExpression])
  case choose(RandomExpression, RandomExpression, RandomExpression)
  /// Whether a value matches the given enum case, with a payload that satisfies the condition.
  case matches(Type, RandomExpression, Int, [Variable], RandomExpression)
}

enum Operation: Hashable {
  case not, and, or, equal
  case less, plus(Int)
  case next, previous
  case isNil
  case isEmpty, isFull, countIsAtLeast(Int)
  case contains
  case multiplicityIsAtLeast(Int)
  case isMajority, isQuorum(Int)
  case last, front, back
  /// The element at a zero-based index, as an optional.
  case at(Int)
  case union, intersection, subtracting, complement, isSubset, isSuperset, isDisjoint
  case isPrefix, agrees(Int)
  /// The keys that a map associates with the given value.
  case keys
  /// Builds a set from the operands.
  case setOf
  /// The largest and the smallest value of a map.
  case largest, smallest
}

enum Quantifier: Hashable { case some, every, atLeast(Int) }

indirect enum Statement: Hashable {
  case assign(Place, RandomExpression)
  case swap(Place, Place)
  case declare(Variable, RandomExpression, type: Type, isMutable: Bool)
  case conditional(RandomExpression, [Statement], [Statement])
  /// An `if let` statement.
  case unwrap(Variable, RandomExpression, [Statement], [Statement])
  /// A `guard let … else { return … }` statement.
  case guardLet(Variable, RandomExpression, otherwise: RandomExpression?)
  case match(Type, RandomExpression, [Branch], otherwise: [Statement]?)
  /// A loop over the elements of a set, log, queue or bag, in order.
  case forEach(Variable, Type, RandomExpression, [Statement])
  case forAll(Variable, Type, [Statement])
  /// A `while` loop with an iteration limit. The variable counts the iterations.
  case loop(Variable, Int, RandomExpression, [Statement])
  case mutate(Mutation, Place, Type, [RandomExpression])
  /// Calls a `mutating` method on a place, or passes the place as a function's first, `inout` argument.
  case callOn(Int, Place, [RandomExpression])
  case exit(RandomExpression?)

  struct Branch: Hashable {
    var variant: Int
    var variables: [Variable]
    var body: [Statement]
  }
}

enum Mutation: Hashable {
  case toggle
  case add(Int)
  case insert, remove, removeAll, append, enqueue, dequeue
  case truncate(Int)
  case formUnion, formIntersection, subtract
  case send, broadcast
  /// Removes the messages that satisfy a predicate from a network. The variable is the predicate's parameter.
  case removeWhere(Variable)
}

/// A function of the specification, or a `mutating` method of a struct.
struct Function {
  /// The index of the struct that declares this method, or nil for a function of the specification.
  var receiver: Int?
  var parameters: [(variable: Variable, type: Type)]
  /// Whether the first parameter is `inout`.
  var isInOut = false
  var result: Type?
  var body: [Statement]
}

struct RandomAction {
  var name: String
  var choice: Choice
  var guards: RandomExpression
  var binding: Binding?
  var effect: [Statement]
  var fairness = RandomFairness()
  /// Selects the instances that fairness applies to, given the state and the first parameters. Nil means all instances.
  var fairPart: FairPart?

  enum Choice {
    case finite([(variable: Variable, type: Type)])
    case each(Place, Type, Variable)
    /// Two parameters: a value of a finite type, and an element of a collection that depends on that value.
    case owned(Variable, Type, Place, Type, Variable)
    case receiving(Place, Type, Variable)
    case losing(Place, Type)
  }

  /// An optional that the guard computes, and the variable that passes its value to the effect. Such an action has no
  /// other guard.
  struct Binding {
    var content: RandomExpression
    var type: Type
    var variable: Variable
  }
}

extension RandomAction {
  struct FairPart {
    var parameters: [(variable: Variable, type: Type)]
    var condition: RandomExpression
  }

  /// The variables of the parameters, and their types.
  func parameters(_ element: (Type) -> Type?) -> [(variable: Variable, type: Type)] {
    switch choice {
    case .finite(let parameters): parameters
    case .each(_, let type, let variable): [(variable, element(type)!)]
    case .owned(let owner, let ownerType, _, let type, let variable): [(owner, ownerType), (variable, element(type)!)]
    case .receiving(_, let type, let variable): [(variable, element(type)!)]
    case .losing: []
    }
  }
}

struct RandomFairness: Equatable {
  enum Strength { case weak, strong }
  var strength: Strength?
  var isEach = false
  /// Whether there is one fairness condition for each value of the first parameter, ignoring the others.
  var isOfFirst = false
  var group: Int?
}

struct RandomProperty {
  var name: String
  var kind: Kind

  enum Kind {
    case always(RandomExpression)
    case step(RandomExpression)
    case sometimes(RandomExpression)
    case temporal(RandomFormula)
  }
}

indirect enum RandomFormula: Hashable {
  case now(RandomExpression)
  case step(RandomExpression)
  case not(RandomFormula)
  case and(RandomFormula, RandomFormula)
  case or(RandomFormula, RandomFormula)
  case implies(RandomFormula, RandomFormula)
  case next(RandomFormula)
  case always(RandomFormula)
  case eventually(RandomFormula)
  case until(RandomFormula, RandomFormula)
  case weakUntil(RandomFormula, RandomFormula)
  case release(RandomFormula, RandomFormula)
  case leadsTo(RandomFormula, RandomFormula)
}

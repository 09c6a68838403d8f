/// The oracle for roles, calls, ghosts, counters, views and scenarios. It knows them from the documentation only.
enum Programs {}

extension Programs {
  /// The type of a variable. The interpreter holds each value as a number.
  enum Sort {
    /// These hold 0, 1 or 2. A flag holds 0 or 1.
    case bounded, flag, hue, optional, integer
    /// An integer that only grows, and of which only the parity is read. A view leaves the parity.
    case parity
    /// These hold any natural number. An optional counter holds -1 for nil.
    case counter, optionalCounter

    static let plain: [Sort] = [.bounded, .flag, .hue, .optional, .integer]

    var isCounter: Bool { self == .counter || self == .optionalCounter }

    /// What a variable holds after it was given a number.
    func fit(_ value: Int) -> Int { self == .flag ? value % 2 : value }
  }

  struct Field {
    var name: String
    var sort: Sort
    var initial = 0
  }

  /// The indices of the shared variables.
  enum Shared {
    static let plain = [0, 1]
    static let ghost = 2
    static let time = 3
    static let entries = [4, 5, 6]
    static let counters = [7, 8, 9, 10]
    static let optionalCounter = 10
  }

  indirect enum Cell {
    case shared(Int), local(Int), argument(Int)
    case entry(Term)
  }

  /// What can be asked about a process from outside.
  enum Question {
    case isAt(String), isDone, hasCrashed
    case has(local: Int, value: Int)
  }

  /// A number from 0 to 2.
  indirect enum Term {
    case constant(Int), cell(Cell), sum(Term, Term)
    /// How many processes of a role say yes. `usesSets` chooses between two ways to write it.
    case census(role: Int, Question, usesSets: Bool)
    case ordinal, spread
  }

  indirect enum Condition {
    case equal(Term, Term), less(Term, Term), older(Cell, Cell)
    case not(Condition), and(Condition, Condition), or(Condition, Condition)
    case owns, always
  }

  indirect enum Effect {
    case assign(Cell, Term)
    /// A change in place, which reads the variable: the next value, or `advance()`.
    case turn(Cell)
    case copy(Cell, from: Cell, isNext: Bool)
    case clearCounter
    case when(Condition, [Effect], [Effect])
    /// Sets the entries of the map in a loop over a range of `Bounded`.
    case fill(end: Term, isClosed: Bool, Int)
    /// Sends the message with that many values, if there is room.
    case send(payloads: Int, Term, counter: Cell?)
    /// Sends a packet to the owner or else to the sender, or to all others, if there is room.
    case post(Term, toAll: Bool)
    case claim, release, disconnect
  }

  /// A guard, if there is one, and an effect.
  struct Body {
    var condition: Condition?
    var effects: [Effect] = []
  }

  enum Accepting: CaseIterable { case toLastAttempt, toAnyAttempt, toAnyCall }

  struct Call {
    var attempts: Int?
    var accepting: Accepting
    var request: Term
    var reply: [Effect]
    var timeout: [Effect]

    var givesUp: Bool { attempts != nil && attempts != .max }
  }

  /// One statement of a program. Each use of a procedure has statements of its own.
  final class Instruction: Hashable {
    enum Kind {
      case line(Body, chooses: Bool), wait(Condition), receive(Body, isPacket: Bool)
      case call(Call), answer(Body, Term)
      case branch(Condition), loop(Condition?), either, procedure
      case goto(String), leaveLoop, nextRound, leaveProcedure
    }

    var kind: Kind
    let name: String?
    /// The name of its action.
    var title = ""
    var blocks: [[Instruction]] = []

    init(_ kind: Kind, name: String? = nil) { (self.kind, self.name) = (kind, name) }

    var isProcedure: Bool { if case .procedure = kind { true } else { false } }
    var all: [Instruction] { [self] + blocks.joined().flatMap(\.all) }

    static func == (a: Instruction, b: Instruction) -> Bool { a === b }
    func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
  }

  /// The type of a role's identities. Only clients are interchangeable, own things and send packets.
  enum Family: String { case client = "Client", server = "Server", single = "Single" }
  enum Fairness { case none, weak, strong }
  enum Crashes { case never, anywhere, restarting }

  struct Routine {
    var program: [Instruction]
    var isDaemon = false
  }

  struct Role {
    var name: String
    var family: Family
    var locals: [Field]
    var routines: [Routine] = []
    var crashes = Crashes.never
    var durable: [Int] = []
    var onCrash: [Effect] = []
    var fairness = Fairness.none
  }

  struct Action {
    enum Kind { case plain, choosing, finding(Term), on(payloads: Int), serve(Term) }
    var name: String
    var kind: Kind
    var body: Body
    var fairness = Fairness.none
  }

  struct Property {
    enum Claim {
      case always(Condition)
      /// A step never makes the first counter smaller than the second was before.
      case step(Cell, Cell)
      case eventually(Condition), leadsTo(Condition, Condition)
    }
    var name: String
    var claim: Claim
  }

  struct Channel {
    var transport: PlainTransport
    var capacity: Int
  }

  enum Fault: String, CaseIterable { case crash, loss, duplication, delay }

  enum Budget {
    case unlimited, total(Int)
    case kinds([Fault: Int])
  }

  enum Feature: CaseIterable { case ghost, view, map, counters, owner, clocks, asymmetry }

  struct Design {
    var seed: Int
    var features: Set<Feature> = []
    var clients = 1
    var servers = 1
    var shared: [Field] = []
    var mapKey = Sort.hue
    var drift = 1
    var network: Channel?
    var packets: Channel?
    var service: Channel?
    var roles: [Role] = []
    var actions: [Action] = []
    var budget = Budget.unlimited
    var properties: [Property] = []

    func size(of family: Family) -> Int { family == .client ? clients : family == .server ? servers : 1 }

    /// An identity as the arguments of a step show it. They leave out that of a `Single`.
    func label(_ identity: Int, of family: Family) -> [String] {
      family == .single ? [] : ["\(family == .client ? "c" : "s")\(identity)"]
    }
  }
}

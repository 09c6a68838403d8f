/// An unordered or growing network without a capacity.
///
/// The network stores both its set of messages and the number of copies of each, so a query about membership needs no
/// arithmetic. A growing network holds each message only once, and ignores the numbers.
struct SymbolicNetwork {
  private(set) var messages: Table
  private var copies: Table
  private let transport: Int

  var isGrowing: Bool { Shape.transports[transport].hasPrefix("growing") }
  var loses: Bool { Shape.transports[transport].contains("losing") }
  var duplicates: Bool { Shape.transports[transport].contains("duplicating") }

  var value: Symbolic {
    .record(["messages": .table(messages), "copies": .table(copies), "transport": .scalar(.number(transport))])
  }

  private static func number(of transport: Symbolic) throws -> Int {
    guard let number = try transport.term.literal, !Shape.transports[number].hasPrefix("fifo") else {
      throw Refusal(
        "this transport is not supported: use an unordered or growing network, with the same transport at all sizes")
    }
    return number
  }

  init(_ value: Symbolic) throws {
    transport = try Self.number(of: value["transport"])
    messages = try value["messages"].table
    copies = try value["copies"].table
  }

  init(of message: Shape, transport: Symbolic) throws {
    self.transport = try Self.number(of: transport)
    messages = try Table(message) { _ in .scalar(.no) }
    copies = try Table(message) { _ in .scalar(.number(0)) }
  }

  /// The numbers of copies in an unknown state, constrained to agree with the set of messages for all values of the
  /// unknowns.
  static func copies(of messages: Symbolic, unknown numbers: Symbolic) -> Symbolic {
    messages.zipped(with: numbers) { isThere, number, _ in
      isThere!.choose(number!.isAtMost(.number(0)).choose(.number(1), else: number!), else: .number(0))
    }
  }

  var sequence: Symbolic { .unordered(messages, isGrowing ? .one : .counted(copies)) }

  mutating func send(_ message: Symbolic) throws {
    messages = try messages.setting(message, to: .scalar(.yes))
    if !isGrowing { copies = try copies.setting(message, to: .scalar(copies[message].term + .number(1))) }
  }

  mutating func sendEach(where isSent: (Symbolic) throws -> Term) throws {
    let sent = try Table(messages.key) { .scalar(try isSent($0)) }
    messages = try messages.combined(with: sent) { $0 | $1 }
    if !isGrowing { copies = try copies.combined(with: sent) { $0 + $1.indicator } }
  }

  /// The message must be in the network.
  mutating func remove(_ message: Symbolic) throws {
    let number = isGrowing ? .number(1) : try copies[message].term
    messages = try messages.setting(message, to: .scalar(Term.number(2).isAtMost(number)))
    if !isGrowing { copies = try copies.setting(message, to: .scalar(number - .number(1))) }
  }

  /// - Parameter kept: A subset of the network's messages.
  mutating func keep(_ kept: Table) throws {
    defer { messages = kept }
    if isGrowing { return }
    // An absent message has no copies anyway. Dropping the membership test lets a loop remove messages in any order.
    copies = try Symbolic.table(kept).zipped(with: .table(copies)) { isKept, number, keys in
      isKept!.replacing(try messages.at(keys).term, by: .yes).choose(number!, else: .number(0))
    }.table
  }
}

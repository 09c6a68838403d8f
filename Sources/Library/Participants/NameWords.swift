import DistCheckKernel

/// The words of a name in a specification, in lower case. `RMPrepare` and `rm prepare` have the same words.
///
/// The lists in this file only recognise words. A diagram never shows a word that the specification does not contain.
struct NameWords {
  let all: [String]

  init(_ name: String) {
    let characters = Array(name)
    var words: [String] = [""]
    for (index, character) in characters.enumerated() {
      let previous: Character = index > 0 ? characters[index - 1] : " "
      let isBeforeLowercase = index + 1 < characters.count && characters[index + 1].isLowercase
      let beginsWord = character.isUppercase && (!previous.isUppercase || isBeforeLowercase)
      if beginsWord || character.isNumber != previous.isNumber || !(character.isLetter || character.isNumber) {
        words.append("")
      }
      if character.isLetter || character.isNumber { words[words.count - 1] += character.lowercased() }
    }
    all = words.filter { !$0.isEmpty }
  }

  func words(in list: Set<String>) -> [String] { all.map(Self.singular).filter(list.contains) }

  func mentions(_ list: Set<String>) -> Bool { all.contains { list.contains($0) || list.contains(Self.singular($0)) } }

  /// The last word in the singular, if it is in a list. In English, that word says what a compound noun stands for.
  func head(in list: Set<String>) -> String? { all.last.map(Self.singular).flatMap { list.contains($0) ? $0 : nil } }

  /// For example, `server` is the word after the preposition in `toServer`.
  func word(after prepositions: Set<String>) -> String? {
    all.drop { !prepositions.contains($0) }.dropFirst().first { $0 != "the" }.map(Self.singular)
  }

  /// The participant in the name of an action, as in "Broker gets PUBLISH", "Alice sends" or "Timeout at client".
  var subject: String? {
    if all.count > 1, Self.verbs.contains(all[1]), Self.canBeName(all[0]) { return all[0] }
    if let first = all.first, Self.roles.contains(first), !Self.alsoVerbs.contains(first) { return first }
    if all.count > 2, Self.roles.contains(all[1]), Self.verbs.contains(all[2]) {
      // "Old primary" is the primary, but "Order service" and "Payment service" are different participants.
      return all[1] == "service" ? "\(all[0]) service" : all[1]
    }
    return word(after: ["at", "by"]).flatMap { Self.roles.contains($0) ? $0 : nil }
  }

  /// Whether a noun is a known role, or is formed like one, as `enactor` and `resolver` are.
  static func isRole(_ noun: String) -> Bool {
    roles.contains(noun)
      || ["er", "or"].contains(where: noun.hasSuffix) && canBeName(noun) && !passiveNouns.contains(noun)
  }

  /// Whether a word can be a participant, and is not a verb or a thing.
  static func canBeName(_ word: String) -> Bool {
    let lists = [imperatives, media, data, messages, resets, clocks, things]
    let isVerb = [word + "s", word + "es", word.dropLast() + "ies"].contains(where: verbs.contains)
    return roles.contains(word) || !isVerb && !lists.contains { $0.contains(word) }
  }

  static func singular(_ word: String) -> String {
    guard word.count > 2, word.hasSuffix("s"), !["ss", "us", "is"].contains(where: word.hasSuffix) else { return word }
    if roles.contains(String(word.dropLast())) { return String(word.dropLast()) }
    if word.hasSuffix("ies") { return word.dropLast(3) + "y" }
    return String(word.dropLast(["sses", "xes", "ches"].contains(where: word.hasSuffix) ? 2 : 1))
  }

  private static func list(_ text: String) -> Set<String> {
    Set(text.split(whereSeparator: \.isWhitespace).map(String.init))
  }

  static let roles: Set<String> = offices.union(responders).union(alsoVerbs).union(
    list(
      """
      actor agent app application backend bank browser caller client consumer controller customer database db device
      dispatcher frontend gateway host initiator instance learner machine manager member node operator orchestrator origin
      peer phone pod proc process producer proposer publisher reader registry responder router scheduler sequencer service
      site station storage supervisor thread tm user watcher writer broker
      """))
  /// Nouns for a position that one node holds for a while. They do not name the nodes themselves.
  static let offices: Set<String> = list("candidate coordinator leader master primary receiver sender voter")
  static let lastingRoles: Set<String> = roles.subtracting(offices)
  /// Nouns for nodes that usually answer messages, and do not begin an exchange.
  static let responders: Set<String> = list(
    "acceptor backup cohort follower participant replica rm secondary server shard standby subscriber worker")
  /// Nouns for participants that can also be the verb in the name of an action.
  static let alsoVerbs: Set<String> = list("cache monitor proxy relay store")
  /// Nouns for things that have numbers or names, but take no steps.
  static let data: Set<String> = list(
    """
    account attempt ballot chunk entry epoch file id index item job key message msg number offset op order packet payment
    record request round seq sequence slot task term token transaction tx txn value version
    """)

  static let media: Set<String> = list("channel connection link net network wire")
  static let inboxes: Set<String> = list("inbox mailbox incoming")
  static let channels: Set<String> = media.union(inboxes).subtracting(["connection"])
    .union(list("flight inflight mail message msg transit"))
  /// Names of a type of messages, or of a collection that may hold messages.
  static let messages: Set<String> = list(
    """
    ack command data down downlink downstream envelope event frame message msg notification packet reply request response
    rpc segment up uplink upstream
    """)
  static let queues: Set<String> = list("bus queue topic")
  static let replies: Set<String> = list(
    "ack acknowledge answer confirm done grant granted nack ok pong reply resp response result")
  static let senders: Set<String> = list("from sender source src")
  static let receivers: Set<String> = list("dest destination dst receiver recipient to")
  static let clocks: Set<String> = list("clock now tick time")

  private static let resets: Set<String> = list(
    """
    break close crash cut discard disconnect drop dropped fail failover kill lose loss lost partition reboot reconnect
    reset restart timeout
    """)
  static let duplications: Set<String> = list("dup duplicate duplicated duplication")

  private static let verbs: Set<String> = list(
    """
    aborts accepts acknowledges acks acquires answers appends applies asks assigns begins cancels charges commits
    confirms connects consumes crashes creates decides deletes delivers detects dispatches enqueues evicts executes
    fetches forwards gets grants handles hears invalidates learns marks notifies polls processes produces promotes
    proposes publishes pulls pushes reads receives reconnects recovers rejects releases renews replies resends reserves
    responds restarts retransmits retries returns saves sees sends serves starts stores submits suspects takes times
    updates validates verifies writes
    """)
  /// Nouns that end like `worker`, but take no steps.
  private static let passiveNouns: Set<String> = list(
    "buffer color counter cursor error filter folder header identifier layer letter marker offer register tier transfer"
  )
  private static let things: Set<String> = list(
    "budget config disk fault faults ghost history lease lock log memory pending session state stats timer")
  private static let imperatives: Set<String> = list(
    "apply broadcast check collect count do fetch flush got on publish recv replay replicate reply retry")
}

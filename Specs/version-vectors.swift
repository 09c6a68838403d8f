import DistCheck

/// Version vectors in a store whose clients write through any of its servers.
///
/// Version vectors are due to Parker et al. (1983), and dots to Preguiça, Baquero, Almeida, Fonte and Gonçalves (2010).
/// This file follows the comparison of the variants in https://github.com/ricardobcl/Dotted-Version-Vectors.
///
/// A client reads a value and later writes a new one. If another client has written in the meantime, the server keeps
/// both values as siblings until a client reads them and writes back a single value. The server therefore needs to know
/// what each writer had read. Every value carries this information as a vector that counts the preceding writes.
///
/// There are three ways to count writes:
/// - **Per server.** Two clients can write through the same server without seeing each other's values. The server
///   numbers these writes 1 and 2, but "2" in a vector means "1 and 2". The second value thus appears to supersede the
///   first, which is lost. This cannot happen if every write really does supersede everything on its server.
/// - **Per client.** No writes are lost, but a store has far more clients than servers.
/// - **Per server, with a separate dot.** The dot identifies the write itself, while the vector covers only what the
///   client had read. A version can then express "2, but not 1".
///
/// Assumptions: clients remember what they have read, and servers never lose data. A request and its reply form one
/// atomic step. Only the number of writes is bounded.
struct VersionVectors<let servers: Int, let clients: Int, let writes: Int>: Specification {
  enum Entries: Enumeration { case servers, clients }

  /// Whether a vector has one entry per server, or one per client.
  var entries = Entries.servers
  /// Whether the write itself is recorded as a separate dot, rather than counted in the vector.
  var dots = true
  /// Whether a client writes to a server only after reading every value that the server holds.
  var replacesAll = false

  typealias Server = ID<Servers, servers>
  typealias Client = ID<Clients, clients>
  /// A vector has room for one entry per client. With per-server entries, only the first ones are used.
  typealias VersionVector = Client.VectorClock<writes>
  /// Values are numbered in the order in which they are written.
  typealias Value = ID<Values, writes>

  struct Version: Equatable {
    var value: Value
    /// The writes that the client had read before it wrote this value.
    var past: VersionVector
    /// The write itself: this is write `number` of `entry`.
    var entry: Client
    var number: Bounded<0, writes>

    /// The version vector that covers both `past` and the write itself.
    var vector: VersionVector {
      var vector = past
      vector[entry] = number
      return vector
    }
  }

  struct State: Variables {
    var versions = Server.Map<ValueSet<writes, Version>>(ValueSet())
    /// What each client has read. It sends this with its next write.
    var context = Client.Map<VersionVector>(VersionVector())
    var written: Bounded<0, writes> = 0

    // The same information without vectors, for the properties: the values that each server has heard of, that each
    // client has read, and that each value replaces.
    var heard = Server.Map<Value.Set>([])
    var read = Client.Map<Value.Set>([])
    var replaced = Value.Map<Value.Set>([])

    func vector(_ r: Server) -> VersionVector {
      var vector = VersionVector()
      for version in versions[r] { vector.merge(version.vector) }
      return vector
    }

    mutating func answer(_ c: Client, _ r: Server) {
      context[c].merge(vector(r))
      read[c].formUnion(heard[r])
    }

    func has(_ r: Server, _ v: Value) -> Bool { versions[r].contains { $0.value == v } }
    func shouldHave(_ r: Server, _ v: Value) -> Bool {
      heard[r].contains(v) && !heard[r].contains { w in replaced[w].contains(v) }
    }
  }

  func isReplaced(_ old: Version, by new: Version) -> Bool {
    dots ? old.number <= new.past[old.entry] : old.vector < new.vector
  }

  /// A server receives a version, and keeps only the versions that have not been superseded.
  func update(_ r: Server, _ new: Version, _ s: inout State) {
    if s.versions[r].contains(where: { isReplaced(new, by: $0) }) { return }
    for old in s.versions[r] where isReplaced(old, by: new) { s.versions[r].remove(old) }
    s.versions[r].insert(new)
  }

  var actions: Actions<State> {
    Action("Get", for: Client.self, Server.self) { s, c, r in
      !s.heard[r].isSubset(of: s.read[c])
    } then: { s, c, r in
      s.answer(c, r)
    }
    // A client writes a value, and the server replies with all the versions that it then holds.
    Action("Put", for: Client.self, Server.self) { s, c, r in
      s.written < .max && (!replacesAll || s.heard[r].isSubset(of: s.read[c]))
    } then: { s, c, r in
      let value = Value(s.written.value)
      s.written += 1
      s.replaced[value] = s.read[c]
      s.heard[r].formUnion(s.read[c].union([value]))

      // Servers know their own last write, and so do clients.
      let entry = entries == .servers ? Client(r.index) : c
      let last = max(s.vector(r)[entry], s.context[c][entry])
      update(r, Version(value: value, past: s.context[c], entry: entry, number: Bounded(last + 1)), &s)
      s.answer(c, r)
    }
    Action("Sync", for: Server.self, Server.self) { s, r, q in
      !s.heard[q].isSubset(of: s.heard[r])
    } then: { s, r, q in
      for version in s.versions[q] { update(r, version, &s) }
      s.heard[r].formUnion(s.heard[q])
    }
  }

  var properties: Properties<State> {
    Always("no value is lost") { s in
      Server.all.allSatisfy { r in Value.all.allSatisfy { v in s.has(r, v) || !s.shouldHave(r, v) } }
    }
    Always("replaced values are gone") { s in
      Server.all.allSatisfy { r in Value.all.allSatisfy { v in !s.has(r, v) || s.shouldHave(r, v) } }
    }
    Sometimes("a server has siblings") { s in s.versions.contains { $0.count > 1 } }
    if !replacesAll {
      Sometimes("two writes through one server are siblings") { s in s.versions[0].count > 1 && s.heard[1].isEmpty }
    }
    Sometimes("a client reads what another has written") { s in s.written == 1 && s.read.count { !$0.isEmpty } > 1 }
    Sometimes("siblings are replaced by one value") { s in
      s.versions.contains { $0.count == 1 && $0.contains { v in s.replaced[v.value].count > 1 } }
    }
  }

  func mayStop(_ s: State) -> Bool { s.written == .max }

  static var models: Models {
    // The counts match those from version-vectors.py, an independent search that does not use vectors.
    Model("dotted version vectors", VersionVectors<2, 3, 3>())
      .expects(.holds, distinctStates: 13_023, generatedStates: 58_887, depth: 9)
    Model("an entry for each client", VersionVectors<2, 3, 3>(entries: .clients, dots: false))
      .expects(.holds, distinctStates: 22_876, generatedStates: 93_517, depth: 11)

    Model("an entry for each server, without dots", VersionVectors<2, 3, 3>(dots: false))
      .expects(.violates("no value is lost"))
    Model("the same in a file system", VersionVectors<2, 3, 3>(dots: false, replacesAll: true))
      .expects(.holds, distinctStates: 6_707, generatedStates: 30_799, depth: 10)
  }
}

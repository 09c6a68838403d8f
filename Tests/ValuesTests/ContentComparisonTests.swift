import DistCheckSearch
import DistCheck
import TestSupport
import Testing

/// The library must not rely on a type's own `==`, which may ignore some fields.
@Suite(.timed) struct ContentComparisonTests {
  struct Entry: BitwiseCopyable, Equatable {
    var key: Bool = false
    var value: Int = 0
    static func == (left: Self, right: Self) -> Bool { left.key == right.key }
  }

  private func losesWrite<Content: Equatable>(from old: Content, to new: Content) throws -> Bool {
    var disk = Disk(old)
    disk.content = new
    let machine = Machine(Holder(field: Member.Map(disk))) { Action("cut", losingWrites: \.field) }
    return Checker(try machine.lowered()).check().actions[0].coverage.enabled > 0
  }

  @Test func aDiskLosesEveryWriteThatChangesItsContent() throws {
    #expect(try losesWrite(from: Entry(), to: Entry(value: 1)))
    #expect(try losesWrite(from: [Entry()], to: [Entry(value: 1)]))
    #expect(try !losesWrite(from: [Entry(value: 1)], to: [Entry(value: 1)]))
    #expect(try !losesWrite(from: Double.nan, to: Double.nan))
  }

  @Test func aGhostIsNotAWrite() throws {
    struct Audited: Equatable {
      var value: Int = 0
      @Ghost var writes: Int = 0
    }
    #expect(try !losesWrite(from: Audited(), to: Audited(writes: 1)))
    #expect(try losesWrite(from: Audited(), to: Audited(value: 1)))
  }

  @Test(arguments: [0, 1]) func aHistoryNoticesAStaleValue(read: Int) {
    var history = ID<Clients, 2>.History(Register(Entry()))
    history.invoke(.write(Entry(value: 1)), by: 0)
    history.respond(.ok, to: 0)
    history.invoke(.read, by: 1)
    history.respond(.value(Entry(value: read)), to: 1)
    #expect(history.isLinearizable == (read == 1))
  }

  @Test(arguments: [1, 2]) func aHistoryKeepsBothOrdersOfConcurrentWrites(read: Int) {
    var history = ID<Clients, 2>.History(Register(Entry()))
    history.invoke(.write(Entry(value: 1)), by: 0)
    history.invoke(.write(Entry(value: 2)), by: 1)
    history.respond(.ok, to: 0)
    history.respond(.ok, to: 1)
    history.invoke(.read, by: 0)
    history.respond(.value(Entry(value: read)), to: 0)
    #expect(history.isLinearizable)
  }

  @Test(arguments: [0, 1]) func compareAndSetComparesTheWholeValue(expected: Int) throws {
    struct Locals: Variables { var reply: StoreReply<Entry> = StoreReply() }
    struct State {
      var store: Store<Bool, 2, Entry, 2> = Store()
      var client: Single.Processes<Locals> = Single.Processes()
    }
    var first = State()
    first.store.put(true, Entry(value: 1))

    let machine = Machine(first) {
      Role(\.client) {
        Call("swap", to: \.store.api, into: \.reply) { _, _ in
          .put(true, Entry(value: 2), if: .value(Entry(value: expected)))
        }
      }
      Serve("store", \.store)
    } claims: {
      Always("unchanged") { s in s.store[true]?.value == 1 }
    }
    #expect(Checker(try machine.lowered()).check().holds == (expected == 0))
  }
}

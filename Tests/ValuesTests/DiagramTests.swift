import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckRuntime
@testable import DistCheckTables

/// Compares the operations on diagrams with the same operations on plain sets of arrays.
@Suite(.timed) struct DiagramTests {
  private struct Networks: Specification {
    struct Letter: NetworkMessage { var to: Int, number: Int }
    struct State {
      var bag = Network<4, Letter>(.unordered)
      var links = Network<4, Letter>(.fifo)
      var set = Network<4, Letter>(.growing)
    }

    var initial: Initial<State> {
      var state = State()
      for to in 0..<2 {
        for number in 0..<2 {
          let _ = state.bag.send(Letter(to: to, number: number))
          let _ = state.links.send(Letter(to: to, number: number))
          let _ = state.set.send(Letter(to: to, number: number))
        }
      }
      state
    }
    var actions: Actions<State> { Action("Lose", losing: \.bag) }
    static var models: Models { [] }
  }

  /// The messages of each queue, from old to new. An empty queue has no entry.
  private typealias List = [UInt16: [UInt16]]

  @Test func operationsAgreeWithPlainSets() throws {
    let system = try Networks().lowered()
    let control = UnsafeMutablePointer<SearchControl>.filled(with: SearchControl())
    defer { control.deallocate() }
    let model = try SetModel(system, NetworkSetOptions(), control, fairness: nil, maxBytes: 1 << 28)
    _ = try #require(model.learner.content(of: system.initialStates[0]))
    let diagrams = model.diagrams
    let facts = diagrams.messages.facts
    let messages = Array(0..<UInt16(diagrams.messages.count))

    func queue(_ message: UInt16) -> UInt16 { facts[Int(message)].queue }
    func sending(_ message: UInt16, _ list: List) -> List {
      if facts[Int(message)].order == .growing && list[queue(message)] != nil { return list }
      return list.merging([queue(message): [message]], uniquingKeysWith: +)
    }
    func taking(_ message: UInt16, _ list: List) -> List? {
      guard let old = list[queue(message)], old.first == message else { return nil }
      return list.merging([queue(message): Array(old.dropFirst())]) { $1 }.filter { !$1.isEmpty }
    }
    func diagram(_ lists: some Sequence<List>) -> Diagram {
      lists.reduce(.empty) { diagrams.union($0, diagrams.only($1.values.joined())) }
    }

    for seed in Scale.first(small: 10, ci: 150, of: 0..<2_000) {
      var random = SplitMix64(seed: seed)
      func randomSet() -> Set<List> {
        let few = (0..<5).map { _ in messages.randomElement(using: &random)! }
        return Set(
          (0..<Int.random(in: 0...12, using: &random)).map { _ in
            (0..<Int.random(in: 0...4, using: &random)).reduce(List()) { list, _ in
              sending(few.randomElement(using: &random)!, list)
            }
          })
      }
      let lists = randomSet()
      let others = randomSet().union(lists.filter { $0.count % 2 == 0 })
      let set = diagram(lists)
      #expect(diagrams[set].count == lists.count)
      #expect(diagrams.union(set, diagram(others)) == diagram(lists.union(others)))
      #expect(diagrams.subtracting(diagram(others), from: set) == diagram(lists.subtracting(others)))
      #expect(diagrams.intersection(set, diagram(others)) == diagram(lists.intersection(others)))

      for message in messages {
        let key = diagrams.order[message]
        let taken = diagrams.taking(key, from: set)
        #expect(taken == diagram(lists.compactMap { taking(message, $0) }))
        #expect(diagrams.prepending(key, to: taken) == diagram(lists.filter { taking(message, $0) != nil }))
        let sent = diagrams.sending(key, to: set)
        #expect(sent == diagram(lists.map { sending(message, $0) }))
        let sources = diagrams.sourcesOfSending(key, into: diagram(others))
        #expect(
          diagrams.subtracting(sources, from: set) == diagram(lists.filter { !others.contains(sending(message, $0)) }))
        if facts[Int(message)].order != .fifo {
          #expect(diagrams.sendingOrLosing(key, to: set) == diagrams.union(set, sent))
        }
      }

      let chosen = Set(messages.filter { _ in Bool.random(using: &random) })
      for message in chosen { model.filters.list(message) }
      let filter = model.filters[model.filters.takeListed()]
      func dropping(_ list: List) -> List {
        list.mapValues { $0.filter { !chosen.contains($0) } }.filter { !$1.isEmpty }
      }
      #expect(diagrams.dropping(filter, from: set) == diagram(lists.map(dropping)))
      let targets = Set(others.map(dropping))
      #expect(
        diagrams.sourcesOfDropping(filter, among: set, into: diagram(targets))
          == diagram(lists.filter { targets.contains(dropping($0)) }))
      #expect(
        diagrams.lackingHeads(in: filter, set)
          == diagram(lists.filter { !$0.values.contains { chosen.contains($0[0]) } }))
      for range: ClosedRange<UInt16> in [0...0, 1...1, 1...2, 0...2, 2...UInt16.max] {
        #expect(
          diagrams.counting(filter, from: range.lowerBound, to: range.upperBound, in: set)
            == diagram(lists.filter { range.contains(UInt16($0.values.joined().count(where: chosen.contains))) }))
      }

      // A new version has the same network, and on a FIFO network the same link.
      let versions = messages.map { old in
        messages.filter {
          facts[Int(old)].order == .fifo ? queue($0) == queue(old) : facts[Int($0)].order == facts[Int(old)].order
        }
        .randomElement(using: &random)!
      }
      let builder = MessageUpdateBuilder()
      defer { builder.deallocate() }
      for (old, new) in zip(messages, versions) { builder.add(old, becoming: new) }
      let update = model.filters.update(builder.take(in: model.filters))
      func updating(_ list: List) -> List { list.values.joined().reduce(List()) { sending(versions[Int($1)], $0) } }
      #expect(diagrams.updating(set, by: update) == diagram(lists.map(updating)))
      let updated = Set(others.map(updating))
      #expect(
        diagrams.sourcesOfUpdating(by: update, among: set, into: diagram(updated))
          == diagram(lists.filter { updated.contains(updating($0)) }))

      var closure = lists
      for message in messages where facts[Int(message)].order != .fifo {
        for _ in 0..<4 { closure.formUnion(closure.compactMap { taking(message, $0) }) }
      }
      #expect(diagrams.closingUnderLoss(in: 0b101, set) == diagram(closure))

      var root = set
      diagrams.collectGarbage { $0(&root) }
      #expect(root == diagram(lists))
    }
  }
}

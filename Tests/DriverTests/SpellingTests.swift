import DistCheckDriver
import Foundation
import TestSupport
import Testing

@Suite(.timed) struct SpellingTests {
  @Test(arguments: [("chekc", "check"), ("CHECK", "check"), ("smiulat", "simulate"), ("prive", nil), ("raft", nil)])
  func words(typed: String, meant: String?) {
    #expect(Spelling.closest(to: typed, among: ["check", "simulate", "prove", "drive"]) == meant)
  }

  @Test(arguments: [
    ("Specs/raft", "Specs/raft.swift"), ("Spces/rfat.swift", "Specs/raft.swift"),
    ("Specs/raft.swfit", "Specs/raft.swift"), ("Specs/x.swift", nil), ("Specs/raft.swift/x", nil),
  ])
  func paths(typed: String, meant: String?) {
    let root = Checkout.root.path + "/"
    #expect(Spelling.closestPath(to: root + typed) == meant.map { root + $0 })
  }
}

import DistCheckRuntime

/// Counts, for all messages at once, the lists of a set in which the message is the oldest of its queue.
final class HeadCounts {
  private struct Visit: BitwiseCopyable {
    let node: Diagram
    let message: UInt16
    /// The number of paths from the root on which the node's message is a head, and on which it is not.
    var asHead: UInt64 = 0
    var behindHead: UInt64 = 0
  }

  private let diagrams: Diagrams
  /// The nodes of the set, each after its children.
  private let visits: FlatList<Visit> = FlatList()
  private let counts: FlatList<UInt64> = FlatList()

  init(_ diagrams: Diagrams) { self.diagrams = diagrams }

  deinit {
    visits.deallocate()
    counts.deallocate()
  }

  subscript(message: UInt16) -> UInt64 { counts[Int(message)] }

  func count(in set: Diagram) {
    for visit in visits.elements { counts[Int(visit.message)] = 0 }
    counts.append(repeating: 0, count: diagrams.messages.count - counts.count)
    visits.removeAll()
    guard !set.isLeaf else { return }

    let firstMark = diagrams.beginTraversal()
    list(set, firstMark)
    diagrams.endTraversal(at: firstMark + UInt32(visits.count))
    visits[visits.count - 1].asHead = 1

    for index in visits.indices.reversed() {
      let visit = visits[index]
      let node = diagrams[visit.node]
      let (lists, overflows) = visit.asHead.multipliedReportingOverflow(by: diagrams[node.tails].count)
      counts[Int(node.key.message)] = counts[Int(node.key.message)].saturatingSum(overflows ? .max : lists)

      func pass(_ asHead: UInt64, _ behindHead: UInt64, to child: Diagram) {
        guard !child.isLeaf else { return }
        let next = visits.base + Int(diagrams[child].mark &- firstMark)
        next.pointee.asHead = next.pointee.asHead.saturatingSum(asHead)
        if diagrams[child].key.queue == node.key.queue {
          next.pointee.behindHead = next.pointee.behindHead.saturatingSum(behindHead)
        } else {
          next.pointee.asHead = next.pointee.asHead.saturatingSum(behindHead)
        }
      }
      pass(0, visit.asHead.saturatingSum(visit.behindHead), to: node.tails)
      pass(visit.asHead, visit.behindHead, to: node.others)
    }
  }

  private func list(_ set: Diagram, _ firstMark: UInt32) {
    guard !set.isLeaf && diagrams[set].mark < firstMark else { return }
    list(diagrams[set].tails, firstMark)
    list(diagrams[set].others, firstMark)
    diagrams.nodes[set.node].mark = firstMark &+ UInt32(truncatingIfNeeded: visits.count)
    visits.append(Visit(node: set, message: diagrams[set].key.message))
  }
}

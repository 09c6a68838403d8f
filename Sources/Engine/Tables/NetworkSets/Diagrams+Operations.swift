// The operations that make one set of lists from others. `DiagramTests` compares each with a plain set of arrays.
extension Diagrams {
  // MARK: Sets

  func union(_ left: Diagram, _ right: Diagram) -> Diagram {
    if left.isEmpty || left == right { return right }
    if right.isEmpty { return left }
    let (older, younger) = left.node < right.node ? (left, right) : (right, left)
    return remembering(.union, older, younger.node) {
      let first = self[older]
      let second = self[younger]
      if first.key < second.key { return node(first.key, first.tails, union(first.others, younger)) }
      if second.key < first.key { return node(second.key, second.tails, union(second.others, older)) }

      let tails = union(first.tails, second.tails)
      let others = union(first.others, second.others)
      if tails == first.tails && others == first.others { return older }
      return tails == second.tails && others == second.others ? younger : node(first.key, tails, others)
    }
  }

  func subtracting(_ removed: Diagram, from set: Diagram) -> Diagram {
    if set.isEmpty { return .empty }
    let root = self[set]
    let removed = lists(of: removed, from: root.key)
    if removed == set { return .empty }
    if root.shortest > self[removed].longest || root.longest < self[removed].shortest { return set }
    return remembering(.subtracting, set, removed.node) {
      let other = self[removed]
      if root.key < other.key { return node(root.key, root.tails, subtracting(removed, from: root.others)) }
      return node(root.key, subtracting(other.tails, from: root.tails), subtracting(other.others, from: root.others))
    }
  }

  func intersection(_ left: Diagram, _ right: Diagram) -> Diagram {
    var left = left
    var right = right
    while left != right && self[left].key != self[right].key {
      left = lists(of: left, from: self[right].key)
      right = lists(of: right, from: self[left].key)
    }
    if left == right { return left }
    if left.isLeaf { return .empty }
    let (older, younger) = left.node < right.node ? (left, right) : (right, left)
    return remembering(.intersection, older, younger.node) {
      let first = self[older]
      let second = self[younger]
      return node(first.key, intersection(first.tails, second.tails), intersection(first.others, second.others))
    }
  }

  /// The lists that do not begin with a smaller key than this.
  @inline(__always)
  private func lists(of set: Diagram, from key: MessageKey) -> Diagram {
    var set = set
    while self[set].key < key { set = self[set].others }
    return set
  }

  /// Like `node`, but the lists of `others` may begin with any key.
  @inline(__always)
  private func join(_ key: MessageKey, _ tails: Diagram, _ others: Diagram) -> Diagram {
    key < self[others].key ? node(key, tails, others) : union(node(key, tails, .empty), others)
  }

  /// Like `node`, for any two sets. The message becomes the oldest of its queue.
  func adding(_ key: MessageKey, before tails: Diagram, to others: Diagram) -> Diagram {
    self[tails].key.queue < key.queue ? union(prepending(key, to: tails), others) : join(key, tails, others)
  }

  // MARK: Receiving

  /// The lists in which a message is the oldest of its queue, without that message.
  func taking(_ key: MessageKey, from set: Diagram) -> Diagram {
    guard self[set].key.queue < key.queue else {
      let root = self[lists(of: set, from: key)]
      return root.key == key ? root.tails : .empty
    }
    return remembering(.taking, set, key.raw) {
      let root = self[set]
      return node(root.key, taking(key, from: root.tails), taking(key, from: root.others))
    }
  }

  /// The inverse of `taking`.
  func prepending(_ key: MessageKey, to set: Diagram) -> Diagram {
    guard self[set].key.queue < key.queue else { return node(key, set, .empty) }
    return remembering(.prepending, set, key.raw) {
      let root = self[set]
      return node(root.key, prepending(key, to: root.tails), prepending(key, to: root.others))
    }
  }

  /// The lists in which no message of a filter is the oldest of its queue.
  ///
  /// - Parameter queue: The queue of the message that precedes these lists.
  func lackingHeads(in filter: MessageFilter, _ set: Diagram, behind queue: UInt32 = .max) -> Diagram {
    if set.isLeaf || filter.isEmpty { return set }
    let root = self[set]
    let isHead = root.key.queue != queue
    return remembering(.lackingHeads, set, filter.number, variant: isHead ? 1 : 0) {
      let others = lackingHeads(in: filter, root.others, behind: queue)
      if isHead && filter.contains(root.key.message) { return others }
      return node(root.key, lackingHeads(in: filter, root.tails, behind: root.key.queue), others)
    }
  }

  // MARK: Sending

  /// The lists after a message is sent, as by `Network.send`.
  func sending(_ key: MessageKey, to set: Diagram) -> Diagram {
    switch messages.facts[Int(key.message)].order {
    case .fifo: appending(key, to: set)
    case .unordered: prepending(key, to: set)
    case .growing: inserting(key, into: set)
    }
  }

  /// The lists that `sending` turns into lists of a set.
  func sourcesOfSending(_ key: MessageKey, into set: Diagram) -> Diagram {
    switch messages.facts[Int(key.message)].order {
    case .fifo: return takingLast(key, from: set)
    case .unordered: return taking(key, from: set)
    case .growing:
      let without = taking(key, from: set)
      return union(without, prepending(key, to: without))
    }
  }

  private func appending(_ key: MessageKey, to set: Diagram) -> Diagram {
    guard self[set].key.queue <= key.queue else { return node(key, set, .empty) }
    return remembering(.appending, set, key.raw) {
      let root = self[set]
      return join(root.key, appending(key, to: root.tails), appending(key, to: root.others))
    }
  }

  private func takingLast(_ key: MessageKey, from set: Diagram) -> Diagram {
    guard self[set].key.queue <= key.queue else { return .empty }
    return remembering(.takingLast, set, key.raw) {
      let root = self[set]
      let later = join(root.key, takingLast(key, from: root.tails), takingLast(key, from: root.others))
      guard root.key == key else { return later }

      var beyondQueue = root.tails
      while self[beyondQueue].key.queue == key.queue { beyondQueue = self[beyondQueue].others }
      return union(beyondQueue, later)
    }
  }

  private func inserting(_ key: MessageKey, into set: Diagram) -> Diagram {
    let root = self[set]
    guard root.key < key else { return node(key, root.key == key ? union(root.tails, root.others) : set, .empty) }
    return remembering(.inserting, set, key.raw) {
      node(root.key, inserting(key, into: root.tails), inserting(key, into: root.others))
    }
  }

  // MARK: Losing and dropping

  /// The lists in which a message was either sent or not. Its network must not be FIFO.
  func sendingOrLosing(_ key: MessageKey, to set: Diagram) -> Diagram {
    let root = self[set]
    if key < root.key { return node(key, set, set) }
    if root.key == key {
      let isSet = messages.facts[Int(key.message)].order == .growing
      return node(key, union(root.tails, isSet ? root.others : set), root.others)
    }
    return remembering(.sendingOrLosing, set, key.raw) {
      node(root.key, sendingOrLosing(key, to: root.tails), sendingOrLosing(key, to: root.others))
    }
  }

  /// The lists that remain after any messages of some networks are lost. These networks must not be FIFO.
  ///
  /// - Parameter networks: A bit for each network.
  func closingUnderLoss(in networks: UInt8, _ set: Diagram) -> Diagram {
    if set.isLeaf || networks == 0 { return set }
    return remembering(.closingUnderLoss, set, UInt32(networks)) {
      let root = self[set]
      let tails = closingUnderLoss(in: networks, root.tails)
      let others = closingUnderLoss(in: networks, root.others)
      let canBeLost = networks &>> messages.facts[Int(root.key.message)].network & 1 == 1
      return join(root.key, tails, canBeLost ? union(tails, others) : others)
    }
  }

  /// The lists without the messages of a filter, as after `Network.removeAll`.
  func dropping(_ filter: MessageFilter, from set: Diagram) -> Diagram {
    if set.isLeaf || filter.isEmpty { return set }
    return remembering(.dropping, set, filter.number) {
      let root = self[set]
      let tails = dropping(filter, from: root.tails)
      let others = dropping(filter, from: root.others)
      return filter.contains(root.key.message) ? union(tails, others) : join(root.key, tails, others)
    }
  }

  /// The lists of a set that `dropping` turns into lists of `targets`.
  func sourcesOfDropping(_ filter: MessageFilter, among set: Diagram, into targets: Diagram) -> Diagram {
    if filter.isEmpty { return intersection(set, targets) }
    if set.isEmpty || targets.isEmpty { return .empty }
    if set == .silent { return self[targets].shortest == 0 ? .silent : .empty }
    return remembering(.sourcesOfDropping, set, targets.node, variant: filter.number) {
      let root = self[set]
      var tails = targets
      if !filter.contains(root.key.message) {
        let same = self[lists(of: targets, from: root.key)]
        tails = same.key == root.key ? same.tails : .empty
      }
      return node(
        root.key, sourcesOfDropping(filter, among: root.tails, into: tails),
        sourcesOfDropping(filter, among: root.others, into: targets))
    }
  }

  // MARK: Updating

  /// The lists after `Network.updateAll`. A message on a FIFO network must keep its link.
  func updating(_ set: Diagram, by update: MessageUpdate) -> Diagram {
    if set.isLeaf || update.number == 0 { return set }
    return remembering(.updating, set, update.number) {
      let root = self[set]
      let key = order[update[root.key.message]]
      let tails = updating(root.tails, by: update)
      let isSet = messages.facts[Int(key.message)].order == .growing
      return union(isSet ? inserting(key, into: tails) : prepending(key, to: tails), updating(root.others, by: update))
    }
  }

  /// The lists of a set that `updating` turns into lists of `targets`.
  func sourcesOfUpdating(by update: MessageUpdate, among set: Diagram, into targets: Diagram) -> Diagram {
    if set.isLeaf || targets.isEmpty || update.number == 0 { return intersection(set, targets) }
    return remembering(.sourcesOfUpdating, set, targets.node, variant: update.number) {
      let root = self[set]
      let key = order[update[root.key.message]]
      let isSet = messages.facts[Int(key.message)].order == .growing
      let tails = isSet ? sourcesOfSending(key, into: targets) : taking(key, from: targets)
      return node(
        root.key, sourcesOfUpdating(by: update, among: root.tails, into: tails),
        sourcesOfUpdating(by: update, among: root.others, into: targets))
    }
  }

  // MARK: Counting

  /// The lists that have from `least` to `most` messages of a filter. A `most` of `UInt16.max` is no limit.
  func counting(_ filter: MessageFilter, from least: UInt16, to most: UInt16, in set: Diagram) -> Diagram {
    let root = self[set]
    if set.isEmpty || root.longest < least || filter.isEverything && root.shortest > most { return .empty }
    if root.longest <= most && (least == 0 || filter.isEverything && root.shortest >= least) { return set }
    return remembering(.counting, set, UInt32(least) &<< 16 | UInt32(most), variant: filter.number) {
      var tails = Diagram.empty
      if !filter.contains(root.key.message) {
        tails = counting(filter, from: least, to: most, in: root.tails)
      } else if most > 0 {
        tails = counting(filter, from: max(least, 1) &- 1, to: most == .max ? most : most &- 1, in: root.tails)
      }
      return node(root.key, tails, counting(filter, from: least, to: most, in: root.others))
    }
  }
}

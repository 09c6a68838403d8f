internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Fills the rows of the decision tree.
///
/// A row is a node of the tree. It is identified by an edge and by a value of that edge's *dimension* (a part of the
/// state, or a projection of it). The path from the root to the row fixes the values of some dimensions. To fill the
/// row, the filler runs the action instances that the edge lists. An instance that touches only these dimensions
/// behaves the same in all states with these values, so it either becomes an outcome of the row or is known to be
/// disabled. Every other instance is passed to a new edge. The choice of that edge affects only the number of rows.
///
/// A method in this file returns false or nil to abort the lookup, for example because the cache is full.
extension RowFiller {
  mutating func fill(_ tag: RowTag, _ tables: TransitionTables) -> Row? {
    let list = tables.shared.pointee.instances(ofEdge: tag.edge)
    row.begin(known: list.known)
    let isDirect = tag.edge == CE_DIRECT_EDGE
    for instances in list {
      if isDirect {
        guard runDirectly(instances.action, tables) else { return nil }
      } else {
        guard run(instances, list.known, tables) else { return nil }
      }
    }

    guard !row.isUnfit else {
      tables.giveUp()
      return nil
    }
    if isDirect { return row.writeDirect(to: tables, used: &descent.pointee.directWords) }
    guard let written = row.write(to: tables) else { return nil }
    filledRows += 1
    if tables.admitsRow() { row.publish(ce_slot(tag: tag.word, row: written.word), in: tables) }
    return written
  }

  // MARK: Running action instances

  /// Runs all instances of an action that bypasses the cache. Its row serves only one state, so nothing is traced.
  private mutating func runDirectly(_ action: Int, _ tables: TransitionTables) -> Bool {
    var first = 0
    while first >= 0 && !row.isUnfit {
      let run = tracer.run(action, from: first, to: .max, isTraced: false)
      if let ordinal = run.ordinal {
        guard tables.numbers.countElements(in: tracer.successor) else { return false }
        guard addOutcome(action, ordinal, changedDimensions, tables) else { return false }
      }
      first = run.next
    }
    return true
  }

  /// Runs action instances. Those that depend only on the `known` dimensions become outcomes of the row, and the others
  /// are deferred to child rows.
  private mutating func run(_ instances: Instances, _ known: UInt64, _ tables: TransitionTables) -> Bool {
    assert(instances.action < tables.code.actions.count)
    let action = instances.action
    let limit = instances.isOpen ? Int.max : instances.first &+ 1
    var first = instances.first
    while first >= 0 {
      tracer.know(known)
      traceCounts[action] &+= 1
      let run = tracer.run(action, from: first, to: limit)
      guard run.ordinal == nil || tables.numbers.countElements(in: tracer.successor) else { return false }

      if let atom = run.unknownAtom {
        if instances.isOpen { return split(action, from: first, known) }
        let edge = dimension(for: atom, of: instances, run, known)
        row.add(instances, toEdge: edge)
        return true
      }
      if let ordinal = run.ordinal {
        guard addOrDeferOutcome(action, ordinal, known, tables) else { return false }
      }
      first = run.next
    }
    return true
  }

  /// Handles the instances of an action one by one, if the known dimensions determine how many there are.
  private mutating func split(_ action: Int, from first: Int, _ known: UInt64) -> Bool {
    let count = max(first, tracer.instanceCount(of: action))
    // The count is not traced. A traced run past the last instance shows which bytes the count depends on.
    let beyond = tracer.run(action, from: count, to: .max)
    if let atom = beyond.unknownAtom {
      let remaining = Instances(action: action, first: first, isOpen: true)
      let edge = dimension(for: atom, of: Instances(action: action, first: count), beyond, known)
      row.add(remaining, toEdge: edge)
      return true
    }

    guard beyond.ordinal == nil, count - first < RowBuilder.capacity else {
      tables.giveUp()
      return false
    }
    for ordinal in first..<count {
      guard run(Instances(action: action, first: ordinal), known, tables) else { return false }
    }
    return true
  }

  // MARK: Outcomes

  /// The dimensions in which the tracer's successor differs from its source.
  var changedDimensions: UInt64 {
    var changed: UInt64 = 0
    let source = tracer.source
    let successor = tracer.successor
    for word in 0..<tracer.words {
      var difference = (source[word] ^ successor[word]) & significantBits[word]
      while difference != 0 {
        let byte = difference.trailingZeroBitCount >> 3
        changed |= dimensionsOfByte[8 &* word &+ byte]
        difference &= ~(255 &<< UInt64(8 &* byte))
      }
    }
    return changed
  }

  /// The dimensions that are parts, as opposed to projections.
  private var partDimensions: UInt64 { (1 &<< partCount.word) &- 1 }

  /// Adds the outcome of the instance that has just run, or defers the instance to a child row.
  ///
  /// The row must know the whole value of every part that the step changes, even if a known projection includes the
  /// written bytes.
  private mutating func addOrDeferOutcome(_ action: Int, _ ordinal: Int, _ known: UInt64, _ tables: TransitionTables)
    -> Bool
  {
    let changed = changedDimensions
    let unknownParts = changed & ~known & partDimensions
    if unknownParts != 0 {
      row.add(Instances(action: action, first: ordinal), toEdge: unknownParts.trailingZeroBitCount)
      return true
    }
    return addOutcome(action, ordinal, changed, tables)
  }

  /// Adds an instance's outcome to the row. Unless `numbersAll` is set, a successor outside the constraint is not
  /// numbered. Numbering those successors would spend most numbers on values that occur in no stored state.
  private mutating func addOutcome(_ action: Int, _ ordinal: Int, _ changed: UInt64, _ tables: TransitionTables) -> Bool
  {
    packing.clearUnusedPayloads(tracer.successor)
    // Only the keys of the state constraint (bit 0) and of the cached properties are kept up to date.
    let changedProjections = changed &>> partCount.word
    let asked = changedProjections & (descent.pointee.tables.pointee.askedPredicates | 1)
    for projection in asked.bits { row.questions[projection] = ce_question() }

    // Predicate 0 is the state constraint.
    let isNumbered = changed == 0 || tables.numbersAll || tracer.evaluate(0, isStep: false, isTraced: false).holds
    let changedParts = changed & partDimensions
    guard let change = encodeChange(of: changedParts, asked: asked, isNumbered: isNumbered, tables.numbers) else {
      return false
    }

    let reservoir = sample.reservoir(ofAction: action, ordinal: ordinal, in: state)
    // A row lists no step for an outcome that stays in its state, or leaves the constraint.
    let hasNoStep = changed == 0 || !isNumbered
    if hasNoStep, sample.threshold(of: reservoir) != 0 { descent.pointee.noteRareStep(of: source) }
    row.add(
      action, ordinal, reservoir: reservoir, change: isNumbered ? change : nil, projections: asked,
      firstStepProperty: tables.code.firstStepProperty
    )
    return true
  }

  /// Describes how the tracer's successor differs from `state`. Each change is the XOR of the old and the new value.
  /// The changes to the keys of the `asked` projections go into `row.questions`.
  ///
  /// - Returns: The change to the numbers of the parts, which is empty unless `isNumbered` is true. Nil if a new value
  ///   cannot be numbered.
  private func encodeChange(of parts: UInt64, asked: UInt64, isNumbered: Bool, _ numbers: PartNumbers) -> ce_numbers? {
    let questions = row.questions
    var change = ce_numbers()
    for part in parts.bits {
      let keysBefore = numbers.keys(of: Int(stateNumbers[part]), of: part)
      var keysAfter: UnsafePointer<UInt64>?
      if isNumbered {
        guard let number = numbers.number(of: part, in: tracer.successor) else { return nil }
        change.formUnion(ce_deposit_number(number.word ^ stateNumbers[part], numbers.parts[part].bits))
        keysAfter = numbers.keys(of: number, of: part)
      }

      for projection in asked.bits {
        // The owner is the first part that changes the key.
        if questions[projection].change == 0 {
          questions[projection].owner = ce_question.owner(part, key: keysBefore[projection])
        }
        let keyBefore = keysBefore[projection]
        // A value without a number has no stored keys.
        let keyAfter = keysAfter?[projection] ?? numbers.key(of: projection, part, in: tracer.successor)
        questions[projection].change ^= keyBefore ^ keyAfter
      }
    }
    return change
  }
}

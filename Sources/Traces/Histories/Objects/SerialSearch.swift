/// The result of a search for an order that need not respect real time.
enum SerialAnswer { case possible, impossible, stopped }

/// An operation of a process in a ``SerialSearch``.
struct SerialCall {
  /// The operation's index among the object's effects, and in the ``CausalOrder`` if there is one.
  var operation: Int32
  var key: Int32
  var begin: Int32
  /// Whether the operation certainly happened.
  var isRequired: Bool
  /// The id of the (key, value) pair that the register holds after the operation, or -1 if values are not tracked.
  var value: Int32 = -1
}

/// Searches for a total order of the operations that respects program order and produces the recorded results.
///
/// The search repeatedly executes the next operation of some process. It never visits a configuration twice, where a
/// configuration is the position of each process and the state of each object. It is exponential at worst, as the
/// problem is NP-complete. A read-only operation is executed as soon as possible, and a value is never overwritten if
/// it still has to be read and is not written again.
struct SerialSearch<Object: SequentialSpecification> {
  private struct Step {
    var process: Int32
    var isForced: Bool
    /// Whether the search assumed that the operation did not take effect.
    var isSkipped: Bool
    var state: Int
    var value: Int32
  }

  private var object: Object
  private let processes: [[SerialCall]]
  private let isReadOnly: [Bool]
  private let order: CausalOrder?
  private var positions: [Int]
  private var states: [Int]
  private var values: [Int32]
  /// The number of remaining operations that read each value. `writers` counts those that write it.
  private var readers: [Int32]
  private var writers: [Int32]
  private var left = 0
  private var readOnlyLeft: [Int32]
  private var steps: [Step] = []
  private var configuration = FingerprintSet.Fingerprint()
  private var seen = FingerprintSet()

  /// - Parameters:
  ///   - processes: The operations of each process, in order.
  ///   - values: The id of each key's initial value, or an empty array if values are not tracked.
  ///   - order: A partial order that the search must respect. It includes each process's program order.
  init(
    _ object: Object, effects: [Effect], processes: [[SerialCall]], keys: Int, values: [Int32] = [],
    order: CausalOrder? = nil
  ) {
    self.object = object
    self.processes = processes
    self.order = order
    self.values = values
    isReadOnly = effects.map(\.isReadOnly)
    positions = [Int](repeating: 0, count: processes.count)
    states = [Int](repeating: object.initial, count: keys)
    let count = (processes.joined().map(\.value) + values).max().map { Int($0) + 1 } ?? 0
    readers = [Int32](repeating: 0, count: count)
    writers = readers
    readOnlyLeft = [Int32](repeating: 0, count: keys)
    for call in processes.joined() { tally(call, by: 1) }
  }

  @inline(__always) private mutating func tally(_ call: SerialCall, by change: Int32) {
    let isRead = isReadOnly[Int(call.operation)]
    if call.isRequired { left += Int(change) }
    if call.isRequired, isRead { readOnlyLeft[Int(call.key)] += change }
    guard call.value >= 0 else { return }
    if isRead { readers[Int(call.value)] += change } else { writers[Int(call.value)] += change }
  }

  mutating func run(maxVisits: Int = .max, isStopped: () -> Bool) -> SerialAnswer {
    while true {
      settle()
      if left == 0 { return .possible }

      // Processes are tried in the order in which their next operations began.
      var tried: (begin: Int32, isSkipped: Bool) = (-1, true)
      if !seen.insert(configuration) {
        tried = (.max, true)
      } else if seen.count & 63 == 0, seen.count >= maxVisits || isStopped() {
        return .stopped
      }

      while !tryNext(after: tried) {
        while let step = steps.last, step.isForced { undo() }
        guard let step = steps.last else { return .impossible }
        undo()
        tried = (processes[Int(step.process)][positions[Int(step.process)]].begin, step.isSkipped)
      }
    }
  }

  private mutating func settle() {
    var isChanged = true
    while isChanged {
      isChanged = false
      for process in processes.indices {
        while positions[process] < processes[process].count {
          let call = processes[process][positions[process]]
          guard call.isRequired, isReadOnly[Int(call.operation)], isFree(call, process),
            object.state(after: Int(call.operation), in: states[Int(call.key)]) == states[Int(call.key)]
          else { break }
          execute(process, call, isForced: true, isSkipped: false, states[Int(call.key)])
          isChanged = true
        }
      }
    }
  }

  private mutating func tryNext(after tried: (begin: Int32, isSkipped: Bool)) -> Bool {
    var begin = tried.begin
    var isSkipped = tried.isSkipped
    while true {
      if !isSkipped {
        // Backtrack by skipping the last operation. Its outcome is unknown, so it may not have taken effect.
        isSkipped = true
        if let process = next(from: begin), processes[process][positions[process]].begin == begin {
          let call = processes[process][positions[process]]
          if !call.isRequired, positions[process] + 1 < processes[process].count {
            execute(process, call, isForced: false, isSkipped: true, states[Int(call.key)])
            return true
          }
        }
      }

      guard begin < .max, let process = next(from: begin + 1) else { return false }
      let call = processes[process][positions[process]]
      begin = call.begin
      isSkipped = false
      guard isFree(call, process) else {
        isSkipped = true
        continue
      }

      let state = object.state(after: Int(call.operation), in: states[Int(call.key)])
      guard state != impossible, !isStillNeeded(call),
        readOnlyLeft[Int(call.key)] == 0 || !object.isLost(state)
      else {
        continue
      }
      execute(process, call, isForced: false, isSkipped: false, state)
      return true
    }
  }

  /// The process whose next operation began earliest, among those that began at or after `begin`.
  private func next(from begin: Int32) -> Int? {
    var best: Int?
    var earliest = Int32.max
    for process in processes.indices where positions[process] < processes[process].count {
      let other = processes[process][positions[process]].begin
      if other >= begin, other < earliest {
        best = process
        earliest = other
      }
    }
    return best
  }

  private func isFree(_ call: SerialCall, _ process: Int) -> Bool {
    guard let order else { return true }
    for other in processes.indices where other != process && positions[other] < processes[other].count {
      if order.isBefore(processes[other][positions[other]].operation, call.operation) { return false }
    }
    return true
  }

  private func isStillNeeded(_ call: SerialCall) -> Bool {
    guard call.value >= 0, !values.isEmpty else { return false }
    let current = Int(values[Int(call.key)])
    return current != Int(call.value) && readers[current] > 0 && writers[current] == 0
  }

  private mutating func execute(_ process: Int, _ call: SerialCall, isForced: Bool, isSkipped: Bool, _ state: Int) {
    let key = Int(call.key)
    steps.append(
      Step(
        process: Int32(process), isForced: isForced, isSkipped: isSkipped, state: states[key],
        value: values.isEmpty ? -1 : values[key]))
    tally(call, by: -1)
    if call.value >= 0, !isSkipped, !isReadOnly[Int(call.operation)] { values[key] = call.value }
    move(process, by: 1)
    change(key, to: state)
  }

  private mutating func undo() {
    let step = steps.removeLast()
    let process = Int(step.process)
    move(process, by: -1)
    let call = processes[process][positions[process]]
    tally(call, by: 1)
    if call.value >= 0 { values[Int(call.key)] = step.value }
    change(Int(call.key), to: step.state)
  }

  private mutating func move(_ process: Int, by step: Int) {
    configuration.toggle(positions[process], UInt64(process) * 2 + 1)
    positions[process] += step
    configuration.toggle(positions[process], UInt64(process) * 2 + 1)
  }

  private mutating func change(_ key: Int, to state: Int) {
    configuration.toggle(states[key], UInt64(key) * 2 + 2)
    states[key] = state
    configuration.toggle(state, UInt64(key) * 2 + 2)
  }
}

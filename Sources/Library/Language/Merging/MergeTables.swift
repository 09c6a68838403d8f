import DistCheckKernel

// The tables that `StepMerger` reads. `MergeRules` fills them in, and their memory is never released.

/// An action of a thread that may be merged into the step before it.
struct MergedStep {
  let action: Int
  /// The action, without the renumbering of counters.
  let expand: Closure
  /// Nil for the step in which a `ForEach` takes its next element, which runs no closure.
  let probe: Closure?
  let table: UnsafeMutablePointer<StepTable>
  /// The program counters at which the step's call waits. Empty if the step belongs to no call.
  let waits: Range<Int>
  /// For a `Reply`, the index of its method in `StepMerger.services`.
  var repliedService: Int?
}

/// The receipt of a reply, at one of the lines where a call waits.
struct MergedReceipt {
  let step: MergedStep
  /// The timeout at this line, if the call has one.
  let timeout: MergedStep?
  /// Whether the timeout may be moved before the server's step, provided that it is private.
  let canTimeOutEarly: Bool
  /// Whether the caller can reach nothing new by ignoring this reply and accepting another target's reply instead.
  let needsNoChoice: Bool
  /// Whether this reply can end the call, and so prevent another target's crash before its reply. False if a late request
  /// and an ordinary crash can replace that step; see `CallReduction.Settings.splitsCrashes`.
  let canHideCrash: Bool
}

struct MergedThread {
  let role: Int
  let processCount: Int
  /// The offsets of the first process and of its program counter, and the distance to the next process.
  let entries: Int
  let counter: Int
  let stride: Int
  let loader: Closure
  let exitOffset: Int
  /// The locals that no other thread can use. Nil if the role has no other thread.
  let ownLocals: UnsafePointer<ConditionReads>?
  /// The bits of the locals that a merged step must not change.
  let visibleBits: UnsafeBufferPointer<(offset: Int, mask: UInt8)>

  // The class of each line. A merged step must stay within its class. This buffer and those below are indexed by the
  // program counter.
  let lineClasses: UnsafeBufferPointer<Int>
  /// The classes of lines that invariants and goals can tell apart. The number of a class is its first line.
  let askedClasses: UnsafeBufferPointer<Int>
  /// For each line, the bit mask of the `askedClasses` from which merged steps may lead to it.
  let earlierClasses: UnsafeMutableBufferPointer<UInt64>
  let steps: UnsafeBufferPointer<MergedStep?>
  let receipts: UnsafeBufferPointer<MergedReceipt?>

  func line(of process: Int, in state: UnsafeRawPointer) -> Int {
    Int(state.load(fromByteOffset: counter + process * stride, as: UInt8.self))
  }

  func move(_ process: Int, to line: Int, in state: UnsafeMutableRawPointer) {
    state.storeBytes(of: UInt8(line), toByteOffset: counter + process * stride, as: UInt8.self)
  }

  func looksSame(_ process: Int, _ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> Bool {
    let old = (before + entries + process * stride).assumingMemoryBound(to: UInt8.self)
    let new = (after + entries + process * stride).assumingMemoryBound(to: UInt8.self)
    return lineClasses[line(of: process, in: before)] == lineClasses[line(of: process, in: after)]
      && visibleBits.allSatisfy { (old[$0.offset] ^ new[$0.offset]) & $0.mask == 0 }
  }
}

/// A service or a method whose messages no code inspects.
struct MergedService {
  let requests: RequestList
  let replies: ReplyList
  /// For each port, the index of its thread in `StepMerger.threads`.
  let callers: UnsafeBufferPointer<Int>
  /// Nil if the transport loses no messages.
  let loss: Closure?
  /// Whether a state with more late requests of this service covers one with fewer.
  let isCovered: Bool
  /// Three masks of a state's significant bits. The first leaves out the messages, the second leaves out the requests
  /// and the fault counts, and the third leaves out only the requests.
  let outsideMessages: UnsafeBufferPointer<UInt64>
  let outsideOptions: UnsafeBufferPointer<UInt64>
  let outsideRequests: UnsafeBufferPointer<UInt64>
  /// The significant bits of a state. Nil if the state has no counters, so that no step renumbers a message.
  let significantBits: UnsafeBufferPointer<UInt64>?

  /// Whether a step has only taken a request of this service and sent its reply.
  func isReadOnly(from before: UnsafeRawPointer, to after: UnsafeRawPointer) -> Bool {
    agree(before, after, in: outsideMessages) && keepsRequests(from: before, to: after)
      && areAmong(
        (before, replies.count(in: before)), (after, replies.count(in: after)), at: replies.first, replies.stride)
  }

  /// Whether a server's step or a loss has only used up a late request or a fault. The state before such a step covers
  /// the state after it.
  func isWasted(from before: UnsafeRawPointer, to after: UnsafeRawPointer) -> Bool {
    isCovered && awaitedCount(in: before) == awaitedCount(in: after) && agree(before, after, in: outsideOptions)
      && keepsRequests(from: before, to: after)
  }

  /// The counters of `after` must not have been renumbered.
  func changesOnlyRequests(from before: UnsafeRawPointer, to after: UnsafeRawPointer) -> Bool {
    agree(before, after, in: outsideRequests)
  }

  private func keepsRequests(from before: UnsafeRawPointer, to after: UnsafeRawPointer) -> Bool {
    areAmong(
      (after, requests.count(in: after)), (before, requests.count(in: before)), at: requests.first, requests.stride)
  }

  /// Whether the messages of one state are a subsequence of those of another state.
  ///
  /// A server can change a counter without changing its rank. The change then shows only in the ranks that messages hold.
  private func areAmong(
    _ part: (state: UnsafeRawPointer, count: Int), _ whole: (state: UnsafeRawPointer, count: Int), at first: Int,
    _ stride: Int
  ) -> Bool {
    guard let significantBits else { return true }
    let mask = UnsafeRawBufferPointer(significantBits)

    var found = 0
    for index in 0..<whole.count where found < part.count {
      let left = (part.state + found * stride).assumingMemoryBound(to: UInt8.self)
      let right = (whole.state + index * stride).assumingMemoryBound(to: UInt8.self)
      if (first..<first + stride).allSatisfy({ (left[$0] ^ right[$0]) & mask[$0] == 0 }) { found += 1 }
    }
    return found == part.count
  }

  private func awaitedCount(in state: UnsafeRawPointer) -> Int {
    (0..<requests.count(in: state)).count {
      requests.request($0, in: state)[requests.marks] & RequestList.lateMark == 0
    }
  }

  private func agree(_ first: UnsafeRawPointer, _ second: UnsafeRawPointer, in mask: UnsafeBufferPointer<UInt64>)
    -> Bool
  {
    let left = first.assumingMemoryBound(to: UInt64.self)
    let right = second.assumingMemoryBound(to: UInt64.self)
    return mask.indices.allSatisfy { (left[$0] ^ right[$0]) & mask[$0] == 0 }
  }
}

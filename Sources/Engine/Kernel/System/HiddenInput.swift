internal import CDistCheckEngine
import Synchronization

/// Something outside the state that a step or a property can read. The raw values appear in JSON.
package enum HiddenInput: String, Sendable {
  case clock
  /// A number from Swift's own generator.
  case randomNumber
  case hashValue
  /// A global, static or captured variable, or a property of an object, that steps change.
  case variable
  /// The result of a function that distcheck does not know to be deterministic, such as `rand` or `getpid`.
  case externalCall

  package var acceptance: FixedInput {
    switch self {
    case .clock: .realClock
    case .randomNumber: .fixedRandomNumbers
    case .hashValue: .fixedHashValues
    case .variable: .variablesOutsideState
    case .externalCall: .externalCalls
    }
  }

  package var remedy: String {
    let change: String =
      switch self {
      case .clock: "keep the time in the state, and advance it in an action"
      case .randomNumber: "make the number a parameter of the action, or take an identifier from a counter in the state"
      case .hashValue: "replace it with a function of your own, or make the result a parameter of the action"
      case .variable: "make it a field of the state"
      case .externalCall: "make its result a constant, or a parameter of the action"
      }
    return "\(change); or add `.accepting(.\(acceptance.rawValue))` to the model"
  }
}

/// A place at which a hidden input can enter a result.
package struct HiddenInputUse: Equatable, Sendable {
  package var input: HiddenInput
  /// The variable or the function, if the input has a name.
  package var name: String?
  package var file: String?
  package var line: Int?
  package var isImported: Bool = false
  /// The stack trace of a read that has happened, from which the command finds its line.
  package var frames: [UInt64] = []

  package init(_ input: HiddenInput, name: String? = nil, at location: SourceLocation? = nil) {
    self.input = input
    self.name = name
    file = location?.file.split(separator: "/").last.map(String.init)
    line = location?.line
  }

  /// A phrase such as `the clock (lease.swift:7)`.
  package var text: String {
    let subject: String =
      switch input {
      case .clock: "the clock"
      case .randomNumber: "a random number"
      case .hashValue: "a hash value"
      case .variable: "\(name ?? "a variable"), which is outside the state"
      case .externalCall: name.map { "a call of \($0)" } ?? "a random number from the C library"
      }
    guard let file, let line else { return subject }
    return "\(subject) (\(file):\(line))"
  }

  package var note: String { "the result can depend on \(text); \(input.remedy)" }
}

/// The reads of clocks and random numbers that have happened in the steps and properties of a run.
package enum AmbientReads {
  private static let wasReadElsewhere: Atomic<Bool> = Atomic(false)

  /// Runs a search with a record, which the threads and the searches that it starts share.
  package static func recording<Result, Failure>(_ body: () throws(Failure) -> Result) throws(Failure) -> Result {
    guard ce_current_reads() == nil else { return try body() }
    let reads = UnsafeMutablePointer<ce_reads>.allocate(capacity: 1)
    UnsafeMutableRawPointer(reads).initializeMemory(as: UInt8.self, repeating: 0, count: MemoryLayout<ce_reads>.size)
    ce_set_current_reads(reads)
    wasReadElsewhere.store(false, ordering: .relaxed)
    defer {
      ce_set_current_reads(nil)
      reads.deallocate()
    }
    return try body()
  }

  /// One use for each place in the code.
  package static var all: [HiddenInputUse] {
    (0..<Int32(CE_MOST_READS)).compactMap { ce_read_at($0)?.pointee }.map { read in
      let input: HiddenInput =
        read.kind == CE_READS_CLOCK ? .clock : read.kind == CE_READS_RANDOM_NUMBER ? .randomNumber : .externalCall
      var use = HiddenInputUse(input)
      use.frames = EvaluationError.frames(of: read.place)
      return use
    }
  }

  // MARK: Distributed searches

  package static var hasOwnRead: Bool { ce_read_at(0) != nil }
  package static var hasReadOfAnotherProcess: Bool { wasReadElsewhere.load(ordering: .relaxed) }
  package static func noteReadOfAnotherProcess() { wasReadElsewhere.store(true, ordering: .relaxed) }
}

extension EvaluationError {
  fileprivate static func frames(of place: ce_fault) -> [UInt64] {
    withUnsafeBytes(of: place.frames) { Array($0.bindMemory(to: UInt64.self).prefix(Int(place.frameCount))) }
  }
}

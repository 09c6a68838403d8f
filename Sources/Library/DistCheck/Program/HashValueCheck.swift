import CDistCheckEngine
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckRuntime
import DistCheckSystem

/// Tests whether a model depends on a hash value, by comparing it in processes that hash differently.
///
/// A process cannot change its own hash values, because its existing sets and dictionaries would lose their elements.
struct HashValueCheck {
  private static let seedVariable: String = "DISTCHECK_HASH_SEED"
  private static let reason: String = """
    its result depends on a hash value, which differs in every process; replace `hashValue` with a function of your \
    own, or make the result a parameter of the action
    """
  private static let reasonDespiteFixedOrder: String = """
    its result differs between processes although the iteration order is fixed, so it depends on an address; hash the \
    objects in a Set or a Dictionary by an identifier instead of an `ObjectIdentifier`
    """
  private static let unknownCause: String = """
    its result differs between processes even with the same hash values, so it depends on something outside the state, \
    such as an address, the process ID or a file
    """

  let target: Target
  let system: TransitionSystem
  let budget: SideBudget
  let limit: EvaluationLimit

  /// Applies the seed that the parent process has chosen, if there is one. Call this before anything else.
  static func adoptSeed() {
    guard let text = getenv(seedVariable), let seed = UInt64(String(cString: text)) else { return }
    ce_set_process_seed(hash(seed))
  }

  /// Another seed would change the order too. The processes then only show whether the order is really fixed.
  private var hasFixedOrder: Bool { system.hasFixedOrder }

  func run(_ found: inout HiddenInputs) {
    if hasFixedOrder && ProgramTraits.hashSeedCount > 8 {
      found.assumptions.append((target.model.location, "a fixed order also fixes `hashValue`, so only one was tried"))
    }

    var first: SampleDigest?
    for seed in 0..<min(ProgramTraits.hashSeedCount, hasFixedOrder ? 3 : .max) {
      // Most uses of a hash value show in the first states, so only a few processes go further.
      let digest = try? digest(seed: seed, stepLimit: seed < 4 ? 1 << 14 : 1 << 10)
      if limit.isReached { return }
      guard let digest else { return budget.note(.init(.hashValues, .unavailable)) }

      if let (place, location) = first?.difference(from: digest, of: system) {
        let reason = hasFixedOrder ? Self.reasonDespiteFixedOrder : isCause(first!) ? Self.reason : Self.unknownCause
        if limit.isReached { return }
        let error = EvaluationError(message: reason, frames: [], isTrap: false)
        found.fault = CheckResult.Fault(fault: error, place: place)
        found.fault?.location = location ?? target.model.location
        return
      }
      first = first ?? digest
    }

    // The other processes cannot take over the search's sample, so they may miss a rare step.
    if first?.isComplete == false && ProgramTraits.hashSeedCount > 8 {
      found.assumptions.append(
        (target.model.location, "`hashValue` was tested only in the first states; a late step that uses it may differ"))
    }
  }

  /// Whether processes with the first seed agree, so that only the seed can have made the difference.
  private func isCause(_ first: SampleDigest) -> Bool {
    (0..<4).allSatisfy { _ in
      (try? digest(seed: 0, stepLimit: 1 << 14)).flatMap { first.difference(from: $0, of: system) } == nil
    }
  }

  /// Returns nil if the process was killed.
  private func digest(seed: Int, stepLimit: Int) throws -> SampleDigest? {
    let request = Request(
      key: 0, path: target.program.channel.request.path, task: .digest(target.subject, stepLimit: stepLimit))
    let environment = hasFixedOrder ? [:] : [Self.seedVariable: "\(seed)"]
    var pipe: (read: Descriptor, write: Descriptor?) = try Descriptor.makePipe()
    let process = try SystemProcess(
      OwnExecutable.path, ["\(try JSON(encoding: request))"], environment: environment, input: .null,
      output: .connected(pipe.write!), errors: .null, isolation: .clean)
    pipe.write = nil

    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 1 << 16)
    while !limit.isReached {
      guard ce_wait_for_input(pipe.read.number, 20) > 0 else { continue }
      let count = read(pipe.read.number, &buffer, buffer.count)
      guard count > 0 || count < 0 && errno == EINTR else { break }
      bytes += buffer.prefix(max(0, count))
    }
    if limit.isReached { kill(process.id, SIGKILL) }

    guard try process.reap() == .exited(0) else { return nil }
    return bytes.withUnsafeBytes { bytes in
      SampleDigest(words: (0..<bytes.count / 8).map { bytes.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self) })
    }
  }
}

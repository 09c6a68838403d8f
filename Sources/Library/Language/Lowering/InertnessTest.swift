import DistCheckKernel
import DistCheckSystem

/// Tests that certain late requests would have no effect in a state. It raises a signal for the first request that
/// would have an effect.
@usableFromInline
final class InertnessTest {
  struct Server {
    var expand: Closure
    var isFault: Bool
    /// Set to true once the server has accepted a test request. It is never reset.
    var hasTaken: UnsafeMutablePointer<Bool>
  }

  /// A test case that delivers one late request to one target.
  struct Probe {
    var kind: Int
    var request: UnsafeBufferPointer<UInt8>
    var list: RequestList
    var servers: UnsafeBufferPointer<Server>
    /// Whether the request would block later requests if no server took it.
    var keepsOrder: Bool
    var target: Int
    var down: UnsafePointer<ServerTable.Server>?
  }

  /// The arguments of `runProbes`, which reach it through a C function.
  private struct Arguments {
    let test: Unmanaged<InertnessTest>
    let state: UnsafeRawPointer
    let before: UnsafeMutableRawPointer
    let after: UnsafeMutableRawPointer
  }

  private let limit: RequestProbeLimit
  private let probes: UnsafeBufferPointer<Probe>
  private let stepProperties: UnsafeBufferPointer<Closure>
  private let packing: Packing
  private let size: Int
  /// Keeps the contexts of the closures alive.
  private let properties: [PropertyTable]

  init(_ probes: [Probe], in system: TransitionSystem) {
    limit = RequestProbeLimit(probesPerState: probes.count)
    self.probes = .init(lasting: probes)
    packing = Packing((system.ownLayout ?? system.layout).withFreshCounters)
    size = (system.ownLayout ?? system.layout).size
    properties = system.properties
    stepProperties = .init(
      lasting: properties.compactMap {
        if case .step(let holds) = $0.writtenPredicate ?? $0.predicate { Closure(ofStep: holds) } else { nil }
      })
  }

  /// `before` and `after` are scratch copies of the state.
  @usableFromInline
  func run(_ state: UnsafeRawPointer, _ before: UnsafeMutableRawPointer, _ after: UnsafeMutableRawPointer) {
    var arguments = Arguments(test: .passUnretained(self), state: state, before: before, after: after)
    let isInTime = limit.run(
      { address in
        let arguments = address!.load(as: Arguments.self)
        arguments.test._withUnsafeGuaranteedRef { $0.runProbes(arguments.state, arguments.before, arguments.after) }
      }, &arguments)

    // The search then restarts without dropping requests.
    if !isInTime { raiseSignal(.slowProbe) }
  }

  /// Runs the test for a state that has pooled values, and can therefore be copied only as bytes.
  @usableFromInline
  func run(onCopiesOf state: UnsafeRawPointer) {
    let stride = 8 * packing.stateWords
    withScratch(2 * stride) { before in
      before.copyMemory(from: state, byteCount: size)
      // Empty the request lists first. Otherwise the step would zero their leftover slots, which would look like an
      // effect.
      for list in probes.lazy.map(\.list) {
        list.request(0, in: before).update(repeating: 0, count: list.count(in: before) * list.stride)
        before.storeBytes(of: 0, toByteOffset: list.countOffset, as: UInt16.self)
      }
      run(state, before, before + stride)
    }
  }

  private func runProbes(
    _ state: UnsafeRawPointer, _ before: UnsafeMutableRawPointer, _ after: UnsafeMutableRawPointer
  ) {
    // Serving an inert request is still a step, and a step property can be false for a step that changes nothing.
    for holds in stepProperties where holds.call(state, state) & 1 == 0 { ErasedRead.ofRequest(probes[0].kind) }

    for probe in probes {
      if let down = probe.down, down.pointee.isAtLine(probe.target, in: state) { continue }
      var isTaken = false
      for server in probe.servers {
        var next = 0
        while next >= 0 {
          place(probe.request, in: before, probe.list)
          var ordinal: UInt32 = .max
          next = withUnsafeMutablePointer(to: &ordinal) { ordinal in
            var buffer = SuccessorBuffer(next: after, room: 1, stride: 8 &* packing.stateWords, ordinals: ordinal)
            return withUnsafeMutablePointer(to: &buffer) { server.expand.call(before, $0, next, .max) }
          }
          if ordinal == .max { break }
          if !server.hasTaken.pointee { server.hasTaken.pointee = true }
          isTaken = isTaken || !server.isFault
          place(probe.request, in: after, probe.list)
          if !areSame(before, after) { ErasedRead.ofRequest(probe.kind) }
        }
      }

      if probe.keepsOrder && !isTaken { ErasedRead.ofRequest(probe.kind) }
    }
  }

  private func place(_ request: UnsafeBufferPointer<UInt8>, in state: UnsafeMutableRawPointer, _ list: RequestList) {
    list.request(0, in: state).update(from: request.baseAddress!, count: request.count)
    state.storeBytes(of: 1, toByteOffset: list.countOffset, as: UInt16.self)
  }

  private func areSame(_ first: UnsafeMutableRawPointer, _ second: UnsafeMutableRawPointer) -> Bool {
    if memcmp(first, second, size) == 0 { return true }
    let left = first.assumingMemoryBound(to: UInt64.self)
    let right = second.assumingMemoryBound(to: UInt64.self)
    if packing.haveSameBits(left, right) { return true }
    packing.clearUnusedPayloads(left)
    packing.clearUnusedPayloads(right)
    return packing.haveSameBits(left, right)
  }
}

extension Closure {
  /// Calling by address avoids reference counting, which would make the workers contend with each other.
  fileprivate func call(_ first: UnsafeRawPointer, _ second: UnsafeRawPointer, _ third: Int = 0, _ fourth: Int = 0)
    -> Int
  {
    Int(truncatingIfNeeded: call(first.word, second.word, third.word, fourth.word))
  }
}

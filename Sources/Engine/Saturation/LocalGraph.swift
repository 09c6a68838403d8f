import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// The cores (states without their messages) that a search has reached, the local state of each receiver in them, and
/// the steps between those local states.
///
/// The variables that belong to no node count as one more receiver. That receiver gets no messages, but its state can
/// reveal a lot about which messages have been sent; see `PossibleMessages`.
struct LocalGraph {
  /// A step from one local state to another, with the symmetry permutation that canonicalises the resulting state.
  struct Edge {
    var source: Int32
    var target: Int32
    var permutation: Int
  }

  private static var receiverMask: UInt64 { 0xFFFF }

  let cores: KeyNumbers
  let coreProjection: Projection
  /// For each local state, the first core in which it occurred.
  let firstCores: FlatList<Int32> = FlatList()
  /// Numbers the local states. Each key is the number of a receiver, followed by that receiver's packed variables. The
  /// first word also has a hash of the receiver's elements in collections.
  private let localKeys: KeyNumbers
  private let localsOfCores: FlatList<Int32> = FlatList()
  private let edges: KeyNumbers = KeyNumbers(width: MemoryLayout<Edge>.size / 8)
  private let projections: UnsafeMutableBufferPointer<Projection>
  /// For each receiver, its elements in the state's collections.
  private let elements: UnsafeMutableBufferPointer<UnsafeMutableBufferPointer<Receivers.Element>>
  /// The image of each receiver under each permutation.
  private let receiverImages: UnsafeMutableBufferPointer<Int>
  private let state: UnsafeMutablePointer<UInt64>
  private let key: UnsafeMutablePointer<UInt64>

  @_optimize(none)
  init(_ networks: Networks, _ receivers: Receivers, _ group: SmallGroup?, in memory: ScratchMemory) {
    coreProjection = Projection(keeping: Array(networks.coreBits), in: memory)
    cores = KeyNumbers(width: coreProjection.width)
    let nodes = receivers.all.map(\.bits)
    let shared = (0..<networks.stateWords).map { word in ~nodes.reduce(receivers.dividedBits[word]) { $0 | $1[word] } }
    elements = memory.copy(of: (receivers.all.map(\.elements) + [[]]).map { memory.copy(of: $0) })
    projections = memory.copy(of: (nodes + [shared]).map { Projection(keeping: networks.core(of: $0), in: memory) })
    localKeys = KeyNumbers(width: 1 + projections.reduce(0) { max($0, $1.width) })
    state = memory.zeros(networks.stateWords)
    key = memory.zeros(localKeys.width)

    var images = Array(0...nodes.count)
    for permutation in 0..<(group?.count ?? 0) {
      for (index, receiver) in receivers.all.enumerated() {
        let shift = receiver.identity.map { group!.image(of: $0.number, $0.kind, under: permutation) - $0.number }
        images.append(index + (shift ?? 0))
      }
      images.append(nodes.count)
    }
    receiverImages = memory.copy(of: images)
  }

  func deallocate() {
    cores.deallocate()
    firstCores.deallocate()
    localKeys.deallocate()
    localsOfCores.deallocate()
    edges.deallocate()
  }

  var receiverCount: Int { projections.count }
  var localCount: Int { firstCores.count }
  var edgeCount: Int { edges.count }
  var byteCount: Int { cores.byteCount + localKeys.byteCount + localsOfCores.byteCount + edges.byteCount }

  func local(of receiver: Int, in core: Int) -> Int {
    assert(receiver >= 0 && receiver < receiverCount)
    return Int(localsOfCores[core &* receiverCount &+ receiver])
  }

  func receiver(of local: Int) -> Int { Int(localKeys[local][0] & Self.receiverMask) }
  func edge(_ index: Int) -> Edge { UnsafeRawPointer(edges[index]).load(as: Edge.self) }
  func unpack(_ core: Int, into state: UnsafeMutablePointer<UInt64>) { coreProjection.unpack(cores[core], into: state) }

  func insert(_ packed: UnsafePointer<UInt64>) -> Int {
    let (core, isNew) = cores.insert(packed)
    guard isNew else { return core }

    unpack(core, into: state)
    for receiver in 0..<receiverCount {
      key.update(repeating: 0, count: localKeys.width)
      key[0] = elements[receiver].reduce(0) { $1.hash(in: state, seed: $0) } & ~Self.receiverMask | receiver.word
      projections[receiver].pack(state, into: key + 1)

      let local = localKeys.insert(key)
      localsOfCores.append(Int32(local.number))
      if local.isNew { firstCores.append(Int32(core)) }
    }
    return core
  }

  func hasEdges(from source: Int, to target: Int, permutation: Int) -> Bool {
    var hasAll = true
    forEachEdge(from: source, to: target, permutation: permutation) { hasAll = hasAll && edges.number(of: $0) != nil }
    return hasAll
  }

  func addEdges(from source: Int, to target: Int, permutation: Int) {
    forEachEdge(from: source, to: target, permutation: permutation) { edges.insert($0) }
  }

  @inline(__always)
  private func forEachEdge(from source: Int, to target: Int, permutation: Int, _ body: (UnsafePointer<UInt64>) -> Void)
  {
    for receiver in 0..<receiverCount {
      let before = local(of: receiver, in: source)
      let after = local(of: receiverImages[permutation &* receiverCount &+ receiver], in: target)
      if before == after && permutation == 0 { continue }

      let edge = Edge(source: Int32(before), target: Int32(after), permutation: permutation)
      withUnsafePointer(to: edge) { $0.withMemoryRebound(to: UInt64.self, capacity: edges.width, body) }
    }
  }
}

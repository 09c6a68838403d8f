/// A consistency model, identified by its name in the command and its output. `Tests/Oracles/consistency.py --lattice`
/// lists the names.
public struct ConsistencyModel: Hashable, Sendable {
  public var name: String

  public init(_ name: String) { self.name = name }
}

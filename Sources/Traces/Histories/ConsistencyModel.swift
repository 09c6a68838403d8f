/// A consistency model, identified by the name that is used on the command line and in the output.
/// `Tests/Oracles/consistency.py --lattice` lists the names.
public struct ConsistencyModel: Hashable, Sendable {
  public var name: String

  public init(_ name: String) { self.name = name }
}

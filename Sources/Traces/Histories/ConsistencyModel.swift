/// A consistency model, identified by the name that is used on the command line and in the output.
/// `Tests/Oracles/consistency.py --lattice` lists the names.
package struct ConsistencyModel: Hashable, Sendable {
  package var name: String

  package init(_ name: String) { self.name = name }
}

// The usual kinds of identities, so that `typealias Client = ID<Clients, 2>` is all that a specification needs. Any other type
// can be a kind too.

/// A kind of identity that represents data and takes no steps. Sequence diagrams give such identities no lane. Kinds
/// that are named `Values` or `Keys` count as data even without this conformance.
public protocol DataKind {}

/// A kind of ``ID``. Traces name its values `n0`, `n1` and so on.
public enum Nodes {}
/// A kind of ``ID``. Traces name its values `s0`, `s1` and so on.
public enum Servers {}
/// A kind of ``ID``. Traces name its values `c0`, `c1` and so on.
public enum Clients {}
/// A kind of ``ID``. Traces name its values `r0`, `r1` and so on.
public enum Replicas {}
/// A kind of ``ID``. Traces name its values `p0`, `p1` and so on.
public enum Participants {}
/// A kind of ``ID``. Traces name its values `p0`, `p1` and so on.
public enum Proposers {}
/// A kind of ``ID``. Traces name its values `a0`, `a1` and so on.
public enum Acceptors {}
/// A kind of ``ID``. Traces name its values `l0`, `l1` and so on.
public enum Leaders {}
/// A kind of ``ID``. Traces name its values `w0`, `w1` and so on.
public enum Workers {}
/// A kind of ``ID``. Traces name its values `r0`, `r1` and so on.
public enum Readers {}
/// A kind of ``ID``. Traces name its values `w0`, `w1` and so on.
public enum Writers {}
/// A kind of ``ID`` for data. Traces name its values `v0`, `v1` and so on.
public enum Values: DataKind {}
/// A kind of ``ID`` for data. Traces name its values `k0`, `k1` and so on.
public enum Keys: DataKind {}

// Import this module instead of DistCheck to use arrays, sets, dictionaries and strings in a state. Its names shadow
// the DistCheck declarations, which still require `BitwiseCopyable` because existing programs rely on it.
@_exported import DistCheck

/// A specification whose state can be any value type.
public typealias Specification = ValueSpecification
/// A struct of any values whose fields all have defaults.
public typealias Variables = ValueVariables
/// A message of any value type.
public typealias NetworkMessage = ValueMessage
/// The part of a node's state that is lost in a crash, of any value type.
public typealias Volatile = ValueVolatile
/// A message from one node to another, with a body of any value type.
public typealias Packet = ValuePacket
/// A log mapping for a specification whose state can be any value type.
public typealias LogMapping = ValueLogMapping

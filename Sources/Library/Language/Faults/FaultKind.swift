import DistCheckKernel

/// A kind of fault, such as a crash or a lost message. Pass it as the `fault:` argument of an ``Action``.
public typealias FaultKind = DistCheckKernel.FaultKind
/// A limit on how often each kind of fault may happen. Set it with ``Model/faults(_:)``.
public typealias FaultBudget = DistCheckKernel.FaultBudget

import DistCheckKernel

/// Which instances of an action cannot be postponed forever. See the `fairness:` parameter of ``Action``, and
/// ``Model/fairness(_:of:)``.
public typealias Fairness = DistCheckKernel.Fairness

import DistCheckKernel

/// A fairness assumption, which says that an enabled action cannot be postponed forever. Pass it as the `fairness:`
/// argument of an ``Action``, or to ``Model/fairness(_:of:)``.
public typealias Fairness = DistCheckKernel.Fairness

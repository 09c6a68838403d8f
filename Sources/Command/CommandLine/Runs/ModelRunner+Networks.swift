import DistCheckDriver

extension ModelRunner {
  func networkCapacity(in values: ConstantValues) throws(CommandError) -> Int? {
    guard let (name, text) = values.first(where: { $0.name == UnboundedNetworks.constant }),
      UnboundedNetworks.occur(in: file)
    else { return nil }
    guard let capacity = Int(text), (1...65_535).contains(capacity) else {
      throw CommandError(.usage, "-D \(name): \(text) is not in 1...65535")
    }
    return capacity
  }

  /// The capacity of the file's unbounded networks, if it has some and the user has not chosen one.
  func unchosenNetworkCapacity(in values: ConstantValues) throws(CommandError) -> Int? {
    guard UnboundedNetworks.occur(in: file), try networkCapacity(in: values) == nil else { return nil }
    return UnboundedNetworks.capacities[0]
  }

  /// Each capacity that a search with these constants may have ended with, as constants to add to them.
  func possibleCapacities(given names: [String]) -> [ConstantValues] {
    guard UnboundedNetworks.occur(in: file), !names.contains(UnboundedNetworks.constant) else { return [[]] }
    return [[]] + UnboundedNetworks.capacities.dropFirst().map { [(UnboundedNetworks.constant, "\($0)")] }
  }

  /// The capacities through which a search with these constants may enlarge an `UnboundedNetwork`.
  func networkCapacities(for values: ConstantValues) -> [Int] {
    let isChosen = values.contains { $0.name == UnboundedNetworks.constant }
    return !isChosen && UnboundedNetworks.occur(in: file) ? UnboundedNetworks.capacities : []
  }
}

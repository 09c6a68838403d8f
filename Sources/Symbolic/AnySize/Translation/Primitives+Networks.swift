// The translations of the operations on `Network`, `Transport` and packets.
extension Primitives {
  mutating func addNetworks() {
    addTransports()
    addNetworkQueries()
    addNetworkChanges()

    add(.static, "Packet.init(from:to:_:)") { _, sender, recipient, body in
      .packet(from: sender, to: recipient, body)
    }
    add(.static, "Network.init(_:)") { call, transport in
      let number = try transport.term
      call.machine.placesOfTransports[number] = call.machine.placesOfTransports[number] ?? call.place
      return try SymbolicNetwork(of: call.machine.types.shape(of: call.messageType), transport: transport).value
    }
  }

  /// A transport is represented by its index in `Shape.transports`.
  private mutating func addTransports() {
    let losingBit = 1
    let duplicatingBit = 2

    for name in ["growing", "unordered", "fifo"] {
      add(.static, "Transport.\(name)") { _ in .scalar(.number(Shape.transports.firstIndex(of: name)!)) }
    }
    for (name, bit) in [("losing", losingBit), ("duplicating", duplicatingBit)] {
      add(.instance, "Transport.\(name)") { call, transport in .scalar(.number(try call.number(of: transport) | bit)) }
    }
    add(.instance, "Transport.loses") { call, transport in
      .scalar(.truth(try call.number(of: transport) & losingBit != 0))
    }
    add(.instance, "Transport.duplicates") { call, transport in
      let number = try call.number(of: transport)
      return .scalar(.truth(number & duplicatingBit != 0 && !Shape.transports[number].hasPrefix("growing")))
    }
  }

  private mutating func addNetworkQueries() {
    add(.instance, "Network.transport") { _, network in network["transport"] }
    add(.instance, "Network.makeIterator()") { _, network in try SymbolicNetwork(network).sequence }
    add(.instance, "Network.isEmpty") { _, network in .scalar(try network["messages"].table.isEmpty) }
    add(.instance, "Network.count") { _, network in
      .scalar(try network["messages"].table.count(SymbolicNetwork(network).sequence.copies))
    }
    add(.instance, "Network.count(where:)") { call, network, predicate in
      let selected = try call.select(from: network["messages"], where: predicate)
      return .scalar(try selected.count(SymbolicNetwork(network).sequence.copies))
    }
    add(.instance, "Network.contains(_:)") { _, network, message in
      .scalar(try network["messages"].table.contains(message))
    }
    add(.instance, "Network.contains(where:)") { call, network, predicate in
      .scalar(try call.contains(in: network["messages"], where: predicate))
    }
    add(.instance, "Network.allSatisfy(_:)") { call, network, predicate in
      .scalar(try call.allSatisfy(in: network["messages"], predicate))
    }
    add(.instance, "Network.filter(_:)") { call, network, predicate in
      var filtered = try SymbolicNetwork(network)
      try filtered.keep(call.select(from: .table(filtered.messages), where: predicate))
      // One overload returns a network, and the other an array.
      return call.callee.result == "DistCheckLanguage.Network" ? filtered.value : filtered.sequence
    }
  }

  private mutating func addNetworkChanges() {
    add(.instance, "Network.send(_:)") { call, network, message in
      try call.updateNetwork(network) { try $0.send(message) }
    }
    add(.instance, "Network.send(_:from:to:)") { call, network, body, sender, recipient in
      try call.updateNetwork(network) { try $0.send(.packet(from: sender, to: recipient, body)) }
    }
    add(.instance, "Network.broadcast(_:from:)") { call, network, body, sender in
      try call.updateNetwork(network) { network in
        let packetShape = network.messages.key
        let nodeShape = try call.machine.types.finite(call.nodeType)
        try network.sendEach { packet in
          let recipient = packet["to"]
          return try !nodeShape.equal(recipient, sender)
            & packetShape.equal(packet, .packet(from: sender, to: recipient, body))
        }
      }
    }

    add(.instance, "Network.remove(_:)") { call, network, message in
      try call.updateNetwork(network) { network in
        call.machine.fail(if: try !network.messages.contains(message))
        try network.remove(message)
      }
    }
    add(.instance, "Network.removeAll()") { call, network in
      try call.updateNetwork(network) { try $0.keep(LibraryCall.set($0.messages.key) { _ in .no }.table) }
    }
    add(.instance, "Network.removeAll(where:)") { call, network, predicate in
      try call.updateNetwork(network) {
        try $0.keep(call.select(from: .table($0.messages), where: predicate, is: false))
      }
    }
  }
}

extension Symbolic {
  fileprivate static func packet(from sender: Symbolic, to recipient: Symbolic, _ body: Symbolic) -> Symbolic {
    .record(["from": sender, "to": recipient, "body": body])
  }
}

extension LibraryCall {
  /// The `Message` of `Network<capacity, Message>`.
  fileprivate var messageType: SwiftType { types[1] }
  /// The `Node` of `broadcast<Node, Body>`, whose generic arguments follow those of the network.
  fileprivate var nodeType: SwiftType { types[types.count - 2] }

  fileprivate func number(of transport: Symbolic) throws -> Int {
    guard let number = try transport.term.literal else { throw refusal }
    return number
  }

  fileprivate func updateNetwork(_ address: Symbolic, _ change: (inout SymbolicNetwork) throws -> Void) throws
    -> Symbolic
  {
    try update(address) { value in
      var network = try SymbolicNetwork(value)
      try change(&network)
      return network.value
    }
  }
}

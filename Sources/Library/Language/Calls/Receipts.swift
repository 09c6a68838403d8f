import DistCheckKernel

/// Describes the instances of a program or server step that receives a message. Each instance pairs a way to deliver a
/// message (a *receipt*) with a process. Its ordinal is `receipt * processCount + process`.
///
/// This type works on bytes, so that it is not recompiled for each specification.
@usableFromInline
struct Receipts {
  /// A parameter that is part of the message.
  private struct Parameter {
    var type: Any.Type
    var offset: Int
    var write: (UnsafeRawPointer, UnsafeMutableRawPointer) -> Int
  }

  /// The offsets of the messages and of the transport in the state.
  private let messages: Int
  private let transport: Int
  private let message: Any.Type
  private let size: TypeSize
  /// The type of the processes that can take a message, or nil if the process is not a parameter.
  private let takers: (any Finite.Type)?
  private var parameters: [Parameter] = []
  /// The offset in a request of the flag that marks it as late.
  private var lateOffset: Int?

  private var takerCount: Int { takers?.count ?? 1 }
  private var namedTakers: (any Finite.Type)? { takers == Single.self ? nil : takers }

  @usableFromInline
  init<let capacity: Int, Message>(
    of network: Network<capacity, Message>.Type, at offset: Int, takenBy takers: (any Finite.Type)?
  ) {
    messages = offset
    transport = offset + MemoryLayout<Network<capacity, Message>>.offset(of: \.markedTransport)!
    message = Message.self
    size = TypeSize(of: Message.self)
    self.takers = takers
  }

  @usableFromInline
  init<State, let hasTargets: Int, Address, let capacity: Int, Request, Reply>(
    requestsOf service: Endpoint<State, hasTargets, Address, capacity, Request, Reply>,
    takenBy takers: (any Finite.Type)?
  ) {
    self.init(of: Network<capacity, Envelope<Address, Request>>.self, at: service.offset, takenBy: takers)
    let address = MemoryLayout<Envelope<Address, Request>>.offset(of: \.caller)!
    let named: any Finite.Type = (Address.self as? any AnyRoute.Type)?.targets ?? Address.self
    add(named, at: address)
    if Request.self != Void.self { self = with(Request.self, at: 0) }
    lateOffset = MemoryLayout<Envelope<Address, Request>>.offset(of: \.marks)
  }

  @usableFromInline
  init<State, let hasTargets: Int, Address, let capacity: Int, Request, Reply>(
    repliesOf service: Endpoint<State, hasTargets, Address, capacity, Request, Reply>, to caller: any Finite.Type
  ) {
    let offset = service.offset + Service<Address, capacity, Request, Reply>.repliesOffset
    self.init(of: Network<capacity, Envelope<Address, Reply>>.self, at: offset, takenBy: nil)
    let address = MemoryLayout<Envelope<Address, Reply>>.offset(of: \.caller)!
    let targets = (Address.self as? any AnyRoute.Type)?.targets
    add(caller, at: address + (targets.map { TypeSize(of: $0).size } ?? 0))
    if let targets { add(targets, at: address) }
    if Reply.self != Void.self { self = with(Reply.self, at: 0) }
  }

  private mutating func add<Identity: Finite>(_ identity: Identity.Type, at offset: Int) {
    if identity != Single.self { self = with(identity, at: offset) }
  }

  @usableFromInline
  func with<T>(_ type: T.Type, at offset: Int) -> Receipts {
    var receipts = self
    let identity = ValueIdentity<T>()
    receipts.parameters.append(
      Parameter(type: type, offset: offset) { identity.write($0.assumingMemoryBound(to: T.self).pointee, to: $1) })
    return receipts
  }

  /// The offset of the receiver's address in a message, or -1 if the message is not addressed to one of these
  /// processes.
  @usableFromInline
  var offsetOfReceiver: Int {
    guard let takers, case .packet(_, let to, _)? = (try? Layout.of(message))?.kind,
      to.layout.identity == (try? Layout.of(takers))?.identity
    else { return -1 }
    return to.offset
  }

  private func receipt(_ ordinal: Int, in state: UnsafeRawPointer) -> (message: UnsafeRawPointer, isDuplication: Bool) {
    let number = ordinal / takerCount
    let duplicates = state.load(fromByteOffset: transport, as: Transport.self).duplicates
    return (state + messages + (duplicates ? number >> 1 : number) * size.stride, duplicates && number & 1 == 1)
  }

  fileprivate func describe(_ action: inout ActionTable) {
    let first = namedTakers == nil ? 0 : 1
    action.parameterTypes = [namedTakers].compactMap { $0 } + parameters.map(\.type)
    action.identity = .bytes(parameters: first + parameters.count, limit: max(8, size.size)) { state, k, index, bytes in
      guard index >= first else { return write(UInt64(k % takerCount), to: bytes) }
      return parameters[index - first].write(receipt(k, in: state).message + parameters[index - first].offset, bytes)
    }

    let layouts = parameters.map { try? Layout.of($0.type) }
    action.arguments = { state, k in
      let (message, isDuplication) = receipt(k, in: state)
      let isLate = lateOffset.map { message.load(fromByteOffset: $0, as: UInt8.self) & 1 != 0 } ?? false
      return [namedTakers?.value(k % takerCount)].compactMap { $0 }
        + zip(parameters, layouts).compactMap { $1?.value(at: message + $0.offset, as: $0.type) }
        + (isLate ? [.lateRequest] : []) + (isDuplication ? [.name("and it stays")] : [])
    }

    if action.fault == nil {
      action.fault = .duplication
      action.isFaulty = { receipt($1, in: $0).isDuplication }
    }
    action.takesMessage = { state, k in
      !receipt(k, in: state).isDuplication && !state.load(fromByteOffset: transport, as: Transport.self).isGrowing
    }
    action.receiptOffset = messages
    action.messageOffset = { receipt($1, in: $0).message - $0 }
  }
}

private protocol AnyRoute {
  static var targets: any Finite.Type { get }
}

extension Route: AnyRoute {
  fileprivate static var targets: any Finite.Type { Target.self }
}

extension ActionTable {
  @usableFromInline @inline(never)
  init(
    _ name: String, _ file: String, _ line: Int, _ fairness: Fairness, _ fault: FaultKind?, _ receipts: Receipts,
    instanceCount: @escaping (UnsafeRawPointer) -> Int, expand: @escaping Expand
  ) {
    self.init(
      name: name, location: SourceLocation(file: file, line: line), expand: expand, instanceCount: instanceCount,
      arguments: { _, _ in [] }, fairness: fairness, fault: fault)
    receipts.describe(&self)
  }
}

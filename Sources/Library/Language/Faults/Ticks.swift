import DistCheckKernel
import DistCheckSystem

/// Actions that advance the clocks of two kinds of participants. No clock gets more than `drift` ahead of the slowest
/// of all.
///
/// ```swift
/// var clientClocks = Client.Clocks<8>()
/// var serverClock = Single.Clocks<8>()
/// …
/// Ticks(\.clientClocks, \.serverClock, drift: 1)
/// ```
/// The actions are named after their fields, as in `Tick clientClocks`.
@inlinable @inline(__always)
public func Ticks<State, A, let a: Int, B, let b: Int, let end: Int>(
  _ first: WritableKeyPath<State, Clocks<A, a, end>>, _ second: WritableKeyPath<State, Clocks<B, b, end>>, drift: Int,
  fairness: Fairness = .none, file: String = #fileID, line: Int = #line
) -> Actions<State> {
  let all = ClockGroup([(Part(first).offset, a), (Part(second).offset, b)], drift: drift)
  return [all.tick(Part(first), fairness, file, line), all.tick(Part(second), fairness, file, line)]
}

/// Actions that advance the clocks of three kinds of participants. No clock gets more than `drift` ahead of the slowest
/// of all.
@inlinable @inline(__always)
public func Ticks<State, A, let a: Int, B, let b: Int, C, let c: Int, let end: Int>(
  _ first: WritableKeyPath<State, Clocks<A, a, end>>, _ second: WritableKeyPath<State, Clocks<B, b, end>>,
  _ third: WritableKeyPath<State, Clocks<C, c, end>>, drift: Int, fairness: Fairness = .none, file: String = #fileID,
  line: Int = #line
) -> Actions<State> {
  let all = ClockGroup([(Part(first).offset, a), (Part(second).offset, b), (Part(third).offset, c)], drift: drift)
  return [
    all.tick(Part(first), fairness, file, line), all.tick(Part(second), fairness, file, line),
    all.tick(Part(third), fairness, file, line),
  ]
}

/// Clocks in several fields of a state that share one drift limit.
@frozen @usableFromInline
struct ClockGroup {
  /// The offset of each clock in the state. This memory is never released.
  @usableFromInline let offsets: UnsafeBufferPointer<Int>
  @usableFromInline let drift: Int

  @usableFromInline
  init(_ fields: [(offset: Int, count: Int)], drift: Int) {
    offsets = UnsafeBufferPointer(lasting: fields.flatMap { field in (0..<field.count).map { field.offset + 2 * $0 } })
    self.drift = drift
  }

  @inlinable @inline(__always)
  func tick<State, Kind, let size: Int, let end: Int>(
    _ clocks: Part<State, Clocks<Kind, size, end>>, _ fairness: Fairness, _ file: String, _ line: Int
  ) -> Action<State> {
    let name = "Tick \(Self.field(at: clocks.offset, of: State.self))"
    let table = ActionTable(name, file, line, fairness, nil, .process(ID<Kind, size>.self)) {
      source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: size,
        isEnabled: { s, k in
          let time = clocks.of(s).pointee[ID(uncheckedOrdinal: k)].value
          for offset in offsets where time + 1 - Int(source.load(fromByteOffset: offset, as: UInt16.self)) > drift {
            return false
          }
          return time < end
        }, effect: { s, _, k in clocks.of(s).pointee[ID(uncheckedOrdinal: k)] += 1 })
    }
    return Action(table: table).tick()
  }

  @usableFromInline
  static func field(at offset: Int, of state: Any.Type) -> String {
    let fields = StoredProperty.all(of: state).filter { TypeSize(of: $0.type).size > 0 }
    guard let field = fields.last(where: { $0.offset <= offset }) else { return "" }
    return "\(field.type)".hasPrefix("Clocks<")
      ? field.name : "\(field.name).\(Self.field(at: offset - field.offset, of: field.type))"
  }
}

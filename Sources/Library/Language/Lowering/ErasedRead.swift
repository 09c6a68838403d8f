import DistCheckKernel

/// The meaning of a `Signal` which says that some code needs a value that the search has left out.
@usableFromInline
enum ErasedRead {
  case ghost(number: Int)
  /// A line reads these bytes of locals that were reset. `place` is encoded as in `Me.place`.
  case locals(UInt64, place: Int)
  /// Code outside the program reads the locals that contain these bytes.
  case watched(UInt64, lineTable: Int)
  /// A request that the search drops would have had an effect.
  case request(kind: Int)
  /// Some code inspects the requests of a service, although some of them are dropped.
  case service(mark: Int)
  /// Some code inspects the messages of a service whose calls are reduced; see `CallReduction`.
  case messages(mark: Int)
  /// An unnamed condition reads a local that it was not known to read; see `RaceDetector`.
  case condition(number: Int, offset: Int)

  @inlinable @inline(__always)
  static func byCondition(_ number: Int, _ offset: Int) -> Never { raiseSignal(.conditionRead, number, offset) }

  static func ofRequest(_ kind: Int) -> Never { raiseSignal(.requestEffect, kind) }

  @inlinable @inline(__always)
  static func ofService(_ mark: UInt8) -> Never { raiseSignal(.serviceRead, Int(mark)) }

  @inlinable @inline(__always)
  static func ofMessages(_ mark: UInt8) -> Never { raiseSignal(.messagesRead, Int(mark)) }

  @inlinable @inline(__always)
  static func ofGhost(_ number: UInt8) -> Never { raiseSignal(.ghostRead, Int(number)) }

  @inlinable @inline(__always)
  static func byProgram(at place: Int, _ bytes: UInt64) -> Never {
    raiseSignal(.localRead, place, Int(truncatingIfNeeded: bytes))
  }

  @inlinable @inline(__always)
  static func fromOutside(_ table: UnsafePointer<LineTable>, _ bytes: UInt64) -> Never {
    raiseSignal(.outsideRead, Int(bitPattern: table), Int(truncatingIfNeeded: bytes))
  }

  init?(_ fault: EvaluationError) {
    guard let signal = fault.signal else { return nil }
    let bytes = UInt64(truncatingIfNeeded: signal.second)
    switch signal.kind {
    case .ghostRead: self = .ghost(number: signal.first)
    case .localRead: self = .locals(bytes, place: signal.first)
    case .outsideRead: self = .watched(bytes, lineTable: signal.first)
    case .conditionRead: self = .condition(number: signal.first, offset: signal.second)
    case .requestEffect: self = .request(kind: signal.first)
    case .serviceRead: self = .service(mark: signal.first)
    case .messagesRead: self = .messages(mark: signal.first)
    case .networkRead, .tooManyAnswers, .objection, .slowProbe, .fullPool, .fullArena, .undecidedIndex: return nil
    }
  }
}

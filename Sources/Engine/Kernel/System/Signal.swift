internal import CDistCheckEngine

/// A message from distcheck to itself, which ends an evaluation although the specification has made no mistake.
///
/// A signal leaves the specification's code in the same way as an evaluation error, and arrives in
/// `EvaluationError.signal`. The part of the search that asked for it must act on it, usually by restarting. A signal
/// that is left over is reported as a failure of distcheck, and never as an error in the specification.
@usableFromInline
package struct Signal: Equatable, Sendable {
  @frozen @usableFromInline
  package enum Kind: UInt8, Sendable {
    /// Some code inspects a sealed network; see `Layout.NetworkSite.seal`. `ce_query_network` uses the raw value.
    case networkRead = 0
    /// The flat collections of one evaluation need too much memory. `flat.c` uses the raw value.
    case fullArena = 1
    /// Flat collections cannot tell whether Swift would accept an index.
    case undecidedIndex
    /// An evaluation has more combinations of answers from sealed networks than the search tries.
    case tooManyAnswers

    // Some code needs a value that the search has left out. `ErasedRead` says what `first` and `second` mean.
    case ghostRead, localRead, outsideRead, conditionRead, requestEffect, serviceRead, messagesRead

    /// An assumption of the call reduction is false. The reduction has recorded which one.
    case objection
    /// The test of whether a late request has an effect takes too long.
    case slowProbe
    case fullPool
  }

  package let kind: Kind
  package let first: Int
  package let second: Int

  package init(_ kind: Kind, _ first: Int = 0, _ second: Int = 0) {
    self.kind = kind
    self.first = first
    self.second = second
  }

  /// The text for the user, if nothing has handled the signal.
  var message: String {
    kind == .fullPool || kind == .fullArena
      ? "distcheck cannot store another value, because memory is exhausted or two values have the same hash"
      : "nothing handled the internal signal \(kind); this is a bug in distcheck"
  }
}

/// Ends the evaluation of a guard, effect or property with a signal.
///
/// The code that reads compiled specifications knows this function by its name, as it does `specificationFailure`.
@usableFromInline @inline(never)
package func raiseSignal(_ kind: Signal.Kind, _ first: Int = 0, _ second: Int = 0) -> Never {
  ce_signal(kind.rawValue, Int64(first), Int64(second))
}

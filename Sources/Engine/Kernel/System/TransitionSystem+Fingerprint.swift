import DistCheckRuntime

// Stored replay tokens and checkpoints contain these hashes. If one changes, the last release needs a `ReleaseAdapter`.
extension TransitionSystem {
  /// A hash of the constants, actions, fairness, layout and initial states. It distinguishes systems in which the same
  /// choices would mean different things.
  package var fingerprint: UInt32 { fingerprint(extending: basicFingerprint, by: unlistedConstants) }

  /// The part of the fingerprint that covers neither the unlisted constants nor addresses.
  package var basicFingerprint: UInt32 {
    // Leave out the hidden fault counters, so that a token stays valid under a different fault budget.
    let layout = ownLayout ?? layout
    return fingerprint(
      layout, ownLayout.map { Packing($0) } ?? packing, initialStates.lazy.map { Array($0.prefix(layout.words)) })
  }

  /// Identifies the system that a checkpoint belongs to: its constants, actions, layout, initial states, kind of
  /// representatives and properties.
  package var checkpointIdentity: [UInt64] {
    var hash: UInt64 = 0x9E37_79B9_7F4A_7C15
    let names = properties.map(\.name) + [faultLimits?.budget.description ?? ""]
    for name in names { for byte in name.utf8 { hash = mix(hash, UInt64(byte)) } }
    let orbits: UInt64 =
      if !isSymmetric {
        0
      } else if reductions.isRefinedOnly {
        1
      } else {
        2
      }
    let counts = [packing.bits, actions.count, properties.count].map { UInt64($0) }
    return [UInt64(basicFingerprint)] + counts + [orbits, hash] + (compatibility.addressedNetworks.isEmpty ? [] : [1])
  }

  /// Whether a token was made for this system, or for an earlier version of it that lacked some of the trailing
  /// constants or size parameters.
  package func accepts(_ token: ReplayToken) -> Bool {
    hasCurrentFingerprint(of: token) || Releases.recognize(token, of: self)
  }

  /// The token that this system has for the same execution. It differs only if an earlier release numbered the steps
  /// in another way.
  ///
  /// - Throws: `ReplayFailure` if the token does not fit the system.
  package func upgraded(_ token: ReplayToken) throws(ReplayFailure) -> ReplayToken {
    if hasCurrentFingerprint(of: token) { return token }
    return try Releases.upgraded(token, in: self)
  }

  /// Whether the test is true of this system, or of a copy without some of the trailing constants or size parameters.
  func hasVersion(where isWanted: (TransitionSystem) -> Bool) -> Bool {
    let sizes = min(compatibility.storedSizeNames.count, constants.count)
    for kept in (0...sizes).reversed() {
      var earlier = self
      earlier.constants.removeSubrange(kept..<sizes)
      earlier.compatibility.storedSizeNames.removeSubrange(kept..<sizes)
      repeat {
        if isWanted(earlier) { return true }
      } while earlier.constants.popLast() != nil
    }
    return false
  }

  private func hasCurrentFingerprint(of token: ReplayToken) -> Bool {
    hasVersion { version in
      let basic = version.basicFingerprint
      return (0...unlistedConstants.count).contains {
        token.fingerprint == fingerprint(extending: basic, by: unlistedConstants.prefix($0))
      }
    }
  }

  private func fingerprint(extending basic: UInt32, by unlisted: some Sequence<UInt64?>) -> UInt32 {
    let additions = (compatibility.addressedNetworks.isEmpty ? [] : [mix(0, "addresses")]) + unlisted.compactMap { $0 }
    let hash = additions.reduce(UInt64(basic), mix)
    return UInt32(truncatingIfNeeded: hash ^ hash >> 32)
  }

  func fingerprint(_ layout: Layout, _ packing: Packing, _ initialStates: some Sequence<[UInt64]>) -> UInt32 {
    var hash: UInt64 = 0x9E37_79B9_7F4A_7C15
    func add(_ text: String) { hash = mix(hash, text) }
    let sizeNames = compatibility.storedSizeNames
    for (index, constant) in constants.enumerated() {
      add(index < sizeNames.count ? sizeNames[index] : constant.name)
      add(constant.value.description)
    }
    for action in actions {
      add(action.name)
      if action.fairness != .none { add("\(action.fairness)\(action.writtenConditions == nil ? "" : " of a part")") }
    }
    for word in Packing.significantBits(layout) { hash = mix(hash, word) }
    for state in initialStates {
      for word in packing.pack(state) { hash = mix(hash, word) }
    }
    return UInt32(truncatingIfNeeded: hash ^ hash >> 32)
  }
}

/// The features that the options and the model ask for. They are the only input of a `SearchPlan`.
package struct RequestedFeatures: Equatable, Sendable {
  package private(set) var wanted: Set<SearchFeature> = []
  /// The wanted features that the user or the model has asked for explicitly. Only these can lead to a refusal.
  package private(set) var demanded: Set<SearchFeature> = []
  package var circumstances: Set<SearchCircumstance> = []

  package init(demanding features: [SearchFeature] = []) {
    for feature in features { demand(feature) }
  }

  /// The requested features that are known before a model is compiled.
  package init(_ options: SearchOptions) {
    demand(.anyMessages, if: options.anyMessages)
    demand(.depthFirst, if: options.strategy != .breadthFirst)
    demand(.lossyStorage, if: options.lossy != nil)
    demand(.spilling, if: options.spillFolder != nil)
    demand(.checkpoints, if: options.checkpoint != nil)
    demand(.selfCheck, if: options.checksItself)
    demand(.minimization, if: options.minimizes)

    prefer(.threads, if: options.threads == nil)
    demand(.threads, if: options.threads ?? 1 > 1)

    prefer(.compactStorage)
    demand(.compactStorage, if: options.storage == .compact)
    demand(.fullStorage, if: options.storage == .full)

    prefer(.tables, if: options.tables.use == .auto)
    demand(.tables, if: options.tables.use == .always)
    demand(.networkSets, if: options.networkSets.use == .always)

    if options.sumsSteps { circumstances.insert(.versionComparison) }
    if options.lacksLLVMTools { circumstances.insert(.missingLLVMTools) }
  }

  package init(_ options: SearchOptions, _ system: TransitionSystem) {
    self.init(options)

    demand(.faultBudget, if: system.faultLimits != nil)
    demand(.chance, if: system.hasChance)
    demand(.laterStart, if: system.start != nil)
    demand(.symmetry, if: system.isSymmetric)
    demand(.erasure, if: system.reductions.erasure != nil)
    demand(.pooledValues, if: system.hasPooledValues)
    demand(.view, if: system.reductions.abstractView != nil)

    demand(.partialOrder, if: system.reductions.relation != nil)
    demand(.deadFields, if: !system.reductions.deadFields.isEmpty)

    demand(.temporalProperties, if: options.checksLiveness && system.properties.contains(where: \.isTemporal))
    prefer(.quantities, if: options.checksLiveness && !system.quantities.isEmpty)
    prefer(.lateRequests, if: options.dropsLateRequests && system.reductions.lateRequests != nil)
    prefer(.stepCache, if: options.tables.use != .never && system.suitsStepCache)
    let hasMessages = !system.layout.networks.isEmpty || !system.reductions.observedSets.isEmpty
    prefer(.networkSets, if: options.networkSets.use == .auto && hasMessages)
    if wanted.contains(.networkSets) && !system.suitsNetworkSets { circumstances.insert(.unsealableNetworks) }

    let hasCalls = system.reductions.callReduction?.isActive ?? (system.reductions.makeCallReduction != nil)
    prefer(.mergedCalls, if: options.mergesCalls && hasCalls)
    prefer(.covering, if: options.coversStates && hasCalls)
    if system.properties.contains(where: { $0.kind == .possible }) { circumstances.insert(.possibility) }

    // Compression gains nothing for a state that just fits one word, but the transition cache needs the compact store.
    let fillsOneWord = system.packing.width == 1 && system.packing.bits > SearchOptions.Storage.compactKeyBits
    prefer(.fullStorage, if: options.storage == .automatic && fillsOneWord && options.tables.use != .always)
  }

  package mutating func prefer(_ feature: SearchFeature, if condition: Bool = true) {
    if condition { wanted.insert(feature) }
  }

  package mutating func demand(_ feature: SearchFeature, if condition: Bool = true) {
    guard condition else { return }
    wanted.insert(feature)
    demanded.insert(feature)
  }
}

import DistCheckAnySize
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

// Runs the compiled specification at fixed sizes, to find violations and to test the formulas against the code.
extension AnySizeProof {
  func model(at sizes: Sizes, _ kind: Build.Kind) async -> CompiledModel? {
    await inTime(configuration(at: sizes, kind))
  }

  func configuration(at sizes: Sizes, _ kind: Build.Kind) -> @Sendable () async throws -> CompiledModel {
    // Raise the capacities at larger sizes, because more nodes send more messages.
    let growth = system.symbolicSizes.contains { sizes[$0]! > system.start[$0]! } && system.hasCapacities ? 4 : 1
    let values = sizeNames.map {
      (name: $0, value: "\(system.symbolicSizes.contains($0) ? sizes[$0]! : min(65_535, system.start[$0]! * growth))")
    }
    return { [chosen] in
      try await chosen.runner.with(kind).configure(
        chosen.model, chosen.values.filter { sizes[$0.name] == nil } + values, kind, .quiet)
    }
  }

  /// Runs a compilation. Returns nil if it fails, or does not finish by the deadline.
  func inTime<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async -> Value? {
    await cancelling(once: { [deadline] in .now > deadline }, { try? await work() })
  }

  func ask(_ model: CompiledModel, _ given: Request.Proving) async throws -> (
    lines: [JSON], report: ProofReport?
  ) {
    var request = given
    let limit = min(max(.seconds(1), deadline - .now), (deadline - start) / 2)
    request.property = command.property
    request.timeoutMilliseconds = Int(limit / .milliseconds(1))

    let settings = model.values.map { ", \($0.name)=\($0.value)" }.joined()
    var lines: [JSON] = []
    let events = try await model.ask(.prove(model.subject, request), deadline: .init(limit: limit)) { event in
      if case .line(let line) = event, let json = JSON(parsing: line) { lines.append(json) }
      return if case .searched(let progress) = event, let activity = progress.activity {
        "  \(model.model.name)\(settings): \(activity)"
      } else {
        ""
      }
    }

    guard case .proved(var report)? = events.last else { return (lines, nil) }
    report.model += settings
    report.addReplayCommands(of: model, command.choice.compilation.companions)
    return (lines, report)
  }

  func sample(_ model: CompiledModel, searchSeconds: Int = 2) async throws -> (Sample, violated: ProofReport?) {
    var request = Request.Proving(code: "")
    request.onlySamples = true
    request.hasUnboundedNetworks = UnboundedNetworks.occur(in: model.runner.file)
    request.searchSeconds = searchSeconds
    let (lines, report) = try await ask(model, request)
    guard let json = lines.first else { throw CommandError.noReport }

    var sample = Sample(json, sizeNames: sizeNames, holds: lines.last?.boolean)
    sample.evaluationError = lines.last?["error"].string.map { ($0, lines.last?["token"].string) }
    if reachedError == nil, let error = sample.evaluationError {
      reachedError = ProofReport.ReachedError(message: error.message, token: error.token)
      reachedError?.addReplayCommand(of: model, command.choice.compilation.companions)
    }
    return (sample, report)
  }

  /// Samples the specification at one size. Failures are ignored, because a specification need not run at every size:
  /// its types have limits, and its constants can fail.
  func sample(at sizes: Sizes, _ kind: Build.Kind = .unoptimized, searchSeconds: Int = 2) async throws {
    guard !isStopped(), sampled[kind, default: []].insert(symbolicPart(of: sizes)).inserted else { return }
    show("trying \(label(sizes))")
    guard let model = await model(at: sizes, kind),
      let (sample, violated) = try? await sample(model, searchSeconds: searchSeconds)
    else { return }
    try take(sample, violated)
  }

  func searchLonger(at sizes: Sizes) async throws {
    guard violation == nil, !exhausted.contains(symbolicPart(of: sizes)) else { return }
    try await sample(at: sizes, .optimized, searchSeconds: max(2, Int((deadline - .now) / .seconds(8))))
  }

  func take(_ sample: Sample, _ violated: ProofReport?) throws {
    sampled[.unoptimized, default: []].insert(symbolicPart(of: sample.sizes))
    if let violated { violation = (sample.sizes, violated) }
    if sample.isSearched { searched.insert(symbolicPart(of: sample.sizes)) }
    if sample.holds { exhausted.append(symbolicPart(of: sample.sizes)) }
    guard violation == nil, !compared.contains(symbolicPart(of: sample.sizes)),
      let validation = try Validation(system, sample, isStopped: isStopped)
    else { return }
    validations.append(validation)
    compared.insert(symbolicPart(of: sample.sizes))
  }

  func smallestViolation() async throws -> ProofReport {
    // If the search needed another model's state constraint, short searches would only overflow at other sizes too.
    let isSearchable = chosen.model.isOnlyProved != true || searched.contains(symbolicPart(of: violation!.sizes))

    var known: Sizes
    repeat {
      known = violation!.sizes
      for name in system.symbolicSizes where isSearchable { try await lower(name) }
    } while violation!.sizes != known

    let lower = system.symbolicSizes.flatMap { system.lowering($0, in: known) }
    let skipped = lower.filter { !searched.contains(symbolicPart(of: $0)) }.map(label)
    summary.obstacles = [
      "it is violated at \(label(known))"
        + (lower.isEmpty || !skipped.isEmpty ? "" : "; short searches found no violation at smaller sizes")
    ]
    if !skipped.isEmpty {
      let more = skipped.count > 4 ? ["\(skipped.count - 4) more"] : []
      summary.obstacles.append("not searched: \((skipped.prefix(4) + more).joined(separator: "; "))")
    }

    violation!.report.properties.removeAll(where: \.isStrengthening)
    return violation!.report
  }

  /// Looks for a violation at a smaller value of one size. Each value costs a compilation, so the first ten are tried
  /// in order, and the rest by bisection.
  private func lower(_ name: String) async throws {
    let all = system.lowering(name, in: violation!.sizes)
    var open = all.indices
    while !open.isEmpty {
      let next = open.lowerBound < 10 ? open.lowerBound : (open.lowerBound + open.upperBound) / 2
      try await sample(at: all[next])
      open = violation!.sizes[name] == all[next][name] ? open.lowerBound..<next : next + 1..<open.upperBound
    }
  }
}

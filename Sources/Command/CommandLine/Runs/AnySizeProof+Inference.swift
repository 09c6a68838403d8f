import DistCheckAnySize
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

// Infers lemmas at a fixed size, and rejects the lemmas that are false at another size.
extension AnySizeProof {
  func infer(at sizes: Sizes) async throws {
    guard violation == nil, !isStopped() else { return }
    show("compiling \(label(sizes))")
    guard let model = await model(at: sizes, .optimized), let code = await inTime({ try await model.code() }) else {
      return
    }

    var request = Request.Proving(code: code)
    request.infers = !command.skipsInference
    request.knownLemmas = lemmas.map(\.name)
    request.rejectedLemmas = rejected
    request.hasRing = system.hasRing
    if system.hasCapacities, request.infers {
      var quick = request
      quick.onlySuggests = true
      if let report = try? await ask(model, quick).report, await add(report.found) { return }
    }

    guard !isStopped(), let report = try? await ask(model, request).report else { return }
    if report.properties.contains(where: { $0.isViolated == true && !$0.isStrengthening }) {
      return violation = (sizes, report)
    }
    if fixedReport == nil || fixedReport?.provesProperties == false && report.provesProperties { fixedReport = report }
    await add(report.found)
  }

  /// - Returns: Whether some of the lemmas are new.
  @discardableResult
  private func add(_ texts: [String]) async -> Bool {
    let new = texts.filter { !lemmas.map(\.name).contains($0) }
    let file = chosen.runner.file
    guard !new.isEmpty else { return false }
    lemmas +=
      (try? await system.claims(
        of: new, sil: chosen.runner.builds.sil(of: file.with(source: file.source + system.source(of: new))))) ?? []
    rejected += new.filter { !lemmas.map(\.name).contains($0) }
    return true
  }

  func reject(_ texts: [String]) {
    rejected += texts
    lemmas.removeAll { texts.contains($0.name) }
  }

  /// - Returns: Whether any lemma was rejected, because it is false in a reached state of some size or may be false
  ///   initially.
  func rejectFalseLemmas(_ induction: GenericInduction) throws -> Bool {
    let refuted = try lemmas.filter { lemma in
      try validations.contains { try $0.refutes(lemma) } || !induction.holdsInitially(lemma) && !isStopped()
    }
    reject(refuted.map(\.name))
    return !refuted.isEmpty
  }
}

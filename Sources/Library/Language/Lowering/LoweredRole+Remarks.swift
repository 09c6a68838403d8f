import DistCheckKernel

extension LoweredRole {
  private func initialLocals(of process: Int, in state: [UInt64]) -> [UInt8] {
    let entry = declaration.offset + process * declaration.entryStride
    return state.withUnsafeBytes { Array($0[entry..<entry + declaration.localBytes]) }
  }

  /// Implements `KeepsInitialLocals()`, by saving each process's initial locals as the values that a crash restores.
  func keepInitialLocals(of states: [[UInt64]]) throws(SpecificationError) {
    guard let location = location(of: .keepsInitialLocals) else { return }
    for process in 0..<declaration.count {
      (table.pointee.restarted + process * declaration.localBytes)
        .update(from: initialLocals(of: process, in: states[0]), count: declaration.localBytes)
    }

    if let local = lostLocals(of: states).first {
      throw .program(
        of: name, location,
        "KeepsInitialLocals() cannot restore \(local), because it differs between initial states; list it in durable:")
    }

    // A crash cannot restore a non-zero counter. The saved value is a rank, and ranks change with each renumbering.
    for field in declaration.fields where table.pointee.isDurable[field.offset] == 0 {
      for site in field.layout.sites(where: \.isCounter) {
        for process in 0..<declaration.count {
          let local = table.pointee.restarted + process * declaration.localBytes + field.offset
          guard local[site.offset] != 0, site.tests?.allSatisfy({ $0.passes(local) }) ?? true else { continue }
          throw .program(
            of: name, location,
            "KeepsInitialLocals() cannot restore \(field.name), because it holds a Counter; list it in durable:")
        }
      }
    }
  }

  /// The locals whose value after a crash differs from their initial value.
  private func lostLocals(of states: [[UInt64]]) -> [String] {
    declaration.fields.filter { field in
      table.pointee.isDurable[field.offset] == 0
        && (0..<declaration.count).contains { process in
          let after = field.layout.value(at: table.pointee.restarted + process * declaration.localBytes + field.offset)
          let offset = declaration.offset + process * declaration.entryStride + field.offset
          return states.contains { $0.withUnsafeBytes { field.layout.value(at: $0.baseAddress! + offset) } != after }
        }
    }.map(\.name)
  }

  func remarks(initialStates: [[UInt64]]) -> [(location: SourceLocation, text: String)] {
    var remarks: [(location: SourceLocation, text: String)] = []
    func remark(_ text: String, at location: SourceLocation? = nil) {
      remarks.append((location ?? declaration.location, text))
    }

    if declaration.crashes == .never {
      let unused =
        (declaration.durable.isEmpty ? [] : ["durable:"])
        + (threads.allSatisfy(\.graph.cleanups.isEmpty) ? [] : ["OnCrash"])
        + threads.flatMap(\.graph.options.keys).map(\.rawValue).sorted()
      for word in unused { remark("\(word) has no effect, because \(name) never crashes; add crashes: to its Role") }
    } else if threads.contains(where: \.graph.hasConditionalCleanup) {
      remark("OnCrash is inside a branch, but it runs whenever \(name) crashes, even if that branch was not taken")
    }

    for local in declaration.crashes == .restarting ? lostLocals(of: initialStates) : [] {
      remark(
        "a crash resets \(name).\(local) to its default, not to its initial value; "
          + "add KeepsInitialLocals() to restore the initial value")
    }

    for local in declaration.fields.map(\.name) where ["id", "locals"].contains(local) {
      remark("me.\(local) is built in, and hides the local \(local) of \(name); rename the local")
    }

    for line in races?.sampledConditions ?? [] {
      remark(
        "a race with the condition on line \(line) may go unnoticed, because the condition uses a computed property; "
          + "give the condition a name")
    }

    let fairness = declaration.fairness
    if fairness.strength != nil && fairness != fairness.whole {
      remark(".each and .together have no effect on the Role of \(name), whose fairness always applies to each thread")
    }

    for thread in threads where thread.end != nil {
      let first = thread.graph.steps[0]
      let shared = declaration.fields.filter { $0.layout.feature != .perRequest }.map(\.name).joined(separator: ", ")
      if thread.number == 1 && !shared.isEmpty {
        remark(
          "concurrent requests to \(first.name) share the locals that are not @PerRequest: \(shared)",
          at: first.step.location)
      }
      if thread.number == 0 && thread.graph.steps.allSatisfy({ $0.step.repliedMethod == nil }) {
        remark("the handler \(first.name) has no Reply, so its callers never get one", at: first.step.location)
      }
    }

    for placed in threads.filter({ $0.number == 0 }).flatMap(\.graph.steps) {
      for text in (placed.step.call?.policy.argumentRemarks ?? []) + [placed.step.remark].compactMap(\.self) {
        remark("\(placed.name): \(text)", at: placed.step.location)
      }
    }
    return remarks
  }
}

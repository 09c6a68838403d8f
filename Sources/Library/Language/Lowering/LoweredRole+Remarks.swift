import DistCheckKernel

extension LoweredRole {
  private func initialLocals(of process: Int, in state: [UInt64]) -> [UInt8] {
    let entry = declaration.offset + process * declaration.entryStride
    return state.withUnsafeBytes { Array($0[entry..<entry + declaration.localBytes]) }
  }

  /// Carries out `KeepsInitialLocals()`.
  func keepInitialLocals(of states: [[UInt64]]) throws(SpecificationError) {
    guard let location = location(of: .keepsInitialLocals) else { return }
    for process in 0..<declaration.count {
      (table.pointee.restarted + process * declaration.localBytes)
        .update(from: initialLocals(of: process, in: states[0]), count: declaration.localBytes)
    }

    if let local = lostLocals(of: states).first {
      throw .program(of: name, location, "\(local) differs among the initial states, so only durable: can keep it")
    }

    // A stored rank would mean another counter after the next renumbering.
    for field in declaration.fields where table.pointee.isDurable[field.offset] == 0 {
      for site in field.layout.sites(where: \.isCounter) {
        for process in 0..<declaration.count {
          let local = table.pointee.restarted + process * declaration.localBytes + field.offset
          guard local[site.offset] != 0, site.tests?.allSatisfy({ $0.passes(local) }) ?? true else { continue }
          throw .program(of: name, location, "\(field.name) holds a Counter, so only durable: can keep it")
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

  /// Remarks about the parts of the role that have no effect, or a surprising one.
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
      for word in unused { remark("\(word) has no effect, since \(name) never crashes; see crashes:") }
    } else if threads.contains(where: \.graph.hasConditionalCleanup) {
      remark("an OnCrash stands in a branch, but runs in every crash of \(name)")
    }

    for local in declaration.crashes == .restarting ? lostLocals(of: initialStates) : [] {
      remark("after a crash \(name).\(local) has its default, not its initial value; KeepsInitialLocals() keeps that")
    }

    for local in declaration.fields.map(\.name) where ["id", "locals"].contains(local) {
      remark("me.\(local) is built in, and hides the local \(local) of \(name); rename the local")
    }

    for line in races?.sampledConditions ?? [] {
      remark(
        "a race with the condition in line \(line) may go unnoticed, as it uses a computed property; give it a name")
    }

    let fairness = declaration.fairness
    if fairness.strength != nil && fairness != fairness.whole {
      remark("the fairness of \(name) is for each thread of each process; .each and .together have no effect on a Role")
    }

    for thread in threads where thread.end != nil {
      let first = thread.graph.steps[0]
      let shared = declaration.fields.filter { $0.layout.feature != .perRequest }.map(\.name).joined(separator: ", ")
      if thread.number == 1 && !shared.isEmpty {
        remark(
          "the requests in \(first.name) share the locals that are not @PerRequest: \(shared)", at: first.step.location)
      }
      if thread.number == 0 && thread.graph.steps.allSatisfy({ $0.step.repliedMethod == nil }) {
        remark("\(first.name) has no Reply, so its callers get none", at: first.step.location)
      }
    }

    for placed in threads.filter({ $0.number == 0 }).flatMap(\.graph.steps) {
      for text in (placed.step.call?.policy.idleArguments ?? []) + [placed.step.remark].compactMap(\.self) {
        remark("\(placed.name): \(text)", at: placed.step.location)
      }
    }
    return remarks
  }
}

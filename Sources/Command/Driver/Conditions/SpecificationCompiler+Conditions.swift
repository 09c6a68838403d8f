extension SpecificationCompiler {
  /// Makes a build with `MarkedConditions`, if the file asks for that.
  ///
  /// - Returns: False if the file has to be compiled as it is. The user never sees diagnostics about the changed text.
  func compileWithMarkedConditions(_ build: Build, main: String, in work: WorkFolder, _ diagnostics: inout String)
    async throws -> Bool
  {
    guard file.marksConditions, build.kind == .optimized || build.kind == .unoptimized,
      case let texts = MarkedConditions.texts(for: withoutKeyPaths(for: build) ?? file.sources.map(\.source))
    else { return false }

    // The analyses must see the user's own code.
    var compiler = self
    compiler.receiveIR = { _ in }
    compiler.writesSIL = false
    async let facts = build.kind == .unoptimized ? try? codeFacts() : nil
    var remarks = ""
    do { try await compiler.compile(build, main: main, texts: texts, in: work, &remarks) } catch is Rejection {
      return false
    }
    _ = await facts
    if !remarks.isEmpty { try await compile(Build(.reference), main: main, in: cache.workFolder(), &diagnostics) }
    return true
  }
}

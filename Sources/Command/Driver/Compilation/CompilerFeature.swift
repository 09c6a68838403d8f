import Foundation

/// A part of distcheck that relies on details of the toolchain, and that has no slower substitute.
///
/// `CompilerTrial` tests a feature before it is first used with an untested compiler.
package struct CompilerFeature: Sendable {
  package let name: String
  /// What happens without the feature.
  package let loss: String
  /// Tries the feature on a small example with a known result.
  package let works: @Sendable () async throws -> Bool

  package init(_ name: String, loss: String, works: @escaping @Sendable () async throws -> Bool) {
    self.name = name
    self.loss = loss
    self.works = works
  }

  package static func example(state: String, action: String) throws -> Builds {
    let source = """
      import DistCheck
      struct Trial: Specification {
        struct State: Variables { \(state) }
        var actions: Actions<State> { Action("Step") \(action) }
      }
      """
    return try Builds(of: SpecificationFile(path: PrivateFolder.write(source, to: "trial.swift").path))
  }

  /// The compiler warns of a guard without an effect in the way that `ForgottenEffects` expects.
  package static let warnings: CompilerFeature = CompilerFeature(
    "warnings", loss: "an action with a guard and no effect would go unnoticed"
  ) {
    let guards = ["s.count == 1", "s.isOn", "s.seen.contains(true)", "true"]
    let builds = try example(
      state: "var count = 0, isOn = false, seen = Queue<1, Bool>()",
      action: guards.map { "{ s in \($0) }" }.joined(separator: "\nAction(\"Step\") "))
    let output = try await builds.examine(builds.file, ["-typecheck"]).errors
    let checked = ForgottenEffects.promote(in: output, sources: [builds.file.url.path: builds.file.source])
    func errors(in text: String) -> Set<Substring> { Set(text.matches(of: /(?m)^\S.*?:\d+:\d+: error:/).map(\.output)) }
    return errors(in: checked).subtracting(errors(in: output)).count == guards.count
  }

  /// The optimiser's faulty passes are really turned off. The compiler ignores the name of a pass that it does not know.
  package static let disabledPasses: CompilerFeature = CompilerFeature(
    "disabled passes", loss: "optimised code could be wrong, and a specification cannot import the modules of a package"
  ) {
    let toolchain = try Toolchain.shared.get()
    return try await canDisable(Build.faultyPasses, in: toolchain.compiler, flags: toolchain.library.systemFlags)
  }

  package static func canDisable(_ passes: [String], in compiler: URL, flags: [String] = []) async throws -> Bool {
    let file = try PrivateFolder.write("public func nothing() {}", to: "passes.swift")
    let arguments =
      ["-frontend", "-emit-sil", "-O", "-parse-stdlib", "-parse-as-library", file.path]
      + flags + ["-Xllvm", "-sil-print-pass-name"] + Build.flags(disabling: passes)
    let result = try await ChildProcess(compiler.path, arguments, role: .disposable).run()
    let disabled = (result.output + result.errors).split(separator: "\n").filter { $0.contains("(Disabled)") }
    return result.isSuccess && passes.allSatisfy { pass in disabled.contains { $0.contains("(\(pass))") } }
  }

  /// SwiftPM has its native build system, and writes a plan that `BuildPlan` understands.
  package static let buildPlan: CompilerFeature = CompilerFeature(
    "build plan", loss: "a specification cannot import the modules of a package"
  ) {
    let manifest = """
      // swift-tools-version: 6.0
      import PackageDescription
      let package = Package(name: "Trial", targets: [
        .target(name: "Upper", dependencies: ["Lower"], path: "upper"), .target(name: "Lower", path: "lower"),
      ])
      """
    let root = try PrivateFolder.write(manifest, to: "Package.swift").deletingLastPathComponent()
    for folder in ["upper", "lower"].map({ root.appending(path: $0) }) {
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
      try Data().write(to: folder.appending(path: "code.swift"))
    }

    let package = SwiftPackage(root: root.path, imports: ["Upper"], subject: "the built-in test package")
    var plan: BuildPlan?
    await onOwnThread { plan = try? package.plan() }
    guard let plan, let module = plan.modules["Upper"] else { return false }
    return module.swiftModule != nil && !module.objects.isEmpty && !plan.importFlags(of: "Upper").isEmpty
      && plan.linkedModules(for: ["Upper"]) == ["Lower", "Upper"] && plan.sources(of: "Upper").count == 1
  }
}

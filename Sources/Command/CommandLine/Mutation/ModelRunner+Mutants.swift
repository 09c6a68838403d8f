import DistCheckDriver
import Foundation

extension ModelRunner {
  /// Builds one program that contains every mutant that compiles. Returns the program, and those mutants with their
  /// numbers.
  func program(
    with mutants: [Mutant], in tree: SyntaxTree
  ) async throws -> (program: URL, mutants: [(number: Int, mutant: Mutant)]) {
    var mutants = mutants.enumerated().map { (number: $0 + 1, mutant: $1) }
    let named = NamedParameters(tree)
    while true {
      let source = MutatedSource(named, mutants)
      let mutated = try file.with(source: String(decoding: source.text, as: UTF8.self))
      let builds = try Builds(of: mutated)
      let build = Build(kind == .optimized ? .mutated : kind)
      let wrong = builds.isCached(build) ? [] : try await refused(source, mutated)
      // Compile quietly, because warnings would refer to code that the user has not written.
      if wrong.isEmpty { return (try await builds.program(build, .quiet), mutants) }
      mutants.removeAll { wrong.contains($0.number) }
    }
  }

  /// The numbers of the mutants that do not compile, for example because their type differs from the code that they
  /// replace.
  private func refused(_ source: MutatedSource, _ file: SpecificationFile) async throws -> Set<Int> {
    let output = try await builds.examine(file, ["-emit-sil", "-Onone", "-suppress-warnings", "-o", "/dev/null"]).errors
    let errors = output.matches(of: /(?m)^(\/.+?):(\d+):(\d+): error:/).filter { $0.output.1 == file.url.path }
    return Set(errors.flatMap { source.mutants(line: Int($0.output.2)!, column: Int($0.output.3)!) })
  }
}

import DistCheckDriver
import Foundation

extension ModelRunner {
  func program(
    with mutants: [Mutant], in trees: [SyntaxTree]
  ) async throws -> (program: URL, mutants: [(number: Int, mutant: Mutant)]) {
    var mutants = mutants.enumerated().map { (number: $0 + 1, mutant: $1) }
    let named = trees.map(NamedParameters.init)
    while true {
      let sources = trees.indices.map { part in MutatedSource(named[part], mutants.filter { $0.mutant.part == part }) }
      let mutated = try zip(sources, trees).reduce(file) {
        try $0.with(source: String(decoding: $1.0.text, as: UTF8.self), for: $1.1.file)
      }
      let builds = try Builds(of: mutated)
      let build = Build(kind == .optimized ? .mutated : kind)
      let wrong = builds.isCached(build) ? [] : try await refused(sources, mutated)
      // Compile quietly, because warnings would refer to code that the user has not written.
      if wrong.isEmpty { return (try await builds.program(build, .quiet), mutants) }
      mutants.removeAll { wrong.contains($0.number) }
    }
  }

  /// The numbers of the mutants that do not compile, for example because their type differs from the code that they
  /// replace.
  private func refused(_ sources: [MutatedSource], _ file: SpecificationFile) async throws -> Set<Int> {
    let output = try await builds.examine(file, ["-emit-sil", "-Onone", "-suppress-warnings", "-o", "/dev/null"]).errors
    let errors = output.matches(of: /(?m)^(\/.+?):(\d+):(\d+): error:/).map(\.output)
    return zip(sources, file.parts).reduce(into: []) { numbers, part in
      for (_, path, line, column) in errors where path == part.1.url.path {
        numbers.formUnion(part.0.mutants(line: Int(line)!, column: Int(column)!))
      }
    }
  }
}

import Foundation
import Synchronization

/// The compiled modules of a package that a specification imports, with their dependencies. Usually there are none.
struct ImportedModules: Sendable {
  private(set) var compilerFlags: [String] = []
  private(set) var linkArguments: [String] = []
  /// The source files that the user edits. `fetchedSources` has those of the dependencies that SwiftPM has fetched.
  private(set) var ownSources: Set<String> = []
  private(set) var fetchedSources: Set<String> = []
  private(set) var pathsByFileID: [String: String] = [:]
  /// A hash of the sources, which is the same on every machine.
  private(set) var fingerprint: String = ""
  /// A hash of the compiled code.
  private(set) var digest: String = ""
  private(set) var names: [String] = []
  private(set) var hashTables: ImportedHashTables = ImportedHashTables()
  /// The Swift modules that the user edits, with the arguments that compile them.
  private(set) var ownModules: [(name: String, arguments: [String])] = []
  private var products: [String] = []

  var isEmpty: Bool { products.isEmpty }

  /// Whether another distcheck process has rebuilt the modules from different code since this value was created.
  var areOutdated: Bool { !isEmpty && ContentDigest.of(products) != digest }

  init() {}

  init(of package: SwiftPackage, _ plan: BuildPlan) throws(CommandError) {
    let names = plan.linkedModules(for: package.imports)
    let modules = names.compactMap { plan.modules[$0] }
    if modules.isEmpty { return }

    let objects = modules.flatMap(\.objects)
    products = objects + modules.compactMap(\.swiftModule)
    digest = ContentDigest.of(products)

    let headers = names.flatMap(plan.headerFolders).withoutRepeats.flatMap(SwiftPackage.sources)
    let sources = names.flatMap(plan.sources) + headers
    ownSources = Set(sources.filter { !$0.hasPrefix("\(package.scratch)/") })
    fetchedSources = Set(sources.filter { $0.hasPrefix("\(package.scratch)/checkouts/") })
    // Generated sources are left out, because they can contain the path of the build folder.
    fingerprint = ContentDigest.of(sources.filter { ownSources.contains($0) || fetchedSources.contains($0) })

    self.names = names.filter { plan.modules[$0]?.swiftModule != nil }
    for name in self.names {
      let paths = plan.sources(of: name)
      hashTables.add(module: paths, editable: ownSources)
      if paths.contains(where: ownSources.contains) { ownModules.append((name, plan.languageFlags(of: name) + paths)) }
      for path in paths { pathsByFileID["\(name)/\(path.split(separator: "/").last ?? "")"] = path }
    }

    compilerFlags = package.imports.flatMap(plan.importFlags)
    linkArguments = try TrapMessages.redirect(objects, of: package) + names.flatMap(plan.libraryFlags).withoutRepeats
  }

}

/// Builds the modules that a file imports when they are first needed, once for all builds and versions of the file.
final class PackageBuild: Sendable {
  private typealias Outcome = (imports: [String], modules: Result<ImportedModules, CommandError>)

  private let latest: Mutex<Outcome?> = Mutex(nil)

  /// The call blocks while SwiftPM runs.
  func modules(of package: SwiftPackage?) throws(CommandError) -> ImportedModules {
    guard let package else { return ImportedModules() }

    let modules = latest.withLock { latest in
      if let latest, latest.imports == package.imports { return latest.modules }

      let modules = Result { () throws(CommandError) in try package.build() }
      latest = (package.imports, modules)
      return modules
    }
    return try modules.get()
  }
}

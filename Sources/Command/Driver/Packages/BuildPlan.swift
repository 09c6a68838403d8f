import Foundation

/// The commands with which SwiftPM's native build system builds a package and its dependencies.
///
/// The plan is read from two files. The llbuild manifest has the commands. `description.json` has the dependencies
/// between C targets, which do not have to be built in any particular order.
struct BuildPlan {
  struct Module {
    /// The name for `swift build --target`. Unlike a module's name, it can contain hyphens.
    var target: String
    var objects: [String]
    /// The compiled Swift module, or nil for a C target.
    var swiftModule: String?
  }

  /// The fields of a command by name. Lists are in JSON, and are only decoded when they are needed.
  private typealias Command = [Substring: Substring]

  private(set) var modules: [String: Module] = [:]
  private var commandsByOutput: [String: Command] = [:]
  private var linkCommands: [Command] = []
  private var modulesByOutput: [String: String] = [:]
  private let dependencies: [String: [String]]

  /// Reads the plan of a debug build. Returns nil if there is none, or if it is not understood.
  init?(in scratch: String) {
    struct Description: Decodable { var targetDependencyMap: [String: [String]] }

    guard let manifest = try? String(contentsOfFile: "\(scratch)/debug.yaml", encoding: .utf8),
      let triple = try? FileManager.default.contentsOfDirectory(atPath: scratch).first(where: {
        strstr(manifest, "-\($0)-debug.module>") != nil
      }),
      let data = FileManager.default.contents(atPath: "\(scratch)/\(triple)/debug/description.json"),
      let description = try? JSONDecoder().decode(Description.self, from: data)
    else { return nil }
    self.init(manifest: manifest, triple: triple, dependencies: description.targetDependencyMap)
  }

  /// Parses the llbuild manifest.
  ///
  /// - Parameter dependencies: For each module, all its direct and indirect dependencies.
  init(manifest: String, triple: String, dependencies: [String: [String]]) {
    self.dependencies = dependencies
    let suffix = "-\(triple)-debug.module>"

    for command in Self.commands(in: manifest) {
      if command["description"]?.hasPrefix("\"Linking ") == true { linkCommands.append(command) }
      for output in Self.list("outputs", of: command) {
        commandsByOutput[output] = command
        guard output.hasSuffix(suffix) else { continue }

        let target = String(output.dropFirst().dropLast(suffix.count))
        let name = String(target.map { $0.isLetter || $0.isNumber ? $0 : "_" })
        let files = Self.list("inputs", of: command)
        modules[name] = Module(
          target: target, objects: files.filter { $0.hasSuffix(".o") },
          swiftModule: files.first { $0.hasSuffix(".swiftmodule") })
        for file in files { modulesByOutput[file] = name }
      }
    }
  }

  private static func commands(in manifest: String) -> [Command] {
    var commands: [Command] = [[:]]
    var rest = manifest[...]
    while let end = rest.first("\n") {
      let line = rest[..<end.lowerBound]
      rest = rest[end.upperBound...]
      if line.hasPrefix("    "), let colon = line.first(": ") {
        commands[commands.count - 1][line[..<colon.lowerBound].dropFirst(4)] = line[colon.upperBound...]
      } else {
        commands.append([:])
      }
    }
    return commands
  }

  private static func list(_ field: Substring, of command: Command) -> [String] {
    command[field].flatMap { try? JSONDecoder().decode([String].self, from: Data(String($0).utf8)) } ?? []
  }

  private func list(_ field: Substring, ofModule name: String) -> [String] {
    let outputs = modules[name].map { $0.swiftModule.map { [$0] } ?? $0.objects } ?? []
    return outputs.compactMap { commandsByOutput[$0] }.flatMap { Self.list(field, of: $0) }
  }

  // MARK: Dependencies

  /// The modules that SwiftPM builds before it compiles this one. Macros and plugins are not among them.
  private func prerequisites(of name: String) -> [String] {
    list("inputs", ofModule: name).compactMap { modulesByOutput[$0] }
  }

  /// The modules that a program with these imports is linked with, sorted by name.
  func linkedModules(for imports: [String]) -> [String] {
    var found: Set<String> = []
    var open = imports
    while let name = open.popLast() {
      guard let module = modules[name], found.insert(name).inserted else { continue }
      open += module.swiftModule == nil ? dependencies[name] ?? [] : prerequisites(of: name)
    }
    return found.sorted()
  }

  /// The fewest targets whose builds produce all of these modules.
  func targets(producing names: [String]) -> [String] {
    let implied = Set(names.flatMap(prerequisites))
    return names.filter { !implied.contains($0) }.compactMap { modules[$0]?.target }
  }

  // MARK: Files and flags

  func sources(of name: String) -> [String] { list("inputs", ofModule: name).filter(SwiftPackage.isSource) }

  /// Empty for a Swift target.
  func headerFolders(of name: String) -> [String] {
    modules[name]?.swiftModule == nil ? Self.values(of: "-I", in: list("args", ofModule: name)).withoutRepeats : []
  }

  func importFlags(of name: String) -> [String] {
    guard let module = modules[name] else { return [] }
    if module.swiftModule != nil {
      let arguments = list("args", ofModule: name)
      let forClang = Self.values(of: "-Xcc", in: arguments).filter {
        ["-I", "-D", "/", "-fmodule-map-file="].contains(where: $0.hasPrefix)
      }
      let folders = Self.values(of: "-I", in: arguments).filter { $0 != "-Xcc" }
      return folders.flatMap { ["-I", $0] } + arguments.filter { $0.hasPrefix("-I/") }
        + forClang.flatMap { ["-Xcc", $0] }
    }

    // SwiftPM writes a module map for a C target that has none among its headers.
    let maps = module.objects.prefix(1).compactMap { object in
      object.range(of: "/\(name).build/").map { "\(object[..<$0.upperBound])module.modulemap" }
    }
    let flags = maps.filter { access($0, F_OK) == 0 }.map { "-fmodule-map-file=\($0)" }
    return (flags + headerFolders(of: name).map { "-I\($0)" }).flatMap { ["-Xcc", $0] }
  }

  /// The flags that decide what the sources of a Swift module mean, without those that say what to produce.
  func languageFlags(of name: String) -> [String] {
    let arguments = list("args", ofModule: name)
    let options = [
      "-Xcc", "-Xfrontend", "-default-isolation", "-enable-experimental-feature", "-enable-upcoming-feature",
      "-module-cache-path", "-package-name", "-plugin-path", "-sdk", "-swift-version", "-target",
    ]
    let prefixes = [
      "-D", "-cxx-interoperability-mode", "-enable-bare-slash-regex", "-enable-testing", "-parse-as-library",
    ]
    let singles = zip([""] + arguments, arguments).filter {
      !options.contains($0) && prefixes.contains(where: $1.hasPrefix)
    }
    return ["-module-name", name] + importFlags(of: name) + singles.map(\.1).filter { $0 != "-D" }
      + (options + ["-D"]).flatMap { option in Self.values(of: option, in: arguments).flatMap { [option, $0] } }
  }

  /// The system libraries that a module needs. The plan only has them for products, so these are the libraries of the
  /// smallest product that contains the module.
  func libraryFlags(of name: String) -> [String] {
    let products = linkCommands.filter { strstr(String($0["inputs"] ?? ""), "/\(name).build/") != nil }
    let smallest = products.min { $0["inputs", default: ""].utf8.count < $1["inputs", default: ""].utf8.count }
    let arguments = Self.list("args", of: smallest ?? [:])
    return Self.values(of: "-L", in: arguments).map { "-L\($0)" }
      + arguments.filter { $0.hasPrefix("-l") || $0.hasPrefix("-L/") }
  }

  private static func values(of option: String, in arguments: [String]) -> [String] {
    zip(arguments, arguments.dropFirst()).filter { $0.0 == option }.map(\.1)
  }
}

extension [String] {
  var withoutRepeats: [String] {
    var seen: Set<String> = []
    return filter { seen.insert($0).inserted }
  }
}

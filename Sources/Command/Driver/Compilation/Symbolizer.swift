import DistCheckReporting
import Foundation

/// Finds the source line at which a specification or its package's code failed, from code addresses and debug
/// information.
///
/// It runs `llvm-symbolizer` from the Swift toolchain. If that tool is missing, the line stays unknown.
package struct Symbolizer {
  var toolchain: Toolchain
  var modules: ImportedModules

  package func locate(_ fault: Report.Fault, in program: URL, of file: SpecificationFile) async -> Report.Fault {
    var fault = fault
    var frames = await symbols(of: fault.frames, in: program).flatMap { $0 }
    for index in frames.indices { frames[index] = await restoringFile(of: frames[index]) }
    let inSpecification = frames.firstIndex { isInSpecification($0, file) }

    // A trap in a dependency, such as a collections library, is usually caused by the package's own code that calls it.
    let called = frames[..<(inSpecification ?? frames.count)]
    let inPackage = [modules.ownSources, modules.fetchedSources].compactMap { sources in
      called.firstIndex { Self.path(of: $0).map(sources.contains) ?? false }
    }
    // The optimiser merges the failed assertions of inlined code, so only the Swift runtime knows their lines.
    if let origin = fault.origin, let match = origin.wholeMatch(of: /(.+):(\d+)/) {
      let path = modules.pathsByFileID[String(match.1)] ?? String(match.1)
      let isCalledByOwnCode = called.contains { Self.path(of: $0).map(modules.ownSources.contains) ?? false }
      let isKnown = modules.ownSources.contains(path) || modules.fetchedSources.contains(path)
      if isKnown { fault.message.replace(" (at \(origin))", with: "") }
      if isKnown && (modules.ownSources.contains(path) || !isCalledByOwnCode) {
        fault.file = Self.shortened(path)
        fault.line = Int(match.2)
        return fault
      }
    }
    guard let index = inPackage.first ?? inSpecification else { return fault }

    fault.file = inPackage.isEmpty ? nil : Self.path(of: frames[index]).map(Self.shortened)
    fault.line = frames[index]["Line"].integer
    if let reason = Self.reason(in: frames[...index]) {
      fault.message = reason
      fault.lacksReason = false
    }
    return fault
  }

  package func locate(
    _ allocations: [Report.Allocation], in program: URL, of file: SpecificationFile
  ) async -> [Report.Allocation] {
    var symbols = await symbols(of: allocations.flatMap(\.frames), in: program)[...]
    return allocations.map { allocation in
      var allocation = allocation
      let frames = symbols.prefix(allocation.frames.count).joined()
      allocation.line = frames.first { isInSpecification($0, file) }?["Line"].integer
      symbols = symbols.dropFirst(allocation.frames.count)
      return allocation
    }
  }

  /// For each address, its stack of inlined frames, innermost first.
  private func symbols(of addresses: [UInt64], in program: URL) async -> [[JSON]] {
    guard !addresses.isEmpty, let tool = toolchain.companion("llvm-symbolizer") else { return [] }
    let arguments = addresses.map { "0x" + String($0, radix: 16) }
    let options = ["--obj=\(program.path)", "--inlines", "--output-style=JSON"]
    let result = try? await ChildProcess(tool.path, options + arguments).run()
    return (result?.output).flatMap { JSON(parsing: $0) }?.array.map { $0["Symbol"].array } ?? []
  }

  /// Gives a frame of imported code its file, if the compiler has recorded only its line.
  private func restoringFile(of frame: JSON) async -> JSON {
    guard !modules.isEmpty, Self.path(of: frame)?.hasSuffix("<compiler-generated>") == true,
      let line = frame["Line"].integer, let symbol = frame["FunctionName"].string, !symbol.isEmpty
    else { return frame }

    var function = symbol
    if symbol.hasPrefix("$s"), let tool = toolchain.companion("swift-demangle") {
      function = (try? await ChildProcess(tool.path, ["--simplified", "--compact", symbol]).run())?.output ?? symbol
    }
    let sources = modules.pathsByFileID.values.compactMap { path in
      FileManager.default.contents(atPath: path).map { (path, String(decoding: $0, as: UTF8.self)) }
    }
    guard let path = FunctionFinder.file(ofLine: line, in: function, among: Dictionary(sources) { first, _ in first })
    else { return frame }
    return .object(["FileName": .string(path), "Line": .integer(line), "FunctionName": .string(symbol)])
  }

  private static func path(of frame: JSON) -> String? {
    (frame["Line"].integer ?? 0) > 0 ? frame["FileName"].string : nil
  }

  /// Makes a path relative to the working directory, if the file is inside it. The result always has a slash, which is
  /// how `CompanionPaths` distinguishes a path from a file name.
  package static func shortened(_ path: String) -> String {
    let relative = path.trimmingPrefix(FileManager.default.currentDirectoryPath + "/")
    return relative.contains("/") ? String(relative) : "./\(relative)"
  }

  /// Whether a frame is in the specification. The compiler gets a copy of the file, so only the file name matches, and
  /// a file in the package may have the same name.
  private func isInSpecification(_ frame: JSON, _ file: SpecificationFile) -> Bool {
    guard let path = Self.path(of: frame), !modules.ownSources.contains(path), !modules.fetchedSources.contains(path)
    else { return false }
    return URL(fileURLWithPath: path).lastPathComponent == file.url.lastPathComponent
  }

  /// The reason for a trap. The compiler records it in the debug information as the name of an inlined function.
  private static func reason(in frames: ArraySlice<JSON>) -> String? {
    let marker = "Swift runtime failure: "
    let name = frames.compactMap { $0["FunctionName"].string }.first { $0.hasPrefix(marker) }
    return name.map { String($0.dropFirst(marker.count)) }
  }
}

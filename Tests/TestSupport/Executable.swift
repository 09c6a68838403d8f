import Foundation

/// The executable under test: the one that `DISTCHECK_TEST_EXECUTABLE` names, or the one next to the test bundle, or
/// the debug build of the checkout.
package enum Executable {
  package static let url: URL = {
    if let path = ProcessInfo.processInfo.environment["DISTCHECK_TEST_EXECUTABLE"] {
      let named = URL(fileURLWithPath: path)
      guard FileManager.default.isExecutableFile(atPath: path), !named.hasDirectoryPath else {
        fatalError("DISTCHECK_TEST_EXECUTABLE=\(path) is not an executable file. Unset it to test the debug build.")
      }
      return named
    }

    // However it is run, the test bundle is in the build folder, or in a bundle inside that folder.
    let starts = CommandLine.arguments.filter { $0.contains(".xctest") } + [Bundle.main.bundlePath]
    for start in starts {
      var folder = URL(fileURLWithPath: start)
      for _ in 0..<6 {
        let candidate = folder.appending(path: "distcheck")
        // On a case-insensitive file system, a folder named `DistCheck` could be mistaken for the executable.
        if (try? candidate.resourceValues(forKeys: [.isRegularFileKey]))?.isRegularFile == true { return candidate }
        folder.deleteLastPathComponent()
      }
    }

    let built = Checkout.root.appending(path: ".build/debug/distcheck").resolvingSymlinksInPath()
    guard FileManager.default.isExecutableFile(atPath: built.path) else {
      fatalError("\(built.path) is missing. Run `swift build` in \(Checkout.root.path) first.")
    }
    return built
  }()

  package static var folder: URL { url.deletingLastPathComponent() }

  /// The folder of the library's modules. Swift Build puts them beside the executable.
  package static var modules: URL {
    let native = folder.appending(path: "Modules")
    return FileManager.default.fileExists(atPath: native.path) ? native : folder
  }
}

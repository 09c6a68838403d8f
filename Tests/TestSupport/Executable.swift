import Foundation

/// The executable that was built together with these tests.
package enum Executable {
  package static let url: URL = {
    if let path = ProcessInfo.processInfo.environment["DISTCHECK_RANDOM_EXECUTABLE"] {
      return URL(fileURLWithPath: path)
    }
    // The test bundle, however it is run, lies in the build folder or in a bundle inside it.
    let starts = CommandLine.arguments.filter { $0.contains(".xctest") } + [Bundle.main.bundlePath]
    for start in starts {
      var folder = URL(fileURLWithPath: start)
      for _ in 0..<6 {
        let candidate = folder.appending(path: "distcheck")
        // On a file system that ignores case, a folder `DistCheck` would pass for an executable file.
        if (try? candidate.resourceValues(forKeys: [.isRegularFileKey]))?.isRegularFile == true { return candidate }
        folder.deleteLastPathComponent()
      }
    }
    fatalError("no executable distcheck beside the test bundle: \(starts)")
  }()

  package static var folder: URL { url.deletingLastPathComponent() }

  /// The folder of the library's modules. Swift Build puts them beside the executable.
  package static var modules: URL {
    let native = folder.appending(path: "Modules")
    return FileManager.default.fileExists(atPath: native.path) ? native : folder
  }
}

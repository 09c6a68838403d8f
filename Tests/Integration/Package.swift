// swift-tools-version: 6.3
import PackageDescription

// These tests only run the executable, which `swift build` in the checkout's top folder builds. They import none of its
// modules, so a change to distcheck does not recompile them.
let package = Package(
  name: "Integration",
  platforms: [.macOS(.v26)],
  targets: [
    // This folder is a symbolic link to the main package's test support code.
    .target(name: "TestSupport", path: "TestSupport", exclude: ["QuietTraps.swift", "RandomFormulas.swift"]),
    .testTarget(
      name: "CommandTests", dependencies: ["TestSupport"], path: "CommandTests",
      exclude: ["Calls", "Shapes", "Translations"]),
    .testTarget(name: "DocumentationTests", dependencies: ["TestSupport"], path: "DocumentationTests"),
    .testTarget(name: "PromiseTests", dependencies: ["TestSupport"], path: "PromiseTests"),
    .testTarget(name: "RandomSpecificationTests", dependencies: ["TestSupport"], path: "RandomSpecificationTests"),
  ],
  swiftLanguageModes: [.v6]
)

// Compiling each module as a whole, without debug information, shortens the build. Swift Build does not support it.
#if compiler(<6.4) && !os(macOS)
  for target in package.targets {
    let flags = [
      "-wmo", "-num-threads", "2", "-disable-batch-mode", "-no-emit-module-separately-wmo",
      "-Xfrontend", "-gnone", "-Xfrontend", "-disable-llvm-verify", "-Xfrontend", "-sil-verify-none",
      "-Xfrontend", "-disable-experimental-parser-round-trip", "-Xfrontend", "-disable-llvm-value-names",
      "-Xfrontend", "-enable-single-module-llvm-emission", "-Xfrontend", "-disable-incremental-llvm-codegen",
      "-Xllvm", "-sil-disable-pass=mandatory-redundant-load-elimination",
    ]
    target.swiftSettings = [.unsafeFlags(flags, .when(configuration: .debug))]
  }
#endif

// swift-tools-version: 6.3
import PackageDescription

// Only the tests depend on distcheck. In your own package, depend on distcheck by its URL.
let package = Package(
  name: "StateMachine",
  platforms: [.macOS(.v26)],
  dependencies: [.package(name: "distcheck", path: "../..")],
  targets: [
    .target(name: "Settings"),
    .testTarget(name: "SettingsTests", dependencies: ["Settings", .product(name: "DistCheck", package: "distcheck")]),
  ],
  swiftLanguageModes: [.v6]
)

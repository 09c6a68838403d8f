// swift-tools-version: 6.3
import PackageDescription

// An example package that checks a specification in its tests. In your own package, depend on distcheck by its URL.
let package = Package(
  name: "CheckInATest",
  dependencies: [.package(name: "distcheck", path: "../..")],
  targets: [
    .target(name: "LeaderLease", dependencies: [.product(name: "DistCheck", package: "distcheck")]),
    .testTarget(name: "LeaderLeaseTests", dependencies: ["LeaderLease"]),
  ],
  swiftLanguageModes: [.v6]
)

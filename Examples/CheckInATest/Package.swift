// swift-tools-version: 6.3
import PackageDescription

let package = Package(
  name: "CheckInATest",
  platforms: [.macOS(.v26)],
  dependencies: [.package(name: "distcheck", path: "../..")],
  targets: [
    .target(name: "LeaderLease", dependencies: [.product(name: "DistCheck", package: "distcheck")]),
    .testTarget(name: "LeaderLeaseTests", dependencies: ["LeaderLease"]),
  ],
  swiftLanguageModes: [.v6]
)

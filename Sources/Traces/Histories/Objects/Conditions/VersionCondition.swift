/// What a conditional update requires of its key. The type `versioned` and etcd's model both use it.
enum VersionCondition<Version: Hashable & Sendable>: Hashable, Sendable {
  case absent, present
  case version(Version)

  /// - Parameter current: The key's version, or nil if the key does not exist.
  func isMet(by current: Version?) -> Bool {
    switch self {
    case .absent: current == nil
    case .present: current != nil
    case .version(let version): current == version
    }
  }

  func map<Other>(_ convert: (Version) -> Other) -> VersionCondition<Other> {
    switch self {
    case .absent: .absent
    case .present: .present
    case .version(let version): .version(convert(version))
    }
  }

  /// The words that follow "if" in a report.
  var text: String {
    switch self {
    case .absent: "absent"
    case .present: "present"
    case .version(let version): "version \(version)"
    }
  }
}

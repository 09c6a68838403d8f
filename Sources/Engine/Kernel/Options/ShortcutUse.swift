/// When a search uses a cache or network sets. These shortcuts change its speed, but not its result.
package enum ShortcutUse: String, CaseIterable, Sendable {
  /// Once a search is large enough, and for as long as the shortcut saves time.
  case auto
  /// From the first level, regardless of the cost.
  case always
  case never
}

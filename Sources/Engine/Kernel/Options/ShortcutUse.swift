/// When a search uses a shortcut that changes its speed, but not its result: the tables or the sieve.
package enum ShortcutUse: String, CaseIterable, Sendable {
  /// Once a search is large enough, and for as long as the shortcut saves time.
  case auto
  /// From the first level on, whatever that costs.
  case always
  case never
}

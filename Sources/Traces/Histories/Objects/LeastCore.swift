/// Shrinks a set of conflicting elements to a minimal subset that still conflicts (an unsatisfiable core).
///
/// Adding elements must never resolve a conflict. Large chunks are removed first, and then single elements, so this
/// takes about |core| · log n tests.
struct LeastCore {
  /// Whether the result is known to be minimal. This is false if shrinking was stopped, or if a test was inconclusive.
  private(set) var isLeast = true
  private(set) var core: [Int]

  /// Text to append to a summary if the core may not be minimal.
  var caveat: String { isLeast ? "" : "; there was no time to reduce this example further" }

  /// - Parameters:
  ///   - elements: The impossible set. Earlier elements are removed in preference to later ones.
  ///   - isSmall: Whether to remove only single elements, rather than chunks.
  ///   - isImpossible: Tests a subset, and returns nil if it has no answer.
  init(of elements: [Int], isSmall: Bool = false, isStopped: () -> Bool, isImpossible: ([Int]) -> Bool?) {
    core = elements
    var size = isSmall ? 1 : max(1, core.count / 2)
    while true {
      var start = 0
      while start < core.count {
        if isStopped() {
          isLeast = false
          return
        }
        let rest = Array(core[..<start] + core[min(start + size, core.count)...])
        let answer = rest.isEmpty ? false : isImpossible(rest)
        if answer == nil { isLeast = false }
        if answer == true { core = rest } else { start += size }
      }
      if size == 1 { return }
      size = (size + 1) / 2
    }
  }
}

/// Shrinks a set of elements that are impossible together to a minimal one.
///
/// An impossible set must stay impossible when elements are added. Large chunks are removed first, then single
/// elements, so this takes about |core| · log n tests. Every element of the result is needed.
struct LeastCore {
  /// Whether every element was tried, and every test had an answer.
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

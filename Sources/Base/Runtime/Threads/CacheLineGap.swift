/// Padding between fields that different threads use, which keeps them in different cache lines. Otherwise each write
/// to one field would evict the other from the cache of the thread that uses it (false sharing).
package struct CacheLineGap {
  private let words = (0, 0, 0, 0, 0, 0, 0, 0)

  package init() {}
}

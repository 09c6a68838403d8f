internal import CDistCheckEngine

/// A thread of the operating system. It has to be either joined or detached.
package struct SystemThread {
  private let thread: pthread_t

  /// The minimum stack size, which is glibc's default. The defaults of macOS (512 kB) and musl (128 kB) are too small
  /// for unoptimised code that handles a large state.
  private static let leastStack = 8 << 20

  private final class Body {
    let run: () -> Void
    init(_ run: @escaping () -> Void) { self.run = run }
  }

  package init(running body: @escaping () -> Void) {
    // What the threads of a search read counts for that search, even if the program runs several at once.
    let reads = ce_current_reads()
    func run() {
      ce_set_current_reads(reads)
      body()
    }

    var attributes = pthread_attr_t()
    pthread_attr_init(&attributes)
    defer { pthread_attr_destroy(&attributes) }
    var stack = 0
    pthread_attr_getstacksize(&attributes, &stack)
    pthread_attr_setstacksize(&attributes, max(stack, Self.leastStack))

    #if canImport(Glibc)
      var thread = pthread_t()
    #else
      var thread: pthread_t?
    #endif
    let code = pthread_create(
      &thread, &attributes,
      { argument in
        // Only some C libraries declare this parameter as optional, so convert it to an optional on all platforms.
        let argument: UnsafeMutableRawPointer? = argument
        Unmanaged<Body>.fromOpaque(argument!).takeRetainedValue().run()
        return nil
      }, Unmanaged.passRetained(Body(run)).toOpaque())
    guard code == 0, let made = thread as pthread_t? else {
      preconditionFailure("cannot create a thread (error \(code))")
    }
    self.thread = made
  }

  /// Runs a function on a new thread, and waits for it. The caller's own stack may be small.
  package static func withLargeStack<Result>(_ body: () -> Result) -> Result {
    var result: Result?
    withoutActuallyEscaping(body) { body in SystemThread { result = body() }.join() }
    return result!
  }

  package func join() { pthread_join(thread, nil) }
  package func detach() { pthread_detach(thread) }
}

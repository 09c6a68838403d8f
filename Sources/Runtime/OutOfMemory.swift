/// The operating system gives no more memory.
package struct OutOfMemory: Error {
  package init() {}
}

import DistCheckSystem

/// A file of arrays in their in-memory form, each preceded by its length. Only the build that wrote the file can read
/// it.
package final class ArrayFile {
  private let path: String
  private let file: FileStream

  /// - Parameter isNew: Whether to create the file for writing. In that case it must not exist yet.
  package init(_ path: String, isNew: Bool) throws(FileError) {
    let descriptor = open(path, isNew ? O_WRONLY | O_CREAT | O_EXCL : O_RDONLY, 0o600)
    guard descriptor >= 0, let file = fdopen(descriptor, isNew ? "wb" : "rb") else { throw FileError(path) }
    self.path = path
    self.file = file
  }

  deinit { fclose(file) }

  package func write<T: BitwiseCopyable>(_ elements: UnsafeBufferPointer<T>) throws(FileError) {
    var count = elements.count
    guard fwrite(&count, 8, 1, file) == 1,
      count == 0 || fwrite(elements.baseAddress, MemoryLayout<T>.stride, count, file) == count, fflush(file) == 0
    else { throw FileError(path) }
  }

  package func read<T: BitwiseCopyable>(_ type: T.Type = T.self) throws(FileError) -> [T] {
    var count = 0
    var status = stat()
    guard fread(&count, 8, 1, file) == 1, fstat(fileno(file), &status) == 0, (0...Int(status.st_size)).contains(count)
    else { throw FileError(path, reason: "ends too early") }
    let elements = [T](unsafeUninitializedCapacity: count) { buffer, read in
      read = count == 0 ? 0 : fread(buffer.baseAddress, MemoryLayout<T>.stride, count, file)
    }
    guard elements.count == count else { throw FileError(path, reason: "ends too early") }
    return elements
  }
}

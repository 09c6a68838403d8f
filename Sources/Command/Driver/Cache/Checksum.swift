import CDistCheckCommand
import DistCheckRuntime
import DistCheckSystem
import Foundation

/// 64-bit hashes of bytes: against damage and for names, not against forgery.
package enum Checksum {
  /// For megabytes.
  static func ofFile(_ data: Data) -> UInt64 { data.withUnsafeBytes { cc_checksum($0.baseAddress, $0.count) } }

  /// For short texts, as digits and letters that can be part of a file's name.
  package static func name(of text: some StringProtocol) -> String {
    String(fnv1a(text.utf8), radix: 36)
  }
}

/// A hash of the contents of many files, whatever their folder and their times.
///
/// Reading the library takes longer than a small search, so the cache remembers the digest.
enum ContentDigest {
  static func of(_ files: [String], rememberedIn folder: URL) -> String {
    let memo = CacheMemo(about: files, in: folder)
    if let digest = memo.read() { return digest }
    let sums = files.map { file in
      (try? Data(contentsOf: URL(fileURLWithPath: file), options: .alwaysMapped)).map(Checksum.ofFile) ?? 0
    }
    let digest = String(Checksum.ofFile(sums.withUnsafeBytes { Data($0) }))
    memo.write(digest)
    return digest
  }
}

/// A line of text that the cache remembers for as long as some files keep their paths, sizes and times. The last few lines are kept.
struct CacheMemo {
  static let fileName: String = ".digests"
  private static let mostLines: Int = 16

  private let file: URL
  let key: String

  init(about files: [String], in folder: URL) {
    file = folder.appending(path: Self.fileName)
    key = "\(Checksum.ofFile(Data(files.map(Self.stamp).joined(separator: "\n").utf8))) "
  }

  private var lines: [Substring] { ((try? String(contentsOf: file, encoding: .utf8)) ?? "").split(separator: "\n") }

  func read() -> String? { lines.last { $0.hasPrefix(key) }.map { String($0.dropFirst(key.count)) } }

  func write(_ line: String) {
    let text = (lines.suffix(Self.mostLines - 1) + ["\(key)\(line)\n"]).joined(separator: "\n")
    // Under a name of its own first, so that no other distcheck reads half of it.
    let draft = WholeFile.draftName(for: file.path)
    if (try? Data(text.utf8).write(to: URL(fileURLWithPath: draft))) == nil || rename(draft, file.path) != 0 {
      unlink(draft)
    }
  }

  /// Changes whenever the contents do: unlike the time of modification, the time of change cannot be set.
  private static func stamp(_ file: String) -> String {
    var status = stat()
    stat(file, &status)
    let time = status.changeTime
    return "\(file) \(status.st_size) \(time.tv_sec).\(time.tv_nsec)"
  }
}

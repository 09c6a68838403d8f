import CDistCheckCommand
import DistCheckRuntime
import Foundation

/// 64-bit hashes for detecting damage and for naming files. They do not protect against forgery.
package enum Checksum {
  static func ofFile(_ data: Data) -> UInt64 { data.withUnsafeBytes { cc_checksum($0.baseAddress, $0.count) } }

  /// A hash of a short text, written with digits and letters so that it can be part of a file name.
  package static func name(of text: some StringProtocol) -> String {
    String(fnv1a(text.utf8), radix: 36)
  }
}

/// A hash of the contents of many files, which does not depend on their locations or timestamps.
///
/// Reading the library takes longer than a small search, so the cache remembers the digest.
enum ContentDigest {
  static func of(_ files: [String], rememberedIn folder: URL) -> String {
    let memo = CacheMemo(about: files, in: folder)
    if let digest = memo.read() { return digest }

    let digest = of(files)
    memo.write(digest)
    return digest
  }

  static func of(_ files: [String]) -> String {
    let sums = files.map { file in
      (try? Data(contentsOf: URL(fileURLWithPath: file), options: .alwaysMapped)).map(Checksum.ofFile) ?? 0
    }
    return String(Checksum.ofFile(sums.withUnsafeBytes { Data($0) }))
  }
}

import CDistCheckCommand
import DistCheckRuntime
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

import DistCheckKernel

/// Gives erased ghosts their initial values while a step runs. The search zeroes an erased ghost, and `s.counts[i] += 1`
/// would trap on the empty array that zeros stand for.
struct ErasedGhosts {
  private let sites: [Normalizer.GhostSite]
  private let initial: [UInt64]
  private let size: Int

  init(_ layout: Layout, initial: [UInt64]) {
    sites = layout.sites { $0 == .ghost }.filter(\.layout.hasPooledValues).map {
      Normalizer.GhostSite(offset: $0.offset, mark: $0.offset + $0.layout.size - 1)
    }
    self.initial = initial
    size = layout.size
  }

  func fill(_ image: UnsafeMutableRawPointer) {
    initial.withUnsafeBytes { initial in
      for site in sites where image.load(fromByteOffset: site.mark, as: UInt8.self) != 0 {
        (image + site.offset).copyMemory(from: initial.baseAddress! + site.offset, byteCount: site.mark - site.offset)
      }
    }
  }

  func fillingBefore(_ expand: @escaping ActionTable.Expand) -> ActionTable.Expand {
    guard !sites.isEmpty else { return expand }
    return { image, buffer, first, limit in
      withScratch(size) { filled in
        filled.copyMemory(from: image, byteCount: size)
        fill(filled)
        return expand(filled, buffer, first, limit)
      }
    }
  }
}

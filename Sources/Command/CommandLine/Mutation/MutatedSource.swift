/// Source code that contains all mutants, so that one compilation is enough. At run time,
/// `SpecificationProgram.isMutant` says which mutant is active.
///
/// Mutants are identified by numbers, starting at 1.
struct MutatedSource {
  private(set) var text: [UInt8] = []
  private let source: NamedParameters
  /// The locations of mutants in `text`. Each mutant has its own span, and each site has a span that also covers the
  /// original code.
  private var spans: [(range: Range<Int>, numbers: [Int])] = []

  private struct Site {
    var range: Range<Int>
    var mutants: [(number: Int, mutant: Mutant)]
  }

  /// - Parameter mutants: Sorted by start offset. If two start at the same offset, the longer one comes first.
  init(_ source: NamedParameters, _ mutants: [(number: Int, mutant: Mutant)]) {
    self.source = source
    var sites: [Site] = []
    for mutant in mutants {
      if sites.last?.range == mutant.mutant.range {
        sites[sites.count - 1].mutants.append(mutant)
      } else {
        sites.append(Site(range: mutant.mutant.range, mutants: [mutant]))
      }
    }
    write(source.indices, sites[...])
    text +=
      """

      extension DistCheck.Subset {
        fileprivate var \(Self.nearMajority): Bool { (count + 1) * 2 > Element.count }
      }

      """.utf8
  }

  /// The name of the property that replaces `isMajority` in a mutant that accepts one element fewer than a majority.
  static let nearMajority = "isMajorityWithOneMore"

  private mutating func write(_ range: Range<Int>, _ sites: ArraySlice<Site>) {
    var offset = range.lowerBound
    var rest = sites
    while let site = rest.popFirst() {
      let inner = rest.prefix { $0.range.upperBound <= site.range.upperBound }
      rest = rest.dropFirst(inner.count)
      text += source[offset..<site.range.lowerBound]
      write(site, inner)
      offset = site.range.upperBound
    }
    text += source[offset..<range.upperBound]
  }

  private mutating func write(_ site: Site, _ inner: ArraySlice<Site>) {
    let start = text.count
    let frame = Frame(site.mutants[0].mutant.shape)
    text += frame.start.utf8
    for (number, mutant) in site.mutants {
      let start = text.count
      text += frame.version("DistCheck.SpecificationProgram.isMutant(\(number))", mutant.code).utf8
      spans.append((start..<text.count, [number]))
    }
    text += frame.original.utf8
    write(site.range, inner)
    text += frame.end.utf8
    spans.append((start..<text.count, site.mutants.map(\.number)))
  }

  /// The mutants to blame for a compiler error at a source location. They are the mutants of the smallest span that
  /// contains it.
  func mutants(line: Int, column: Int) -> [Int] {
    var start = 0
    for _ in 1..<line { start = text[start...].firstIndex(of: 10).map { $0 + 1 } ?? start }
    let position = start + column - 1
    return spans.filter { $0.range.contains(position) }.min { $0.range.count < $1.range.count }?.numbers ?? []
  }
}

/// The code that combines the versions of one site.
private struct Frame {
  var start: String
  var version: (_ condition: String, _ text: String) -> String
  /// The code between the last mutant and the original text.
  var original: String
  var end: String

  init(_ shape: Mutant.Shape) {
    switch shape {
    case .condition:
      start = "({ () -> Bool in "
      original = "return ("
      end = ") }())"
      version = { "if \($0) { return (\($1)) }; " }
    case .value:
      start = "("
      original = "("
      end = "))"
      version = { "\($0) ? (\($1)) : " }
    case .statement:
      start = "if "
      original = "true { "
      end = " }"
      version = { condition, _ in "!\(condition), " }
    }
  }
}

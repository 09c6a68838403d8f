internal import CDistCheckEngine
import DistCheckRuntime
import DistCheckSystem

/// Computes the transition probabilities of a continuous-time Markov chain by scaling and squaring. The work grows with
/// the cube of the number of states, but only with the logarithm of the time.
///
/// Nothing is subtracted, and each squared matrix is normalised so that it is stochastic again. Rounding therefore only
/// turns the chain into a slightly different chain, and the likelihood ratios of the two chains' steps are within a
/// factor e^w of each other. Over n steps, the Rényi divergence of order α between the two chains is at most αnw²/8
/// (Cesar and Rogers 2021). By Hölder's inequality, √(−ln p) then differs by at most w√(n/8) for every probability p.
/// That is why the error grows only with the square root of the time.
final class MatrixExponential {
  typealias Row = [(target: Int, rate: Rational)]

  /// The values of the states after some time, with bounds on their errors.
  struct Column {
    fileprivate var values: [Double]
    /// A bound on how far rounding has changed √(−ln p), for any probability p.
    fileprivate var drift = 0.0
    /// The bound on the probability that was lost by truncation.
    fileprivate var loss = 0.0
    /// The rounding error of the matrix-vector products.
    fileprivate var rounding: Rounding = Rounding(count: 0)

    subscript(state: Int) -> Enclosure {
      func moved(_ p: Double, by shift: Double) -> Double {
        exp(-pow(max(0, (-log(min(1, p))).squareRoot() + shift), 2))
      }
      // The exponential function amplifies the rounding error of its argument by a factor of up to 750.
      let slack = Rounding(count: 8192)
      return Enclosure(
        lower: max(0, slack.down(moved(max(0, rounding.down(values[state]) - loss), by: drift)) - loss),
        upper: min(1, slack.up(moved(rounding.up(values[state]) + loss, by: -drift) + loss)))
    }
  }

  /// The time interval that the first matrix covers. It is a power of two, so dividing a time by it is exact.
  let step: Double
  private let size: Int
  private let pool: WorkerPool
  /// The uniformised chain, and the mean number of its steps in the time `step`.
  private var entries: [ce_matrix_entry] = []
  private let mean: Double
  private let terms: Int
  /// A bound on the error in an entry of the first matrix, as a number of floating-point rounding steps.
  private let roundings: Int
  /// The matrices for the time `step`, twice that time, and so on.
  private var powers: [[Double]] = []
  private static let width: Int = Int(CE_MATRIX_STEP)

  /// - Parameter rows: For each state, its rates to other states. At least one row must be non-empty.
  init(_ rows: [Row], threads: Int) {
    pool = WorkerPool(count: min(threads, rows.count / 128))
    size = (rows.count + Self.width - 1) / Self.width * Self.width

    let totals: [Rational] = rows.map { $0.reduce(0) { $0 + $1.rate } }
    let fastest = totals.map(\.bounds.upper).max()!
    step = 4 / fastest.binade
    mean = (fastest * step).rounded(.up)
    let rate = Rational(exactly: mean / step)

    for (state, row) in rows.enumerated() {
      for (target, own) in row + [(state, rate - totals[state])] {
        entries.append(ce_matrix_entry(row: Int32(state), column: Int32(target), value: own.bounds.upper * step / mean))
      }
    }

    terms = max(80, min(200, 200_000_000 / (entries.count * size)))
    roundings = terms * (rows.map(\.count).max()! + 10)
  }

  /// This is 0 if there is no matrix yet.
  var longest: Double { powers.isEmpty ? 0 : scalbn(step, powers.count - 1) }

  /// Adds the matrix for twice the longest time so far, or for `step` if there is no matrix yet.
  func double() {
    let size = size
    let last = powers.last
    powers.append(
      Array(unsafeUninitializedCapacity: size * size) { buffer, count in
        let matrix = buffer.baseAddress!
        inParts { first, end in
          (matrix + first * size).initialize(repeating: 0, count: (end - first) * size)
          guard let last else { return }
          ce_matrix_add_square(size, last, matrix, first, end)
        }
        if last == nil {
          for state in 0..<size { matrix[state * size + state] = 1 }
          inParts { first, end in
            for column in stride(from: first, to: end, by: Self.width) {
              applySeries(to: matrix + column, stride: size, time: step)
            }
          }
        }
        inParts { ce_matrix_normalise(size, matrix, $0, $1) }
        count = size * size
      })
  }

  private func inParts(_ body: (_ first: Int, _ end: Int) -> Void) {
    let blocks = size / Self.width
    pool.run { body(blocks * $0 / pool.count * Self.width, blocks * ($0 + 1) / pool.count * Self.width) }
  }

  /// - Parameter time: At most `step`.
  private func applySeries(to columns: UnsafeMutablePointer<Double>, stride: Int, time: Double) {
    var scratch = [Double](repeating: 0, count: 2 * size * Self.width)
    ce_matrix_apply_series(size, entries, entries.count, mean * (time / step), terms, columns, stride, &scratch)
  }

  /// For each start state, the expected value of the state that the chain is in after the given time. The time may be
  /// off by one rounding error.
  ///
  /// - Parameter values: The value of each state, from 0 to 1.
  /// - Complexity: One matrix-vector product for each matrix, and one for each multiple of `longest` in the time.
  func column(_ values: [Double], after time: Double) -> Column {
    var column = Column(values: values + repeatElement(0, count: size - values.count))
    var rest = time
    var next = column.values
    var products = 0

    for (level, matrix) in powers.enumerated().reversed() {
      let length = scalbn(step, level)
      while rest >= length {
        ce_matrix_apply(size, matrix, column.values, &next)
        swap(&column.values, &next)
        rest -= length
        products += 1
      }
      // Squaring a matrix adds rounding errors from the product's sums, and from the row sums of the original matrix.
      let spread = Double(level == 0 ? roundings : 2 * size + 8) * 0x1.1p-52
      column.drift += spread * ((time / length).rounded(.down) / 8).squareRoot()
    }

    if rest > 0 {
      var wide = [Double](repeating: 0, count: size * Self.width)
      for state in 0..<size {
        wide[state * Self.width] = column.values[state]
        wide[state * Self.width + 1] = 1
      }
      applySeries(to: &wide, stride: Self.width, time: rest)
      for state in 0..<size { column.values[state] = wide[state * Self.width] / wide[state * Self.width + 1] }
    }

    column.rounding = Rounding(count: (products + 1) * (2 * size + 8) + 2 * roundings)
    let tail = (1...terms).reduce(2.0) { $0 * mean / Double($1) }
    column.loss = 4 * (time / step + 1) * (tail + Double(size) * 0x1p-499)
    return column
  }
}

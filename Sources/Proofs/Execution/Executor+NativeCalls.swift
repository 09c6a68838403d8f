internal import CDistCheckEngine
import DistCheckCore

extension Executor {
  /// Runs a function of Swift or of the library that this process has, but not as LLVM IR. Nil if an argument is not known.
  ///
  /// Such a function gives a size or the description of a type, or initialises a constant.
  func callNatively(_ name: String, _ call: Call) -> SymbolicValue? {
    guard let address = symbols.address(of: name) ?? ProcessMemory.address(of: name) else { return nil }
    var words: [UInt64] = []
    var own: UInt64 = 0
    for (index, argument) in call.arguments.enumerated() {
      guard case .scalar(let term) = argument, let value = terms.value(term), Memory.region(at: value) == nil else {
        return nil
      }
      if index == call.context { own = value } else { words.append(value) }
    }
    guard Self.onlyCalculates(name, words + [own]), words.count <= 4, let widths = Self.widths(of: call.result) else {
      return nil
    }
    words += Array(repeating: 0, count: 4 - words.count)
    // A fault leaves the call by a jump, so the result is behind a pointer.
    let returned = UnsafeMutablePointer<ce_two_words>.allocate(capacity: 1)
    defer { returned.deallocate() }
    let (function, context) = (UnsafeRawPointer(bitPattern: UInt(address)), UnsafeRawPointer(bitPattern: UInt(own)))
    do { try catchingFaults { returned.pointee = ce_call(function, words, context) } } catch { return nil }
    let values = zip([returned.pointee.first, returned.pointee.second], widths).map {
      SymbolicValue.scalar(terms.constant($0, $1))
    }
    if case .structure = call.result { return .aggregate(values) }
    return values.first ?? .aggregate([])
  }

  /// Functions of C can give another result each time. Those of Swift's library can change or free an object that they get.
  private static func onlyCalculates(_ name: String, _ arguments: [UInt64]) -> Bool {
    let runtime = [
      "__swift_instantiate", "swift_get", "swift_checkMetadataState", "swift_once", "swift_stdlib_isStack",
      // The library calls this one only if the addresses of two types collide in its table, which differs from run to run.
      "ce_find_displaced_type",
    ]
    guard name.hasPrefix("$s") else { return runtime.contains(where: name.hasPrefix) }
    return name.hasSuffix("Ma") || name.hasSuffix("Wl") || name.contains("DistCheck")
      || arguments.allSatisfy { Int32(exactly: Int64(bitPattern: $0)) != nil }
  }

  /// The widths of the registers in which a result comes back; nil if two are not enough.
  private static func widths(of type: CodeType) -> [Int]? {
    switch type {
    case .void: return []
    case .pointer: return [64]
    case .integer(let bits) where bits <= 64: return [bits]
    case .structure(let members, _) where members.count <= 2:
      let all = members.compactMap { widths(of: $0) }
      return all.count == members.count && all.allSatisfy { $0.count == 1 } ? all.map { $0[0] } : nil
    default: return nil
    }
  }
}

import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// The memory of the global and static variables of a specification, and of the modules that it imports from its
/// package.
///
/// Swift initialises such a variable on its first use, and remembers that in a *token*. Restoring the first contents of
/// all variables and tokens therefore makes the program initialise them again.
package struct GlobalVariables {
  /// The bytes of all variables. They may hold references, so they must not be restored after they have changed.
  typealias Contents = [UInt8]

  private struct Variable {
    let address: UnsafeMutableRawPointer
    let range: Range<Int>
  }

  /// Nil until `record` has recorded the variables.
  nonisolated(unsafe) private(set) static var recorded: GlobalVariables?

  private var variables: [Variable] = []
  /// The contents before any code of the specification has run.
  private(set) var first: Contents = []

  /// Records the variables, if the executable's symbols can be read. Call this before any code of the specification.
  package static func record() {
    guard recorded == nil, let symbols = OwnExecutable.symbols(onlyVariables: true)?.variables, !symbols.isEmpty
    else { return }

    var globals = GlobalVariables()
    for (name, address, size) in symbols where name.utf8.starts(with: "$s".utf8) {
      // LLVM appends a dot and a number to the parts of a variable that it has split up.
      let symbol = name[..<(name.utf8.lastIndex(of: UInt8(ascii: ".")) ?? name.endIndex)]
      guard ["vp", "vpZ", "_Wz"].contains(where: symbol.hasSuffix), !isOfLibrary(symbol),
        let address = UnsafeMutableRawPointer(bitPattern: UInt(address))
      else { continue }

      let start = globals.first.count
      globals.first += UnsafeRawBufferPointer(start: address, count: size)
      globals.variables.append(Variable(address: address, range: start..<start + size))
    }
    recorded = globals
  }

  private static func isOfLibrary(_ symbol: Substring) -> Bool {
    let name = String(symbol)
    return strstr(name, "DistCheck") != nil && strstr(name, "CheckedSpecification") == nil
  }

  var contents: Contents {
    get {
      Contents(unsafeUninitializedCapacity: first.count) { bytes, count in
        for variable in variables where !variable.range.isEmpty {
          memcpy(bytes.baseAddress! + variable.range.lowerBound, variable.address, variable.range.count)
        }
        count = first.count
      }
    }
    nonmutating set {
      newValue.withUnsafeBytes { bytes in
        for variable in variables where !variable.range.isEmpty {
          let source = bytes.baseAddress! + variable.range.lowerBound
          // The memory of some constants is read-only.
          if memcmp(variable.address, source, variable.range.count) != 0 {
            memcpy(variable.address, source, variable.range.count)
          }
        }
      }
    }
  }
}

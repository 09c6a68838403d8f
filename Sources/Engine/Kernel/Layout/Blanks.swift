public import CDistCheckEngine
import DistCheckRuntime

/// The bytes of a type that are meaningless in some or all of its values: padding between fields, and the part of an
/// enum's payload area that the active case does not use.
///
/// Swift leaves arbitrary data in these bytes, so two equal values could differ there. The bytes are therefore cleared
/// when a value is stored, and ignored when values are compared:
/// - ``clear(_:)`` zeroes unused payload bytes when a value is put into a container, and in every state before it is
///   packed. They stay zero in copies, because Swift copies the whole payload area.
/// - Padding between fields can change with each copy. Packing drops it, and comparisons ignore it.
///
/// The library's containers need no clearing as part of a larger value. Their elements were cleared on insertion, and
/// slots beyond the count are zero.
///
/// The memory of a `Blanks` is never released. There is one for each element type, and one for each system.
@frozen
@usableFromInline
package struct Blanks: @unchecked Sendable {
  /// The address of the `ce_blank_program`, which is the first field of the private `Form`.
  @usableFromInline package let address: UnsafeRawPointer
  @inlinable var program: UnsafePointer<ce_blank_program> { address.assumingMemoryBound(to: ce_blank_program.self) }
  private var form: UnsafeMutablePointer<Form> {
    UnsafeMutableRawPointer(mutating: address).assumingMemoryBound(to: Form.self)
  }

  private struct Form {
    /// This must be the first field, so that a pointer to the form is also a pointer to its program.
    var program: ce_blank_program
    /// The size of a value in bytes.
    var size: Int
    /// For each byte, the bits that can be significant.
    var mask: UnsafeMutablePointer<UInt8>
    var isPadded: Bool
  }

  @usableFromInline
  package init(_ layout: Layout) {
    let compiler = ClearingCompiler(layout)
    let occupied = layout.occupiedBits
    // If no single byte distinguishes the cases of an enum, the enum is cleared through the Swift runtime.
    let layouts = UnsafeMutablePointer.copying(compiler.layouts)
    let program = ce_blank_program(
      blanks: UnsafeMutablePointer.copying(compiler.program), count: Int32(compiler.program.count),
      targets: UnsafeMutablePointer.copying(compiler.targets),
      cases: UnsafeMutablePointer.copying(compiler.cases),
      call: { layouts, number, value in
        layouts!.assumingMemoryBound(to: Layout.self)[Int(number)].canonicalize(UnsafeMutableRawPointer(value!))
      }, context: layouts)
    let form = Form(
      program: program, size: layout.size, mask: UnsafeMutablePointer.copying(occupied), isPadded: occupied.contains(0))
    address = UnsafeRawPointer(UnsafeMutablePointer.copying([form]))
  }

  /// Refers to an existing `Blanks` by its ``address``.
  @inlinable
  package init(at address: UnsafeRawPointer) { self.address = address }

  /// Whether some byte is meaningless in every value, so that comparisons have to ignore it.
  @usableFromInline package var isPadded: Bool { form.pointee.isPadded }

  /// Whether the type has neither padding nor unused payload bytes.
  @usableFromInline package var isEmpty: Bool { clearsNothing && !isPadded }

  @inlinable var clearsNothing: Bool { program.pointee.count == 0 }

  /// Zeroes the unused payload bytes of the enums in a value. The time is proportional to the number of enums with
  /// payloads. Nothing is allocated, except for enums whose cases no single byte distinguishes.
  @usableFromInline
  package func clear(_ value: UnsafeMutableRawPointer) {
    ce_clear_blanks(&form.pointee.program, value.assumingMemoryBound(to: UInt8.self))
  }

  @inlinable
  func clear(_ values: UnsafeMutableRawPointer, count: Int, distance: Int) {
    ce_clear_all_blanks(program, values.assumingMemoryBound(to: UInt8.self), distance, count)
  }

  // MARK: Comparison

  /// For each byte of a value, the bits that can be significant.
  @usableFromInline
  package var mask: [UInt8] { Array(UnsafeBufferPointer(start: form.pointee.mask, count: form.pointee.size)) }

  /// Compares two cleared values byte by byte. The result is negative if the left one comes first. Values of at most
  /// eight bytes are compared as little-endian integers, as in the containers.
  @usableFromInline
  package func compare(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer) -> Int {
    let size = form.pointee.size
    let mask = form.pointee.mask
    if size <= 8 {
      var first: UInt64 = 0
      var second: UInt64 = 0
      for k in 0..<size {
        first |= UInt64(left.load(fromByteOffset: k, as: UInt8.self) & mask[k]) &<< UInt64(8 &* k)
        second |= UInt64(right.load(fromByteOffset: k, as: UInt8.self) & mask[k]) &<< UInt64(8 &* k)
      }
      if first == second { return 0 }
      return first < second ? -1 : 1
    }

    var start = 0
    @inline(__always)
    func word(_ bytes: UnsafeRawPointer) -> UInt64 { (bytes + start).loadUnaligned(as: UInt64.self).bigEndian }
    while start &+ 8 <= size {
      if (word(left) ^ word(right)) & word(mask) != 0 {
        return word(left) & word(mask) < word(right) & word(mask) ? -1 : 1
      }
      start &+= 8
    }

    for k in start..<size {
      let first = left.load(fromByteOffset: k, as: UInt8.self) & mask[k]
      let second = right.load(fromByteOffset: k, as: UInt8.self) & mask[k]
      if first != second { return first < second ? -1 : 1 }
    }
    return 0
  }

  /// Clears a value completely, including its padding. Equal values then have equal bytes.
  @usableFromInline
  package func clearAll(_ value: UnsafeMutableRawPointer) {
    if !clearsNothing { clear(value) }
    let mask = form.pointee.mask
    let size = form.pointee.size
    for word in 0..<size / 8 {
      let bits = UnsafeRawPointer(mask).loadUnaligned(fromByteOffset: 8 &* word, as: UInt64.self)
      let start = value + 8 &* word
      start.storeBytes(of: start.loadUnaligned(as: UInt64.self) & bits, as: UInt64.self)
    }
    for k in (size & ~7)..<size {
      value.storeBytes(of: value.load(fromByteOffset: k, as: UInt8.self) & mask[k], toByteOffset: k, as: UInt8.self)
    }
  }
}

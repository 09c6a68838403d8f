import CDistCheckEngine
import DistCheckKernel

// A large set that only grows has nearly as many values as there are states, so the transition cache treats each of its
// elements as a separate variable. For this, the instrumented copies of these functions report which elements they
// depend on; `tracing.h` has the rules. The functions are never inlined, so that the optimiser cannot move a read of
// the whole list before the test of `ce_is_traced`.

extension Elements {
  @inlinable
  static var canBeSplit: Bool {
    _isPOD(Element.self) && capacity >= Int(CE_LEAST_SPLIT_CAPACITY) && MemoryLayout<Element>.size > 0
      && MemoryLayout<Element>.size <= 8
  }

  /// The elements must be sorted by their bytes.
  @inlinable @inline(__always)
  func has(_ element: Element) -> Bool {
    Self.canBeSplit ? withUnsafePointer(to: self) { Self.has(element, in: $0) } : position(of: element).isPresent
  }

  /// Keeps the elements sorted by their bytes.
  @inlinable
  mutating func add(_ element: Element, isSet: Bool, full: CapacityError.Container) {
    guard Self.canBeSplit else { return insertInOrder(element, isSet: isSet, full: full) }
    withUnsafeMutablePointer(to: &self) { Self.add(element, to: $0, isSet: isSet, full: full) }
  }

  @inlinable
  func contains(where predicate: (Element) -> Bool) -> Bool {
    if Self.canBeSplit { return withUnsafePointer(to: self) { Self.scan($0, isCounting: false, predicate) } > 0 }
    for index in 0..<count where predicate(self[index]) { return true }
    return false
  }

  @inlinable
  func count(where predicate: (Element) -> Bool) -> Int {
    if Self.canBeSplit { return withUnsafePointer(to: self) { Self.scan($0, isCounting: true, predicate) } }
    var result = 0
    for index in 0..<count where predicate(self[index]) { result += 1 }
    return result
  }

  @inlinable
  mutating func insertInOrder(_ element: Element, isSet: Bool, full: CapacityError.Container) {
    let position = position(of: element)
    if !(position.isPresent && isSet) { insert(element, at: position.index, full: full) }
  }

  @inlinable @inline(never)
  static func has(_ element: Element, in list: UnsafePointer<Self>) -> Bool {
    if ce_is_traced, let split = ce_find_split(list, MemoryLayout<Self>.size) {
      return ce_count_element(split, list, firstWord(element)) > 0
    }
    return list.pointee.position(of: element).isPresent
  }

  @inlinable @inline(never)
  static func add(_ element: Element, to list: UnsafeMutablePointer<Self>, isSet: Bool, full: CapacityError.Container) {
    if ce_is_traced && ce_add_element(list, firstWord(element), isSet) { return }
    list.pointee.insertInOrder(element, isSet: isSet, full: full)
  }

  /// Counts the elements that satisfy a predicate. Unless `isCounting` is true, the result only tells whether there are
  /// any. `SwiftSymbol` recognises this function by its name.
  @inlinable @inline(never)
  static func scan(_ list: UnsafePointer<Self>, isCounting: Bool, _ predicate: (Element) -> Bool) -> Int {
    var result = 0
    if ce_is_traced, let split = ce_find_split(list, MemoryLayout<Self>.size) {
      ce_begin_scan()
      for word in UnsafeBufferPointer(start: split.pointee.elements, count: split.pointee.elementCount) {
        let element = withUnsafeBytes(of: word) { $0.load(as: Element.self) }
        if predicate(element) { result &+= ce_count_element(split, list, word) }
      }
      ce_end_scan()
      return result
    }
    let slots = UnsafeRawPointer(list).assumingMemoryBound(to: Element.self)
    for index in 0..<list.pointee.count where predicate(slots[index]) {
      if !isCounting { return 1 }
      result &+= 1
    }
    return result
  }
}

import CDistCheckEngine
import DistCheckFlat
import DistCheckKernel
import TestSupport
import Testing

@Suite(.timed) struct ArenaTests {
  /// Copying the elements for each new one would take gigabytes, and the arena has 32 MB.
  @Test(.needs(.fullSize)) func loopsThatAddElementsAreLinear() {
    defer { ce_reset_arena() }
    let counts = unlessFailing {
      var array = FlatArray<Int>()
      var set = FlatSet<Int>()
      var dictionary = FlatDictionary<Int, Int>()
      for number in 0..<30_000 {
        array.append(number)
        set.insert(number / 2)
        if number % 3 == 0 { dictionary[number] = number }
      }
      return [array.count, set.count, dictionary.count]
    }
    #expect(counts == [30_000, 15_000, 10_000])
  }

  @Test(.needs(.fullSize)) func loopsThatChangeElementsAreLinear() {
    defer { ce_reset_arena() }
    let sums = unlessFailing {
      let zeros = FlatArray(repeating: 0, count: 20_000)
      var array = zeros
      var set = FlatSet(0..<20_000)
      var dictionary = FlatDictionary(uniqueKeysWithValues: zeros.indices.map { ($0, 0) })
      for number in array.indices {
        array[number] = 1
        dictionary[number]! += 2
        if number % 2 == 0 { set.remove(number) }
      }
      return [zeros.reduce(0, +), array.reduce(0, +), dictionary.values.reduce(0, +), set.count]
    }
    #expect(sums == [0, 20_000, 40_000, 10_000])
  }

  @Test func aStepThatCopiesTooMuchGivesUp() {
    defer { ce_reset_arena() }
    let error = #expect(throws: EvaluationError.self) {
      try catchingTraps {
        var array = FlatArray(repeating: 0, count: 10_000)
        for index in array.indices { array = array.map { $0 + index } }
      }
    }
    #expect(error?.signal?.kind == .fullArena)
  }

  @Test func aResetReleasesReferences() {
    final class Object {}
    weak var watched: Object?
    do {
      let object = Object()
      watched = object
      var array: FlatArray = [object]
      for _ in 0..<5 { array.append(object) }
      array.remove(at: 2)
    }
    #expect(watched != nil)
    ce_reset_arena()
    #expect(watched == nil)
  }

  @Test func aConstantOutlastsAReset() {
    let constant: FlatArray<FlatSet<Int>> = FlatConstant() <~~ [[1, 100], [2]]
    ce_reset_arena()
    _ = FlatArray(repeating: -1, count: 1_000)
    #expect(constant.map { $0.sorted() } == [[1, 100], [2]])
    ce_reset_arena()
  }

  /// An image has the size and the offsets of its Swift value, so both builds must agree on them.
  @Test func enumsAndOptionalsHaveTheLayoutOfSwifts() {
    enum Swifts { case arrays([Int]), otherArrays([Int]) }
    enum Flat { case arrays(FlatArray<Int>), otherArrays(FlatArray<Int>) }
    enum SwiftsTables { case set(Set<Int>), dictionary([Int: Int]) }
    enum FlatTables { case set(FlatSet<Int>), dictionary(FlatDictionary<Int, Int>) }
    #expect(MemoryLayout<Flat>.size == MemoryLayout<Swifts>.size)
    #expect(MemoryLayout<FlatTables>.size == MemoryLayout<SwiftsTables>.size)
    #expect(MemoryLayout<FlatArray<Int>??>.size == 8 && MemoryLayout<FlatSet<Int>??>.size == 8)
    #expect(_isPOD(Flat.self) && _isPOD(FlatTables.self))
  }
}

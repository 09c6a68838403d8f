import DistCheck

struct SuccessorBuffers39: Specification {
  enum Question { case claims, opposites, duplicate, nothing }
  var question = Question.claims
  var startsHigher = false
  var isStricter = false
  enum Nodes {}
  typealias Node = ID<Nodes, 3>
  enum Slots {}
  typealias Slot = ID<Slots, 8>
  struct State: BitwiseCopyable {
    var level: Bounded<-2, 1> = -2
    var holder: Node? = nil
    var isBusy = false
    var offer: Bounded<0, 3>? = nil
    var result: Bounded<0, 3> = 3
    var damage: Bounded<0, 4> = 0
  }
  var interchangeable: Interchangeable { Node.self }
  static let table18: [Int] = [3, -1, 3, 4]
  func computed25(_ s: State) -> Int {
    let v26: Int = s.holder == nil ? 0 : 2
    let v27: Int = 1 - Int(s.level)
    let v28: Int = max(v26, v27)
    let v29: UInt8 = UInt8(truncatingIfNeeded: v28)
    let v30: Int = Int(v29 &* 50) >> 2
    let v31: Int = Int(s.offer ?? 3)
    let v32: [Int] = [v31, 0]
    let v33: Int = 1 - Int(s.level)
    let v34: Int = s.offer.map { Int($0) } ?? -1
    let v35: [Int] = [v34, v33, -2]
    let v36: Int = s.level.value
    let v37: Int = abs(v36) % 2
    let v38: Bool = s.level < 0
    let v39: Int = v32.withUnsafeBufferPointer { p in v35.withUnsafeBufferPointer { q in (v38 ? p : q)[v37] } }
    let v40: Int = v30 + v39
    let v41: Int = s.holder == nil ? 0 : 2
    let v42: Int = abs(v41) + 1
    let v43: Int = 1 - Int(s.level)
    let v44: Int = v43 / v42
    let v45: Bool = v44 != 1
    let v46: Int = v40 + (v45 ? 1 : 0)
    let v47: Int = abs(v46) % 3
    return v47
  }
  func isPinned48(_ s: State) -> Bool {
    s.level == 1 && s.holder != nil && s.isBusy && s.offer == nil
  }
  var initial: Initial<State> { State(level: startsHigher ? -1 : -2) }
  func isAllowed(_ s: State) -> Bool {
    let v52: Int = Int(s.offer ?? 3)
    let v53: Int = s.offer.map { Int($0) } ?? -1
    let v54: [Int] = [1, v52, v53]
    let v55: [Int] = v54.sorted(by: >)
    let v56: Int = s.offer.map { Int($0) } ?? -1
    let v57: Bool = v55.contains(v56)
    return v57
  }
  var actions: Actions<State> {
    Action("") { s in
      if isStricter && !isAllowed(s) { return false }
      return (true)
    } then: { s in
      s.level = s.level.next
    }
    Action("next", for: Node.self) { s, n in
      return (!s.isBusy)
    } then: { s, n in
      s.holder = n; s.isBusy = true
    }
    Action("back\\slash", for: Node.self) { s, n in
      guard (s.holder == n) else { return false }
      let v1: Bool = s.offer != nil
      return v1
    } then: { s, n in
      s.holder = nil; s.isBusy = false
    }
    Action("mayStop", for: Bool.self) { s, b in
      return (s.offer == nil)
    } then: { s, b in
      s.offer = b ? 2 : 0
    }
    Action("SuccessorBuffers") { s in
      return s.result == 3 && s.level == 1 && s.holder != nil && s.isBusy && s.offer == nil
    } then: { s in
      var list2: [Int] = []
      let v3: Bool = s.holder == nil
      let v4: Int = 1 - Int(s.level)
      if v3 { list2.append(v4) }
      let v5: Bool = s.offer != 2
      let v6: Int = s.level.value
      if v5 { list2.append(v6) }
      let v7: Int = Int(s.level)
      let v8: Int = list2.reduce(v7) { $0 + $1 }
      let v9: Int = (v8 - 3) % -3
      let v10: Int = Int(s.offer ?? 3)
      let v11: Int = s.offer.map { Int($0) } ?? -1
      let v12: Int = abs(v11) % 8
      let v13: Slot = Slot(v12)
      var map14 = Slot.Map<Int>(v10)
      @inline(never) func before15(_ i: Slot, _ change: () -> Void) -> Int {
        let old = map14
        change()
        return old[i]
      }
      let v16: Int = before15(v13) { map14[v13] += 1 }
      let v17: Bool = s.holder == nil
      let v19: Int = 1 - Int(s.level)
      let v20: Int = Self.table18.filter { $0 > v19 }.count
      let v21: Int? = v17 ? v20 : nil
      let v22: Int = v21 ?? -2
      let v23: Int = v9 + v16 + v22
      let v24: Int = abs(v23) % 3
      s.result = .init(v24)
    }
    Action("(assert false)", fault: .crash) { s in
      return (s.damage <= 2)
    } then: { s in
      s.damage += 2
    }
    Action("say \"no\"", fault: .loss) { s in
      return (s.damage <= 2)
    } then: { s in
      s.damage += 2
    }
  }
  func mayStop(_ s: State) -> Bool {
    if question != .nothing { return true }
    let v49: Bool = s.offer != nil
    let v50: Bool = s.isBusy
    let v51: Bool = v49 || v50
    return v51
  }
  var properties: Properties<State> {
    if question == .claims || question == .duplicate {
      Always("a|b") { s in (Int(s.level) - 1) * 2 < 1 }
      Always("") { s in s.isBusy == (s.holder != nil) }
      Always("say \"no\"") { s in s.offer != 3 }
      for (residue, name) in [" ", "größer", "\""].enumerated() {
        Always(name) { s in s.result != residue }
      }
      for (residue, name) in ["the action mayStop", "(assert false)", "found 0"].enumerated() {
        Always(name) { s in !isPinned48(s) || computed25(s) != residue }
      }
      Always("state constraint") { s in s.damage < 2 }
      Always("mayStop") { s in Double(Int(s.level)).squareRoot() != 1.5 }
      Step("constraint") { s, t in s.offer == nil || s.offer == t.offer }
    }
    if question == .opposites {
      Sometimes("a|b") { s in !((Int(s.level) - 1) * 2 < 1) }
      Sometimes("") { s in !(s.isBusy == (s.holder != nil)) }
      Sometimes("say \"no\"") { s in !(s.offer != 3) }
      for (residue, name) in [" ", "größer", "\""].enumerated() {
        Sometimes(name) { s in !(s.result != residue) }
      }
      for (residue, name) in ["the action mayStop", "(assert false)", "found 0"].enumerated() {
        Sometimes(name) { s in !(!isPinned48(s) || computed25(s) != residue) }
      }
      Sometimes("state constraint") { s in !(s.damage < 2) }
      Sometimes("mayStop") { s in !(Double(Int(s.level)).squareRoot() != 1.5) }
    }
    if question != .nothing {
      Sometimes("Initial state") { s in s.holder != nil && s.isBusy }
    }
  }
  static var models: Models {
    Model("39 claims", Self())
    Model("39 opposites", Self(question: .opposites))
    Model("39 single", Self()).checking("state constraint")
    Model("39 step", Self()).checking("constraint")
    Model("39 deadlock", Self(question: .nothing))
    Model("39 faults", Self()).checking("state constraint")
    Model("39 otherStart", Self(question: .opposites, startsHigher: true))
    Model("39 otherGuard", Self(question: .opposites, isStricter: true))
    Model("39 crash=0,loss=0", Self()).checking("state constraint").faults([.crash: 0, .loss: 0])
    Model("39 crash=0,loss=1", Self()).checking("state constraint").faults([.crash: 0, .loss: 1])
    Model("39 crash=0,loss=2", Self()).checking("state constraint").faults([.crash: 0, .loss: 2])
    Model("39 crash=0,loss=3", Self()).checking("state constraint").faults([.crash: 0, .loss: 3])
    Model("39 crash=1,loss=0", Self()).checking("state constraint").faults([.crash: 1, .loss: 0])
    Model("39 crash=1,loss=1", Self()).checking("state constraint").faults([.crash: 1, .loss: 1])
    Model("39 crash=1,loss=2", Self()).checking("state constraint").faults([.crash: 1, .loss: 2])
    Model("39 crash=2,loss=0", Self()).checking("state constraint").faults([.crash: 2, .loss: 0])
    Model("39 crash=2,loss=1", Self()).checking("state constraint").faults([.crash: 2, .loss: 1])
    Model("39 crash=3,loss=0", Self()).checking("state constraint").faults([.crash: 3, .loss: 0])
  }
}

import DistCheckKernel

extension LoweredRole {
  func describe(_ layout: inout Layout) {
    var entry = if case .map(_, let value) = layout.kind { value } else { layout }
    let locals = entry.storedFields.map { local in
      guard local.layout.feature == .perRequest, case .map(_, let value) = local.layout.kind else { return local }
      var local = local
      local.layout.kind = .map(keys: threads.filter { $0.end != nil }.map { .name($0.name ?? "") }, value: value)
      return local
    }

    let counters = threads.enumerated().map { index, thread in
      var titles = thread.graph.lines.map { Value.name($0.title) }
      titles.insert(titles.remove(at: thread.first), at: 0)
      var counter = Layout(typeName: "line", size: 1, stride: 1, kind: .ordinal(titles))
      var names: [String: UInt64] = [:]
      for line in thread.graph.lines.indices {
        let exact = thread.exactName(of: line)
        let all = thread.graph.lines.indices.filter { $0 == line || thread.graph.lines[$0].names.contains(exact) }
        names[exact] = all.reduce(0) { $0 | 1 << UInt64(thread.counter($1)) }
      }

      // Skip assertions with ambiguous names. For example, an assertion named "done" looks like the end of the thread.
      let assertions = thread.graph.steps.filter { $0.step.assertion != nil }.map(\.name)
      counter.feature = .line(names, assertions: assertions.filter { name in titles.count { $0 == .name(name) } == 1 })

      // A program counter must not hide a local of the same name.
      var name = thread.name ?? "at"
      while locals.contains(where: { $0.name == name }) { name += "'" }
      return Layout.Field(name: name, offset: declaration.localBytes + index, layout: counter)
    }

    entry.kind = .record(
      zip(threads, counters).filter { !$0.0.isHandler || $0.0.graph.lines.count > 1 }.map(\.1) + locals)
    if case .map(let keys, _) = layout.kind { layout.kind = .map(keys: keys, value: entry) } else { layout = entry }
    if program > 0 { describeHeader(in: &layout, watched: nil) }
  }

  /// Adds the header fields that can be non-zero to the layout, so that they are stored.
  ///
  /// - Parameter watched: The locals that code outside the program reads, or nil if no local is reset.
  func describeHeader(in layout: inout Layout, watched: UInt64?) {
    func field(_ path: PartialKeyPath<ProcessHeader>, _ size: Int, _ kind: Layout.Kind) -> Layout.Field {
      let layout = Layout(typeName: "header", size: size, stride: size, kind: kind)
      return Layout.Field(name: "", offset: MemoryLayout.offset(of: path)!, layout: layout)
    }
    func numbers(_ count: Int) -> [Value] { (0..<count).map { .integer($0) } }

    var fields = [field(\.program, 1, .ordinal(numbers(Int(program) + 1)))]
    if let watched {
      fields += [
        field(\.watched, 8, .subset(numbers(64 - watched.leadingZeroBitCount))),
        field(\.isErased, 1, .ordinal(numbers(2))),
      ]
    }

    let offset = table.pointee.header - declaration.offset
    let size = MemoryLayout<ProcessHeader>.size
    var entries = if case .hidden(_, let shown) = layout.kind { shown.layout } else { layout }
    entries.size = offset
    entries.stride = offset
    entries.feature = nil
    let header = Layout(typeName: "header", size: size, stride: size, kind: .record(fields))
    layout.kind = .hidden(
      Layout.Field(name: "header", offset: offset, layout: header),
      behind: Layout.Field(name: "", offset: 0, layout: entries))
    layout.domain = nil
  }

  func start(_ state: inout [UInt64], _ bridge: StateBridge?) {
    state.withUnsafeMutableBytes { bytes in
      UnsafeMutablePointer(mutating: table.pointee.header(in: bytes.baseAddress!)).pointee.program = program
    }
    guard beginsWithDecision else { return }
    let expand = bridge?.adapted(declaration.start.expand) ?? declaration.start.expand
    for process in 0..<declaration.count {
      state = successor(of: state, by: expand, process) ?? state
    }
  }
}

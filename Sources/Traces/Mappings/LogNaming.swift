import DistCheckKernel
import DistCheckLanguage
import DistCheckLogs

/// Rewrites layouts so that they show identities by their names in a log, or by their numbers if it has none.
struct LogNaming {
  let names: LogNameTables

  func named(_ layout: Layout) -> Layout {
    layout.renaming { kind, index in
      let known = names.existing(kind.type)?.names ?? names.reported[kind.name] ?? []
      return index < known.count ? .name(known[index]) : .integer(index)
    }
  }

  /// The value that some bytes identify as the argument of an action.
  func argument(_ bytes: [UInt8], of type: Any.Type) -> Value? {
    guard let layout = (try? Layout.of(type)).map(named) else { return nil }
    guard let finite = type as? any Finite.Type else { return layout.value(at: bytes) }
    return finite.value(bytes.withUnsafeBytes { $0.loadUnaligned(as: Int.self) }, layout)
  }
}

extension TransitionSystem {
  /// Returns a copy of the system that shows identities in states and arguments by their names in a log, or by their
  /// numbers if the log has no names.
  package func named(by names: LogNameTables = LogNameTables()) -> TransitionSystem {
    var system = self
    let naming = LogNaming(names: names)
    system.layout = naming.named(layout)
    for (index, action) in actions.enumerated() {
      let layouts = action.parameterTypes.map { (try? Layout.of($0)).map(naming.named) }
      system.actions[index].arguments = { state, ordinal in
        var values = action.arguments(state, ordinal)
        for (position, type) in action.parameterTypes.enumerated() where position < values.count {
          guard let layout = layouts[position] else { continue }
          action.withParameter(position, of: ordinal, in: state) { bytes in
            if let finite = type as? any Finite.Type {
              values[position] = finite.value(Int(bytes.load(as: UInt64.self)), layout)
            } else {
              values[position] = layout.value(at: bytes)
            }
          }
        }
        return values
      }
    }
    return system
  }
}

extension Finite {
  fileprivate static func value(_ ordinal: Int, _ layout: Layout) -> Value {
    layout.value(of: Self(uncheckedOrdinal: ordinal))
  }
}

extension ActionTable {
  /// Calls the body with the bytes that identify a parameter of an action instance. For a finite type, these are the
  /// eight bytes of its ordinal.
  fileprivate func withParameter(
    _ parameter: Int, of ordinal: Int, in state: UnsafeRawPointer, _ body: (UnsafeRawPointer) -> Void
  ) {
    switch identity {
    case .ordinals(_, let counts):
      let counts = counts()
      var rest = ordinal
      for count in counts[..<parameter] { rest /= count }
      withUnsafeBytes(of: UInt64(rest % counts[parameter])) { body($0.baseAddress!) }
    case .bytes(_, let limit, let write):
      let memory = UnsafeMutableRawPointer.allocate(byteCount: limit, alignment: 16)
      defer { memory.deallocate() }
      if write(state, ordinal, parameter, memory) >= 0 { body(memory) }
    }
  }
}

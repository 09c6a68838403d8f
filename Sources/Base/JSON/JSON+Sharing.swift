extension JSON {
  /// Returns an equal value that shares memory with `earlier` wherever the two agree.
  ///
  /// This saves memory in a trace, whose steps are mostly alike.
  package func sharing(with earlier: JSON) -> JSON {
    if self == earlier { return earlier }
    switch (self, earlier) {
    case (.object(let new), .object(let old)) where new.count == old.count:
      return .object(zip(new, old).map { Member(key: $0.key, value: $0.value.sharing(with: $1.value)) })
    case (.array(let new), .array(let old)) where new.count == old.count:
      return .array(zip(new, old).map { $0.sharing(with: $1) })
    default: return self
    }
  }
}

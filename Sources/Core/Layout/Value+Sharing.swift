extension Value {
  /// An equal value that shares the memory of an earlier one wherever they agree. A step changes little, so a long
  /// trace then takes a fraction of the memory.
  func sharing(with earlier: Value) -> Value {
    if self == earlier { return earlier }
    switch (self, earlier) {
    case (.record(let new), .record(let old)) where new.count == old.count:
      return .record(zip(new, old).map { Field(name: $0.name, value: $0.value.sharing(with: $1.value)) })
    case (.map(let new), .map(let old)) where new.count == old.count:
      return .map(zip(new, old).map { Entry(key: $0.key, value: $0.value.sharing(with: $1.value)) })
    default: return self
    }
  }
}

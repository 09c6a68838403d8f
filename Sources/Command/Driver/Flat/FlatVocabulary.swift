/// Lists what the rewrite for flat collections understands, and finds the first thing in a file that is not listed.
///
/// Members need no list. One that a look-alike lacks is a compile error, and the generic algorithms of the standard
/// library work as they do on any collection.
struct FlatVocabulary {
  /// The types and the capitalised functions that a file may use without declaring them.
  private static let knownNames: Set<String> = standardNames.union(libraryNames).union(modules)

  /// Many programmers import Foundation by habit. Its types are not listed, but its functions on strings and numbers
  /// are the same in both builds.
  private static let modules: Set<String> = ["DistCheck", "DistCheckSwift", "Foundation"]

  private static let standardNames: Set<String> = [
    "Array", "ArraySlice", "BitwiseCopyable", "Bool", "Bound", "CaseIterable", "Character", "ClosedRange", "Collection",
    "Comparable", "CustomDebugStringConvertible", "CustomStringConvertible", "Dictionary", "Double", "Duration",
    "Element", "Equatable", "Error", "ExpressibleByArrayLiteral", "ExpressibleByDictionaryLiteral",
    "ExpressibleByIntegerLiteral", "ExpressibleByStringLiteral", "Hashable", "Identifiable", "InlineArray", "Int",
    "Int8", "Int16", "Int32", "Int64", "Key", "KeyPath", "Never", "Optional", "Range", "Result", "Self", "Sendable",
    "Sequence", "Set", "String", "Substring", "Type", "UInt", "UInt8", "UInt16", "UInt32", "UInt64", "UTF8", "Value",
    "Void", "Wrapped", "WritableKeyPath",
  ]

  /// The library's code for these never takes the bytes of a trivial value for its content, unless the value has a
  /// bounded type in the user's own version too.
  private static let libraryNames: Set<String> = [
    "Acceptors", "Action", "Actions", "ActionsBuilder", "Always", "AlwaysEventually", "AlwaysPossible", "Assume",
    "Assumptions", "Bag", "Bounded", "Check", "Clients", "Clocks", "DataKind",
    "Enumeration", "Eventually", "EventuallyAlways", "Fairness", "FaultBudget", "FaultKind", "Finite", "Formula",
    "Ghost", "ID", "Inductive", "Initial", "InitialBuilder", "Interchangeable", "Keys", "Kind", "Leaders", "LeadsTo",
    "Lemmas", "Links", "Log", "Map", "Model", "Models", "NamedKind", "Network", "NetworkMessage", "Nodes", "On",
    "Packet", "Participants", "Properties", "PropertiesBuilder", "Property", "Proposers", "Queue", "Readers",
    "Replicas", "Returns", "Scenario", "Servers", "Show", "Sometimes", "Specification", "Step", "Subset", "Table",
    "Temporal", "Ticks", "Transport", "UnboundedNetwork", "Until", "Values", "ValueSet", "Variables", "VectorClock",
    "Volatile", "Workers", "Writers",
  ]

  /// Words whose results can depend on the exact type of a collection, or on how often code runs. Foundation has its own
  /// `firstRange` for arrays of bytes.
  private static let refusedWords: Set<String> = [
    "accepting", "actor", "class", "firstRange", "hashValue", "random", "randomElement", "shuffle", "shuffled",
    "unsafeBitCast",
  ]

  private static let collectionNames: Set<String> = [
    "Array", "ArraySlice", "Collection", "Dictionary", "Sequence", "Set",
  ]

  private static let members: Set<String> = [
    "allSatisfy", "append", "compactMap", "compactMapValues", "contains", "count", "description", "drop", "dropFirst",
    "dropLast", "elementsEqual", "enumerated", "filter", "first", "firstIndex", "flatMap", "forEach", "formUnion",
    "index", "indices", "insert", "intersection", "isEmpty", "joined", "keys", "last", "lastIndex", "map", "mapValues",
    "max", "merge", "merging", "min", "partition", "popLast", "prefix", "reduce", "remove", "removeAll", "removeFirst",
    "removeLast", "reverse", "reversed", "sort", "sorted", "split", "starts", "subtract", "subtracting", "suffix",
    "union", "update", "values",
  ]

  private let source: String
  private let code: SourceTokens
  private let names: DeclaredNames

  init(_ source: String, _ code: SourceTokens, _ names: DeclaredNames) {
    self.source = source
    self.code = code
    self.names = names
  }

  /// The first token that cannot be rewritten, with a reason that follows "because".
  var obstacle: (index: Int?, reason: String)? {
    for index in code.tokens.indices {
      if let reason = reason(at: index) { return (index, reason) }
    }
    // The tokens do not include the code in string interpolations.
    if let found = source[...].first(".hashValue") ?? source[...].first("type(of:") {
      let offset = source.utf8.distance(from: source.startIndex, to: found.lowerBound)
      return (code.tokens.lastIndex { $0.offset < offset }, "a string depends on a type or a hash")
    }
    return SourceVariables(in: source).mayShareState ? (nil, "the file may change a variable outside the state") : nil
  }

  /// A literal may remain one of Swift's collections, for which the standard member would then be chosen.
  private func overridesMember(inExtensionAt start: Int) -> Bool {
    guard let declaration = code.extensions.first(where: { $0.lowerBound == start }) else { return true }
    return code.hasUnnamedMember(in: declaration)
      || code.memberNames(in: declaration).contains(where: Self.members.contains)
  }

  private func reason(at index: Int) -> String? {
    let word = code[index]
    let next = code[index + 1]
    let isMember = code[index - 1] == "."
    switch word {
    case "import": return Self.modules.contains(next) ? nil : "the file imports \(next)"
    case "NetworkMessage" where isMember, "Packet" where isMember:
      // With its module, the name does not mean the flat counterpart.
      return Self.modules.contains(code[index - 2]) ? "the file uses \(code[index - 2]).\(word)" : nil
    case "func" where next == "=" && code[index + 2] == "=": return "the file declares its own =="
    case "var" where next == "rawValue": return "the file declares its own rawValue, on which == depends"
    case "func" where names.overloadsWithGenerics.contains(next): return "\(next) has a generic overload"
    case "extension" where next == "[" || Self.collectionNames.contains(next) && !names.types.contains(next):
      return overridesMember(inExtensionAt: index) ? "the file overloads a member of Swift's collections" : nil
    case "as" where next == "?" || next == "!", "is" where !isMember && next != ":",
      "type" where next == "(" && code[index + 2] == "of":
      return "the file tests the type of a value"
    case "any" where !isMember && code.isWord(index + 1) && next.first?.isUppercase == true:
      return "the file uses an existential type"
    case _
    where Self.refusedWords.contains(word) && !names.values.contains(word) && next != ":"
      || word.hasPrefix("withUnsafe"):
      return "the file uses \(word)"
    case _ where Self.collectionNames.contains(word) && names.types.contains(word): return "the file declares \(word)"
    case _ where word.first?.isUppercase == true && next != ":":
      return Self.knownNames.contains(word) || names.types.contains(word) || names.values.contains(word)
        ? nil : "the file uses \(word)"
    default: return nil
    }
  }
}

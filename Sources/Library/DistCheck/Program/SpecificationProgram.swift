import CDistCheckEngine
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckSystem

/// The main program of a compiled specification. It answers one `Request` with a stream of `Event`s.
///
/// The command generates the code that uses this type. Do not use it in a specification.
public enum SpecificationProgram {
  /// A specification that the compiled file declares.
  public struct Entry {
    var name: String
    var sizeNames: [String]
    var models: () -> Models
    var resize: ((Model) -> Model)?
    private var type: Any.Type?

    /// Registers a specification.
    ///
    /// - Parameters:
    ///   - name: The name of the specification's type.
    ///   - sizeNames: The names of its integer generic parameters.
    ///   - models: Returns its models.
    ///   - resize: Gives a model the sizes from the command line, if there are any.
    ///   - type: The specification's type, with any sizes. It is nil for a type in another file, which may be private.
    public init(
      name: String, sizeNames: [String], models: @escaping () -> Models, resize: ((Model) -> Model)? = nil,
      type: Any.Type? = nil
    ) {
      self.name = name
      self.sizeNames = sizeNames
      self.models = models
      self.resize = resize
      self.type = type
    }

    /// Whether a model is an instance of this specification. A specification can also list instances of others.
    func owns(_ model: Model) -> Bool { Self.path(of: model.type) == (type.map(Self.path) ?? name[...]) }

    /// The type's name without its module and its own generic arguments: `Module.Outer<2>.Inner<3>` becomes
    /// `Outer<2>.Inner`.
    private static func path(of type: Any.Type) -> Substring {
      let name = String(reflecting: type).drop { $0 != "." }.dropFirst()
      return name[..<((name.hasSuffix(">") ? name.lastIndex(of: "<") : nil) ?? name.endIndex)]
    }

    /// Throws unless the model is an instance of this specification. Changed sizes and symbolic parameters apply only
    /// to this specification, not to others that it lists.
    func requireOwn(_ model: Model) throws(Event.Failure) {
      if owns(model) { return }
      throw .usage(
        "\"\(model.name)\" is listed by \(name), so its sizes cannot be changed; "
          + "list it in the models of its own type, \(Self.path(of: model.type))")
    }
  }

  /// A log mapping that was compiled together with the specification.
  public struct LogEntry {
    var name: String
    var sizeNames: [String]
    var pattern: (_ file: String) -> String?
    var readsSpanEvents: Bool
    var sizes: (LogPreview) throws -> [Int]
    var interpreter: () -> LogInterpreter
    /// The model of a mapping that has begun, or of a new one.
    var model: (LogInterpreter?) -> Model
    /// The mapping whose `begin` has set the constants.
    var begun: LogInterpreter?

    @inlinable @inline(__always)
    public init<Mapping: LogMapping>(_ type: Mapping.Type, name: String, sizeNames: [String]) {
      self.init(
        name: name, sizeNames: sizeNames, pattern: { Mapping.pattern(for: $0) },
        readsSpanEvents: Mapping.readsSpanEvents, sizes: { try Mapping.sizes($0) },
        interpreter: { MappedLog(Mapping()) },
        model: { interpreter in
          let mapping = (interpreter as? MappedLog<Mapping>)?.pristine ?? Mapping()
          return Mapping.accepted.reduce(Model("log", mapping.specification)) { $0.accepting($1) }
        })
    }

    @usableFromInline
    init(
      name: String, sizeNames: [String], pattern: @escaping (String) -> String?, readsSpanEvents: Bool,
      sizes: @escaping (LogPreview) throws -> [Int], interpreter: @escaping () -> LogInterpreter,
      model: @escaping (LogInterpreter?) -> Model
    ) {
      self.name = name
      self.sizeNames = sizeNames
      self.pattern = pattern
      self.readsSpanEvents = readsSpanEvents
      self.sizes = sizes
      self.interpreter = interpreter
      self.model = model
    }
  }

  /// The number of the active mutant, among those that `distcheck mutate` has written into the specification, or 0 for
  /// none.
  @usableFromInline nonisolated(unsafe) static var mutant = 0

  /// Whether a mutant is active. The mutated specification calls this at each mutated place.
  @inlinable
  public static func isMutant(_ number: Int) -> Bool { mutant == number }

  /// Declares which optional features the specification's source uses, so that states reserve no space for unused ones.
  public static func declare(leavesLines: Bool, disconnects: Bool) {
    SourceTraits.leavesLines = leavesLines
    SourceTraits.disconnects = disconnects
  }

  /// Declares whether the specification's source defines setters or reads program counters, so that searches can skip
  /// the related checks.
  public static func declare(hasSetters: Bool, asksForLines: Bool) {
    SourceTraits.hasSetters = hasSetters
    SourceTraits.asksForLines = asksForLines
  }

  /// Returns a condition of a guard, and takes note of it while the guard is being explained.
  public static func condition(_ description: StaticString, keys: @autoclosure () -> [Any?], _ holds: Bool) -> Bool {
    ConditionWatch.note(description, holds: holds, keys: keys)
    return holds
  }

  /// Returns the value that a guard has found, and takes note of it while the guard is being explained.
  @inlinable public static func finding<Found>(
    _ description: StaticString, keys: @autoclosure () -> [Any?], _ found: Found?
  ) -> Found? { condition(description, keys: keys(), found != nil) ? found : nil }

  /// Declares which types have a member named `link`, and whether that member is a property of type `Int`.
  public static func declare(links: [String: Bool]) { UnusedLink.declarations = links }

  /// Declares that the specification's source uses sets or dictionaries, so that searches test their iteration order.
  public static func declareHashTables(includingGlobal: Bool) {
    ProgramTraits.hasHashTables = true
    if includingGlobal { ProgramTraits.hasGlobals = true }
  }

  /// Declares that the specification's source defines `==` but no `hash(into:)`, which an error message then mentions.
  public static func declareEqualityWithoutHash() { ProgramTraits.hasEqualityWithoutHash = true }

  /// The specifications as they were compiled against flat collections. Empty if they were not.
  nonisolated(unsafe) private(set) static var flatEntries: [Entry] = []

  /// Declares a second version of the specifications, which the command has rewritten for flat collections.
  public static func declare(flat entries: [Entry]) {
    flatEntries = entries
    FlatCode.isLinked = true
  }

  /// Declares the lines of the source's properties and globals, for reports.
  public static func declare(declarations: String) { ProgramTraits.declarations = declarations }

  /// Declares the modules that the specification imports from its package.
  ///
  /// - Parameters:
  ///   - importedModules: Their names, including those of their dependencies.
  ///   - inlinesHashTables: Whether one of them has both inlinable code and sets or dictionaries.
  ///   - hasOwnHashTables: Whether the specification's own source uses sets or dictionaries.
  ///   - declarations: The lines of the modules' sets and dictionaries, for reports.
  public static func declare(
    importedModules: [String], inlinesHashTables: Bool, hasOwnHashTables: Bool, declarations: String
  ) {
    ImportedCode.modules = importedModules
    ProgramTraits.hasGlobals = true
    ImportedCode.inlinesHashTables = inlinesHashTables
    ImportedCode.declarations = declarations
    ProgramTraits.hasOwnHashTables = hasOwnHashTables
  }

  /// Answers the request, and exits. `log` is the log mapping, if one was compiled with the specification.
  public static func run(_ entries: [Entry], log: LogEntry? = nil) -> Never {
    ProgramTraits.ownsProcess = true
    _ = FixedRandomNumbers.areAvailable
    _ = FixedClock.isAvailable
    let channel = EventChannel()
    ProgramTraits.codeFacts = channel.request.codeFacts
    do throws(Event.Failure) {
      try Program(entries: entries, logEntry: log, channel: channel).run(channel.request.task)
    } catch { channel.send(.failed(error)) }
    channel.send(.done)
    // MPICH 5 disconnects from its launcher in an exit handler. If that does not run, the launcher kills the other
    // ranks.
    if case .distribute = channel.request.task { exit(0) }
    // Z3 may ignore an interrupt and still be running. `exit` would destroy its global objects while it uses them.
    fflush(nil)
    _exit(0)
  }
}

import CDistCheckEngine
import DistCheckKernel
import DistCheckSystem

// Decides which sets and dictionaries are tested in other orders, and finds the one to blame for a difference.
extension HiddenInputCheck {
  private static let dependence: String = "its result depends on the iteration order of"
  private static let ownReason: String = """
    \(dependence) a Set or a Dictionary; iterate over `set.sorted()` or `dictionary.keys.sorted()`, or pick an element \
    with a parameter like `each: \\.set`
    """
  /// If equal elements have different hashes, whether a lookup finds one depends on the layout of the table.
  private static let adviceOnEquality: String =
    "; also, a type whose own `==` ignores a field needs a `hash(into:)` that ignores it too"
  private static let adviceOnFoundation: String = """
    ; if the collection is inside Foundation, ask for a sorted result, as with `.sortedKeys` for a `JSONEncoder`, or add \
    `.accepting(.fixedOrderEverywhere)` to the model
    """
  private static let acceptance: String =
    "add `.accepting(.fixedOrderInImportedCode)` to the model to check only one order"

  /// The tables of the specification itself, as far as they can be told from those of imported modules.
  ///
  /// An optimised build may have inlined imported code, and all builds must give the same verdict. If the source has no
  /// tables, it can only create one by passing a literal to imported code.
  private var ownTables: Reordering.Selection {
    Reordering.Selection(
      ownStored: true,
      ownTemporary: ProgramTraits.hasOwnHashTables && !ImportedCode.inlinesHashTables && !ImportedCode.functions.isEmpty
    )
  }

  static let adviceOnSlowOrders: String = """
    this code can see the iteration order of a Set or a Dictionary, so every state is tested in many orders; to save \
    that time, iterate over `set.sorted()` or `dictionary.keys.sorted()`
    """

  func testOrder(_ run: (OrderCheck) throws(Difference) -> Void) throws(Difference) {
    let selection = system.hasFixedOrder ? ownTables : nil
    do { try run(OrderCheck(self, selection)) } catch { throw explained(error) }

    if selection?.ownTemporary == false && ProgramTraits.hasOwnHashTables {
      noteGap(
        "the specification's temporary sets and dictionaries were tested in only one iteration order, because they "
          + "cannot be told from those of inlinable imported code")
    }
  }

  private func explained(_ difference: Difference) -> Difference {
    if differsByItself(difference, fromSearch: true) { return difference.unexplained }

    var own = difference
    own.reason = Self.ownReason + (ProgramTraits.hasEqualityWithoutHash ? Self.adviceOnEquality : "")
    if ImportedCode.modules.isEmpty {
      let usesFoundation = loadedSymbol("_foundation_uuid_generate_random") != nil && ProgramTraits.ownsProcess
      if usesFoundation && !OrderCheck(self, .init(ownStored: true)).reproduces(difference) {
        own.reason += Self.adviceOnFoundation
      }
      return own
    }

    var selection = ownTables
    selection.importedSite = Reordering.Selection.noSite
    let trial = OrderCheck(self, selection)
    if system.hasFixedOrder || trial.reproduces(difference) {
      own.reason +=
        "; the specification has created this collection, so if only imported code iterates over it, add "
        + "`.accepting(.fixedOrderEverywhere)` to the model"
      return own
    }

    func isCause(_ selection: Reordering.Selection) -> Bool { OrderCheck(self, selection).reproduces(difference) }
    var imported = difference
    if let field = trial.reordering.seenFields.first(where: { isCause(.init(importedField: $0)) }) {
      imported.reason = "\(Self.dependence) a Set or a Dictionary in \(field); sort its elements, or \(Self.acceptance)"
      imported.location = ImportedCode.location(ofField: field) ?? difference.location
      return imported
    }
    if let site = trial.reordering.seenSites.first(where: { isCause(.init(importedSite: $0)) }) {
      imported.reason =
        "\(Self.dependence) a Set or a Dictionary that imported code creates; sort its elements, or \(Self.acceptance)"
      imported.frames = [ce_offset_in_image(site)]
      return imported
    }

    own.reason += "; if the collection is in imported code, \(Self.acceptance)"
    return own
  }
}

/// The list of everything that a command was asked to check, with the outcome of each item.
///
/// A command opens an entry before it does the work, and closes the entry with an ``Outcome`` afterwards. The exit code,
/// the counts of the summary and the lists of skipped work all come from the ledger. An entry that nobody closes counts
/// as never evaluated, so a bug that forgets some work gives exit code 20 instead of 0.
///
/// ```swift
/// let ledger = Ledger()
/// let file = ledger.open(.file, "raft.swift")
/// file.open(.model, "two terms").close(as: .checked)
/// file.open(.model, "four terms").close(as: .skipped(.nightly))
/// ledger.status  // success
/// ```
package final class Ledger {
  /// The top-level entries: files, and tasks such as writing exports. Models and properties are nested in their files.
  package private(set) var entries: [Entry] = []
  /// The number of skipped nightly models that have no entry. Shards of earlier releases count these models, but do not
  /// name them.
  package var unnamedNightlyCount: Int = 0

  package init() {}

  package func open(_ kind: Entry.Kind, _ name: String, number: Int? = nil) -> Entry {
    let entry = Entry(kind, name, number: number)
    entries.append(entry)
    return entry
  }

  package var files: [Entry] { entries.filter { $0.kind == .file } }

  package var models: [Entry] { entries.flatMap(\.models) }

  /// An empty ledger is inconclusive, because nothing was checked.
  package var status: Status { entries.isEmpty ? .inconclusive : Status.mostSerious(entries.map(\.status)) }
}

extension Ledger {
  /// An item of work, such as a file, a model or a property, with the entries that are nested in it.
  package final class Entry {
    package enum Kind: Sendable {
      case file
      case specification
      /// One run of a model. A sweep has an entry for each combination of constants.
      case model
      case property
      /// The check for deadlocks. It is a kind of its own, because a property can have any name.
      case deadlock
      /// Other work, such as writing an export, or the side work of a model.
      case task
    }

    package let kind: Kind
    package let name: String
    /// The position of a file in its job, or of a search in its file. Shards identify their results by these numbers.
    package let number: Int?
    package private(set) var parts: [Entry] = []
    /// Nil while the entry is open.
    package private(set) var closing: Outcome?

    package init(_ kind: Kind, _ name: String, number: Int? = nil) {
      self.kind = kind
      self.name = name
      self.number = number
    }

    @discardableResult
    package func open(_ kind: Kind, _ name: String, number: Int? = nil) -> Entry {
      let entry = Entry(kind, name, number: number)
      parts.append(entry)
      return entry
    }

    /// Returns the nested entry with this name, and opens it first if it does not exist.
    @discardableResult
    package func part(_ kind: Kind, _ name: String) -> Entry {
      existingPart(kind, name) ?? open(kind, name)
    }

    package func existingPart(_ kind: Kind, _ name: String) -> Entry? {
      parts.first { $0.kind == kind && $0.name == name }
    }

    /// Closing an entry again revises its outcome, but never to a less serious exit code.
    package func close(as outcome: Outcome) {
      if let closing, Status.mostSerious([closing.status, outcome.status]) != outcome.status { return }
      closing = outcome
    }

    package func close(as outcome: Outcome, skippingRest reason: Reason) {
      close(as: outcome)
      skipOpenParts(reason)
    }

    package func skipOpenParts(_ reason: Reason) {
      for part in parts {
        if part.closing == nil && !part.isGroup { part.close(as: .skipped(reason)) }
        part.skipOpenParts(reason)
      }
    }

    package var models: [Entry] { kind == .model ? [self] : parts.flatMap(\.models) }

    /// A file or a specification that was not closed takes its outcome from its models.
    package var outcome: Outcome {
      if let closing { return closing }

      let models = models
      guard isGroup, !models.isEmpty else { return .neverEvaluated(.forgotten) }

      let reasons = models.compactMap(\.outcome.skipReason)
      if reasons.count < models.count { return .checked }
      if let reason = reasons.first(where: \.leavesWorkToOthers) { return .skipped(reason) }
      return kind == .file ? .neverEvaluated(.nothingToCheck) : .skipped(reasons[0])
    }

    package var status: Status { Status.mostSerious([outcome.status] + parts.map(\.status)) }

    private var isGroup: Bool { kind == .file || kind == .specification }
  }
}

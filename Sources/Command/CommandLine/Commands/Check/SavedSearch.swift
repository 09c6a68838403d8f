import ArgumentParser
import DistCheckDriver
import DistCheckReporting
import DistCheckRuntime
import Foundation

/// The command line that a checkpoint records in its notes, so that the same search can run again.
struct SavedSearch {
  var path: String
  /// The arguments of `distcheck check`, except for the path.
  var arguments: [String]
  var isOfFirstFormat: Bool
  /// Whether the text of the specification differs from the one that the search began with.
  var isEdited: Bool

  /// - Throws: `CommandError` if there is no checkpoint, or if it belongs to another user.
  init(folder: String, isTrusted: Bool) throws(CommandError) {
    let notes: [String]
    do throws(FileError) {
      if !isTrusted { try Self.refuseOthers(folder) }
      notes = try checkpointNotes(in: folder)
      isOfFirstFormat = try CheckpointReader(folder: folder).isOfFirstFormat
    } catch { throw CommandError(.usage, "\(error)") }

    guard notes.count > 2, let arguments = Self.arguments(notes[2...], areSeparate: isOfFirstFormat) else {
      throw CommandError(.usage, "\(folder): the checkpoint records options that this version of distcheck cannot read")
    }
    path = notes[0]
    self.arguments = arguments + ["--checkpoint=\(folder)"]

    let companions = arguments.compactMap { $0.hasPrefix("--with=") ? String($0.dropFirst("--with=".count)) : nil }
    for path in [path] + companions where !FileManager.default.isReadableFile(atPath: path) {
      throw CommandError(.usage, "\(folder): the checkpoint belongs to \(path), which cannot be read")
    }
    isEdited = (try? SpecificationFile(path: path, with: companions))?.fingerprint != notes[1]
  }

  enum Fit {
    case absent
    case same(generatedStates: Int)
    /// The checkpoint belongs to a different search. The text says what differs.
    case other(String)
  }

  /// The options that a checkpoint can record, apart from `-D`. Files given with `--with` are covered by the source
  /// fingerprint instead.
  private static let options: [Setting] = (try? CheckCommand.parse(["any"]))?.settings.with(.saved) ?? []

  /// The names of the checkpoint entries that the engine adds for its own use. They are not command-line options.
  private static let notesOfSearch: [String] = ["erasure", "stopping"]

  /// Checks whether the checkpoint in a folder belongs to the search with these notes. The specification's files may
  /// have moved.
  ///
  /// - Throws: `CommandError` for another user's checkpoint, which must be neither trusted nor removed.
  static func fit(in folder: String, to notes: [String]) throws(CommandError) -> Fit {
    if CheckpointFile.isEmpty(in: folder) { return .other("the checkpoint is empty") }
    do { try CheckpointFile.refuseOthers(in: folder) } catch { throw CommandError(.usage, "\(error)") }
    guard CheckpointFile.isOurs(checkpointPath(in: folder)) == true else { return .absent }
    if (try? refuseOthers(folder)) == nil {
      throw CommandError(
        .usage,
        """
        \(checkpointPath(in: folder)): another user owns this file or can write to it; if you trust it, fix that with \
        chown and chmod go-w
        """
      )
    }

    let head: CheckpointHead
    do { head = try CheckpointHead(folder: folder) } catch { return .other(error.reason) }
    guard head.notes.dropFirst().first == notes[1] else { return .other("the specification has changed") }
    let old = settings(in: head.notes)
    let new = settings(in: notes)
    if let option = new.subtracting(old).min() { return .other("the checkpoint was written without \(option)") }
    if let option = old.subtracting(new).min() { return .other("the checkpoint was written with \(option)") }

    for note in notes where note.hasPrefix("--spill=") && !head.isDistributed {
      let spill = note.dropFirst("--spill=".count)
      if access("\(spill)/states", F_OK) != 0 {
        return .other("the checkpoint's spill files are missing from \(spill)")
      }
    }
    return .same(generatedStates: head.generatedStates)
  }

  private static func settings(in notes: [String]) -> Set<String> {
    let freeOptions = options.with(.free).map(\.name) + notesOfSearch
    return Set(
      notes.dropFirst(2).filter { !freeOptions.contains(String($0.prefix { $0 != "=" })) }
        .map { $0.hasPrefix("--spill=") ? "--spill" : $0 })
  }

  /// Refuses a checkpoint that another user could have written, because resuming compiles and runs the specification
  /// that it names.
  private static func refuseOthers(_ folder: String) throws(FileError) {
    let path = checkpointPath(in: folder)
    var status = stat()
    guard lstat(path, &status) == 0, status.st_uid != geteuid() || status.st_mode & 0o022 != 0 else { return }
    throw FileError(
      path,
      reason: "belongs to user \(status.st_uid) and has mode \(String(status.st_mode & 0o7777, radix: 8)); "
        + "resuming would run the specification that it names, so pass --trust only if you trust its author")
  }

  static func notes(_ file: SpecificationFile, _ model: ModelRunner.Model, _ job: CheckJob) -> [String] {
    let saved: [Setting] = job.settings.with(.saved).map { $0.option == .model ? Setting(.model, model.name) : $0 }
    return [file.url.standardizedFileURL.path, file.fingerprint] + saved.flatMap { $0.words(joinedBy: "=") }
      + job.constants.map { "-D\($0)" }
  }

  /// Converts a checkpoint's notes back to command-line arguments. Returns nil if a note is not one that this command
  /// writes.
  ///
  /// - Parameter areSeparate: Whether an option and its value are two notes, as in format 1.
  private static func arguments(_ notes: ArraySlice<String>, areSeparate: Bool) -> [String]? {
    let flags = options.filter(\.isFlag).map(\.name)
    var arguments: [String] = []
    var notes = notes
    while var note = notes.popFirst() {
      if areSeparate, !flags.contains(note), let value = notes.popFirst() { note += note == "-D" ? value : "=\(value)" }
      if note.hasPrefix("-D") {
        arguments += ["-D", String(note.dropFirst(2))]
      } else if flags.contains(note) || options.contains(where: { !$0.isFlag && note.hasPrefix("\($0.name)=") }) {
        arguments.append(note)
      } else if !notesOfSearch.contains(where: { note.hasPrefix("\($0)=") }) {
        return nil
      }
    }
    return arguments
  }

  static func absolute(_ path: String) -> String { URL(fileURLWithPath: path).standardizedFileURL.path }
}

import DistCheckDriver
import DistCheckReporting
import Foundation

extension NewCommand {
  /// Tells sourcekit-lsp how the Swift files of a folder are compiled, in `compile_flags.txt`.
  ///
  /// An earlier file of ours is replaced, because the library may have moved. The specification is there already, so a
  /// failure is only mentioned.
  func writeEditorFlags(in folder: URL) {
    let file = folder.appending(path: "compile_flags.txt")
    let common = ["-swift-version", "6", "-parse-as-library", "-module-name", "CheckedSpecification"]
    do {
      let flags = try CompiledLibrary().compilerFlags + common
      if (try? FileManager.default.attributesOfItem(atPath: file.path)) != nil {
        let old = (try? String(contentsOf: file, encoding: .utf8))?.split(separator: "\n").map(String.init) ?? []
        guard old.suffix(common.count) == common[...] else {
          return Terminal.complain(
            "\(file.relativePath): exists already and stays as it is; an editor needs these lines in it: "
              + flags.joined(separator: " "))
        }
      }
      try Data((flags.joined(separator: "\n") + "\n").utf8).write(to: file, options: .atomic)
    } catch {
      Terminal.complain(
        "\(file.relativePath), which editors need, is not written: \((error as? CommandError)?.message ?? systemReason(error))"
      )
    }
  }
}

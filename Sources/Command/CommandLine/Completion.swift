import ArgumentParser
import DistCheckDriver
import Foundation

/// ArgumentParser's completion scripts do not know about the default command. These wrappers insert `check` into a
/// command line that names no command.
enum CompletionScript {
  /// Returns the requested script, or nil if the command line asks for none or names an unsupported shell.
  static func text(askedFor arguments: [String]) -> String? {
    let words = arguments.flatMap { $0.split(separator: "=") }
    guard words.first == "--generate-completion-script", words.count <= 2,
      let shell = words.count == 2 ? CompletionShell(rawValue: String(words[1])) : .autodetected()
    else { return nil }
    let script = Command.completionScript(for: shell)
    if shell == .fish {
      // The generated script would also offer commands as the value of an option.
      let isFirstArgument = #"__distcheck_should_offer_completions_for_positional "distcheck" -eq 1"#
      return "\(script.replacing(isFirstArgument, with: "test (count (commandline -opc)) -eq 1"))\n\(fish)\n"
    }
    return script.replacing("\n_distcheck() {", with: "\n\(shell == .zsh ? zsh : bash)\n\n_distcheck_command() {")
      + "\n"
  }

  private static let commands = Command.names.joined(separator: "|")

  private static let bash = #"""
    _distcheck() {
        ((COMP_CWORD > 1)) || _distcheck_command "$@"
        case $COMP_CWORD:${COMP_WORDS[1]} in 1:*) ;; *) case ${COMP_WORDS[1]} in \#(commands))
            _distcheck_command "$@"
            return
        esac ;; esac
        local -a COMP_WORDS=("${COMP_WORDS[0]}" check "${COMP_WORDS[@]:1}")
        local COMP_CWORD=$((COMP_CWORD + 1)) COMP_POINT=$((COMP_POINT + 6))
        local COMP_LINE=${COMP_LINE/"${COMP_WORDS[0]}"/${COMP_WORDS[0]} check}
        _distcheck_command "$@"
    }
    """#

  private static let zsh = #"""
    _distcheck() {
        if ((CURRENT > 2)) && [[ ${words[2]} = (\#(commands)) ]]; then
            _distcheck_command "$@"
            return
        fi
        local -a typed=("${words[@]}")
        local -i position=$CURRENT ret=1
        ((CURRENT > 2)) || { _distcheck_command "$@" && ret=0; }
        words=("${typed[1]}" check "${(@)typed[2,-1]}")
        CURRENT=$((position + 1))
        _distcheck_command "$@" && ret=0
        return ret
    }
    """#

  private static let fish = #"""
    function __distcheck_complete_as_check
        set -l words (commandline -opc)
        string match -qr -- '^(\#(commands))$' "$words[2]"; and return
        complete -C "$words[1] check $(string join ' ' -- (string escape -- $words[2..])) $(commandline -ct)"
    end
    complete -c distcheck -a '(__distcheck_complete_as_check)'
    """#
}

extension CompletionKind {
  static var swiftFile: CompletionKind { .file(extensions: ["swift"]) }

  /// Completes the model names of the specifications on the command line, without compiling anything.
  static var models: CompletionKind {
    .custom { words, _, _ in
      words.map { NSString(string: $0.shellWords.first ?? "").expandingTildeInPath }.filter { $0.hasSuffix(".swift") }
        .compactMap { try? SpecificationFile(path: $0) }.flatMap(modelNames).compactMap(escaped)
    }
  }

  static var catalogue: CompletionKind {
    .custom { _, _, _ in (try? Installation.names(in: "Specs", suffix: ".swift")) ?? [] }
  }

  /// Escapes a name. The bash script lets the shell expand its input, and the zsh script treats a colon as a separator.
  ///
  /// - Returns: Nil for a name that bash would insert without quoting it.
  private static func escaped(_ name: String) -> String? {
    if CompletionShell.requesting == .bash, name.unicodeScalars.contains(where: { $0 == "$" || $0 == "`" }) {
      return nil
    }
    let special =
      CompletionShell.requesting == .bash ? ##"\'"*?[]{}~<>()!#"## : CompletionShell.requesting == .zsh ? #"\:"# : ""
    return name.visible().replacingScalars(
      Dictionary(uniqueKeysWithValues: special.unicodeScalars.map { ($0, "\\\($0)") }))
  }

  /// The names of a file's models. Until the file has been checked, only names that appear literally in its source are
  /// known.
  private static func modelNames(in file: SpecificationFile) -> [String] {
    if let models = try? ModelRunner(file, optimization: .auto).cachedModels { return models.map(\.name) }
    return file.joinedSource.matches(of: /\b(?:Model|Scenario)\(\s*"([^"\\]*)"/).map { String($0.1) }
  }
}

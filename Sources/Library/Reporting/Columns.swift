// Helpers for laying out text in a terminal of limited width.
extension StringProtocol {
  /// Colour codes occupy no columns.
  package var width: Int {
    var width = 0
    var isInColor = false
    for character in self {
      if character == "\u{1B}" { isInColor = true }
      if !isInColor { width += character.width }
      if character == "m" { isInColor = false }
    }
    return width
  }
}

extension Character {
  /// Emoji and East Asian scripts occupy two columns.
  package var width: Int {
    guard let scalar = unicodeScalars.first, scalar.value >= 0x1100 else { return 1 }
    switch scalar.value {
    case 0x1100...0x115F, 0x2E80...0xA4CF, 0xAC00...0xD7A3, 0xF900...0xFAFF, 0xFE30...0xFE6F, 0xFF00...0xFF60,
      0xFFE0...0xFFE6, 0x20000...0x3FFFD:
      return 2
    default: return scalar.properties.isEmojiPresentation || unicodeScalars.contains("\u{FE0F}") ? 2 : 1
    }
  }
}

extension String {
  package var quoted: String { "\"\(visible())\"" }

  package func padded(to columns: Int) -> String { self + String(repeating: " ", count: Swift.max(0, columns - width)) }

  /// The text, truncated with `…` if it is too wide. The text must not contain colour codes.
  package func fitted(to columns: Int) -> String {
    guard width > columns else { return self }
    var room = columns - 1
    return prefix {
      room -= $0.width
      return room >= 0
    } + "…"
  }

  /// Wraps only at spaces, so that a path or a token stays whole. Continuation lines are indented by two more columns
  /// than the first line.
  package func wrapped(to columns: Int) -> [String] {
    guard width > columns else { return [self] }
    let indent = String(prefix { $0 == " " })
    var lines: [String] = []
    var used = 0
    for word in dropFirst(indent.count).split(separator: " ", omittingEmptySubsequences: false) {
      if !lines.isEmpty && used + 1 + word.width <= columns {
        lines[lines.count - 1] += " \(word)"
        used += 1 + word.width
      } else if !word.isEmpty {
        lines.append(indent + (lines.isEmpty ? "" : "  ") + word)
        used = lines[lines.count - 1].width
      }
    }
    return lines
  }
}

extension [String] {
  /// The items, joined by a separator and a space, in as few lines as fit. Only an item that is too long by itself is broken.
  package func flowed(to columns: Int, separator: String) -> [String] {
    var lines: [String] = []
    for (index, item) in enumerated() {
      let text = item + (index == count - 1 ? "" : separator)
      if let last = lines.last, last.width + 1 + text.width <= columns {
        lines[lines.count - 1] += " " + text
      } else {
        lines += text.wrapped(to: columns).flatMap { $0.broken(at: columns) }
      }
    }
    return lines
  }
}

extension String {
  /// Splits a word that is too wide. A path or a call is split between its components, if it has any.
  fileprivate func broken(at columns: Int) -> [String] {
    // Do not break within the first few characters, which may be only indentation.
    let indentAllowance = 4

    var lines: [String] = []
    var line = ""
    for character in self {
      line.append(character)
      guard line.width > columns && line.count > 1 else { continue }
      let start = line.dropFirst(indentAllowance).lastIndex(where: ".[(".contains) ?? line.index(before: line.endIndex)
      lines.append(String(line[..<start]))
      line = String(line[start...])
    }
    return lines + [line]
  }
}

import DistCheckReporting
import DistCheckXML

extension String {
  /// The string as text, or as a quoted attribute, of HTML or XML. Control characters are spelt out, such as `\u{1B}`.
  var escapedForMarkup: String { visible().escapedForXML(apostrophes: true) }

  /// The string as literal text in Markdown: a backslash precedes each character that could be markup.
  var markdown: String {
    var result = ""
    for scalar in visible().unicodeScalars {
      if "\\`*_{}[]<>#+!|~&@$".unicodeScalars.contains(scalar) { result += "\\" }
      result.unicodeScalars.append(scalar)
    }
    return result
  }

  /// The string as a Markdown code block. The fences are longer than any run of backticks in it.
  var fenced: String {
    var (longest, run) = (2, 0)
    for byte in utf8 {
      run = byte == UInt8(ascii: "`") ? run + 1 : 0
      longest = max(longest, run)
    }
    let fence = String(repeating: "`", count: longest + 1)
    return "\(fence)text\n\(self)\n\(fence)\n"
  }
}

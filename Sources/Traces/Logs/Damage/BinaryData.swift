/// Recognises bytes that are not text, such as an archive or an unknown compression format.
///
/// Such data often contains pieces of the original lines, which would otherwise be read as a shorter log.
enum BinaryData {
  /// The control characters of ordinary output, as a bit set: NUL, those from the bell to "shift in", and escape.
  private static let usualControls: UInt32 = 1 | 0xFF80 | 1 << 0x1B

  /// Text may have one other control character as a separator, be in Latin-1, or have been padded with NULs after a
  /// crash. Binary data combines these signs, or has NULs in many places.
  static func occurs(in line: UnsafeRawBufferPointer) -> Bool {
    var controls: UInt32 = 0
    var paddings: Int = 0
    var index: Int = 0
    // `while` is ten times as fast as `for` in a build that is not optimised.
    while index < line.count {
      let byte: UInt8 = line[index]
      if byte < 0x20 {
        controls |= 1 << UInt32(byte)
        if byte == 0, index == 0 || line[index - 1] != 0 { paddings += 1 }
      }
      index += 1
    }

    let unusual: Int = (controls & ~usualControls).nonzeroBitCount
    if paddings > 2 || unusual > 1 { return true }
    return unusual == 1 && (paddings > 0 || String(validating: line, as: UTF8.self) == nil)
  }
}

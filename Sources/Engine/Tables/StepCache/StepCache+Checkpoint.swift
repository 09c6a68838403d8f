import DistCheckKernel
import DistCheckRuntime

// A checkpoint has the messages, the cores and the lists in the order of their numbers, so adding them again gives every
// state its old key. It has no remembered steps.
extension StepCache {
  package func save(to writer: inout CheckpointWriter) throws(FileError) {
    let messages = numbers.messages
    try writer.put(messages.count)
    for message in 0..<messages.count {
      for word in messages.record(of: UInt16(message)) { try writer.put(word) }
    }

    let packing = system.packing
    var state = [UInt64](repeating: 0, count: packing.stateWords)
    var packed = [UInt64](repeating: 0, count: packing.width)
    try writer.put(numbers.coreCount)
    for core in 0..<numbers.coreCount {
      workers[0].coder.write(core: core, to: &state)
      packing.pack(state, into: &packed)
      for word in packed { try writer.put(word) }
    }

    try writer.put(numbers.lists.allWords.count)
    for word in numbers.lists.allWords { try writer.put(word) }
  }

  /// The cache must be new.
  ///
  /// - Returns: A test of whether a word is the key of some core and some list.
  package func restore(from reader: inout CheckpointReader) throws(FileError) -> (UInt64) -> Bool {
    try restoreMessages(from: &reader)
    try restoreCores(from: &reader)
    let lists = try restoreLists(from: &reader)
    return { [coreCount = numbers.coreCount] key in
      ContentCoder.core(of: key) < coreCount && lists.contains(ContentCoder.list(of: key))
    }
  }

  private func restoreMessages(from reader: inout CheckpointReader) throws(FileError) {
    let messages = numbers.messages
    var record = [UInt64](repeating: 0, count: messages.recordWords)
    for message in 0..<(try reader.readCount("the number of messages", words: record.count)) {
      for index in record.indices { record[index] = try reader.read() }
      // Finding a message's link runs the specification's code.
      let number = messages.isRecord(record) ? unlessFailing { [numbers, record] in numbers.message(of: record) } : nil
      try require(number.map(Int.init) == message, "message \(message)", reader)
    }
  }

  private func restoreCores(from reader: inout CheckpointReader) throws(FileError) {
    let packing = system.packing
    var state = [UInt64](repeating: 0, count: packing.stateWords)
    var packed = [UInt64](repeating: 0, count: packing.width)
    for core in 0..<(try reader.readCount("the number of cores", words: packed.count)) {
      for index in packed.indices { packed[index] = try reader.read() }
      packing.unpack(packed, into: &state)
      try require(numbers.core(of: state) == core, "core \(core)", reader)
    }
  }

  /// Returns the numbers of the lists.
  private func restoreLists(from reader: inout CheckpointReader) throws(FileError) -> BitSet {
    let coder = workers[0].coder
    let words = UnsafeMutablePointer<UInt64>.filled(with: 0, count: coder.listWords)
    defer { words.deallocate() }
    let list = MessageList(words: words)

    var lists = BitSet()
    let wordCount = try reader.readCount("the size of the lists")
    while case let start = numbers.lists.allWords.count, start < wordCount {
      words[0] = try reader.read()
      try require(list.width <= coder.listWords, "list \(start + 1)", reader)
      for index in 1..<list.width { words[index] = try reader.read() }

      let isPossible = list.messages.allSatisfy { $0 < coder.messages.count } && !coder.overflows(list)
      try require(isPossible && numbers.list(list) == start + 1, "list \(start + 1)", reader)
      _ = lists.insert(start + 1)
    }
    return lists
  }

  private func require(_ isValid: Bool, _ name: @autoclosure () -> String, _ reader: CheckpointReader) throws(FileError)
  {
    if isExhausted { throw reader.outOfMemory }
    if !isValid { throw reader.damaged("\(name()) is not valid") }
  }
}

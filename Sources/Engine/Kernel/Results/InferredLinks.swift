/// The links of a `.fifo` network whose message type does not declare `link`, in the words of a report.
package struct InferredLinks: Equatable, Sendable {
  /// The name of the stored property that contains the network.
  package var network: String = ""
  /// A line that says which messages share a link.
  package var text: String = ""
  /// Nil, except in reports that release 0.4.3 has saved: a line that names a request and its reply on one link.
  package var warning: String?

  package init(network: String = "", text: String = "") {
    self.network = network
    self.text = text
  }
}

import ArgumentParser
import DistCheckDriver
import DistCheckReporting
import Foundation

/// `distcheck new`: a first specification to change.
struct NewCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "new", abstract: "Write a small specification that runs, to start from.")

  @Argument(help: "The name of the specification, or the path of its file: leader-lease, Specs/leader-lease.swift.")
  var name: String

  enum Style: String, ExpressibleByArgument, CaseIterable { case actions, program }

  @Option(help: "Guarded actions, as papers describe protocols, or sequential programs that call a server.")
  var style = Style.actions

  /// Names that the templates use, or that what is compiled with it does: a struct of that name would take their place.
  private static let taken: Set<String> = [
    "Action", "Actions", "Always", "Any", "BitwiseCopyable", "Bool", "CheckedSpecificationMain", "Client", "DistCheck",
    "ID", "Initial", "Int", "Kind", "Message", "Model", "Models", "Network", "NetworkMessage", "Optional", "Properties",
    "Protocol", "Self", "Set", "Sometimes", "Specification", "SpecificationProgram", "State", "String", "Swift", "Type",
    "Call", "Clients", "Line", "Locals", "Loop", "On", "Request", "Role", "Serve", "Service", "Variables", "Void",
  ]

  func validate() throws {
    if name.isEmpty { throw ValidationError("new: the name is empty") }
  }

  func run() throws {
    let path = name.hasSuffix(".swift") ? name : name + ".swift"
    let url = URL(fileURLWithPath: path)
    // "name/" and "/" name folders.
    let file = path.split(separator: "/", omittingEmptySubsequences: false).last.map(String.init) ?? ""
    let words = file.dropLast(".swift".count).split { !$0.isLetter && !$0.isNumber }
    let type = words.map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
    guard let first = type.first, first.isLetter, type.allSatisfy({ $0.isASCII }) else {
      throw CommandError(
        .usage, "\(name): a specification's name begins with a letter and has letters, digits and dashes")
    }
    if Self.taken.contains(type) {
      throw CommandError(
        .usage, "\(name): \(type) is a name of Swift or of distcheck; choose another, such as my-\(name)")
    }
    if (try? FileManager.default.attributesOfItem(atPath: path)) != nil {  // a dangling link, too
      throw CommandError(.usage, "\(path): exists already; nothing was changed")
    }
    do {
      try Data(style.template(type: type).utf8).write(to: url, options: .withoutOverwriting)
    } catch {
      throw CommandError(.internalFault, "\(path): cannot be written: \(systemReason(error))")
    }
    Terminal.print("\(path) is written; check it with: distcheck \(ModelRunner.quoted(path))")
  }
}

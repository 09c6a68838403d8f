import Foundation

// A replicated store that is checked against its specification. For a few seconds its six processes read and write,
// lose messages and crash:
//
//     ReplicatedStore FOLDER [--bug] [--seed NUMBER]
//
// The program writes each process's log and each replica's saved data to FOLDER. It exits with code 1 if its behaviour
// violates the specification. Documentation/Logs.md explains this example.

/// Kill the process after ten minutes, in case something hangs.
alarm(600)

func value(of option: String) -> String? {
  CommandLine.arguments.firstIndex(of: option).flatMap { CommandLine.arguments.dropFirst($0 + 1).first }
}

guard let path = CommandLine.arguments.dropFirst().first, !path.hasPrefix("-") else {
  print("usage: ReplicatedStore FOLDER [--bug] [--seed NUMBER]")
  exit(64)
}
let folder = URL(fileURLWithPath: path)
let seed = value(of: "--seed").flatMap { Int($0) } ?? 1
let isBuggy = CommandLine.arguments.contains("--bug")

do {
  if let name = value(of: "--as") {
    srand48(seed * Node.all.count + Node.all.firstIndex(of: name)!)
    let node = try Node(name, run: getppid(), folder: folder)
    if name == "writer" {
      try runWriter(node)
    } else if name.hasPrefix("reader") {
      try runReader(node)
    } else {
      try runReplica(node, folder: folder, savesEvery: isBuggy ? 100 : 1)
    }
  } else {
    srand48(seed)
    var cluster = try Cluster(folder: folder, seed: seed, isBuggy: isBuggy)
    exit(try cluster.run(lines: 1_000, timeout: .seconds(300)) ? 0 : 1)
  }
} catch {
  FileHandle.standardError.write(Data("ReplicatedStore: \(value(of: "--as") ?? "start"): \(error)\n".utf8))
  exit(70)
}

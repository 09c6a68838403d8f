import DistCheckExports
import DistCheckReporting

/// Sample runs as the command records them, built from the reports of compiled specifications.
enum Fixture {
  /// A trace with two servers. The first vote is delivered, the second is lost, and then the system stops.
  static let votes = #"""
    {"token":"t0","loop":4,"shape":{"record":{"leader":{"optional":"plain"},"term":{"map":"integer","key":"plain","keys":[0,1]},
      "network":{"set":{"record":{"from":"plain","to":"plain","body":"plain"}}}}},"steps":[
    {"action":null,"arguments":[],"title":"Initial state","fault":null,"changes":[],"fairness":[],
      "state":{"leader":null,"term":{"0":0,"1":0},"network":[]},
      "lines":[["leader","nil"],["term[0]","0"],["term[1]","0"],["network","{}"]]},
    {"action":"Vote","arguments":[0],"title":"Vote(0)","fault":null,"fairness":[],
      "changes":[{"path":"term[0]","before":"0","after":"1","added":[],"removed":[]},
        {"path":"network","before":null,"after":null,"added":["0→1 vote","0→1 no"],"removed":[]}],
      "process":"Server 0","received":[],
      "sent":[{"from":"Server 0","to":"Server 1","message":"vote"},{"from":"Server 0","to":"Server 1","message":"no"}],
      "state":{"leader":null,"term":{"0":1,"1":0},
        "network":[{"from":0,"to":1,"body":"vote"},{"from":0,"to":1,"body":"no"}]},
      "lines":[["leader","nil"],["term[0]","1"],["term[1]","0"],["network","{0→1 vote, 0→1 no}"]]},
    {"action":"Receive","arguments":[],"title":"Receive(0→1 vote)","fault":null,"fairness":[],
      "changes":[{"path":"leader","before":"nil","after":"0","added":[],"removed":[]},
        {"path":"network","before":null,"after":null,"added":[],"removed":["0→1 vote"]}],
      "process":"Server 1","sent":[],"received":[{"from":"Server 0","to":"Server 1","message":"vote"}],
      "state":{"leader":0,"term":{"0":1,"1":0},"network":[{"from":0,"to":1,"body":"no"}]},
      "lines":[["leader","0"],["term[0]","1"],["term[1]","0"],["network","{0→1 no}"]]},
    {"action":"Lose","arguments":[],"title":"Lose(0→1 no)","fault":"loss","fairness":[],
      "changes":[{"path":"network","before":null,"after":null,"added":[],"removed":["0→1 no"]}],
      "process":null,"sent":[],"received":[{"from":"Server 0","to":"Server 1","message":"no"}],
      "state":{"leader":0,"term":{"0":1,"1":0},"network":[]},
      "lines":[["leader","0"],["term[0]","1"],["term[1]","0"],["network","{}"]]},
    {"action":"Rest","arguments":[],"title":"Rest","fault":null,"fairness":["weak fairness of Vote"],"changes":[],
      "process":null,"sent":[],"received":[],
      "state":{"leader":0,"term":{"0":1,"1":0},"network":[]},
      "lines":[["leader","0"],["term[0]","1"],["term[1]","0"],["network","{}"]]}
    ]}
    """#

  static var trace: Report.Trace { Report.Trace(JSON(parsing: votes)!) }

  /// Awkward names that a specification is allowed to use.
  static let names = [
    "plain", "a \"quoted\" & 'odd' name", "two\nlines", "<script>alert(1)</script>", "</script><!--", "🗳️ 投票",
    "\u{1B}[31mred\u{1B}[0m", "| `a` *b* | ```", "]]> --> %0A::error::", String(repeating: "long ", count: 2_000),
  ]

  /// The report of a model that is expected to hold but violates a property.
  static func report(named name: String, in file: String = "votes.swift", trace: Report.Trace = trace) -> Report {
    let text = JSON.string(name).description
    let json = JSON(
      parsing: """
        {"schema":1,"spec":\(JSON.string(file)),"model":\(text),"constants":{"servers":2},"verdict":"violated",
        "complete":false,"distinctStates":10,"generatedStates":20,"depth":5,"seconds":0.25,"peakMemoryBytes":20000000,
        "unexploredStates":0,"statesOutsideConstraint":0,"searchMemoryBytes":0,"spilledBytes":0,"stateBits":0,
        "threads":1,"reductions":[],"strategy":"breadth-first","properties":[
        {"name":\(text),"line":30,"kind":"always","verdict":"violated","temporal":null,"trace":\(trace.json)},
        {"name":"deadlock","line":null,"kind":"deadlock","verdict":"inconclusive","temporal":null,"trace":null}],
        "actions":[{"name":"Vote","line":12,"optional":false,"fault":null,"enabled":3,"taken":4,"newStates":2},
        {"name":"Receive","line":16,"optional":false,"fault":null,"enabled":0,"taken":0,"newStates":0}],
        "error":null,"expectation":{"verdict":"holds","met":false,"mismatches":["expected holds, but it does not"]}}
        """)
    return Report(json!)!
  }

  static var run: Run {
    let recorder = RunRecorder()
    for name in names {
      recorder.record(.checked(report(named: name), RunEvent.Context(values: [], isChosen: false)))
    }
    var unchecked = RunEvent.NotChecked(
      specification: "odd <file>.swift", model: nil, constants: [], values: [], exitCode: 65,
      message: "odd <file>.swift:7: does not compile")
    unchecked.line = 7
    recorder.record(.notChecked(unchecked))
    return recorder.run
  }
}

import DistCheckCore
import DistCheckJSON

extension TableStatistics {
  var json: JSON {
    .object([
      "states": .integer(states), "lookups": .integer(lookups), "rows": .integer(rows), "values": .integer(values),
      "givenUp": givenUp.map { .string($0.rawValue) } ?? .null,
    ])
  }

  init?(_ json: JSON) {
    guard let states = json["states"].integer else { return nil }
    self.init()
    (self.states, lookups) = (states, json["lookups"].integer ?? 0)
    (rows, values) = (json["rows"].integer ?? 0, json["values"].integer ?? 0)
    givenUp = json["givenUp"].string.flatMap(Reason.init)
  }
}

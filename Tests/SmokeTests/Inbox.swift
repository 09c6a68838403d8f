/// A specification shared by the command and exit code tests, so that only one compilation is needed.
///
/// Its model "three letters" has four states in a row, in which zero to three letters have been received.
enum Inbox {
  static let source = """
    import DistCheck

    struct Inbox: Specification {
      var sent = 3
      var room = 3
      var mayFinish = true
      var claimsDelivery = false
      var duplicates = false

      struct State: BitwiseCopyable {
        var received: Bounded<0, 4> = 0
      }

      var assumptions: Assumptions {
        Assume("something is sent") { sent > 0 }
      }

      var initial: Initial<State> { State() }

      var actions: Actions<State> {
        Action("Receive") { s in s.received.value < sent } then: { s in s.received += 1 }
        if duplicates {
          Action("Duplicate", fault: .duplication) { s in s.received.value == sent } then: { s in s.received += 1 }
        }
      }

      var properties: Properties<State> {
        Always("fits") { s in s.received.value <= room }
        Sometimes("all received") { s in s.received.value == sent }
        if claimsDelivery {
          Eventually("delivered") { s in s.received.value == sent }
        }
      }

      func mayStop(_ s: State) -> Bool { mayFinish && s.received.value >= sent }

      static var models: Models {
        Model("three letters", Inbox())
        Model("nothing sent", Inbox(sent: 0))
        Model("waits for more", Inbox(mayFinish: false))
        Model("too small", Inbox(room: 2))
        Model("spare room", Inbox(room: 4))
        Model("no fairness", Inbox(claimsDelivery: true))
        Model("overflow", Inbox(sent: 5, room: 5))
        Model("duplicates", Inbox(duplicates: true)).faults(.none)
      }
    }

    """

  /// A later version, in which the model "three letters" violates "fits".
  static let brokenSource = source.replacing("var room = 3", with: "var room = 2")
}

// row: Resizing a model that is listed by a different struct
// options: -D n=3

import DistCheck

struct Listed<let n: Int>: Specification {
  struct State: Variables { var isOn = false }
  var actions: Actions<State> { Action("Flip") { s in s.isOn.toggle() } }
}

struct Lister<let n: Int, let m: Int>: Specification {
  struct State: Variables { var isOn = false }
  var actions: Actions<State> { Action("Flip") { s in s.isOn.toggle() } }
  static var models: Models { Model("other", Listed<2>()) }
}

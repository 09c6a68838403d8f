"""Two seats. A reply has only the seat of its request. With `careless`, `Take` says that every seat was free."""

import json
import sys

taken: set[int] = set()
for line in sys.stdin:
    request = json.loads(line)
    reply: dict[str, object] = {}
    if "reset" in request:
        taken.clear()
        reply["state"] = {"isTaken": [False, False]}
    else:
        seat = request["args"][0]
        if request["action"] == "Take":
            reply["result"] = seat not in taken or "careless" in sys.argv
            taken.add(seat)
        else:
            taken.discard(seat)
        reply |= {"state": {"isTaken": {str(seat): seat in taken}}, "partial": True, "note": f"{len(taken)} taken"}
    print(json.dumps(reply), flush=True)

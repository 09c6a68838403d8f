"""A lock for two nodes. With `careless` anybody can release it. With `thin` it lists its steps, and never waits."""

import json
import sys

holders: set[int] = set()
for line in sys.stdin:
    request = json.loads(line)
    if "reset" in request:
        holders.clear()
    elif request["action"] == "Acquire":
        holders.add(request["args"][0])
    elif "careless" in sys.argv:
        holders.clear()
    else:
        holders.discard(request["args"][0])
    reply: dict[str, object] = {"state": {"holders": sorted(holders)}}
    if "thin" in sys.argv:
        reply["steps"] = [{"action": "Release" if node in holders else "Acquire", "args": [node]} for node in (0, 1)]
    print(json.dumps(reply), flush=True)

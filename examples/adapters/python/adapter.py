"""Does firedrill's operations on your store.

node_modules/firedrill/docs/reference/adapters.md describes the requests.
"""

import json
import sys
import threading
from contextlib import closing
from http.client import HTTPConnection


def perform(request):
    """Runs in a thread of its own for each request."""
    # FILL IN: call your client library. You can also add "cas", "state" and "action".
    if request["op"] == "get":
        # The value, or None if the key has none.
        return call("GET", request)
    if request["op"] == "put":
        return call("PUT", request)
    raise NotImplementedError


def not_done(error):
    # FILL IN: the errors after which an operation certainly has had no effect, and never will. If in doubt, say False.
    return isinstance(error, ConnectionRefusedError)


def call(method, request):
    """Stands in for a client library."""
    with closing(HTTPConnection(request["node"], 8000, timeout=request["timeoutMs"] / 1000)) as connection:
        connection.request(method, "/kv/" + request["key"], request.get("value"))
        response = connection.getresponse()
        body = response.read().decode()
    if response.status == 404 and method == "GET":
        return None
    if response.status >= 300:
        raise RuntimeError(f"{response.status}: {body}")
    return body


# The rest speaks firedrill's protocol, and is the same for every store. It sends other output to stderr.
answers, sys.stdout = sys.stdout, sys.stderr
printing = threading.Lock()


def answer(request):
    try:
        outcome = {"result": perform(request)}
    except NotImplementedError:
        outcome = {"unsupported": True}
    except Exception as error:
        outcome = {"error": f"{type(error).__name__}: {error}", "notDone": not_done(error)}
    line = json.dumps({"id": request["id"], **outcome}, default=lambda value: {"notJson": repr(value)})
    with printing:
        print(line, file=answers, flush=True)


for line in sys.stdin:
    threading.Thread(target=answer, args=(json.loads(line),)).start()

"""Does firedrill's operations on your store.

firedrill's docs/reference/adapters.md describes the requests.
"""

import json
import sys
import threading
from contextlib import closing
from http.client import HTTPConnection


def perform(request):
    """Runs in a thread of its own for each request."""
    # FILL IN: call your client library in the operations of your workload. You can also add "state" and "dump".
    # WORKLOAD key-value register log
    if request["op"] == "get":
        # The value, or None if the key has none.
        return call("GET", "/kv/" + request["key"], request)
    if request["op"] == "put":
        return call("PUT", "/kv/" + request["key"], request)
    if request["op"] == "append":
        # The entry's offset, or None if your log does not report it.
        return int(call("POST", "/log", request))
    if request["op"] == "read":
        # The next entries from this offset on. The list is empty only at the end of the log.
        values = call("GET", f"/log/{request['from']}", request).split()
        return [{"offset": offset, "value": value} for offset, value in enumerate(values, request["from"])]
    # WORKLOAD set
    if request["op"] == "add":
        return call("POST", "/set", request)
    if request["op"] == "list":
        # All values, in any order.
        return call("GET", "/set", request).split()
    # WORKLOAD queue
    if request["op"] == "enqueue":
        return call("POST", "/queue", request)
    if request["op"] == "receive":
        # One message, or None. Ask the node each time, and fetch nothing ahead.
        value, _, receipt = call("POST", "/queue/next", request).partition(" ")
        return {"value": value, "receipt": receipt} if value else None
    if request["op"] == "acknowledge":
        # Return only when the queue has confirmed it.
        call("DELETE", "/queue/" + request["receipt"], request)
        return None
    # WORKLOAD lock
    if request["op"] == "acquire":
        # False if another owner has the lock. Otherwise a fencing token, or true if your lock has none.
        return json.loads(call("PUT", "/lock/" + request["owner"], request))
    if request["op"] == "release":
        # This must leave the lock alone if another owner has it.
        return call("DELETE", "/lock/" + request["owner"], request)
    # WORKLOAD transactions
    if request["op"] == "transact":
        # Do all steps in one transaction. Each appends its value to the list of its key, or reads that list.
        # The result has an item for each step: nothing for an append, and the whole list for a read.
        steps = request["steps"]
        value = "".join(f"{step['op']} {step['key']} {step.get('value', '')}\n" for step in steps)
        lines = call("POST", "/transaction", {**request, "value": value}).split("\n")
        return [line.split() if step["op"] == "read" else None for step, line in zip(steps, lines)]
    # WORKLOAD any
    if request["op"] == "action":
        # FILL IN: remove this node, add it, or let it lead. Return when that is done. Ask whichever member can do it.
        # If a node joins by itself as it starts, "add" only waits until it is a member.
        return call("POST", "/admin/" + request["name"], request)
    raise NotImplementedError


class WrongAnswer(Exception):
    """Raise this if the store gave an answer that it must never give. That fails the run."""


def not_done(error):
    # FILL IN: the errors after which an operation certainly has had no effect, and never will. If in doubt, say False.
    return isinstance(error, ConnectionRefusedError)


def call(method, path, request):
    """Stands in for a client library."""
    with closing(HTTPConnection(request["node"], 8000, timeout=request["timeoutMs"] / 1000)) as connection:
        connection.request(method, path, request.get("value"))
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
    except WrongAnswer as error:
        outcome = {"error": str(error), "wrong": True}
    except Exception as error:
        outcome = {"error": f"{type(error).__name__}: {error}", "notDone": not_done(error)}
    line = json.dumps({"id": request["id"], **outcome}, default=lambda value: {"notJson": repr(value)})
    with printing:
        print(line, file=answers, flush=True)


for line in sys.stdin:
    threading.Thread(target=answer, args=(json.loads(line),)).start()

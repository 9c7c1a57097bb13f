"""Your operations, and a model that says which replies are right.

firedrill's docs/guides/own-operations.md explains it. The example is a stock of two items.
"""

from contextlib import closing
from http.client import HTTPConnection

from .kit import Workload

ITEMS = ["nails", "screws"]


def change(kind):
    # FILL IN: your operations.
    return lambda given: {"kind": kind, "item": given.random.choice(ITEMS), "amount": given.random.randint(1, 9)}


def step(stock, op, got):
    # FILL IN: what a single correct copy of your system does. Return several outcomes where it has a choice.
    count = stock.get(op["item"], 0) + (-op["amount"] if op["kind"] == "take" else op["amount"])
    if count < 0:
        return [(stock, "too few")]
    return [({**stock, op["item"]: count}, str(count))]


def perform(node, op, timeout):
    # FILL IN: call your client library. A refusal by your state machine is a reply, and no exception.
    with closing(HTTPConnection(node, 8000, timeout=timeout)) as connection:
        connection.request("POST", f"/{op['kind']}/{op['item']}/{op['amount']}")
        response = connection.getresponse()
        body = response.read().decode()
    if response.status != 200:
        raise RuntimeError(f"{response.status}: {body}")
    return body


# If writes have ids, take them from given.token and set idempotent. If something expires, set timeouts_ms.
# Add dump, so that the nodes' own copies are compared. kit.py describes these and the further fields.
Workload(
    perform=perform,
    # FILL IN: the errors after which an operation certainly has had no effect, such as that of a follower.
    not_done=lambda error: isinstance(error, ConnectionRefusedError),
    writes={"add": change("add"), "take": change("take")},
    reads={"count": [{"kind": "count", "item": item, "amount": 0} for item in ITEMS]},
    initial={},
    step=step,
    partition=lambda op: op["item"],
).serve()

"""Speaks firedrill's protocol for the workload "own", and is the same for every system."""

import json
import random
import sys
import threading
from dataclasses import dataclass
from typing import Any, Callable, Mapping, Optional, Sequence

# Operations, replies and states are values of JSON.
Json = Any


@dataclass
class Generator:
    """All that a write may be chosen from."""

    random: random.Random
    token: str  # No other write of the run has it.
    recent: list[dict]  # Acknowledged writes, the newest first, each with its name, input and output.

    def pick(self, name: str) -> Optional[dict]:
        """Returns one of the recent writes of this name, or None."""
        return self.random.choice([each for each in self.recent if each["name"] == name] or [None])


@dataclass
class Workload:
    # Sends an operation to one node, with a timeout in seconds. After an exception its outcome is unknown, unless
    # not_done says that it had no effect.
    perform: Callable[[str, Json, float], Json]
    not_done: Callable[[Exception], bool]
    # A generator for each name. It returns None if no such write makes sense now.
    writes: Mapping[str, Callable[[Generator], Json]]
    # Together the reads should show all data.
    reads: Mapping[str, Sequence[Json]]
    initial: Json
    # Gets a state, which it may change, an operation, and its reply or None if nobody saw that. Returns what a correct
    # system may do, as pairs of the next state and the reply.
    step: Callable[[Json, Json, Json], list[tuple[Json, Json]]]
    # These are sent in this order, before all other operations.
    setup: Sequence[Json] = ()
    # Whether a write that contains its token has no further effect when it is sent again, and gets its first reply.
    idempotent: bool = False
    # The times after which something that a write has made expires.
    timeouts_ms: Sequence[int] = ()
    # Operations of different partitions never influence each other, and each partition has its own state.
    partition: Optional[Callable[[Json], str]] = None
    # Gets the whole history so far. Returns None if that is right, or else a name, a text and indices as operations.
    check: Optional[Callable[[list[dict]], Optional[dict]]] = None
    # These ask one node for its role, for its own copy of the data, or to do the action of a name.
    node_state: Optional[Callable[[str, float], Optional[dict]]] = None
    dump: Optional[Callable[[str, float], dict[str, str]]] = None
    action: Optional[Callable[[str, str, float], None]] = None

    def _result(self, op, node=None, timeoutMs=0, name=None, input=None, **rest):
        timeout = timeoutMs / 1000
        if op == "describe":
            names = {"writes": list(self.writes), "reads": self.reads, "timeoutsMs": self.timeouts_ms}
            return {"initial": self.initial, "setup": self.setup, "idempotent": self.idempotent, **names}
        if op == "generate":
            return self.writes[name](Generator(random.Random(rest["seed"]), rest["token"], rest["recent"]))
        if op == "step":
            return [{"state": state, "reply": reply} for state, reply in self.step(rest["state"], input, rest.get("output"))]
        function, arguments = {
            "partition": (self.partition, [input]),
            "check": (self.check, [rest.get("history")]),
            "write": (self.perform, [node, input, timeout]),
            "query": (self.perform, [node, input, timeout]),
            "state": (self.node_state, [node, timeout]),
            "dump": (self.dump, [node, timeout]),
            "action": (self.action, [name, node, timeout]),
        }.get(op, (None, []))
        return NotImplemented if function is None else function(*arguments)

    def serve(self) -> None:
        """Answers firedrill's requests until its input ends. Those for a node overlap. Other output goes to stderr."""
        answers, sys.stdout = sys.stdout, sys.stderr
        printing = threading.Lock()

        def answer(request):
            try:
                result = self._result(**request)
                outcome = {"unsupported": True} if result is NotImplemented else {"result": result}
            except Exception as error:
                if "node" not in request:
                    raise
                outcome = {"error": f"{type(error).__name__}: {error}", "notDone": self.not_done(error)}
            line = json.dumps({"id": request["id"], **outcome})
            with printing:
                print(line, file=answers, flush=True)

        for request in map(json.loads, sys.stdin):
            if "node" in request:
                threading.Thread(target=answer, args=(request,)).start()
            else:
                answer(request)

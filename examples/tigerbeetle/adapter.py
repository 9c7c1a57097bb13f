"""A log on TigerBeetle, through its official client.

An entry is a transfer between two accounts, whose id holds the value. Its offset is the timestamp that the cluster
has given it, counted from the creation of the first account so that it fits into a number of JSON.
"""

import functools
import json
import sys
import threading

import tigerbeetle as tb

DEBIT, CREDIT = 1, 2
# With --development, a message holds about 250 transfers.
PAGE = 200

# The client finds the primary by itself, and repeats a request until it has an answer.
client = tb.ClientSync(cluster_id=1, replica_addresses=sys.argv[1])
printing = threading.Lock()


def timestamp_of(result):
    if result.status.name not in ("CREATED", "EXISTS"):
        raise RuntimeError(result.status.name)
    return result.timestamp


@functools.cache
def origin():
    accounts = [tb.Account(id=number, ledger=1, code=1) for number in (DEBIT, CREDIT)]
    return timestamp_of(client.create_accounts(accounts)[0])


def append(request):
    start = origin()
    number = int.from_bytes(request["value"].encode(), "little")
    transfer = tb.Transfer(id=number, debit_account_id=DEBIT, credit_account_id=CREDIT, amount=1, ledger=1, code=1)
    return timestamp_of(client.create_transfers([transfer])[0]) - start


def read(request):
    start = origin()
    wanted = tb.AccountFilter(
        account_id=DEBIT,
        user_data_128=0,
        user_data_64=0,
        user_data_32=0,
        code=0,
        timestamp_min=start + request["from"],
        timestamp_max=0,
        limit=PAGE,
        flags=tb.AccountFilterFlags.DEBITS,
    )
    return [
        {"offset": each.timestamp - start, "value": each.id.to_bytes(16, "little").rstrip(b"\0").decode()}
        for each in client.get_account_transfers(wanted)
    ]


def answer(request):
    perform = {"append": append, "read": read}.get(request["op"])
    try:
        outcome = {"result": perform(request)} if perform else {"unsupported": True}
    except Exception as error:
        outcome = {"error": repr(error)}
    with printing:
        print(json.dumps({"id": request["id"], **outcome}), flush=True)


for line in sys.stdin:
    threading.Thread(target=answer, args=(json.loads(line),)).start()

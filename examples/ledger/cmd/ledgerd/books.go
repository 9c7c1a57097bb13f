package main

// The state machine: accounts, pending transfers and a queue of jobs.

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"example.com/ledger/api"
	"github.com/hashicorp/raft"
)

// bug names one of three deliberate bugs. README.md describes them.
var bug = os.Getenv("BUG")

// An entry of the log has the leader's time, so that all replicas let the same things expire.
type entry struct {
	Request api.Request
	Time    int64
}

type account struct {
	Balance, Held int64
	Transfers     []string
}

type hold struct {
	Transfer api.Request
	Until    int64
}

type job struct {
	ID        string
	VisibleAt int64
}

// data is all that a snapshot has.
type data struct {
	Time     int64
	Accounts map[string]*account
	Holds    map[string]hold
	Jobs     []job
	Replies  map[string]api.Reply
}

func newData() data {
	return data{Accounts: map[string]*account{api.Mint: {}}, Holds: map[string]hold{}, Replies: map[string]api.Reply{}}
}

type books struct {
	mutex sync.Mutex
	data
}

func (b *books) Apply(log *raft.Log) any {
	var e entry
	check(json.Unmarshal(log.Data, &e))
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.Time = max(b.Time+1, e.Time)
	b.expireHolds(e.Request)
	if reply, isKnown := b.Replies[e.Request.ID]; isKnown {
		return reply
	}
	reply := b.perform(e.Request)
	reply.At = b.Time
	if e.Request.ID != "" {
		b.Replies[e.Request.ID] = reply
	}
	return reply
}

func (b *books) expireHolds(next api.Request) {
	now := b.Time
	if bug == "own-clock" {
		now = max(now, time.Now().UnixMicro())
	}
	for id, h := range b.Holds {
		if h.Until <= now && !(bug == "post-expired" && next.Op == "post" && next.Ref == id) {
			b.endHold(id)
		}
	}
}

// endHold gives the money back to the sender.
func (b *books) endHold(id string) api.Request {
	transfer := b.Holds[id].Transfer
	delete(b.Holds, id)
	b.Accounts[transfer.From].Held -= transfer.Amount
	b.Accounts[transfer.From].Balance += transfer.Amount
	return transfer
}

func (b *books) book(transfer api.Request) {
	from, to := b.Accounts[transfer.From], b.Accounts[transfer.To]
	from.Balance -= transfer.Amount
	to.Balance += transfer.Amount
	from.Transfers = append(from.Transfers, transfer.ID)
	to.Transfers = append(to.Transfers, transfer.ID)
}

func (b *books) perform(r api.Request) api.Reply {
	switch r.Op {
	case "create":
		if b.Accounts[r.To] != nil {
			return api.Reply{Code: "exists"}
		}
		b.Accounts[r.To] = &account{}
	case "transfer", "pend":
		return api.Reply{Code: b.transfer(r)}
	case "post", "void":
		if _, isPending := b.Holds[r.Ref]; !isPending {
			return api.Reply{Code: "not-pending"}
		}
		if transfer := b.endHold(r.Ref); r.Op == "post" {
			b.book(transfer)
		}
	case "lookup", "list":
		return b.read(r)
	case "enqueue", "claim", "ack":
		return b.queue(r)
	default:
		return api.Reply{Code: "bad-op"}
	}
	return api.Reply{Code: "ok"}
}

func (b *books) transfer(r api.Request) (code string) {
	from := b.Accounts[r.From]
	switch {
	case from == nil || b.Accounts[r.To] == nil:
		return "no-account"
	case from.Balance < r.Amount && r.From != api.Mint:
		return "no-funds"
	case r.Op == "transfer":
		b.book(r)
	default:
		from.Balance -= r.Amount
		from.Held += r.Amount
		b.Holds[r.ID] = hold{r, b.Time + api.Timeout.Microseconds()}
	}
	return "ok"
}

func (b *books) read(r api.Request) api.Reply {
	reply := api.Reply{Code: "ok"}
	if own := b.Accounts[r.To]; own != nil {
		reply.List = slices.Clone(own.Transfers[min(int(r.Amount), len(own.Transfers)):])
	}
	for _, name := range r.Accounts {
		var own account
		if b.Accounts[name] != nil {
			own = *b.Accounts[name]
		}
		reply.Free, reply.Held = append(reply.Free, own.Balance), append(reply.Held, own.Held)
	}
	return reply
}

func (b *books) queue(r api.Request) api.Reply {
	if r.Op == "enqueue" {
		b.Jobs = append(b.Jobs, job{ID: r.ID})
		return api.Reply{Code: "ok"}
	}
	for at, each := range b.Jobs {
		if r.Op == "claim" && each.VisibleAt <= b.Time {
			b.Jobs[at].VisibleAt = b.Time + api.Timeout.Microseconds()
			return api.Reply{Code: "ok", Job: each.ID}
		}
		if r.Op == "ack" && each.ID == r.Ref {
			b.Jobs = slices.Delete(b.Jobs, at, at+1)
			return api.Reply{Code: "ok"}
		}
	}
	return api.Reply{Code: map[string]string{"claim": "empty", "ack": "gone"}[r.Op]}
}

func (b *books) dump() map[string]string {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	items := map[string]string{"jobs": fmt.Sprint(b.Jobs)}
	for name, own := range b.Accounts {
		items[name] = fmt.Sprintf("%+v", *own)
	}
	return items
}

type encoded []byte

func (b *books) Snapshot() (raft.FSMSnapshot, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	kept := b.data
	if bug == "snapshot-ids" {
		kept.Replies = map[string]api.Reply{}
	}
	return encoded(must(json.Marshal(kept))), nil
}

func (b *books) Restore(snapshot io.ReadCloser) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.data = newData()
	return json.NewDecoder(snapshot).Decode(&b.data)
}

func (e encoded) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(e); err != nil {
		return err
	}
	return sink.Close()
}

func (encoded) Release() {}

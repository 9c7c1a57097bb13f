package main

// The ledger as its customers may think of it: one copy, which does one operation at a time.

import (
	"fmt"
	"hash/crc32"
	"slices"

	"example.com/ledger/api"
)

// The setup opens the first three. The fourth does not exist until a client creates it.
var accounts = []string{"a", "b", "c", "d", api.Mint}

type model struct {
	Time       int64
	IsCreated  [5]bool
	Free       [5]int64
	Statements [4]statement
	// The pending transfers and the jobs, each from the oldest.
	Holds, Jobs []item
}

type item struct {
	Request api.Request
	// When its hold or its claim ends, or 0. If nobody saw the reply that began it, it may end at any later time too.
	Until   int64 `json:",omitempty"`
	IsVague bool  `json:",omitempty"`
}

// A statement has only the first and the last transfers of an account, and a checksum of the others. So the state does not grow with the run.
type statement struct {
	First    string
	Earlier  int
	Checksum uint32
	Last     []string
}

func (s *statement) add(id string) {
	if s.First == "" {
		s.First = id
	} else if s.Last = append(slices.Clip(s.Last), id); len(s.Last) > 5 {
		s.Earlier, s.Checksum, s.Last = s.Earlier+1, crc32.Update(s.Checksum, crc32.IEEETable, []byte(s.Last[0])), s.Last[1:]
	}
}

// lines can skip the first transfer, but no others.
func (s statement) lines(skipped int64) (lines []string) {
	if s.First != "" && skipped == 0 {
		lines = append(lines, s.First)
	}
	if s.Earlier > 0 {
		lines = append(lines, fmt.Sprintf("%d more with checksum %x", s.Earlier, s.Checksum))
	}
	return append(lines, s.Last...)
}

// shortened gives the list in a real reply the form that the model's has.
func shortened(reply api.Reply, request api.Request) api.Reply {
	var s statement
	if request.Amount > 0 {
		s.First = "skipped"
	}
	for _, id := range reply.List {
		s.add(id)
	}
	reply.List = s.lines(request.Amount)
	return reply
}

// step has one outcome, unless the time of this operation or of an earlier one is not known.
func step(m model, request api.Request, got *api.Reply) (outcomes []Outcome[model, api.Reply]) {
	times := []int64{m.Time}
	if got != nil {
		times[0] = max(m.Time, got.At)
	}
	for _, each := range slices.Concat(m.Holds, m.Jobs) {
		if got == nil && each.Until > m.Time {
			times = append(times, each.Until)
		}
	}
	for _, m.Time = range times {
		for _, next := range m.expired(0) {
			reply := next.perform(item{request, next.Time + api.Timeout.Microseconds(), got == nil})
			reply.At = next.Time
			outcomes = append(outcomes, Outcome[model, api.Reply]{next, reply})
		}
	}
	return outcomes
}

// expired returns the states in which the holds and claims from this one on have ended as far as they may have.
func (m model) expired(from int) []model {
	m.Holds, m.Jobs = slices.Clone(m.Holds), slices.Clone(m.Jobs)
	for at, each := range slices.Concat(m.Holds, m.Jobs) {
		if at < from || each.Until == 0 || each.Until > m.Time {
			continue
		}
		var others []model
		if each.IsVague {
			others = m.expired(at + 1)
		}
		if at < len(m.Holds) {
			m.endHold(at)
		} else {
			m.Jobs[at-len(m.Holds)] = item{Request: each.Request}
		}
		return append(others, m.expired(at)...)
	}
	return []model{m}
}

func (m *model) endHold(at int) api.Request {
	transfer := m.Holds[at].Request
	m.Holds = slices.Delete(m.Holds, at, at+1)
	m.Free[slices.Index(accounts, transfer.From)] += transfer.Amount
	return transfer
}

func (m *model) book(transfer api.Request) {
	for name, amount := range map[string]int64{transfer.From: -transfer.Amount, transfer.To: transfer.Amount} {
		at := slices.Index(accounts, name)
		if m.Free[at] += amount; name != api.Mint {
			m.Statements[at].add(transfer.ID)
		}
	}
}

func (m *model) has(name string) bool {
	return name == api.Mint || m.IsCreated[slices.Index(accounts, name)]
}

func (m *model) perform(begun item) api.Reply {
	r := begun.Request
	from := slices.Index(accounts, r.From)
	isMeant := func(each item) bool { return each.Request.ID == r.Ref }
	hold, job := slices.IndexFunc(m.Holds, isMeant), slices.IndexFunc(m.Jobs, isMeant)
	visible := slices.IndexFunc(m.Jobs, func(each item) bool { return each.Until == 0 })
	reply := api.Reply{Code: "ok"}
	switch {
	case r.Op == "create" && m.has(r.To):
		reply.Code = "exists"
	case r.Op == "create":
		m.IsCreated[slices.Index(accounts, r.To)] = true
	case from >= 0 && !(m.has(r.From) && m.has(r.To)):
		reply.Code = "no-account"
	case from >= 0 && r.From != api.Mint && m.Free[from] < r.Amount:
		reply.Code = "no-funds"
	case r.Op == "transfer":
		m.book(r)
	case r.Op == "pend":
		m.Free[from] -= r.Amount
		m.Holds = append(m.Holds, begun)
	case (r.Op == "post" || r.Op == "void") && hold < 0:
		reply.Code = "not-pending"
	case r.Op == "post":
		m.book(m.endHold(hold))
	case r.Op == "void":
		m.endHold(hold)
	case r.Op == "lookup":
		reply.Free, reply.Held = slices.Clone(m.Free[:]), make([]int64, len(accounts))
		for _, each := range m.Holds {
			reply.Held[slices.Index(accounts, each.Request.From)] += each.Request.Amount
		}
	case r.Op == "list":
		reply.List = m.Statements[slices.Index(accounts, r.To)].lines(r.Amount)
	case r.Op == "enqueue":
		m.Jobs = append(m.Jobs, item{Request: r})
	case r.Op == "claim" && visible < 0:
		reply.Code = "empty"
	case r.Op == "claim":
		begun.Request = m.Jobs[visible].Request
		m.Jobs[visible], reply.Job = begun, begun.Request.ID
	case r.Op == "ack" && job < 0:
		reply.Code = "gone"
	case r.Op == "ack":
		m.Jobs = slices.Delete(m.Jobs, job, job+1)
	}
	return reply
}

// The workload of the ledger. model.go says which replies are right, and kit.go is as `firedrill init` writes it.
package main

import (
	"context"
	"errors"
	"syscall"
	"time"

	"example.com/ledger/api"
)

type generator = Generator[api.Request, api.Reply]

func move(op string) func(*generator) *api.Request {
	return func(g *generator) *api.Request {
		pair := g.Perm(len(accounts))
		return &api.Request{Op: op, ID: g.Token, From: accounts[pair[0]], To: accounts[pair[1]], Amount: 1 + g.Int63n(9)}
	}
}

func settle(op string) func(*generator) *api.Request {
	return func(g *generator) *api.Request {
		if pend := g.Pick("pend"); pend != nil {
			return &api.Request{Op: op, ID: g.Token, Ref: pend.Input.ID}
		}
		return nil
	}
}

// Jobs come only while a claim has lately found none. A backlog that grows without end would make each step slower.
func enqueue(g *generator) *api.Request {
	if claim := g.Pick("claim"); claim != nil && claim.Output.Job == "" {
		return &api.Request{Op: "enqueue", ID: g.Token}
	}
	return nil
}

func ack(g *generator) *api.Request {
	if claim := g.Pick("claim"); claim != nil && claim.Output.Job != "" {
		return &api.Request{Op: "ack", ID: g.Token, Ref: claim.Output.Job}
	} else if job := g.Pick("enqueue"); job != nil && g.Intn(4) == 0 {
		return &api.Request{Op: "ack", ID: g.Token, Ref: job.Input.ID}
	}
	return nil
}

func main() {
	ledger := Workload[api.Request, api.Reply, model]{
		Do: func(ctx context.Context, node string, request api.Request) (api.Reply, error) {
			reply, err := api.Call[api.Reply](ctx, node, "/do", request)
			return shortened(reply, request), err
		},
		NotDone: func(err error) bool { return errors.Is(err, api.ErrNotLeader) || errors.Is(err, syscall.ECONNREFUSED) },
		Dump: func(ctx context.Context, node string) (map[string]string, error) {
			return api.Call[map[string]string](ctx, node, "/dump", api.Request{})
		},
		Writes: map[string]func(*generator) *api.Request{
			"create":   func(g *generator) *api.Request { return &api.Request{Op: "create", ID: g.Token, To: "d"} },
			"transfer": move("transfer"),
			"pend":     move("pend"),
			"post":     settle("post"),
			"void":     settle("void"),
			"enqueue":  enqueue,
			"claim":    func(g *generator) *api.Request { return &api.Request{Op: "claim", ID: g.Token} },
			"ack":      ack,
		},
		Reads:      map[string][]api.Request{"lookup": {{Op: "lookup", Accounts: accounts}}, "list": {{Op: "list", To: "d", Amount: 1}}},
		Idempotent: true,
		Timeouts:   []time.Duration{api.Timeout},
		Step:       step,
	}
	for _, name := range accounts[:3] {
		ledger.Setup = append(ledger.Setup,
			api.Request{Op: "create", ID: "create-" + name, To: name},
			api.Request{Op: "transfer", ID: "fund-" + name, From: api.Mint, To: name, Amount: 10})
		ledger.Reads["list"] = append(ledger.Reads["list"], api.Request{Op: "list", To: name})
	}
	ledger.Serve()
}

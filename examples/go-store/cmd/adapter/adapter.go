// Does firedrill's operations through the store's own client library. Its arguments are the hosts of all nodes.
package main

import (
	"context"
	"errors"
	"os"
	"sync"

	"example.com/store/api"
)

type request struct {
	ID, TimeoutMs                        int
	Op, Node, Key, Value, From, To, Name string
}

var clients sync.Map

func clientOf(node string) (*api.Client, error) {
	if client, found := clients.Load(node); found {
		return client.(*api.Client), nil
	}
	client, err := api.NewClient(node + ":8000")
	if err == nil {
		clients.Store(node, client)
	}
	return client, err
}

func perform(ctx context.Context, r request) (any, error) {
	client, err := clientOf(r.Node)
	if err != nil {
		return nil, err
	}
	switch {
	case r.Op == "get", r.Op == "put":
		reply, err := client.Do(ctx, api.Command{Op: r.Op, Key: r.Key, Value: r.Value})
		return reply.Value, err
	case r.Op == "cas":
		reply, err := client.Do(ctx, api.Command{Op: r.Op, Key: r.Key, From: r.From, Value: r.To})
		return reply.Swapped, err
	case r.Op == "state":
		status, err := client.Status(ctx)
		state := map[string]any{"role": status.Role, "term": status.Term, "commit_number": status.Commit, "op_number": status.Last}
		if status.Voters != nil {
			state["voters"] = status.Voters
		}
		return state, err
	case r.Op == "dump":
		return client.Dump(ctx)
	case r.Op == "action" && r.Name == "snapshot":
		return nil, client.Act(ctx, api.Action{Name: r.Name})
	case r.Op == "action":
		return nil, onLeader(ctx, api.Action{Name: r.Name, Node: r.Node})
	}
	return nil, errUnsupported
}

// onLeader asks each node in turn.
func onLeader(ctx context.Context, action api.Action) (failures error) {
	for _, node := range os.Args[1:] {
		client, err := clientOf(node)
		if err == nil {
			err = client.Act(ctx, action)
		}
		if err == nil {
			return nil
		}
		failures = errors.Join(failures, err)
	}
	return failures
}

// After any other error, such as a timeout or a lost leadership, the command may still be committed.
func notDone(err error) bool {
	return errors.Is(err, api.ErrNotLeader)
}

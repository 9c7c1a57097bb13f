// Does the workload's operations with etcd's own client, over gRPC.
package main

import (
	"context"
	"log"

	etcd "go.etcd.io/etcd/client/v3"
)

type request struct {
	ID, TimeoutMs                        int
	Op, Node, Name, Key, Value, From, To string
}

// Each client stays with its node, so that every node gets asked.
var clients = map[string]*etcd.Client{"n1": connect("n1"), "n2": connect("n2"), "n3": connect("n3")}

func connect(node string) *etcd.Client {
	client, err := etcd.NewFromURL("http://" + node + ":2379")
	if err != nil {
		log.Fatal(err)
	}
	return client
}

func perform(ctx context.Context, r request) (any, error) {
	client := clients[r.Node]
	switch r.Op {
	case "get":
		answer, err := client.Get(ctx, r.Key)
		if err != nil || len(answer.Kvs) == 0 {
			return nil, err
		}
		return string(answer.Kvs[0].Value), nil
	case "put":
		return revisionAfter(client.Txn(ctx).Then(etcd.OpPut(r.Key, r.Value)))
	case "cas":
		return revisionAfter(client.Txn(ctx).If(etcd.Compare(etcd.Value(r.Key), "=", r.From)).Then(etcd.OpPut(r.Key, r.To)))
	case "delete":
		return revisionAfter(client.Txn(ctx).If(etcd.Compare(etcd.Version(r.Key), ">", 0)).Then(etcd.OpDelete(r.Key)))
	case "action":
		return nil, act(ctx, client, r.Name)
	}
	return nil, errUnsupported
}

// revisionAfter returns false if the transaction has changed nothing.
func revisionAfter(transaction etcd.Txn) (any, error) {
	answer, err := transaction.Commit()
	if err != nil || !answer.Succeeded {
		return false, err
	}
	return answer.Header.Revision, nil
}

func act(ctx context.Context, client *etcd.Client, name string) error {
	switch name {
	case "defrag":
		_, err := client.Defragment(ctx, client.Endpoints()[0])
		return err
	case "compact":
		answer, err := client.Get(ctx, "any")
		if err == nil {
			_, err = client.Compact(ctx, answer.Header.Revision, etcd.WithCompactPhysical())
		}
		return err
	}
	return errUnsupported
}

// The client waits for a connection until its deadline, so its error does not say whether the request was sent.
func notDone(error) bool { return false }

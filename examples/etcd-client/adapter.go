// Does the workload's operations with etcd's own client, over gRPC.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	etcd "go.etcd.io/etcd/client/v3"
)

type request struct {
	ID, TimeoutMs, Count                    int
	Op, Node, Name, Key, Value, To, Watcher string
	From                                    any // a value for cas, and a revision for a watch
}

// Each client stays with its node, so that every node gets asked.
var clients = map[string]func() *etcd.Client{"n1": lazy("n1"), "n2": lazy("n2"), "n3": lazy("n3"), spare: lazy(spare)}

func lazy(node string) func() *etcd.Client {
	return sync.OnceValue(func() *etcd.Client { return connect(node) })
}

func connect(node string) *etcd.Client {
	// Without keep-alives, all watches wait for ever if their node loses power just as one is being created.
	client, err := etcd.New(etcd.Config{Endpoints: []string{"http://" + node + ":2379"}, DialKeepAliveTime: 10 * time.Second})
	if err != nil {
		log.Fatal(err)
	}
	return client
}

func perform(ctx context.Context, r request) (any, error) {
	if r.Op == "action" {
		return nil, act(ctx, r.Node, r.Name)
	}
	client := clients[r.Node]()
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
	case "lease":
		return nil, lease(ctx, client, r)
	case "renew":
		return renew(ctx, client, r.Key)
	case "watch":
		watch(client, r.Watcher, int64(r.From.(float64)))
		return nil, nil
	case "poll":
		return poll(r.Watcher)
	case "unwatch":
		unwatch(r.Watcher)
		return nil, nil
	case "dump":
		return dump(ctx, client)
	case "fill":
		return nil, fill(ctx, client, r.Count)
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

var leases sync.Map

func lease(ctx context.Context, client *etcd.Client, r request) error {
	granted, err := client.Grant(ctx, 2)
	if err == nil {
		leases.Store(r.Key, granted.ID)
		_, err = client.Put(ctx, r.Key, r.Value, etcd.WithLease(granted.ID))
	}
	return err
}

func renew(ctx context.Context, client *etcd.Client, key string) (bool, error) {
	id, isKnown := leases.Load(key)
	if !isKnown {
		return false, errors.New("no lease was granted")
	}
	_, err := client.KeepAliveOnce(ctx, id.(etcd.LeaseID))
	if errors.Is(err, rpctypes.ErrLeaseNotFound) {
		return false, nil
	}
	return true, err
}

func dump(ctx context.Context, client *etcd.Client) (any, error) {
	// A serializable read is answered from the node's own store.
	answer, err := client.Get(ctx, "", etcd.WithPrefix(), etcd.WithSerializable())
	if err != nil {
		return nil, err
	}
	data := map[string]string{"the revision": fmt.Sprint(answer.Header.Revision)}
	for _, pair := range answer.Kvs {
		data[string(pair.Key)] = string(pair.Value)
	}
	return data, nil
}

func fill(ctx context.Context, client *etcd.Client, count int) error {
	errs := make([]error, count)
	var puts sync.WaitGroup
	for at := range count {
		puts.Go(func() { _, errs[at] = client.Put(ctx, "fill", "") })
	}
	puts.Wait()
	return cmp.Or(errs...)
}

// The client waits for a connection until its deadline, so its own errors do not say whether the request was sent.
func notDone(err error) bool { return errors.Is(err, errNotSent) }

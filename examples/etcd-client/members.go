package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	etcd "go.etcd.io/etcd/client/v3"
)

const spare = "n4"

var errNotSent = errors.New("the action does not apply to this node now")

// The nodes that are certainly no members. Actions run one at a time in one process, so these variables need no lock.
var outsiders = map[string]bool{spare: true}

// A removed member may only return with an empty data folder, so the spare is not added again.
var spareMayBeRemoved bool

func peerURL(node string) string { return "http://" + node + ":2380" }

// anotherMember returns the client of a voter that can be asked to change this node.
func anotherMember(node string) *etcd.Client {
	for _, name := range []string{"n1", "n2", "n3"} {
		if name != node && !outsiders[name] {
			return clients[name]()
		}
	}
	return clients[spare]()
}

func memberID(ctx context.Context, node string) (uint64, error) {
	list, err := anotherMember(node).MemberList(ctx)
	if err != nil {
		return 0, errors.Join(errNotSent, err)
	}
	for _, member := range list.Members {
		if slices.Contains(member.PeerURLs, peerURL(node)) {
			return member.ID, nil
		}
	}
	return 0, errNotSent
}

func add(ctx context.Context, node string) error {
	if node != spare || spareMayBeRemoved {
		return errNotSent
	}
	delete(outsiders, node)
	_, err := anotherMember(node).MemberAddAsLearner(ctx, []string{peerURL(node)})
	return err
}

// promote waits for the learner to catch up, because etcd rejects the request until then.
func promote(ctx context.Context, node string) error {
	if node != spare {
		return errNotSent
	}
	id, err := memberID(ctx, node)
	if err != nil {
		return err
	}
	for {
		_, err = anotherMember(node).MemberPromote(ctx, id)
		if !errors.Is(err, rpctypes.ErrMemberLearnerNotReady) {
			return err
		}
		time.Sleep(300 * time.Millisecond)
	}
}

func remove(ctx context.Context, node string) error {
	id, err := memberID(ctx, node)
	if err != nil {
		return err
	}
	spareMayBeRemoved = spareMayBeRemoved || node == spare
	_, err = anotherMember(node).MemberRemove(ctx, id)
	outsiders[node] = err == nil
	return err
}

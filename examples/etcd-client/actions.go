package main

import (
	"context"
	"errors"
	"strings"

	etcd "go.etcd.io/etcd/client/v3"
)

func act(ctx context.Context, node, name string) error {
	if name == "add" {
		return add(ctx, node)
	}
	// The client would wait for such a node until its deadline, and hold up all other actions.
	if outsiders[node] {
		return errNotSent
	}
	client := clients[node]()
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
	case "transfer":
		return takeLead(ctx, client)
	case "learner":
		return addOrRemoveLearner(ctx, client)
	case "promote":
		return promote(ctx, node)
	case "remove":
		return remove(ctx, node)
	case "roll":
		return rollLog(ctx, client)
	}
	return errUnsupported
}

// A file of the log holds 64 MB. The branch that a transaction does not take fills the log, but not the database.
func rollLog(ctx context.Context, client *etcd.Client) error {
	unused := etcd.OpPut("unused", strings.Repeat("x", 1_000_000))
	for range 64 {
		if _, err := client.Txn(ctx).Else(unused).Commit(); err != nil {
			return err
		}
	}
	return nil
}

func takeLead(ctx context.Context, client *etcd.Client) error {
	list, err := client.MemberList(ctx)
	if err != nil {
		return err
	}
	status, err := client.Status(ctx, client.Endpoints()[0])
	if err != nil {
		return err
	}
	for _, member := range list.Members {
		if member.ID == status.Leader && member.Name != "" {
			_, err = clients[member.Name]().MoveLeader(ctx, status.Header.MemberId)
			return err
		}
	}
	return errors.New("the node knows no leader")
}

const absentLearner = "http://n1:2381"

// The learner never starts. It changes the membership, but not the quorum.
func addOrRemoveLearner(ctx context.Context, client *etcd.Client) error {
	list, err := client.MemberList(ctx)
	if err != nil {
		return err
	}
	for _, member := range list.Members {
		if member.PeerURLs[0] == absentLearner {
			_, err = client.MemberRemove(ctx, member.ID)
			return err
		}
	}
	_, err = client.MemberAddAsLearner(ctx, []string{absentLearner})
	return err
}

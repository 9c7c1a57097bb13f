// A node of a key-value store on hashicorp/raft. Peers reach it on port 7000, and clients on port 8000.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"example.com/store/api"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

var (
	name   = flag.String("name", "", "the host name of this node")
	peers  = flag.String("peers", "", "the host names of all nodes, with commas")
	folder = flag.String("data", ".", "an existing folder for the log and the snapshots")
	tuning = flag.String("raft", "{}", "fields of raft.Config, as JSON")
	window = flag.Int("pipeline", 1, "requests in flight to a follower; the library's default of 2 can deadlock")
	reads  = flag.String("reads", "logged", "logged sends a get through the log, and verified relies on VerifyLeader")
	leaves = flag.String("leaves", "checked", "checked, or always: the leader of two voters may remove itself, which can deadlock")
	ack    = flag.String("ack", "committed", "committed, or early for a deliberate bug: a put does not wait for its commit")
)

type node struct {
	raft        *raft.Raft
	data        *data
	barrierTerm atomic.Uint64
}

// read needs one barrier in each term, after which the leader has applied all that its predecessors had committed.
func (n *node) read(command api.Command) (api.Reply, error) {
	term := n.raft.CurrentTerm()
	if n.barrierTerm.Load() != term {
		if err := n.raft.Barrier(time.Second).Error(); err != nil {
			return api.Reply{}, err
		}
		n.barrierTerm.Store(term)
	}
	if n.raft.VerifyLeader().Error() != nil || n.raft.CurrentTerm() != term {
		return api.Reply{}, api.ErrNotLeader
	}
	return n.data.do(command), nil
}

func (n *node) Do(_ context.Context, command api.Command) (api.Reply, error) {
	if command.Op == "get" && *reads == "verified" {
		return n.read(command)
	}
	future := n.raft.Apply(must(json.Marshal(command)), time.Second)
	if *ack == "early" && command.Op == "put" && n.raft.State() == raft.Leader {
		return api.Reply{}, nil
	}
	if err := future.Error(); errors.Is(err, raft.ErrNotLeader) {
		return api.Reply{}, api.ErrNotLeader
	} else if err != nil {
		return api.Reply{}, err
	}
	return future.Response().(api.Reply), nil
}

func (n *node) Status(context.Context, api.Empty) (api.Status, error) {
	for {
		// The role must belong to the term, and the library has no call that reads both.
		term := n.raft.CurrentTerm()
		status := api.Status{Role: strings.ToLower(n.raft.State().String()), Term: term, Commit: n.raft.CommitIndex()}
		// Both numbers may grow meanwhile, so the one that must not be lower is read last.
		status.Last = n.raft.LastIndex()
		for _, server := range n.raft.GetConfiguration().Configuration().Servers {
			status.Voters = append(status.Voters, string(server.ID))
		}
		if n.raft.CurrentTerm() == term {
			return status, nil
		}
	}
}

func (n *node) Dump(context.Context, api.Empty) (map[string]string, error) {
	return n.data.copy(), nil
}

func (n *node) Act(_ context.Context, action api.Action) (done api.Empty, err error) {
	id, address := raft.ServerID(action.Node), raft.ServerAddress(action.Node+":7000")
	switch action.Name {
	case "snapshot":
		return done, n.raft.Snapshot().Error()
	case "lead":
		return done, n.raft.LeadershipTransferToServer(id, address).Error()
	case "remove":
		if *leaves == "checked" && action.Node == *name && len(n.raft.GetConfiguration().Configuration().Servers) == 2 {
			return done, errors.New("hand the leadership to the other voter first")
		}
		return done, n.raft.RemoveServer(id, 0, time.Second).Error()
	case "add":
		return done, n.raft.AddVoter(id, address, 0, time.Second).Error()
	}
	return done, errors.New("there is no such action")
}

func must[Value any](value Value, err error) Value {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// storeMetaPages writes the first pages of a bbolt file again. After a kill or a failed sync only the page cache may have
// the last commit, and bbolt would overwrite the pages that the commit on the disk still needs.
func storeMetaPages(path string) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	check(err)
	defer file.Close()
	must(file.WriteAt(must(io.ReadAll(io.LimitReader(file, int64(2*os.Getpagesize())))), 0))
	check(file.Sync())
}

func main() {
	flag.Parse()
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*name)
	config.LogLevel = "INFO"
	// With so short a log, a node that was away for a few seconds needs a snapshot.
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = 2*time.Second, 20, 10
	// Short timeouts give a short run several elections.
	config.HeartbeatTimeout, config.ElectionTimeout, config.CommitTimeout = time.Second/2, time.Second/2, time.Second/5
	config.ShutdownOnRemove = false
	check(json.Unmarshal([]byte(*tuning), config))

	path := filepath.Join(*folder, "raft.db")
	storeMetaPages(path)
	logs := must(boltdb.NewBoltStore(path))
	snapshots := must(raft.NewFileSnapshotStore(*folder, 2, os.Stderr))
	// Neither library syncs the folder in which it has created its files.
	check(must(os.Open(*folder)).Sync())
	address := must(net.ResolveTCPAddr("tcp", *name+":7000"))
	network := &raft.NetworkTransportConfig{MaxPool: 3, MaxRPCsInFlight: *window, Timeout: 2 * time.Second}
	transport := must(raft.NewTCPTransportWithConfig(address.String(), address, network))

	if !must(raft.HasExistingState(logs, logs, snapshots)) {
		var members raft.Configuration
		for _, peer := range strings.Split(*peers, ",") {
			member := raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer + ":7000")}
			members.Servers = append(members.Servers, member)
		}
		check(raft.BootstrapCluster(config, logs, logs, snapshots, transport, members))
	}
	state := &data{values: map[string]string{}}
	server := api.NewServer(&node{raft: must(raft.NewRaft(config, state, logs, logs, snapshots, transport)), data: state})
	check(server.Serve(must(net.Listen("tcp", *name+":8000"))))
}

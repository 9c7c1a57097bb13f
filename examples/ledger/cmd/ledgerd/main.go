// A node of a ledger on hashicorp/raft. Its arguments are its own host name, and then those of all nodes.
// Peers reach it on port 7000, and clients on port 8000.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"example.com/ledger/api"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

type node struct {
	raft  *raft.Raft
	books *books
}

// Reads go through the log too.
func (n node) do(w http.ResponseWriter, r *http.Request) {
	var request api.Request
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	future := n.raft.Apply(must(json.Marshal(entry{request, time.Now().UnixMicro()})), time.Second)
	switch err := future.Error(); {
	case err == nil:
		json.NewEncoder(w).Encode(future.Response())
	case errors.Is(err, raft.ErrNotLeader):
		http.Error(w, err.Error(), http.StatusMisdirectedRequest)
	default:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

func (n node) status(w http.ResponseWriter, _ *http.Request) {
	// The role must belong to the term, and the library has no call that reads both.
	var status map[string]any
	for status == nil || status["term"] != n.raft.CurrentTerm() {
		status = map[string]any{"term": n.raft.CurrentTerm()}
		status["role"], status["commit_number"] = strings.ToLower(n.raft.State().String()), n.raft.CommitIndex()
		// Both numbers may grow meanwhile, so the one that must not be lower is read last.
		status["op_number"] = n.raft.LastIndex()
	}
	json.NewEncoder(w).Encode(status)
}

// The library handles heartbeats beside its main loop, where they can race with an election. This turns that off.
type plainTransport struct{ *raft.NetworkTransport }

func (plainTransport) SetHeartbeatHandler(func(raft.RPC)) {}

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
	name, names := os.Args[1], os.Args[2:]
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(name), "INFO"
	// A short run should have several snapshots and elections.
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = time.Second, 20, 20
	config.HeartbeatTimeout, config.ElectionTimeout, config.CommitTimeout = time.Second/2, time.Second/2, time.Second/4

	storeMetaPages("raft.db")
	logs := must(boltdb.NewBoltStore("raft.db"))
	snapshots := must(raft.NewFileSnapshotStore(".", 2, os.Stderr))
	// Neither library syncs the folder in which it has created its files.
	check(must(os.Open(".")).Sync())
	address := must(net.ResolveTCPAddr("tcp", name+":7000"))
	network := &raft.NetworkTransportConfig{MaxPool: 3, MaxRPCsInFlight: 1, Timeout: 2 * time.Second}
	transport := plainTransport{must(raft.NewTCPTransportWithConfig(address.String(), address, network))}
	if !must(raft.HasExistingState(logs, logs, snapshots)) {
		var members raft.Configuration
		for _, each := range names {
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(each), Address: raft.ServerAddress(each + ":7000")})
		}
		check(raft.BootstrapCluster(config, logs, logs, snapshots, transport, members))
	}

	n := node{books: &books{data: newData()}}
	n.raft = must(raft.NewRaft(config, n.books, logs, logs, snapshots, transport))
	http.HandleFunc("/do", n.do)
	http.HandleFunc("/status", n.status)
	http.HandleFunc("/dump", func(w http.ResponseWriter, _ *http.Request) { json.NewEncoder(w).Encode(n.books.dump()) })
	check(http.ListenAndServe(name+":8000", nil))
}

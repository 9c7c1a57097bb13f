// Starts etcd on a spare as an operator would: after it has been added, and with the members of that moment.
// The arguments are etcd's command, without --initial-cluster.
package main

import (
	"encoding/json"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"
)

const self = "n4=http://n4:2380"

// The members call a new peer as soon as it has been added. Waiting for that call is cheaper than polling them.
func awaitCall() {
	listener, err := net.Listen("tcp", ":2380")
	if err != nil {
		log.Fatal(err)
	}
	defer listener.Close()
	if call, err := listener.Accept(); err == nil {
		call.Close()
	}
}

// membersAt returns nothing if the node does not answer.
func membersAt(node string) []string {
	client := http.Client{Timeout: time.Second}
	answer, err := client.Get("http://" + node + ":2380/members")
	if err != nil {
		return nil
	}
	defer answer.Body.Close()
	var members []struct{ PeerURLs []string }
	if json.NewDecoder(answer.Body).Decode(&members) != nil {
		return nil
	}
	var entries []string
	for _, member := range members {
		if peer, err := url.Parse(member.PeerURLs[0]); err == nil {
			entries = append(entries, peer.Hostname()+"="+peer.String())
		}
	}
	return entries
}

func initialCluster() string {
	// Once etcd has a log, it ignores the list.
	if _, err := os.Stat("/var/lib/etcd/member/wal"); err == nil {
		return self
	}
	for {
		awaitCall()
		for _, node := range []string{"n1", "n2", "n3"} {
			if members := membersAt(node); slices.Contains(members, self) {
				return strings.Join(members, ",")
			}
		}
	}
}

func main() {
	command := append(os.Args[1:], "--initial-cluster-state=existing", "--initial-cluster="+initialCluster())
	log.Fatal(syscall.Exec(command[0], command, os.Environ()))
}

package main

import (
	"encoding/json"
	"errors"
	"io"
	"sync"

	"example.com/store/api"
	"github.com/hashicorp/raft"
)

// data is the state machine. It lives in memory, and Raft rebuilds it from a snapshot and the log.
type data struct {
	mutex  sync.Mutex
	values map[string]string
}

func (d *data) do(command api.Command) api.Reply {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	value, found := d.values[command.Key]
	switch {
	case command.Op == "get" && found:
		return api.Reply{Value: &value}
	case command.Op == "put", command.Op == "cas" && found && value == command.From:
		d.values[command.Key] = command.Value
		return api.Reply{Swapped: true}
	}
	return api.Reply{}
}

func (d *data) Apply(entry *raft.Log) any {
	var command api.Command
	if err := json.Unmarshal(entry.Data, &command); err != nil {
		panic(err)
	}
	return d.do(command)
}

func (d *data) Snapshot() (raft.FSMSnapshot, error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	bytes, err := json.Marshal(d.values)
	return snapshot(bytes), err
}

func (d *data) Restore(source io.ReadCloser) error {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	clear(d.values)
	return json.NewDecoder(source).Decode(&d.values)
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}

package main

// This file speaks firedrill's protocol for the workload "own", and is the same for every system.

import (
	"context"
	"encoding/json"
	"io"
	"log"
	"math/rand"
	"os"
	"slices"
	"sync"
	"time"
)

// Workload describes a system. Op, Reply and State travel as JSON, so their fields must be exported.
type Workload[Op, Reply, State any] struct {
	// Do sends an operation to one node. After an error its outcome is unknown, unless NotDone says that it had no effect.
	Do      func(ctx context.Context, node string, op Op) (Reply, error)
	NotDone func(error) bool
	// Setup is sent in this order, before all other operations.
	Setup []Op
	// Writes has a generator for each name. It returns nil if no such write makes sense now.
	Writes map[string]func(*Generator[Op, Reply]) *Op
	// Reads together should show all data.
	Reads map[string][]Op
	// Idempotent says that a write which contains its token has no further effect when it is sent again, and gets its first reply.
	Idempotent bool
	// Timeouts are the times after which something that a write has made expires.
	Timeouts []time.Duration

	Initial State
	// Step returns what a correct system may do with an operation. It may change its state. got is nil if nobody saw the reply.
	Step func(state State, op Op, got *Reply) []Outcome[State, Reply]

	// The rest is optional. Operations of different partitions never influence each other, and each has its own state.
	Partition func(Op) string
	// Check gets the whole history so far, and returns nil if that is right.
	Check func([]Event[Op, Reply]) *Complaint
	// NodeState and Dump ask one node for its role and for its own copy of the data.
	NodeState func(ctx context.Context, node string) (any, error)
	Dump      func(ctx context.Context, node string) (map[string]string, error)
	Actions   map[string]func(ctx context.Context, node string) error
}

type Outcome[State, Reply any] struct {
	State State `json:"state"`
	Reply Reply `json:"reply"`
}

// Event is an operation that was sent. Only Check gets the fields after Output.
type Event[Op, Reply any] struct {
	Name             string
	Input            Op
	Output           Reply
	Outcome          string // ok, not-done or unknown
	CallUs, ReturnUs int64
	Final            bool // A read after the faults have ended.
}

type Complaint struct {
	Name       string `json:"name"`
	Text       string `json:"text"`
	Operations []int  `json:"operations"` // Indices into the history.
}

// Generator is all that a write may be chosen from.
type Generator[Op, Reply any] struct {
	*rand.Rand
	Token  string             // No other write of the run has it.
	Recent []Event[Op, Reply] // Acknowledged writes, the newest first.
}

// Pick returns one of the recent writes of this name, or nil.
func (g *Generator[Op, Reply]) Pick(name string) *Event[Op, Reply] {
	named := slices.DeleteFunc(slices.Clone(g.Recent), func(e Event[Op, Reply]) bool { return e.Name != name })
	if len(named) == 0 {
		return nil
	}
	return &named[g.Intn(len(named))]
}

type request[Op, Reply, State any] struct {
	ID, TimeoutMs         int
	Op, Node, Name, Token string
	Seed                  int64
	State                 State
	Input                 Op
	Output                *Reply
	Recent, History       []Event[Op, Reply]
}

func (w Workload[Op, Reply, State]) answer(r request[Op, Reply, State]) map[string]any {
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(r.TimeoutMs)*time.Millisecond)
	defer cancel()
	var result any
	var err error
	switch {
	case r.Op == "describe":
		names, timeoutsMs := []string{}, []int64{}
		for name := range w.Writes {
			names = append(names, name)
		}
		for _, timeout := range w.Timeouts {
			timeoutsMs = append(timeoutsMs, timeout.Milliseconds())
		}
		result = map[string]any{"initial": w.Initial, "setup": w.Setup, "writes": names,
			"reads": w.Reads, "idempotent": w.Idempotent, "timeoutsMs": timeoutsMs}
	case r.Op == "generate":
		result = w.Writes[r.Name](&Generator[Op, Reply]{rand.New(rand.NewSource(r.Seed)), r.Token, r.Recent})
	case r.Op == "step":
		result = w.Step(r.State, r.Input, r.Output)
	case r.Op == "partition" && w.Partition != nil:
		result = w.Partition(r.Input)
	case r.Op == "check" && w.Check != nil:
		result = w.Check(r.History)
	case r.Op == "write" || r.Op == "query":
		result, err = w.Do(ctx, r.Node, r.Input)
	case r.Op == "state" && w.NodeState != nil:
		result, err = w.NodeState(ctx, r.Node)
	case r.Op == "dump" && w.Dump != nil:
		result, err = w.Dump(ctx, r.Node)
	case r.Op == "action" && w.Actions[r.Name] != nil:
		err = w.Actions[r.Name](ctx, r.Node)
	default:
		return map[string]any{"id": r.ID, "unsupported": true}
	}
	if err != nil {
		return map[string]any{"id": r.ID, "error": err.Error(), "notDone": w.NotDone != nil && w.NotDone(err)}
	}
	return map[string]any{"id": r.ID, "result": result}
}

// Serve answers firedrill's requests until its input ends.
func (w Workload[Op, Reply, State]) Serve() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var printing sync.Mutex
	var working sync.WaitGroup
	defer working.Wait()
	for {
		var r request[Op, Reply, State]
		if err := in.Decode(&r); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		working.Add(1)
		go func() {
			defer working.Done()
			line := w.answer(r)
			printing.Lock()
			defer printing.Unlock()
			if err := out.Encode(line); err != nil {
				log.Fatal(err)
			}
		}()
	}
}

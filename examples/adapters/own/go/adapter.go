// Your operations, and a model that says which replies are right. Print logs to stderr only.
// firedrill's docs/guides/own-operations.md explains it. The example is a stock of two items.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"syscall"
)

// FILL IN: your operations, their replies, and the state of the model.
type Op struct {
	Kind, Item string
	Amount     int
}
type Reply = string
type State = map[string]int

var items = []string{"nails", "screws"}

// FILL IN: what a single correct copy of your system does. Return several outcomes where it has a choice.
func step(stock State, op Op, _ *Reply) []Outcome[State, Reply] {
	switch {
	case op.Kind == "add":
		stock[op.Item] += op.Amount
	case op.Kind == "take" && stock[op.Item] < op.Amount:
		return []Outcome[State, Reply]{{stock, "too few"}}
	case op.Kind == "take":
		stock[op.Item] -= op.Amount
	}
	return []Outcome[State, Reply]{{stock, strconv.Itoa(stock[op.Item])}}
}

// FILL IN: call your client library. A refusal by your state machine is a reply, and no error.
func do(ctx context.Context, node string, op Op) (Reply, error) {
	url := fmt.Sprintf("http://%s:8000/%s/%s/%d", node, op.Kind, op.Item, op.Amount)
	request, err := http.NewRequestWithContext(ctx, "POST", url, nil)
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", response.Status, body)
	}
	return string(body), err
}

func change(kind string) func(*Generator[Op, Reply]) *Op {
	return func(g *Generator[Op, Reply]) *Op { return &Op{kind, items[g.Intn(len(items))], 1 + g.Intn(9)} }
}

func main() {
	// If writes have ids, take them from g.Token and set Idempotent. If something expires, set Timeouts.
	// Add Dump, so that the nodes' own copies are compared. kit.go describes these and the further fields.
	Workload[Op, Reply, State]{
		Do: do,
		// FILL IN: the errors after which an operation certainly has had no effect, such as that of a follower.
		NotDone:   func(err error) bool { return errors.Is(err, syscall.ECONNREFUSED) },
		Writes:    map[string]func(*Generator[Op, Reply]) *Op{"add": change("add"), "take": change("take")},
		Reads:     map[string][]Op{"count": {{"count", items[0], 0}, {"count", items[1], 0}}},
		Initial:   State{},
		Step:      step,
		Partition: func(op Op) string { return op.Item },
	}.Serve()
}

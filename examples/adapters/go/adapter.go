// Does firedrill's operations on your store. Print logs to stderr only.
// firedrill's docs/reference/adapters.md describes the requests.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	// WORKLOAD key-value register log lock
	"strconv"
	// WORKLOAD any
	"strings"
	"syscall"
)

type request struct {
	ID, TimeoutMs        int
	Op, Node, Key, Value string
	Owner, Name          string
	Level                string // With readLevels in the config: how to read.
	Message, Receipt     string
	Steps                []struct{ Op, Key, Value string }
	From                 any // A number in "read", and a string in "cas".
}

// perform runs in a goroutine of its own for each request.
func perform(ctx context.Context, r request) (any, error) {
	// FILL IN: call your client library in the operations of your workload. You can also add "state" and "dump".
	switch r.Op {
	// WORKLOAD key-value register log
	case "get":
		value, err := call(ctx, "GET", "/kv/"+r.Key, r)
		if err == errNotFound {
			return nil, nil
		}
		return value, err
	case "put":
		return call(ctx, "PUT", "/kv/"+r.Key, r)
	case "append":
		// The entry's offset, or nil if your log does not report it.
		offset, err := call(ctx, "POST", "/log", r)
		if err != nil {
			return nil, err
		}
		return strconv.Atoi(offset)
	case "read":
		// The next entries from this offset on. The list is empty only at the end of the log.
		from := int(r.From.(float64))
		values, err := call(ctx, "GET", "/log/"+strconv.Itoa(from), r)
		entries := []map[string]any{}
		for index, value := range strings.Fields(values) {
			entries = append(entries, map[string]any{"offset": from + index, "value": value})
		}
		return entries, err
	// WORKLOAD set
	case "add":
		return call(ctx, "POST", "/set", r)
	case "list":
		// All values, in any order.
		values, err := call(ctx, "GET", "/set", r)
		return strings.Fields(values), err
	// WORKLOAD queue
	case "enqueue":
		return call(ctx, "POST", "/queue", r)
	case "receive":
		// One message, or nil. Ask the node each time, and fetch nothing ahead.
		body, err := call(ctx, "POST", "/queue/next", r)
		if value, receipt, isMessage := strings.Cut(body, " "); isMessage {
			return map[string]string{"value": value, "receipt": receipt}, err
		}
		return nil, err
	case "acknowledge":
		// Return only when the queue has confirmed it.
		_, err := call(ctx, "DELETE", "/queue/"+r.Receipt, r)
		return nil, err
	// WORKLOAD lock
	case "acquire":
		// False if another owner has the lock. Otherwise a fencing token, or true if your lock has none.
		token, err := call(ctx, "PUT", "/lock/"+r.Owner, r)
		if err != nil || token == "false" {
			return false, err
		}
		return strconv.Atoi(token)
	case "release":
		// This must leave the lock alone if another owner has it.
		return call(ctx, "DELETE", "/lock/"+r.Owner, r)
	// WORKLOAD transactions
	case "transact":
		// Do all steps in one transaction. Each appends its value to the list of its key, or reads that list.
		// The result has an item for each step: nothing for an append, and the whole list for a read.
		for _, step := range r.Steps {
			r.Value += step.Op + " " + step.Key + " " + step.Value + "\n"
		}
		body, err := call(ctx, "POST", "/transaction", r)
		if err != nil {
			return nil, err
		}
		lines, items := strings.Split(body, "\n"), make([][]string, len(r.Steps))
		for at, step := range r.Steps {
			if step.Op == "read" {
				items[at] = strings.Fields(lines[at])
			}
		}
		return items, nil
	// WORKLOAD any
	case "action":
		// FILL IN: remove this node, add it, or let it lead. Return when that is done. Ask whichever member can do it.
		// If a node joins by itself as it starts, "add" only waits until it is a member.
		return call(ctx, "POST", "/admin/"+r.Name, r)
	}
	return nil, errUnsupported
}

// FILL IN: the errors after which an operation certainly has had no effect, and never will. If in doubt, say false.
func notDone(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED)
}

var errNotFound = errors.New("not found")

// call stands in for a client library.
func call(ctx context.Context, method, path string, r request) (string, error) {
	sent, err := http.NewRequestWithContext(ctx, method, "http://"+r.Node+":8000"+path, strings.NewReader(r.Value))
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(sent)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case response.StatusCode == 404:
		return "", errNotFound
	case response.StatusCode >= 300:
		return "", fmt.Errorf("%s: %s", response.Status, body)
	}
	return string(body), err
}

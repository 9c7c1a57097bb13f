// Does firedrill's operations on your store. Print logs to stderr only.
// node_modules/firedrill/docs/reference/adapters.md describes the requests.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"syscall"
)

type request struct {
	ID, TimeoutMs        int
	Op, Node, Key, Value string
	From                 any // A number in "read", and a string in "cas".
}

// perform runs in a goroutine of its own for each request.
func perform(ctx context.Context, r request) (any, error) {
	// FILL IN: call your client library in the two operations of your workload. You can also add "state" and "action".
	switch r.Op {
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

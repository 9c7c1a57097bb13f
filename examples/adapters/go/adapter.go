// Does firedrill's operations on your store. Print logs to stderr only.
// node_modules/firedrill/docs/reference/adapters.md describes the requests.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"syscall"
)

type request struct {
	ID, TimeoutMs        int
	Op, Node, Key, Value string
}

// perform runs in a goroutine of its own for each request.
func perform(ctx context.Context, r request) (any, error) {
	// FILL IN: call your client library. You can also add "cas", "state" and "action".
	switch r.Op {
	case "get":
		// The value, or nil if the key has none.
		return call(ctx, "GET", r)
	case "put":
		return call(ctx, "PUT", r)
	}
	return nil, errUnsupported
}

// FILL IN: the errors after which an operation certainly has had no effect, and never will. If in doubt, say false.
func notDone(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED)
}

// call stands in for a client library.
func call(ctx context.Context, method string, r request) (any, error) {
	sent, err := http.NewRequestWithContext(ctx, method, "http://"+r.Node+":8000/kv/"+r.Key, strings.NewReader(r.Value))
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(sent)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case response.StatusCode == 404 && method == "GET":
		return nil, nil
	case response.StatusCode >= 300:
		return nil, fmt.Errorf("%s: %s", response.Status, body)
	}
	return string(body), err
}

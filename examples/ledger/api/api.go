// Package api has the requests and replies of the ledger, and a client for them.
package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// Timeout is the time for which a pending transfer holds its money, and a claim hides its job.
const Timeout = 600 * time.Millisecond

// Mint is the one account that may go below zero.
const Mint = "mint"

// Request is an operation. A write has an ID, and has no further effect if it is sent again with that.
type Request struct {
	Op       string   `json:"op"`
	ID       string   `json:"id,omitempty"`
	From     string   `json:"from,omitempty"`
	To       string   `json:"to,omitempty"`
	Amount   int64    `json:"amount,omitempty"` // In a list, the number of transfers to skip.
	Ref      string   `json:"ref,omitempty"`    // The ID of the pend or the enqueue that it is about.
	Accounts []string `json:"accounts,omitempty"`
}

type Reply struct {
	Code string   `json:"code"`
	At   int64    `json:"at"` // When the operation took effect, in microseconds of the cluster's time.
	Job  string   `json:"job,omitempty"`
	Free []int64  `json:"free,omitempty"`
	Held []int64  `json:"held,omitempty"`
	List []string `json:"list,omitempty"`
}

var ErrNotLeader = errors.New("the node does not lead")

// Call sends JSON to a path of one node, and decodes the answer.
func Call[Answer any](ctx context.Context, node, path string, body any) (answer Answer, err error) {
	encoded, err := json.Marshal(body)
	if err != nil {
		return answer, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+node+":8000"+path, bytes.NewReader(encoded))
	if err != nil {
		return answer, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return answer, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return answer, err
	case response.StatusCode == http.StatusMisdirectedRequest:
		return answer, ErrNotLeader
	case response.StatusCode != http.StatusOK:
		return answer, fmt.Errorf("%s: %s", response.Status, bytes.TrimSpace(text))
	}
	return answer, json.Unmarshal(text, &answer)
}

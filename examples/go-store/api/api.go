// Package api is the store's gRPC service, with its client library.
// The messages travel as JSON, so that building the example needs no protoc.
package api

import (
	"context"
	"encoding/json"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/status"
)

// Command is a get, put or cas. A cas writes Value only if the key holds From.
type Command struct{ Op, Key, Value, From string }

// Reply has the value that a get found, or says whether a cas has written.
type Reply struct {
	Value   *string
	Swapped bool
}

// Status is what a node knows about itself.
type Status struct {
	Role               string
	Term, Commit, Last uint64
	Voters             []string
}

// Action is a task of an operator, which concerns one node.
type Action struct{ Name, Node string }

// Empty is a message without fields.
type Empty struct{}

// Server is what a node implements.
type Server interface {
	Do(context.Context, Command) (Reply, error)
	Status(context.Context, Empty) (Status, error)
	Dump(context.Context, Empty) (map[string]string, error)
	Act(context.Context, Action) (Empty, error)
}

// ErrNotLeader means that the command has not entered the log.
var ErrNotLeader = status.Error(codes.FailedPrecondition, "this node is not the leader")

type codec struct{}

func (codec) Name() string                           { return "json" }
func (codec) Marshal(value any) ([]byte, error)      { return json.Marshal(value) }
func (codec) Unmarshal(data []byte, value any) error { return json.Unmarshal(data, value) }

func init() { encoding.RegisterCodec(codec{}) }

func method[In, Out any](name string, call func(context.Context, In) (Out, error)) grpc.MethodDesc {
	handler := func(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		var in In
		if err := decode(&in); err != nil {
			return nil, err
		}
		return call(ctx, in)
	}
	return grpc.MethodDesc{MethodName: name, Handler: handler}
}

// NewServer returns a gRPC server for the node.
func NewServer(node Server) *grpc.Server {
	server := grpc.NewServer()
	methods := []grpc.MethodDesc{
		method("Do", node.Do), method("Status", node.Status), method("Dump", node.Dump), method("Act", node.Act),
	}
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "Store", Methods: methods}, nil)
	return server
}

// Client talks to one node.
type Client struct{ conn *grpc.ClientConn }

// NewClient connects at the first call.
func NewClient(address string) (*Client, error) {
	// By default gRPC waits for up to two minutes before it tries a node again.
	retry := backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 2, MaxDelay: time.Second}
	conn, err := grpc.NewClient("passthrough:///"+address,
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: retry, MinConnectTimeout: time.Second}),
		grpc.WithDefaultCallOptions(grpc.CallContentSubtype("json")))
	return &Client{conn}, err
}

// Do runs a command on the leader.
func (c *Client) Do(ctx context.Context, command Command) (reply Reply, err error) {
	err = c.conn.Invoke(ctx, "/Store/Do", command, &reply)
	return reply, err
}

// Status works on every node.
func (c *Client) Status(ctx context.Context) (reply Status, err error) {
	err = c.conn.Invoke(ctx, "/Store/Status", Empty{}, &reply)
	return reply, err
}

// Dump returns the node's own copy of the data, which may lag.
func (c *Client) Dump(ctx context.Context) (reply map[string]string, err error) {
	err = c.conn.Invoke(ctx, "/Store/Dump", Empty{}, &reply)
	return reply, err
}

// Act takes a snapshot on any node. The other actions need the leader.
func (c *Client) Act(ctx context.Context, action Action) error {
	return c.conn.Invoke(ctx, "/Store/Act", action, &Empty{})
}

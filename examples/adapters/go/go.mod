// This file keeps the templates out of `go build ./...` in a project that has installed firedrill.
module example.com/adapter

go 1.27.0

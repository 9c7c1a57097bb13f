package main

// This file speaks firedrill's protocol, and is the same for every store.

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"sync"
	"time"
)

var errUnsupported = errors.New("the adapter has no such operation")

// Wrap this with %w if the store gave an answer that it must never give. That fails the run.
var errWrongAnswer = errors.New("wrong answer")

func answer(r request) map[string]any {
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(r.TimeoutMs)*time.Millisecond)
	defer cancel()
	result, err := perform(ctx, r)
	switch {
	case err == nil:
		return map[string]any{"id": r.ID, "result": result}
	case errors.Is(err, errUnsupported):
		return map[string]any{"id": r.ID, "unsupported": true}
	case errors.Is(err, errWrongAnswer):
		return map[string]any{"id": r.ID, "error": err.Error(), "wrong": true}
	}
	return map[string]any{"id": r.ID, "error": err.Error(), "notDone": notDone(err)}
}

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var printing sync.Mutex
	var working sync.WaitGroup
	defer working.Wait()
	for {
		var r request
		if err := in.Decode(&r); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		working.Add(1)
		go func() {
			defer working.Done()
			line := answer(r)
			printing.Lock()
			defer printing.Unlock()
			if err := out.Encode(line); err != nil {
				log.Fatal(err)
			}
		}()
	}
}

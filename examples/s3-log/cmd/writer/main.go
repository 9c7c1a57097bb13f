// A log without a leader and without disks. Any writer uploads a record as an object, and then adds its key to the index with
// a conditional write. A record belongs to the generation in which it was uploaded, and no later index may add it.
package main

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"strconv"
	"time"
)

const (
	triesMax     = 5
	pageLength   = 20
	collectEvery = 2 * time.Second
)

// BUG turns one of two deliberate bugs on.
var bug = os.Getenv("BUG")

var errRejected = errors.New("rejected")

type index struct {
	Generation int
	Keys       []string
	etag       *string
}

func loadIndex() (index, error) {
	data, etag, err := download("index")
	current := index{etag: etag}
	if hasCode(err, "NoSuchKey") {
		return current, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &current)
	}
	return current, err
}

func (next index) save() error {
	data, _ := json.Marshal(next)
	return swap("index", next.etag, data)
}

// add returns the offset of the value. After any error but errRejected, the value may still enter the log.
func add(value string) (int, error) {
	current, err := loadIndex()
	generation := current.Generation
	key := fmt.Sprintf("records/%d-%s", generation, rand.Text()[:10])
	if err != nil || swap(key, nil, []byte(value)) != nil {
		return 0, errRejected
	}
	for range triesMax {
		current.Keys = append(current.Keys, key)
		refusal := current.save()
		if refusal == nil {
			return len(current.Keys) - 1, nil
		}
		if current, err = loadIndex(); err != nil {
			return 0, err
		}
		// Even a 412 does not prove that the write has failed: the SDK's retry may have met its own first attempt.
		trustsRefusal := bug == "retry" && hasCode(refusal, "PreconditionFailed")
		if offset := slices.Index(current.Keys, key); offset >= 0 && !trustsRefusal {
			return offset, nil
		}
		// The index has changed, so no write of ours that is still on its way can succeed.
		if current.Generation != generation {
			return 0, errRejected
		}
	}
	return 0, errors.New("the index keeps changing")
}

type record struct {
	Offset int    `json:"offset"`
	Value  string `json:"value"`
}

func read(from int) ([]record, error) {
	current, err := loadIndex()
	records := []record{}
	for offset := from; err == nil && offset < min(len(current.Keys), from+pageLength); offset++ {
		var data []byte
		data, _, err = download(current.Keys[offset])
		records = append(records, record{offset, string(data)})
	}
	return records, err
}

// collect deletes the records that the index did not name in the last pass either, and returns those that it misses now.
func collect(suspects []string) ([]string, error) {
	keys, err := keysBelow("records/")
	if err != nil {
		return suspects, err
	}
	current, err := loadIndex()
	if err != nil {
		return suspects, err
	}
	strays := slices.DeleteFunc(keys, func(key string) bool { return slices.Contains(current.Keys, key) })
	garbage := slices.DeleteFunc(suspects, func(key string) bool { return !slices.Contains(strays, key) })
	// A write that names one of them may still be on its way. A new generation makes that write fail.
	if len(garbage) > 0 && bug != "collector" {
		current.Generation++
		err = current.save()
	}
	for _, key := range garbage {
		if err == nil {
			err = remove(key)
		}
	}
	return strays, err
}

func answer(w http.ResponseWriter, result any, err error) {
	switch {
	case errors.Is(err, errRejected):
		http.Error(w, err.Error(), http.StatusConflict)
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	default:
		json.NewEncoder(w).Encode(result)
	}
}

func main() {
	http.HandleFunc("POST /records/{value}", func(w http.ResponseWriter, r *http.Request) {
		offset, err := add(r.PathValue("value"))
		answer(w, offset, err)
	})
	http.HandleFunc("GET /records/{from}", func(w http.ResponseWriter, r *http.Request) {
		from, _ := strconv.Atoi(r.PathValue("from"))
		records, err := read(from)
		answer(w, records, err)
	})
	go func() {
		var suspects []string
		for range time.Tick(collectEvery) {
			var err error
			if suspects, err = collect(suspects); err != nil {
				log.Print("the collector will try again: ", err)
			}
		}
	}()
	log.Fatal(http.ListenAndServe(":8080", nil))
}

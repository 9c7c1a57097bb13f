// Runs the quick form of each fixed bug in firedrill's corpus as a test. Only a proven pass is green.
package firedrill_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

const (
	project = "$ROOT"
	config  = "$CONFIG"
	run     = `$FIREDRILL corpus run --quick --screens --json --config "$1" "$2"`
)

func TestFixedBugs(t *testing.T) {
	if os.Getenv("FIREDRILL_IN_TEST") != "" {
		t.Skip("the build script of this test runs the tests")
	}
	must(t, neverCached())
	_, err := os.Stat(filepath.Join(project, config))
	must(t, err)
	entries, err := filepath.Glob(filepath.Join(project, "corpus", "*.json"))
	must(t, err)
	if len(entries) == 0 {
		t.Skip("the corpus has no files yet")
	}
	// Otherwise the nodes would run the code of an earlier build.
	if out, stderr, err := shell("sh firedrill.build.sh"); err != nil {
		t.Fatalf("firedrill.build.sh has failed (%v):\n%s%s", err, out, stderr)
	}
	for _, path := range entries {
		name := filepath.Base(path)
		t.Run(name, func(t *testing.T) {
			out, stderr, err := shell(run, config, "corpus/"+name)
			var result struct {
				Entries []struct{ Outcome, Screen string }
			}
			if json.Unmarshal(out, &result) != nil || len(result.Entries) != 1 {
				t.Fatalf("firedrill gave no result (%v):\n%s%s", err, out, stderr)
			}
			if err != nil || result.Entries[0].Outcome != "kept" {
				t.Fatalf("\n%s", result.Entries[0].Screen)
			}
		})
	}
}

// Go cannot see what the nodes depend on, and would show an old pass again.
// It keeps no result of a test that has read a file from the future.
func neverCached() error {
	const name = ".last-run"
	future := time.Now().Add(time.Hour)
	if err := os.WriteFile(name, nil, 0o644); err != nil {
		return err
	}
	return os.Chtimes(name, future, future)
}

// Runs a line in the project's folder, with the words as $1 and so on.
func shell(line string, words ...string) (out, stderr []byte, err error) {
	var errors bytes.Buffer
	command := exec.Command("sh", append([]string{"-c", line, "sh"}, words...)...)
	command.Dir, command.Stderr = project, &errors
	command.Env = append(os.Environ(), "FIREDRILL_IN_TEST=1")
	out, err = command.Output()
	return out, errors.Bytes(), err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

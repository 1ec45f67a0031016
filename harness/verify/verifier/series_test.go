package verifier

import (
	"bytes"
	"context"
	"io"
	"io/fs"
	"testing"

	"github.com/kafkasim/kafkasim/harness/suite"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestLoadFindsCapacityOnceAndOnlyForMissingCases(t *testing.T) {
	t.Parallel()
	files := map[string]*bytes.Buffer{}
	accept := func(*scenario.Spec) error { return nil }
	calls := 0
	host := Host{
		ReadFile: func(path string) ([]byte, error) {
			if files[path] == nil {
				return nil, fs.ErrNotExist
			}
			return files[path].Bytes(), nil
		},
		WriteFile: func(path string, write func(io.Writer) error) error {
			files[path] = &bytes.Buffer{}
			return write(files[path])
		},
		CheckMeasurable: accept,
		FindCapacity: func(context.Context) (func(*scenario.Spec) error, error) {
			calls++
			return accept, nil
		},
	}

	const count = 3
	for _, want := range []int{1, 0} { // The second Load reads the cases that the first one drew.
		calls = 0
		x := Series{Host: host, Suite: suite.Loaded, Seed: 7, Repetitions: 1}
		if err := x.Load(t.Context(), count, true); err != nil {
			t.Fatal(err)
		}
		if calls != want || x.ScenarioCount() != count {
			t.Errorf("got %d calls and %d scenarios, want %d and %d", calls, x.ScenarioCount(), want, count)
		}
	}
}

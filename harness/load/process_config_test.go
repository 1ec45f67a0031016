package load

import (
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestProcessConfigFileRoundTrip writes and reads back the process configuration of every franz-go
// producer in the built-in scenarios.
func TestProcessConfigFileRoundTrip(t *testing.T) {
	t.Parallel()
	files := 0
	for _, e := range scenarios.Embedded() {
		name := e.Name
		spec, problems := parse.Scenario(name, e.Source, parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		for i := range spec.Producers {
			if spec.Producers[i].Client != scenario.FranzGo {
				continue
			}
			files++
			path := filepath.Join(t.TempDir(), "plan")
			want := ClientProcessConfig{
				Spec: spec, Role: journal.RoleProducer, Index: i, Life: 2, Seeds: []string{"127.0.0.1:1"},
				Zero: time.Unix(1_700_000_000, 123_456_789), Seed: 1 << 63, Journal: "j",
			}
			if err := want.writeFile(path); err != nil {
				t.Fatal(err)
			}
			got, err := readProcessConfig(path)
			if err != nil {
				t.Fatal(err)
			}
			before, after := mustMarshalJSON(t, want), mustMarshalJSON(t, got)
			if diff := cmp.Diff(before, after); diff != "" || got.unixNanosAt(5) != want.unixNanosAt(5) {
				t.Errorf("%s: %s", name, diff)
			}
		}
	}
	if files == 0 {
		t.Error("no scenario has a franz-go producer")
	}
	if _, err := readProcessConfig(filepath.Join(t.TempDir(), "none")); err == nil {
		t.Error("a plan was read from no file")
	}
}

func mustMarshalJSON(t *testing.T, p ClientProcessConfig) string {
	t.Helper()
	text, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

package check_test

import (
	"bytes"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/check"
	"github.com/kafkasim/kafkasim/reports/result" //nolint:staticcheck // the deprecated path is under test
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// Programs that were written against the former import paths must keep working.
func TestPipelineWorksThroughTheFormerImportPaths(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("small.yaml", []byte(`scenario: small
duration: 2 s
replications: 2
cluster: {brokers: 3}
topics: [{name: events, partitions: 1, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 20/s, record_size: 1 KiB}]
objectives: [max(records.generated) < 1]
`), parse.Options{})
	if spec == nil {
		t.Fatal(problems)
	}
	var set *result.Set
	var err error
	if set, err = models.Simulate(t.Context(), spec, models.Options{Plane: "auto", Workers: 2}); err != nil {
		t.Fatal(err)
	}
	if code := check.ExitCode(check.Judge(set, spec)); code != 99 {
		t.Errorf("exit code %d, want 99", code)
	}
	var text bytes.Buffer
	if err := set.WriteJSON(&text); err != nil {
		t.Fatal(err)
	}
	read, err := result.Read(&text)
	if err != nil {
		t.Fatal(err)
	}
	if len(read.Objectives) != 1 || read.Objectives[0].Verdict != result.Fail {
		t.Errorf("got verdicts %+v, want one failure", read.Objectives)
	}
}

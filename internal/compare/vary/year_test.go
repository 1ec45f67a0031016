package vary

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// A wipingSample loses a fixed number of records for each hour that a topic retains.
type wipingSample struct {
	result.IncidentSample
	perHour    float64
	retentions result.Retentions
}

func (s wipingSample) Retentions() result.Retentions { return s.retentions }

func (s wipingSample) ComparedAt(_ context.Context, r result.Retentions) (result.IncidentSample, error) {
	return wipingSample{perHour: s.perHour, retentions: r}, nil
}

func (s wipingSample) ComparableHarm(string, bool) (harm result.Harm) {
	for _, r := range s.retentions {
		harm.Mean += s.perHour * r.Age.Hours()
	}
	return harm
}

func TestRankingCountsStoredRecordsAtTheShortestRetention(t *testing.T) {
	t.Parallel()
	option := func(name string, perHour, rejected float64, a, b int) VariantRun {
		run := yearlyRun(name, "produce.availability", result.Pass, 1000, 0, rejected)
		retentions := result.Retentions{
			{Topic: "a", Age: time.Duration(a) * time.Hour}, {Topic: "b", Age: time.Duration(b) * time.Hour},
		}
		run.Set.Years.Sample = wipingSample{perHour: perHour, retentions: retentions}
		return run
	}

	for name, runs := range map[string][]VariantRun{
		"no option has both shortest retentions": {
			option("a", 20, 0, 1, 1000), option("b", 20, 0, 1000, 1), option("best", 1, 0, 1000, 1000),
		},
		"stored records outweigh failed sends": {option("a", 20, 0, 1, 1), option("best", 1, 1e6, 1, 1)},
		"keeping less is no advantage":         {option("a", 1, 1e6, 1, 1), option("best", 1, 0, 1000, 1000)},
	} {
		if err := AlignRetentions(t.Context(), runs); err != nil {
			t.Fatal(err)
		}
		if got := *NewTable([]string{"k"}, runs, nil).RecommendedRowIndex; got != len(runs)-1 {
			t.Errorf("%s: option %d is recommended", name, got)
		}
	}
}

func TestRenamedTopicIsComparedAtTheShorterRetention(t *testing.T) {
	t.Parallel()
	year := func(topic string, days int) VariantRun {
		text := fmt.Sprintf(`
scenario: s
duration: 365 d
runs: 1
cluster: {brokers: 1, controllers: 1}
topics: [{name: %[1]s, partitions: 1, replication_factor: 1, config: {retention.ms: %[2]d}}]
producers: [{name: p, topic: %[1]s, rate: 1/s, record_size: 100 B}]
faults: [{process: exponential, mtbf: 87600 h, each: broker, kind: disk_loss, duration: 5 s}]
`, topic, days*86_400_000)
		spec, problems := parse.Scenario("s.yaml", []byte(text), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		set, err := models.Simulate(t.Context(), spec, models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return VariantRun{Spec: spec, Set: set}
	}
	runs := []VariantRun{year("old", 1), year("new", 7)}

	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if err := AlignRetentions(cancelled, runs); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v after a cancellation", err)
	}

	if err := AlignRetentions(t.Context(), runs); err != nil {
		t.Fatal(err)
	}
	lost := storedLossCriterion(true).valueOf
	if a, b := lost(&runs[0]), lost(&runs[1]); !(a > 0) || a != b {
		t.Errorf("the versions lose %g and %g records", a, b)
	}
}

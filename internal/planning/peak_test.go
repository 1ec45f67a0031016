package planning

import (
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestLagIsJudgedWithoutBaselines(t *testing.T) {
	t.Parallel()
	const text = `scenario: lag
duration: 2 h
runs: 1
cluster: {brokers: 3, hardware: m7g.large}
topics: [{name: t, partitions: 4, replication_factor: 3}]
producers: [{name: p, topic: t, record_size: 1 KB, rate: 400/s}]
consumers: [{group: g, topics: [t], members: 4, processing: 5 ms}]
objectives: [max(lag.time) < 5 min]
`
	// A consumer processes 200 records/s.
	for members, want := range map[string]result.Verdict{"4": result.Pass, "1": result.Fail} {
		spec, problems := scenarios.Parse("", []byte(text), []scenario.Override{
			{Path: "consumers.g.members", Value: members},
		})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		runner := Runner{Cache: &models.Cache{}}
		set, err := runner.simulatePeakWithoutBaselines(t.Context(), spec)
		if err != nil {
			t.Fatal(err)
		}
		o := set.Objectives[0]
		if o.IsBeyondLimit() != (want == result.Fail) || (o.Verdict == result.Pass) != (want == result.Pass) {
			t.Errorf("%s consumers: got %+v, want %v", members, o, want)
		}
	}
}

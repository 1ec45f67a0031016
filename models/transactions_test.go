package models_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// TestTransactionTimeoutInBothModels compares the share of records lost to aborted transactions,
// and the lag that open transactions cause, between the batch model and the flow model.
func TestTransactionTimeoutInBothModels(t *testing.T) {
	effort.Long(t)
	const source = `scenario: timeouts
duration: 40 min
drain: 3 min
replications: 1
cluster: {brokers: 3}
topics: [{name: in, partitions: 1, replication_factor: 3}, {name: out, partitions: 1, replication_factor: 3}]
producers: [{name: job, topic: in, rate: 10/s, record_size: 100 B%s}, {name: relay%s}]
consumers:
  - {group: relay, topics: [in], members: 1, processing: {time: 1 ms}, forward: out, config: {isolation.level: %s}}
  - {group: ledger, topics: [out], members: 1, processing: {time: 1 ms}, config: {isolation.level: read_committed}}
`
	every := func(seconds int) string { return fmt.Sprintf(", transactions: {every: %d s}", seconds) }
	for _, x := range []struct {
		name, job, relay, isolation string
		lost                        float64
	}{
		{"in time", every(50), "", "read_committed", 0},
		{"all time out", every(90), "", "read_committed", 1},
		// The broker checks for expired transactions every 10 s, and the timeout is 60 s. After an
		// abort, the checks come 60 and 70 s into the next transaction, which therefore commits at
		// 68 s. The one after it is aborted by a check at 62 s.
		{"every other one times out", every(68), "", "read_committed", 62.0 / 130},
		{"read_uncommitted", every(90), "", "read_uncommitted", 0},
		{"those of a forwarding group time out", "", every(90), "read_committed", 1},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			spec, problems := parse.Scenario("timeouts.yaml", fmt.Appendf(nil, source, x.job, x.relay, x.isolation),
				parse.Options{})
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			var lags []float64
			for _, model := range []string{"batch", "flow"} {
				set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1, Plane: model})
				if err != nil {
					t.Fatal(err)
				}
				value := func(name, column string) float64 {
					m, found := set.Metric(name)
					if !found {
						t.Fatalf("%s: no metric %s", model, name)
					}
					return m.PerRunValues(column)[0]
				}
				// Allow an error of 2 in about 36 transactions, because the first and the last may
				// either commit or abort.
				lost := value("records.lost.expired", "value") / value("records.generated", "value")
				if !(math.Abs(lost-x.lost) <= 2.0/36) {
					t.Errorf("%s: %.3f of the records are lost, want %.3f", model, lost, x.lost)
				}
				lags = append(lags, value("lag.time", "max"))
			}
			// A transaction is aborted 60 to 70 s after it began, depending on when the broker's
			// periodic timeout check runs, so the lags may differ by 15 %.
			if !(math.Abs(lags[0]-lags[1]) <= 0.15*lags[0]) && x.isolation == "read_committed" {
				t.Errorf("lag.time peaks at %.3g in the batch model and at %.3g in the flow model", lags[0], lags[1])
			}
		})
	}
}

package lossbound_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models/lossbound"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// boundsForAsManyFaults returns the bounds that the search reports for the number of a scenario's faults.
func boundsForAsManyFaults(spec *scenario.Spec) lossbound.WorstCase {
	limits := spec.WorstCase.OrDefault()
	stored := lossbound.StoredIn(spec, func(p *scenario.Producer) float64 { return p.Rate.MeanRate(0, spec.Duration) })
	return lossbound.ForAnyFaults(spec, lossbound.FaultBudget{
		Faults: len(spec.Faults), Duration: limits.Duration, Zones: limits.Zones, Stored: stored,
	})
}

func TestOwnBoundsStayWithinTheBoundForAsManyFaults(t *testing.T) {
	s := survey.New(t, effort.Counts{First: 1, Quick: 300, Long: 1000})
	compared := 0
	for _, seed := range s.Seeds {
		g := generate(seed)
		if g.exceedsBudget {
			continue
		}
		text := g.YAML()
		spec := mustParse(t, text)
		if len(spec.Groups) == 0 && g.IntN(2) == 0 {
			text += fmt.Sprintf(
				"consumers: [{group: g, topics: [t], members: 2, processing: %d ms}]\n",
				g.PickInt(1, 500),
			)
			spec = mustParse(t, text)
		}
		delay := time.Duration(g.PickInt(0, 1, 20, 200)) * time.Hour
		spec.Duration += delay
		for i := range spec.Faults {
			spec.Faults[i].At += delay
		}
		spec.Topics[0].Config.RetentionTime = time.Duration(g.PickInt(1, 168)) * time.Hour

		counts := tally.Counts{Spec: spec, Producers: make([]tally.Producer, 1)}
		counts.Producers[0].Generated = math.MaxInt32
		run := lossbound.Run{Seed: spec.Seed, KeyShares: new(workload.PartitionFractionCache)}
		run.Fill(&counts)
		ofRun := float64(counts.Producers[0].MaxPossibleAckedLoss)
		own := scenarioBound(spec, "records.lost.acked").Value
		if limit := boundsForAsManyFaults(spec).Acked.Value; !(max(own, ofRun) <= limit) {
			t.Errorf("seed %d, delayed by %v: the bounds are %g and %g in a run, but %g for any faults\n%s",
				seed, delay, own, ofRun, limit, text)
		}
		if own > 0 {
			compared++
		}
	}
	if compared == 0 {
		t.Error("no scenario has a bound above 0")
	}
}

// The only replica is wiped after 3,000 records.
func TestLateWipeStaysWithinAllBounds(t *testing.T) {
	const fast = "{group: g, topics: [t], members: 1, processing: 1 ms}"
	for name, c := range map[string]struct {
		config, groups string
		isRead         bool
	}{
		"a group that keeps up":       {groups: fast, isRead: true},
		"a group that lags":           {groups: "{group: slow, topics: [t], members: 1, processing: 1 s}, " + fast},
		"a segment outlasts its data": {config: "retention.ms: 60000"},
	} {
		spec := load(t, "testdata/late-wipe.yaml", "config: {}", "config: {"+c.config+"}", "[]", "["+c.groups+"]")
		values := simulate(t, spec, 0)
		worst := boundsForAsManyFaults(spec)

		violations := violationsOf(spec, values)
		violations = append(violations, exceeded("any faults", values, worst.Acked, worst.Truncated, worst.Total)...)
		if len(violations) > 0 {
			t.Errorf("%s: %v", name, violations)
		}
		lost, bound := values["records.lost.acked"], values["loss.bound.acked"]
		if (bound < 1000) != c.isRead || (lost < 1000) != c.isRead {
			t.Errorf("%s: %g records are lost, with a bound of %g", name, lost, bound)
		}
	}
}

func TestBoundOfRunCoversAutoscalerThatLags(t *testing.T) {
	spec := load(t, "testdata/late-wipe.yaml", "partitions: 1,", "partitions: 6,", "[]",
		"[{group: g, topics: [t], processing: 1 s, config: {max.poll.records: 10}, "+
			"autoscaler: {kind: keda, lag_threshold: 100000, min: 1, max: 6}}]")
	values := simulate(t, spec, 0)
	if lost, bound := values["records.lost.acked"], values["loss.bound.acked"]; !(1000 < lost && lost <= bound) {
		t.Errorf("%g records are lost, with a bound of %g", lost, bound)
	}
}

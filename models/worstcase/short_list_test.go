package worstcase_test

import (
	"strconv"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const withGroup = "consumers=[{group: g, topics: [t], members: 1, processing: 1 ms}]"

func forVerdicts(faults int) worstcase.Options {
	isSettled := func(o *scenario.Objective, possible result.Interval) bool { // for == 0 and <=
		return possible.Low > o.Value || possible.High <= o.Value
	}
	return worstcase.Options{Faults: faults, BudgetShare: 0.01, TrustsBounds: true, IsSettled: isSettled}
}

func TestShortListFindsTheKnownWaysToLoseRecords(t *testing.T) {
	t.Parallel()
	const minISR1 = "topics.t.config.min.insync.replicas=1"
	const unclean = "topics.t.config.unclean.leader.election.enable=true"
	// A cut-off leader accepts 5 records per second for 90 s, and with acks=all only after its ISR has shrunk (45 s).
	// The limits are half of that. With a minimum ISR of 2, only a wipe or an unclean election loses a record.
	for name, c := range map[string]struct {
		changes []string
		faults  int
		least   float64
	}{
		"cut-off leader":        {[]string{"producers.p.config.acks=1"}, 1, 5 * 90 / 2},
		"librdkafka":            {[]string{"producers.p.config.acks=1", "producers.p.client=librdkafka"}, 1, 5 * 90 / 2},
		"ISR of one":            {[]string{minISR1}, 2, 5 * 45 / 2},
		"ISR of one, unread":    {[]string{minISR1, withGroup}, 2, 5 * 45 / 2},
		"unclean election":      {[]string{minISR1, unclean}, 2, 5 * 45 / 2},
		"only controller":       {[]string{"cluster.controllers=1", unclean}, 2, 1},
		"last replica standing": {[]string{`cluster.kafka="3.9"`}, 2, 1},
		"one replica":           {[]string{"topics.t.replication_factor=1", minISR1}, 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			loss := mustSearch(t, mustParse(t, safeScenario, c.changes...), forVerdicts(c.faults))[c.faults-1].Acked
			if !(loss.Found >= c.least) || !loss.IsLowerBound {
				t.Errorf("%q loses %g records, want at least %g; lower bound: %v",
					loss.Story, loss.Found, c.least, loss.IsLowerBound)
			}
		})
	}
}

func TestOnlyAnOpenVerdictGetsTheFullSearch(t *testing.T) {
	t.Parallel()
	search := func(objective string) result.WorstCase {
		spec := mustParse(t, safeScenario,
			"topics=[{name: t, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}, "+
				"{name: u, partitions: 1, replication_factor: 3}, {name: v, partitions: 1, replication_factor: 2}]",
			"producers=[{name: p, topic: t, rate: 1/s, record_size: 100 B, config: {acks: all}}, "+
				"{name: q, topics: [u, v], rate: 10/s, arrivals: even, record_size: 100 B, config: {acks: 1}}]",
			`objectives=["`+objective+`"]`)
		return mustSearch(t, spec, forVerdicts(1))[0]
	}

	if w := search("loss.worst.acked{topic=t,faults=1} == 0"); len(w.Topics) != 1 || w.Topics[0].Acked.Bound != 0 ||
		w.Topics[0].Acked.IsLowerBound || !w.Acked.IsLowerBound {
		t.Errorf("with a proof, got %+v", w)
	}

	failed := search("loss.worst.acked{topic=u,faults=1} == 0").Topics[0]
	if failed.Acked.Found == 0 || !failed.Acked.IsLowerBound {
		t.Fatalf("with a failure, got %+v", failed.Acked)
	}

	// The short list meets this limit, and the bound does not.
	w := search("loss.worst.acked{topic=u,faults=1} <= " + strconv.Itoa(int(failed.Acked.Found)))
	if open := w.Topics[0]; open.Acked.IsLowerBound || open.Tried <= failed.Tried ||
		!(open.Acked.Found >= failed.Acked.Found) {
		t.Errorf("%d sequences give %+v, and the %d of the short list lose %g records",
			open.Tried, open.Acked, failed.Tried, failed.Acked.Found)
	}
	if !w.Acked.IsLowerBound {
		t.Error("the topic without an objective was searched in full")
	}
}

func TestSmallCopiesDependOnlyOnWhatAffectsThem(t *testing.T) {
	t.Parallel()
	parse := func(changes ...string) *scenario.Spec {
		return mustParse(t, safeScenario, append([]string{
			"producers.p.config.acks=1", `objectives=["loss.worst.acked{faults=1} < 5"]`,
			"consumers=[{group: g, topics: [t], processing: 1 ms, " +
				"autoscaler: {kind: keda, lag_threshold: 100, min: 1, max: 2}}]",
		}, changes...)...)
	}
	for change, want := range map[string]bool{
		"consumers.g.autoscaler.max=3":                             true,
		"consumers.g.autoscaler.lag_threshold=5":                   true,
		"consumers.g.processing=2 ms":                              true,
		`objectives=["loss.worst.acked{faults=1} < 9000"]`:         true,
		"faults=[{at: 1 s, kind: broker_crash, target: broker 1}]": true,
		"producers.p.config.acks=all":                              false,
		"topics.t.config.unclean.leader.election.enable=true":      false,
		"worst_case.zones=true":                                    false,
	} {
		if got := worstcase.HaveSameSmallCopies(parse(), parse(change)); got != want {
			t.Errorf("after %s, the copies are the same: %v", change, got)
		}
	}
}

package worstcase

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A remedy is a setting that closes one way of losing records.
type remedy struct {
	name    string
	metrics []string // the losses that it can prevent
	apply   func(*scenario.Spec)
	// override makes the same change in a scenario file. It is nil unless the remedy is one Kafka setting.
	override *scenario.Override
}

// remediesFor lists the remedies, the most common first. Unlike the fixes of internal/study/fixes, they apply to the small
// copy, where a test takes a hundredth of the time, and any number of them can be combined.
func remediesFor(c *configuration) []remedy {
	t := c.topic
	fromLog := []string{metricname.RecordsTruncated, metricname.RecordsLostUnconfirmed}
	setting := func(owner, key, value string, apply func(*scenario.Spec)) remedy {
		return remedy{
			key + "=" + value, fromLog, apply, &scenario.Override{Path: owner + ".config." + key, Value: value},
		}
	}
	ofTopic := "topics." + t.Name
	minISR := func(n int) remedy {
		r := setting(ofTopic, "min.insync.replicas", strconv.Itoa(n), func(s *scenario.Spec) {
			s.Topics[0].Config.MinInsyncReplicas = max(n, t.Config.MinInsyncReplicas)
		})
		if n == t.ReplicationFactor {
			r.name += fmt.Sprintf(" (a broker failure then stops writes, unless there are %d replicas)", n+1)
		}
		return r
	}
	return []remedy{
		setting("producers."+c.busiest.writer.Name, "acks", "all", func(s *scenario.Spec) {
			s.Producers[0].Config.Acks = scenario.AcksAll
		}),
		minISR(min(2, t.ReplicationFactor)),
		setting(ofTopic, "unclean.leader.election.enable", "false", func(s *scenario.Spec) {
			s.Topics[0].Config.UncleanElection = false
		}),
		{
			name:    "eligible leader replicas in the cluster (Kafka 4.1 or later, with a cluster-wide minimum ISR)",
			metrics: fromLog,
			apply: func(s *scenario.Spec) {
				s.Clusters[0].Version = max(s.Clusters[0].Version, scenario.V41)
				s.Clusters[0].ELR = true
			},
		},
		minISR(t.ReplicationFactor),
		setting(ofTopic, "flush.messages", "1", func(s *scenario.Spec) { s.Topics[0].Config.FlushMessages = 1 }),
		{
			name:    "an outbox that keeps records until they are acknowledged",
			metrics: []string{metricname.RecordsLostClientCrash},
			apply:   func(s *scenario.Spec) { s.Producers[0].HasOutbox = true },
		},
		{
			name:    "a producer whose buffer, retries and delivery timeout outlast the faults",
			metrics: result.FailedSendMetricNames,
			apply: func(s *scenario.Spec) {
				c := &s.Producers[0].Config
				c.BufferMemory = scenario.Unbounded
				c.BufferRecords = scenario.Unbounded
				c.Retries = scenario.Unbounded
				c.DeliveryTimeout = scenario.Forever
			},
		},
	}
}

// addPrevention gives a loss the prevention of the first sequence that has one.
func (s *search) addPrevention(ctx context.Context, loss *result.WorstLoss, all []sequence, m result.LossMeasure) {
	for _, q := range all {
		if remedies := s.findPrevention(ctx, q, m); len(remedies) > 0 {
			loss.Prevention = namesOf(remedies)
			loss.Subject = q.on.describeStreams()
			return
		}
	}
}

// findPrevention returns the settings with which a sequence loses nothing in the small copy, or nil if it finds none. It
// adds remedies until nothing is lost, and then removes those that are not needed.
func (s *search) findPrevention(ctx context.Context, q sequence, m result.LossMeasure) []remedy {
	c := s.copies[q.on.index]
	unchanged := slices.IndexFunc(c.extension.trials, func(t trial) bool { return slices.Equal(t.steps, q.steps) })
	simulate := func(remedies []remedy) trial {
		if len(remedies) == 0 && unchanged >= 0 {
			return c.extension.trials[unchanged]
		}
		return s.simulateChanged(ctx, c.small, q, func(spec *scenario.Spec) {
			for _, r := range remedies {
				r.apply(spec)
			}
		})
	}
	if m == result.AckedLoss {
		m = result.Truncation // The real consumers may be slower than that of the copy.
	}
	var applied []remedy
	last := simulate(nil)
	for _, r := range remediesFor(q.on) {
		isLost := func(metric string) bool { return slices.Contains(last.lostMetrics, metric) }
		if last.losses[m] > 0 && slices.ContainsFunc(r.metrics, isLost) {
			applied = append(applied, r)
			last = simulate(applied)
		}
	}
	if last.losses[m] > 0 {
		return nil
	}
	for i := len(applied) - 2; i >= 0; i-- {
		if fewer := slices.Concat(applied[:i], applied[i+1:]); simulate(fewer).losses[m] == 0 {
			applied = fewer
		}
	}
	return applied
}

func namesOf(remedies []remedy) (names []string) {
	for _, r := range remedies {
		names = append(names, r.name)
	}
	return names
}

// simulateChanged runs a sequence with other settings, unless the same scenario has been simulated in this way before.
// After an error, the trial has no losses.
func (s *search) simulateChanged(ctx context.Context, small *smallCopy, q sequence, change func(*scenario.Spec)) trial {
	changed := small.with(change)
	key := q.key() + changed.spec.ComputeHash()
	t, found := s.changedTrials[key]
	if !found {
		var err error
		t, err = changed.simulate(ctx, q)
		s.err = cmp.Or(s.err, err)
		s.changedTrials[key] = t
	}
	return t
}

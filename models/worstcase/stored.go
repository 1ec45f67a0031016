package worstcase

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// storedIn returns what the logs of a scenario hold. Runs start with empty logs, and these records are added to their
// losses.
func storedIn(spec *scenario.Spec) lossbound.Stored {
	return lossbound.StoredIn(spec, func(p *scenario.Producer) float64 {
		return min(p.Rate.MeanRate(0, spec.Duration), float64(impact.EstimatePeakRate(spec, p))) * spec.PriorRateShare()
	})
}

// storedAtRate returns the part of a configuration's stored records that corresponds to some of its peak rate.
func (c *configuration) storedAtRate(stored lossbound.Stored, rate float64) (records losses) {
	totalRate := 0.0
	isWritten := map[int]bool{}
	for i := range c.streams {
		totalRate += c.streams[i].rate
		isWritten[c.streams[i].topicIndex] = true
	}

	for topic, all := range stored {
		for _, r := range all {
			for m, counts := range r.CountsAs {
				if counts && isWritten[topic] {
					records[m] += r.Records * rate / totalRate
				}
			}
		}
	}
	return records
}

// olderLosses returns the stored records that a run at full size has wiped, and their sum. An empty topic selects all.
func (s *search) olderLosses(
	set *result.Set,
	topic string,
	m result.LossMeasure,
) (all []result.OlderLoss, sum float64) {
	for _, p := range set.Wiped {
		if p.Topic >= len(s.stored) { // A model may add topics of its own.
			continue
		}
		for _, r := range s.stored[p.Topic] {
			if r.CountsAs[m] && (topic == "" || s.peak.Topics[r.Origin].Name == topic) {
				records := float64(r.Records * r.Shares[p.Number])
				all = append(
					all,
					result.OlderLoss{Topic: s.peak.Topics[p.Topic].Name, Retention: r.Age, Records: records},
				)
				sum += records
			}
		}
	}
	return all, math.Round(sum)
}

// lossesOf returns all records that a run at full size loses, and the older ones among them. An empty topic selects all.
func (s *search) lossesOf(set *result.Set, topic string) (all, older losses) {
	labels := (&result.WorstCase{Topic: topic}).Labels()
	all = countLosses(func(metric string) float64 { return set.MaxOrZero(metric + labels) })
	for m := range result.LossMeasureCount {
		_, older[m] = s.olderLosses(set, topic, m)
		all[m] += older[m]
	}
	return all, older
}

// loseAllDisks destroys n disks under each named topic, and under the configurations that store the most.
func (s *search) loseAllDisks(ctx context.Context, n int) {
	const maxConfigurations = 3
	exposed := slices.DeleteFunc(
		slices.Clone(s.copies),
		func(c *copySearch) bool { return c.topic.ReplicationFactor > n },
	)

	for m := range result.LossMeasureCount {
		onBusiestLeader := func(c *copySearch) float64 { return c.storedAtRate(s.stored, c.layout.rateByLeader[c.brokers[0]])[m] }
		slices.SortStableFunc(
			exposed,
			func(a, b *copySearch) int { return cmp.Compare(onBusiestLeader(b), onBusiestLeader(a)) },
		)

		for i, c := range exposed {
			if i < maxConfigurations || slices.Contains(s.topics, c.topic.Name) {
				s.allDisks.run(ctx, []sequence{c.lossOfDisks(n)})
			}
		}
	}
}

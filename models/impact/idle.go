package impact

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Idle is the chance that a member of a group that keeps up waits for records at an instant, and that none comes
// before brokers answer its fetches without any. Rates are those of Rest. Who gets more than can be simulated never
// waits.
func (m *Market) Idle(ctx context.Context, topic, group int, rate, highest unit.Rate) (float64, error) {
	step := restStep(rate, highest)
	return m.askedIdle.get(ctx, fmt.Sprint(topic, group, float64(step)), func(ctx context.Context) (float64, error) {
		spec, times := m.restSlice(topic, group, step, 0)
		if times > 1 {
			return 0, nil
		}
		return m.idles.get(ctx, meaning(spec), func(ctx context.Context) (float64, error) {
			runs, err := run(ctx, &m.bureau, "readers at rest", spec, watch)
			if err != nil {
				return 0, err
			}
			return idleIn(runs, spec), nil
		})
	})
}

// idleIn is that chance in runs of a slice, whose members have equally many partitions, one behind the other.
func idleIn(runs []quietRun, spec *scenario.Spec) float64 {
	each, wait := spec.Topics[0].Partitions/spec.Groups[0].Members, spec.Groups[0].Config.FetchMaxWait
	idle, all := time.Duration(0), time.Duration(0)
	for i := range runs {
		for of := range slices.Chunk(runs[i].underWay, each) {
			idle += idleTime(of, spec.Duration, wait)
			all += spec.Duration - settling
		}
	}
	return idle.Seconds() / all.Seconds()
}

// idleTime is for how long a member of some partitions has nothing to read, and will not have before a fetch ends that
// waits for so long at most: on average, half of that has passed.
func idleTime(partitions []batch.UnderWay, ends, wait time.Duration) time.Duration {
	stages := []batch.Stage{{Span: batch.Gap{From: ends, To: ends}}}
	for i := range partitions {
		stages = append(stages, partitions[i].Unread[0]...)
	}
	slices.SortFunc(stages, func(a, b batch.Stage) int { return cmp.Compare(a.Span.From, b.Span.From) })
	idle, since := time.Duration(0), settling
	for _, x := range stages {
		if gap := min(x.Span.From, ends) - since; gap > wait {
			idle += gap - wait/2
		} else if gap > 0 {
			idle += time.Duration(float64(gap) * float64(gap) / float64(2*wait))
		}
		since = max(since, x.Span.To)
	}
	return idle
}

package impact

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// SaturationEffects describes what the timeouts of clients and brokers cause while a degraded cluster
// cannot carry its load. A DegradedState lacks them, because its short sample has unlimited clients.
type SaturationEffects struct {
	LongestWriteStallByTopic []time.Duration    // indexed like Degradation.Topics
	StallWaitByTopic         []wait.Observation // explains LongestWriteStallByTopic
	DuplicatesByWriter       []float64          // records written twice in the whole degradation
	// IsComplete is true if the sample was as long as the degradation, so that it missed no stall.
	IsComplete bool
}

const (
	// saturationBudgets is how many times degradationEventBudget a sample of SaturationEffects may use.
	saturationBudgets = 4
	// maxSaturationTime covers two of the longest default delivery timeouts, librdkafka's 5 min.
	maxSaturationTime = 10 * time.Minute
)

// SaturationEffects simulates as much of a degradation as it can afford, with the real buffers and
// timeouts of the producers. It returns nil if that is less than both the degradation and
// maxDegradationTime.
func (s *Sampler) SaturationEffects(ctx context.Context, d *Degradation, draw int) (*SaturationEffects, error) {
	r := s.reduceDegradedCluster(d, 0)
	affordable := saturationBudgets * r.affordableTime()
	duration := min(d.Duration, affordable, maxSaturationTime)
	if duration < max(minDegradationTime, min(d.Duration, maxDegradationTime)) {
		return nil, nil //nolint:nilnil // having no sample is a valid result
	}
	r.build(s, r.requestedSize, draw%min(int(affordable/duration), s.sampleCount))
	r.setDuration(duration)
	r.spec.Warmup = 0
	for i := range r.spec.Producers {
		r.restoreClientLimits(&r.spec.Producers[i].Config, &r.Writers[i])
	}
	run, err := s.saturations.get(ctx, fmt.Sprint(cacheKey(r.spec), r.throttledBrokerIDs),
		func(ctx context.Context) (baselineRun, error) {
			model, err := batch.New(r.spec)
			if err != nil {
				return baselineRun{}, err
			}
			defer s.pool.acquire("a saturated cluster")()
			runner := s.pool.getRunner(model)
			defer s.pool.idleRunners.Put(runner)
			out, _, err := runner.MeasureThroughput(progress.NextPart(ctx), 0, r.throttledBrokerIDs)
			out.Series = nil
			out.Observations = slices.Clone(out.Observations)
			return baselineRun{result: out}, err
		})
	if err != nil {
		return nil, err
	}
	effects := &SaturationEffects{IsComplete: duration == d.Duration}
	runs := []baselineRun{run}
	names := r.originalNames()
	for t := range r.spec.Topics {
		stall := totalCount(runs, metricname.ProduceStall+metricname.OfTopic(r.spec.Topics[t].Name))
		effects.LongestWriteStallByTopic = append(effects.LongestWriteStallByTopic,
			time.Duration(stall*float64(time.Second)))
		effects.StallWaitByTopic = append(effects.StallWaitByTopic,
			names.translate(longestStallWait(&run.result, r.spec.Topics[t].Name)))
	}
	for i := range r.spec.Producers {
		records := totalCount(runs,
			metricname.RecordsDuplicatedProduced+metricname.OfProducer(r.spec.Producers[i].Name))
		effects.DuplicatesByWriter = append(effects.DuplicatesByWriter,
			records/r.partitionShare(r.Writers[i].Topic)*d.Duration.Seconds()/duration.Seconds())
	}
	return effects, nil
}

// restoreClientLimits gives a simulated producer the timeouts of the real one, and the part of its buffer
// that corresponds to the simulated partitions.
func (r *reducedDegradation) restoreClientLimits(c *scenario.ProducerConfig, w *Writer) {
	c.MaxBlock = w.Config.MaxBlock
	c.DeliveryTimeout = w.Config.DeliveryTimeout
	c.BufferMemory = w.Config.BufferMemory
	c.BufferRecords = w.Config.BufferRecords
	share := r.partitionShare(w.Topic)
	if share < 1 && c.BufferMemory != scenario.Unbounded {
		c.BufferMemory = max(min(c.BufferMemory, int64(c.MaxRequestSize)), int64(share*float64(c.BufferMemory)))
	}
	if share < 1 && c.BufferRecords != scenario.Unbounded {
		c.BufferRecords = max(1, int64(share*float64(c.BufferRecords)))
	}
}

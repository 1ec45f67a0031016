package perftest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	resolution      = time.Millisecond // the tool prints whole milliseconds
	minTestDuration = 30 * time.Second // a shorter test ends before Linux writes its records to disk
	minTestRate     = 100              // records/s; the p99.9 of the shortest test then rests on three records
	maxTestRate     = 400_000          // records/s; limits the memory of a simulation
	// maxDelayFactor limits how much longer or shorter a cluster's delays can be than its profile's. A
	// higher median comes from a queue in the producer.
	maxDelayFactor     = 16
	maxRoundTripFactor = 2    // most round trips between zones are within this factor of the profiles' value
	tolerance          = 0.05 // relative error at which a search ends
	maxMismatch        = 1.5  // factor by which the fitted p50 or p99 may differ from the measured one
	recordBudget       = 1e6  // records per simulation of the tail
)

// A Calibration is a fitted profile, with the latencies that the model predicts for the test before and
// after the fit.
type Calibration struct {
	Hardware      scenario.Hardware
	Measured      Summary
	Before, After Quantiles

	test         *scenario.Spec
	scenarioLoad float64 // peak bytes/s of all producers in the user's scenario
}

// Fit adjusts the hardware of a scenario until the batch model reproduces a test that ran with the topic
// and settings of the scenario's first producer. It scales the network and scheduling delays to match
// the median, and adds write stalls to match the p99.
func Fit(ctx context.Context, spec *scenario.Spec, measured Summary) (*Calibration, error) {
	switch {
	case len(spec.Producers) == 0 || spec.Producers[0].Config.Acks == scenario.AcksNone:
		return nil, errors.New(
			"the scenario needs a first producer with acks=1 or acks=all; give it the topic and settings of the test",
		)
	case measured.Duration < minTestDuration:
		return nil, fmt.Errorf("the test ran for only %.0f s, which is too short to show the tail; "+
			"raise --num-records so that it runs for some minutes", measured.Duration.Seconds())
	case measured.Rate < minTestRate || measured.Rate > maxTestRate:
		return nil, fmt.Errorf("the test sent %.0f records/s; run it with a --throughput from %d to %d",
			measured.Rate, minTestRate, maxTestRate)
	}
	c := &Calibration{Measured: measured, test: testScenario(spec, measured)}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		c.scenarioLoad += p.Rate.PeakWithoutBursts() * float64(p.RecordSize.Mean)
	}
	c.Hardware = *c.test.Clusters[0].Brokers[0].Hardware
	c.Hardware.WriteStall = scenario.Latency{}
	c.Hardware.IsCalibrated = true
	if err := c.simulate(ctx, c.tailDuration()); err != nil {
		return nil, err
	}
	c.Before = c.After
	if err := c.fitMedian(ctx); err != nil {
		return nil, err
	}
	if err := c.fitTail(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// testScenario returns a scenario in which only the test's producer uses the cluster.
func testScenario(spec *scenario.Spec, measured Summary) *scenario.Spec {
	first := &spec.Producers[0]
	topic := spec.Topics[first.Topic]
	config := first.Config
	if first.Client != scenario.Java {
		config = kafkaconfig.DefaultJavaProducerConfig()
		config.Acks = first.Config.Acks
		config.Idempotence = first.Config.Idempotence
		config.Linger = first.Config.Linger
		config.TLS = first.Config.TLS
	}
	config.Transactional = false
	config.Quota = scenario.Quota{}
	cluster := spec.Clusters[topic.Cluster]
	size := cmp.Or(measured.RecordSize, first.RecordSize.Mean)
	cluster.Brokers = cluster.InitialBrokers()
	cluster.Added = 0
	cluster.Operator = nil
	cluster.FullLogs = false
	topic.Cluster = 0
	return &scenario.Spec{
		Name:         spec.Name,
		Source:       spec.Source,
		Warmup:       time.Second,
		Drain:        10 * time.Second,
		Replications: 1,
		Seed:         spec.Seed,
		Clusters:     []scenario.Cluster{cluster},
		Topics:       []scenario.Topic{topic},
		Producers: []scenario.Producer{{
			Name:        first.Name,
			Instances:   1,
			Client:      scenario.Java,
			Partitioner: scenario.DefaultPartitioner,
			Config:      config,
			Arrivals:    scenario.EvenlySpacedArrivals,
			Rate:        scenario.RateCurve{Shape: scenario.ConstantRate, Peak: measured.Rate, Weekend: 1},
			RecordSize:  scenario.RecordSize{Mean: size, P99: size, Fixed: true},
		}},
	}
}

// tailDuration returns a simulated time that includes 4 to 40 stalls of each broker.
func (c *Calibration) tailDuration() time.Duration {
	periods := recordBudget / float64(c.Measured.Rate) / scenario.WriteStallPeriod.Seconds()
	return time.Duration(min(max(periods, 4), 40)) * scenario.WriteStallPeriod
}

// simulate runs the test on c.Hardware and stores its latencies in c.After.
func (c *Calibration) simulate(ctx context.Context, duration time.Duration) error {
	c.test.Duration = c.test.Warmup + duration
	set, err := models.Simulate(ctx, c.test.WithHardware(&c.Hardware), models.Options{
		Plane: modelname.Batch, Workers: 1,
	})
	if err != nil {
		return err
	}
	latency, found := set.Metric(metricname.ProduceLatency)
	if !found || set.MeanOrZero(metricname.RecordsAcked) == 0 {
		return errors.New("the scenario's cluster accepts none of the test's records; " +
			"check the record size limits and min.insync.replicas")
	}
	quantile := func(q float64) time.Duration {
		return time.Duration(set.EstimateQuantile(latency, q).Value * float64(time.Second))
	}
	c.After = Quantiles{quantile(0.5), quantile(0.99), quantile(0.999)}
	return nil
}

func (c *Calibration) fitMedian(ctx context.Context) error {
	base := c.Hardware
	h := &c.Hardware
	want := c.Measured.Latency.P50
	err := bisect(1.0/maxDelayFactor, maxDelayFactor, want, func(factor float64) (time.Duration, error) {
		// A longer round trip would also lower the throughput of replication, which the test does not
		// measure. Beyond the published range of round trips, the time is added in the client instead.
		network := min(factor, maxRoundTripFactor)
		client := time.Duration(max(0, factor-maxRoundTripFactor) * float64(time.Millisecond))
		h.RTTSameRack = scaled(base.RTTSameRack, network)
		h.RTTCrossRack = scaled(base.RTTCrossRack, network)
		h.Wakeup = scaled(base.Wakeup, network)
		h.ClientDelay = scaled(scenario.Latency{
			Median: base.ClientDelay.Median + client, P99: base.ClientDelay.P99 + client,
		}, 1)
		err := c.simulate(ctx, c.tailDuration()/8)
		return c.After.P50, err
	})
	// A median that grows faster than the delays was matched only by saturating the simulated producer.
	if err == nil && (exceeds(want, c.After.P50) || exceeds(c.After.P50, want) || want > maxDelayFactor*c.Before.P50) {
		return fmt.Errorf("the measured median of %s is too far from the %s that the scenario predicts; "+
			"run the test with a --throughput below the "+
			"cluster's limit, and with %s", format.RoundedDuration(want), format.RoundedDuration(c.Before.P50),
			c.describeSettings())
	}
	return err
}

func (c *Calibration) fitTail(ctx context.Context) error {
	want := c.Measured.Latency
	if err := c.simulate(ctx, c.tailDuration()); err != nil || c.After.P99 > want.P99 ||
		matches(c.After.P99, want.P99) {
		return err
	}
	// Records wait for the rest of a stall, so their latencies spread less than the stalls. The exponent
	// is approximate. The cap keeps the p99 from depending on stalls that are too rare to simulate.
	spread := min(8, math.Pow(float64(want.P999)/float64(want.P99), 1.5))
	longest := float64(scenario.MaxWriteStall)
	err := bisect(min(float64(want.P99), longest)/16, min(longest, float64(2*want.P99+100*time.Millisecond)), want.P99,
		func(median float64) (time.Duration, error) {
			c.Hardware.WriteStall = scaled(scenario.Latency{
				Median: time.Duration(median), P99: time.Duration(min(median*spread, longest)),
			}, 1)
			err := c.simulate(ctx, c.tailDuration())
			return c.After.P99, err
		})
	if err == nil && exceeds(want.P99, c.After.P99) {
		return fmt.Errorf(
			"the measured p99 of %s is too high for a healthy cluster; run the test again with a lower --throughput",
			format.RoundedDuration(want.P99),
		)
	}
	return err
}

// bisect searches on a logarithmic scale for the argument at which an increasing function returns want.
// The last call has the result.
func bisect(low, high float64, want time.Duration, f func(float64) (time.Duration, error)) error {
	for range 8 {
		middle := math.Sqrt(low * high)
		got, err := f(middle)
		switch {
		case err != nil || matches(got, want):
			return err
		case got < want:
			low = middle
		default:
			high = middle
		}
	}
	return nil
}

func matches(got, want time.Duration) bool {
	return (got - want).Abs() <= max(resolution/2, time.Duration(tolerance*float64(want)))
}

func exceeds(a, b time.Duration) bool { return a > time.Duration(maxMismatch*float64(b))+resolution }

// scaled multiplies a latency by a factor and rounds it to microseconds.
func scaled(l scenario.Latency, factor float64) scenario.Latency {
	scale := func(d time.Duration) time.Duration { return time.Duration(factor * float64(d)).Round(time.Microsecond) }
	return scenario.Latency{Median: scale(l.Median), P99: scale(l.P99)}
}

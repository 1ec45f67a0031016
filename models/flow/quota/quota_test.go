package quota

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// newTestRegistry returns the registry of one broker with a quota of 1 MB/s, which producers with the
// given rates of 1 kB records share.
func newTestRegistry(rates ...unit.Rate) *Registry {
	spec := &scenario.Spec{
		Duration: time.Minute, Topics: []scenario.Topic{{Partitions: 1}},
		Clusters:  []scenario.Cluster{{Brokers: make([]scenario.Broker, 1)}},
		Producers: make([]scenario.Producer, len(rates)),
	}
	spec.Clusters[0].Config.QuotaWindows = 11
	spec.Clusters[0].Config.QuotaWindow = time.Second
	var streams []recordstream.Stream
	var clients []Producer
	for i, rate := range rates {
		p := &spec.Producers[i]
		p.RecordSize.Mean = 1000
		p.Config.CompressionRatio = 1
		p.Config.Quota = scenario.Quota{Of: "team", Produce: 1e6}
		var curve recordstream.CurveBuilder
		curve.Add(timespan.Span{To: sim.Time(spec.Duration)}, float64(rate)*spec.Duration.Seconds())
		s := recordstream.New(spec, i, 0, 1, curve.Curve(), nil)
		s.ProducerClientIndex = i
		streams = append(streams, s)
		clients = append(clients, Producer{Spec: p})
	}
	return NewRegistry(spec, streams, clients)
}

func TestClientsShareAQuota(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name  string
		rates []unit.Rate
		want  float64 // records/s that the first client may write
	}{
		{"alone", []unit.Rate{5000}, 1000},
		{"gets what a small client leaves", []unit.Rate{5000, 200}, 800},
		{"gets half next to a large client", []unit.Rate{5000, 5000}, 500},
	} {
		r := newTestRegistry(c.rates...)
		got := r.ProducerAllowance(0).MinAllowedRate(r.streams, 0, sim.Time(time.Second))
		if !(math.Abs(got-c.want) <= 1e-6) {
			t.Errorf("%s: got %g records/s, want %g", c.name, got, c.want)
		}
	}
}

// With 11 windows of 1 s, a client can spend 5 s of its quota in a burst.
func TestBudgetAllowsOneBurst(t *testing.T) {
	t.Parallel()
	r := newTestRegistry(5000)
	budget := NewBudget(r.ProducerAllowance(0), r.streams)
	for i, want := range []float64{6000, 1000, 1000} {
		step := timespan.Span{From: sim.Time(i) * sim.Time(time.Second), To: sim.Time(i+1) * sim.Time(time.Second)}
		got := budget.BeginStep(step)
		if isThrottled := budget.EndStep(step, got); !(math.Abs(got-want) <= 1e-6) || !isThrottled {
			t.Errorf("second %d: %g records are allowed, want %g; throttled: %t", i, got, want, isThrottled)
		}
	}
}

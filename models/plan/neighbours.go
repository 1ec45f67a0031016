package plan

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// lasting reports whether a use is one that must fit. What catches up or is re-replicated only takes longer.
func (u Use) lasting() bool { return u.State != CatchingUp && u.State != Refilling }

// A Fit is whether a cluster carries one more stream.
type Fit struct {
	Fits          bool
	Before, After Use     // what is tightest with it
	Streams       float64 // how many such streams there is room for
	Missing       int     // brokers that it takes more; 0 where it fits, or no number of them helps
	Slow          Use     // what is first to take longer than is asked for, as it catches up or is re-replicated
	Timely        float64 // from how many such streams on
}

// mostTimes is by how much a cluster grows at most in the search for one that is large enough.
const mostTimes = 20

// Adding holds what n brokers carry with a stream against what they carry without it.
func Adding(before, after *Demand, b *Broker, n int) Fit {
	was := map[[2]uint8]Use{}
	for _, u := range before.Uses(b, n) {
		was[[2]uint8{uint8(u.Resource), uint8(u.State)}] = u
	}
	fit, uses := Fit{Streams: math.Inf(1), Timely: math.Inf(1)}, after.Uses(b, n)
	fit.After = tightest(uses)
	fit.Fits, fit.Before = fit.After.Strain() <= 1, was[[2]uint8{uint8(fit.After.Resource), uint8(fit.After.State)}]
	for _, u := range uses {
		old, known := was[[2]uint8{uint8(u.Resource), uint8(u.State)}]
		if !known || u.Load <= old.Load {
			continue
		}
		if room := max(0, u.Limit*u.Most-old.Load) / (u.Load - old.Load); u.lasting() {
			fit.Streams = min(fit.Streams, room)
		} else if room < fit.Timely {
			fit.Slow, fit.Timely = u, room
		}
	}
	if enough := after.Enough(b, n, mostTimes*n); !fit.Fits && enough > 0 {
		fit.Missing = enough - n
	}
	return fit
}

func tightest(uses []Use) Use {
	most := uses[0]
	for _, u := range uses {
		if u.lasting() && u.Strain() > most.Strain() {
			most = u
		}
	}
	return most
}

// Enough is the fewest brokers from one number to another that carry the demand; 0: none of them do.
func (d *Demand) Enough(b *Broker, from, to int) int {
	for n := from; n <= to; n++ {
		if tightest(d.Uses(b, n)).Strain() <= 1 {
			return n
		}
	}
	return 0
}

// Monthly is the price of a month at a price an hour.
func Monthly(hour float64) float64 { return hour * monthHours }

// OverQuota names the clients whose peak is more than their quota lets through on all brokers that lead their partitions.
func OverQuota(spec *scenario.Spec) (words []string) {
	check := func(who, name string, quota, peak unit.ByteRate, topics []int) {
		partitions := 0
		for _, t := range topics {
			partitions += spec.Topics[t].Partitions
		}
		if most := quota * unit.ByteRate(min(partitions, len(spec.Clusters[0].Brokers))); quota > 0 && peak > most {
			words = append(words, fmt.Sprintf("%s is throttled at its peak of %s: %s lets %s through", who,
				result.Quantity(float64(peak), "bytes/s"), name, result.Quantity(float64(most), "bytes/s")))
		}
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		c := workload.NewCurve(p.Rate, spec.Duration)
		peak := float64(c.MaxRate(0, c.End())) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
		check("producer "+p.Name, "producer_byte_rate", p.Config.Quota.Produce, unit.ByteRate(peak), p.Writes())
	}
	for i := range spec.Groups {
		g, peak := &spec.Groups[i], unit.ByteRate(0)
		for _, t := range g.Topics {
			peak += produced(spec, t)
		}
		check("group "+g.Name, "consumer_byte_rate", g.Config.Quota.Fetch, peak, g.Topics)
	}
	return words
}

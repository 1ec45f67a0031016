package plan

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// isHardLimit reports whether the usage must stay within its limit. Exceeding a limit during
// consumer catch-up or re-replication only makes the recovery slower.
func (u Usage) isHardLimit() bool { return u.State != CatchingUp && u.State != Rereplicating }

// A StreamFit describes whether a cluster has capacity for one more stream of traffic.
type StreamFit struct {
	Fits                  bool
	Before, After         Usage   // usage of the tightest resource, without and with the stream
	MaxStreams            float64 // number of such streams that fit
	MissingBrokers        int     // brokers to add; 0 if the stream fits or more brokers do not help
	SlowestRecovery       Usage   // first resource to make catch-up or re-replication miss its deadline
	MaxStreamsForRecovery float64 // number of such streams at which SlowestRecovery reaches its limit
}

// maxGrowthFactor limits the search for a large enough cluster to this multiple of the current
// broker count.
const maxGrowthFactor = 20

// CheckAddedStream compares the load on n brokers before and after a stream of traffic is added.
func CheckAddedStream(before, after *Demand, b *BrokerCapacity, n int) StreamFit {
	was := map[[2]uint8]Usage{}
	for _, u := range before.Usages(b, n) {
		was[[2]uint8{uint8(u.Resource), uint8(u.State)}] = u
	}
	fit, uses := StreamFit{MaxStreams: math.Inf(1), MaxStreamsForRecovery: math.Inf(1)}, after.Usages(b, n)
	fit.After = tightestHardLimit(uses)
	fit.Fits, fit.Before = fit.After.Strain() <= 1, was[[2]uint8{uint8(fit.After.Resource), uint8(fit.After.State)}]
	for _, u := range uses {
		old, known := was[[2]uint8{uint8(u.Resource), uint8(u.State)}]
		if !known || u.Load <= old.Load {
			continue
		}
		if room := max(0, u.Capacity*u.MaxUtilization-old.Load) / (u.Load - old.Load); u.isHardLimit() {
			fit.MaxStreams = min(fit.MaxStreams, room)
		} else if room < fit.MaxStreamsForRecovery {
			fit.SlowestRecovery, fit.MaxStreamsForRecovery = u, room
		}
	}
	if enough := after.FewestSufficientBrokers(b, n, maxGrowthFactor*n); !fit.Fits && enough > 0 {
		fit.MissingBrokers = enough - n
	}
	return fit
}

func tightestHardLimit(uses []Usage) Usage {
	most := uses[0]
	for _, u := range uses {
		if u.isHardLimit() && u.Strain() > most.Strain() {
			most = u
		}
	}
	return most
}

// FewestSufficientBrokers returns the smallest broker count in [from, to] that meets the demand, or
// 0 if none does.
func (d *Demand) FewestSufficientBrokers(b *BrokerCapacity, from, to int) int {
	for n := from; n <= to; n++ {
		if tightestHardLimit(d.Usages(b, n)).Strain() <= 1 {
			return n
		}
	}
	return 0
}

// MonthlyPrice converts an hourly price to the price of a 30-day month.
func MonthlyPrice(hourlyPrice float64) float64 { return hourlyPrice * hoursPerMonth }

// QuotaWarnings returns a message for each client whose peak rate exceeds its quota, summed over
// the brokers that lead its partitions.
func QuotaWarnings(spec *scenario.Spec) (warnings []string) {
	check := func(client, name string, quota, peak unit.ByteRate, topics []int) {
		partitions := 0
		for _, t := range topics {
			partitions += spec.Topics[t].Partitions
		}
		if most := quota * unit.ByteRate(min(partitions, len(spec.Clusters[0].Brokers))); quota > 0 && peak > most {
			warnings = append(warnings, fmt.Sprintf("%s is throttled at its peak of %s: %s lets %s through", client,
				result.FormatQuantity(float64(peak), "bytes/s"), name, result.FormatQuantity(float64(most), "bytes/s")))
		}
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		c := workload.NewCurve(p.Rate, spec.Duration)
		peak := float64(c.MaxRate(0, c.End())) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
		check("producer "+p.Name, "producer_byte_rate", p.Config.Quota.Produce, unit.ByteRate(peak), p.TopicIndexes())
	}
	for i := range spec.Groups {
		g, peak := &spec.Groups[i], unit.ByteRate(0)
		for _, t := range g.Topics {
			peak += peakIngress(spec, t)
		}
		check("group "+g.Name, "consumer_byte_rate", g.Config.Quota.Fetch, peak, g.Topics)
	}
	return warnings
}

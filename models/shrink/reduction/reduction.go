// Package reduction has the rules that small copies of a scenario share: those that the worst-case search simulates
// (models/worstcase), and those that run on real Kafka (harness/smallcopy).
package reduction

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// FirstName returns the name of a list entry, or of its first copy if it has a count.
func FirstName(name *yamltree.Node) string {
	if name == nil {
		return ""
	}
	return strings.ReplaceAll(name.Text, "*", "1")
}

// PeakRate returns the highest rate of a curve, in records per second, even if the run ends before its daily peak.
func PeakRate(c *scenario.RateCurve, duration time.Duration) float64 {
	withBursts := workload.NewCurve(*c, duration)
	return max(c.PeakWithoutBursts(), float64(withBursts.MaxRate(0, withBursts.End())))
}

// Stripes divides the brokers into groups that each have about one replica of every partition. These are the racks, if
// there are any. Otherwise Kafka places a partition's replicas on consecutive brokers.
func Stripes(c *scenario.Cluster, replicationFactor int) (stripes []string) {
	for _, b := range c.Brokers {
		stripes = append(stripes, cmp.Or(b.Rack, strconv.Itoa(b.ID%replicationFactor)))
	}
	return stripes
}

// ScaleBuffer multiplies the limits of a producer's buffer, but leaves room for a few records.
func ScaleBuffer(p *scenario.Producer, records, bytes float64) {
	const minRecords, maxLimit = 4, 1 << 50
	scale := func(limit *int64, factor float64, least int64) {
		if *limit != scenario.Unbounded {
			*limit = max(least, int64(min(float64(*limit)*factor, maxLimit)))
		}
	}
	scale(&p.Config.BufferRecords, records, minRecords)
	scale(&p.Config.BufferMemory, bytes, minRecords*int64(max(p.RecordSize.Mean, p.Config.BatchSize)))
}

// ISRShrinkTime returns the longest that an unreachable follower stays in the ISR. The leader checks its followers
// every half of replica.lag.time.max.ms (ReplicaManager.startup).
func ISRShrinkTime(c *scenario.BrokerConfig) time.Duration {
	return max(c.ReplicaLagTimeMax*3/2, c.SessionTimeout)
}

package consumers

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// fetchRoundTrip returns how long a fetch of a few records takes.
func (g *group) fetchRoundTrip() time.Duration { return 2*g.oneWayNetworkDelay + g.linkRoundTrip }

// holdRecordsBehindLink adds the records that a group has yet to fetch across a link when all
// brokers of its cluster fail. They wait out the outage, even if no other record does. A sample of
// the outage has no link, and so lacks them.
//
// After each response, a broker has no fetch for one round trip, so a record waits for half of it on average.
func (st *Stage) holdRecordsBehindLink(g *group) {
	for _, outage := range st.Incidents.ClusterOutages() {
		if g.linkRoundTrip == 0 || outage.ClusterIndex != g.spec.Cluster ||
			outage.To >= min(g.timeline.runEnd, g.clusterLostAt) {
			continue
		}
		random := rng.New(rng.DeriveSeed(st.Seed, uint64(outage.From)), "group/"+g.spec.Name, "records behind the link")
		held := 0.0
		for p := range g.partitions {
			mean := g.partitionArrivals(&g.partitions[p], timespan.Span{
				From: max(0, outage.From.Add(-g.linkRoundTrip/2)), To: outage.From,
			})
			if random.Exp() < mean { // At least one record of a Poisson process has arrived.
				records := max(1, math.Round(mean))
				held += records
				g.timeline.addReadOutages(effects.ReadOutage{
					From:                 outage.From,
					Partition:            int32(p),
					RecordsUnreadAtStart: records,
					RecordsVisibleAt:     outage.To,
					MemberResumeTimes:    []effects.ConsumerResumeTime{{At: outage.To}},
					ResumeCause:          wait.NoReplica.On(wait.Consumer),
				})
			}
		}
		g.metrics.heldBehindLink = append(g.metrics.heldBehindLink, heldRecords{
			timespan.Span{From: outage.From, To: outage.To}, held,
		})
	}
}

// heldRecords are the records that holdRecordsBehindLink has added to a group's backlog at one outage.
type heldRecords struct {
	timespan.Span
	count float64
}

// shareNotBehindLink returns the part of a backlog at the given time that was not merely in flight across the link.
func (g *group) shareNotBehindLink(at sim.Time, backlog float64) float64 {
	for _, held := range g.metrics.heldBehindLink {
		if held.Contains(at) && backlog > 0 {
			return max(0, 1-held.count/backlog)
		}
	}
	return 1
}

package scraping

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/sim"
)

// A groupScraper records a group's metrics at each scrape while the group is simulated.
type groupScraper struct {
	*Scraper
	group            *consumers.View
	output           *scrape.Group
	nextScrapeIndex  int
	committedOffsets [][]float64 // by partition and scrape
}

// ObserveGroup returns the observer that records the metrics of a group. After a failover, they remain those of the
// cluster that the group has left.
func (s *Scraper) ObserveGroup(group int, v *consumers.View) consumers.Observer {
	if s.StandbyGroups.WithIndex(group) != nil {
		return nil
	}
	spec := &s.Spec.Groups[group]
	s.metrics.Groups[group] = scrape.Group{} // A group may be simulated again.
	x := &groupScraper{Scraper: s, group: v, output: &s.metrics.Groups[group], nextScrapeIndex: 1}
	var outages []timespan.Span
	for _, outage := range s.Incidents.ClusterOutages() {
		if outage.ClusterIndex == spec.Cluster {
			outages = append(outages, timespan.Span{From: outage.From, To: outage.To})
		}
	}
	hasCoordinator := s.Spec.Clusters[spec.Cluster].CanCreateOffsetsTopic()
	x.output.CoordinatorUpSeries = s.twoValuedSeries(outages, 0, scrape.BoolToFloat(hasCoordinator))
	x.output.MemberCount = scrape.ConstantSeries(float64(spec.Members))
	x.output.LagSeconds = scrape.ConstantSeries(0)
	for _, p := range v.Partitions() {
		offsets := make([]float64, s.metrics.ScrapeCount)
		x.committedOffsets = append(x.committedOffsets, offsets)
		x.output.Offsets = append(x.output.Offsets, scrape.GroupOffset{
			PartitionIndex: s.Cluster.FirstPartition(p.Topic) + p.Number, CommittedOffset: denseSeries(offsets),
		})
	}
	return x
}

// ObserveUntil records all scrapes that are due by until. age is that of the group's oldest waiting record.
func (x *groupScraper) ObserveUntil(until sim.Time, age time.Duration) {
	for ; x.nextScrapeIndex < x.metrics.ScrapeCount && x.scrapeTime(x.nextScrapeIndex) <= until; x.nextScrapeIndex++ {
		x.output.MemberCount.Add(x.nextScrapeIndex, float64(x.group.MemberCount()))
		x.output.LagSeconds.Add(x.nextScrapeIndex, age.Seconds())
		x.recordCommittedOffsets(x.nextScrapeIndex, until)
	}
}

// recordCommittedOffsets records the group's committed offsets at scrape k, in a step that ends at stepEnd.
func (x *groupScraper) recordCommittedOffsets(k int, stepEnd sim.Time) {
	previousScrape := x.scrapeTime(k - 1)
	for p, offsets := range x.group.Offsets(x.scrapeTime(k), stepEnd) {
		committed := offsets.Committed
		before := x.committedOffsets[p][k-1]
		// Keep the previous offset if it would gain less than one record, or if the partition has had no commits since.
		if committed < before+1 || offsets.BlockedSince < previousScrape {
			committed = before
		}
		x.committedOffsets[p][k] = math.Floor(min(committed, offsets.LogEnd))
	}
}

// denseSeries returns a series with one stored value per scrape.
func denseSeries(values []float64) scrape.TimeSeries {
	return scrape.ComputedSeries(func(k int) float64 { return values[max(k, 0)] })
}

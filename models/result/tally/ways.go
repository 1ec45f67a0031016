package tally

import (
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// RecordWays divides the losses and duplicates of RecordCounts by how they happened.
type RecordWays struct {
	way.Writes
	LostToFullBuffer, LostExpired, LostToClientCrash, LostToRetention, LostSkipped way.Counts
}

// A waysOfCount pairs the ways of a metric with its count.
type waysOfCount struct {
	metric string
	ways   *way.Counts
	count  int64
}

// pairedWith returns the ways of each metric, together with its count in r.
func (w *RecordWays) pairedWith(r *RecordCounts) [9]waysOfCount {
	return [...]waysOfCount{
		{metricname.RecordsLostAcked, &w.LostAcked, r.LostAcked},
		{metricname.RecordsLostBuffer, &w.LostToFullBuffer, r.LostToFullBuffer},
		{metricname.RecordsLostExpired, &w.LostExpired, r.LostExpired},
		{metricname.RecordsLostUnconfirmed, &w.LostUnconfirmed, r.LostUnconfirmed},
		{metricname.RecordsLostClientCrash, &w.LostToClientCrash, r.LostToClientCrash},
		{metricname.RecordsLostRetention, &w.LostToRetention, r.LostToRetention},
		{metricname.RecordsLostSkipped, &w.LostSkipped, r.LostSkipped},
		{metricname.RecordsTruncated, &w.Truncated, r.Truncated},
		{metricname.RecordsDuplicatedProduced, &w.Duplicated, r.DuplicatedWrites},
	}
}

// RoundWays converts fractional ways to whole records that add up to the counts. The flow model calls it
// after it has rounded and capped the counts.
func (t *TopicRecords) RoundWays() {
	for _, x := range t.Ways.pairedWith(&t.RecordCounts) {
		*x.ways = x.ways.RoundedTo(x.count)
	}
}

// A breakdownList sums ways by metric, in the order in which the metrics first have records.
type breakdownList struct {
	items   []way.Breakdown
	indexOf map[string]int
}

// add adds ways to a metric without labels, and to the metric with each of the given labels.
func (l *breakdownList) add(metric string, ways way.Counts, labels ...string) {
	if len(ways) == 0 {
		return
	}
	for _, label := range append(labels, "") {
		i, found := l.indexOf[metric+label]
		if !found {
			i = len(l.items)
			l.items = append(l.items, way.Breakdown{Metric: metric + label})
			l.indexOf[metric+label] = i
		}
		l.items[i].Counts.Merge(ways)
	}
}

// Ways returns the ways of every count of losses, duplicates and failed requests that is not 0, under the
// names of MetricObservations.
func (c *Counts) Ways() []way.Breakdown {
	l := breakdownList{indexOf: map[string]int{}}
	topics := TopicLabels(c.Spec)
	for i := range c.Producers {
		spec := &c.Spec.Producers[i]
		parts := c.Producers[i].topicRecords()
		indexes := spec.TopicIndexes()
		label := metricname.OfProducer(spec.Name)
		for k := range parts {
			for _, x := range parts[k].Ways.pairedWith(&parts[k].RecordCounts) {
				l.add(x.metric, *x.ways, topics[indexes[k]], label)
			}
		}
	}
	for g := range c.Groups {
		spec := &c.Spec.Groups[g]
		for k := range c.Groups[g].ConsumptionByTopic {
			ways := c.Groups[g].ConsumptionByTopic[k].DuplicateWays
			l.add(metricname.RecordsDuplicatedConsumed, ways, topics[spec.Topics[k]], metricname.OfGroup(spec.Name))
		}
	}
	for i := range c.RequestCountsByCaller {
		r := &c.RequestCountsByCaller[i]
		label := metricname.OfCaller(c.Spec.Requests[i].Name)
		l.add(metricname.RequestsFailed, r.FailedWays, label)
		l.add(metricname.RequestsDropped, r.DroppedWays, label)
	}
	return l.items
}

package explain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

const (
	failureModeNotMirrored = "not mirrored"
	failureModeBacklogLost = "backlog lost"
)

// explainLostAckedRecords explains the loss of acknowledged records in the flow model. If a mirror's
// source is destroyed, the mirror's lag is the cause. If the source returns without some of the records
// that were not mirrored, the reason why it lost them comes first. Without a mirror, a
// destroyed cluster loses the backlog of a group, which the sampled incident does not show.
func (rd *runDiagnoser) explainLostAckedRecords() *Explanation {
	metric := eventlog.LostAcked.MetricName()
	p := rd.producerWithLargestMetric(metric)
	mirror := rd.slowestMirrorOf(p)
	if mirror != nil && rd.isClusterDestroyed(mirror.Cluster) {
		return rd.blameUnmirroredRecords(metric, p, mirror)
	}
	if n := rd.metricValue(metricname.RPONoMirror); p != nil && n > 0 && rd.metricValue(metric) >= n-1 &&
		rd.isClusterDestroyed(rd.spec.Topics[p.Topic].Cluster) { // The counts are rounded separately.
		return &Explanation{
			Title: rd.titleForMetric(metric), FailureMode: failureModeNotMirrored,
			RootCause: "cluster " + rd.spec.Clusters[rd.spec.Topics[p.Topic].Cluster].Name + " was destroyed, and no mirror had copied its records to the standby",
		}
	}
	explanation := rd.explainFailoverLossOrDuplicates(metric)
	if unmirrored := rd.metricValue(metricname.RPOAcked) - rd.metricValue(metricname.RPONoMirror); mirror != nil &&
		!explanation.HasCause() && 2*unmirrored >= rd.metricValue(metric) {
		return rd.blameUnmirroredRecords(metric, p, mirror)
	}
	if group := rd.laggingGroupOf(p); group != nil && !explanation.HasCause() && rd.isClusterDestroyed(group.Cluster) {
		return rd.blameLostBacklog(metric, group)
	}
	return explanation
}

// laggingGroupOf returns the group with the highest lag among those that read a producer's records.
// It returns nil if none of them lagged, or if p is nil.
func (rd *runDiagnoser) laggingGroupOf(p *scenario.Producer) *scenario.Group {
	return largestBy(rd.spec.Groups, func(g *scenario.Group) float64 {
		if lag := rd.metricDuration(MetricLag + metricname.OfGroup(g.Name)); lag >= MinReportedDelay &&
			consumesRecordsOf(g, p) {
			return lag.Seconds()
		}
		return 0
	})
}

// blameLostBacklog attributes lost records to the backlog of a group whose cluster was destroyed.
func (rd *runDiagnoser) blameLostBacklog(metric string, group *scenario.Group) *Explanation {
	explanation := &Explanation{
		Title: rd.titleForMetric(metric), FailureMode: failureModeBacklogLost, Group: group.Name,
		RootCause: "group " + group.Name + " was behind when all brokers lost their data",
	}
	if lag := rd.explainEarlierBacklog(group); lag != nil {
		explanation.Fixes = lag.Fixes
	}
	return explanation
}

// explainEarlierBacklog explains why a group was behind before its cluster failed. It returns nil if
// the cause of the lag is unknown, concerns another group, or is the failure itself.
func (rd *runDiagnoser) explainEarlierBacklog(group *scenario.Group) *Explanation {
	if lag := rd.diagnose(MetricLag); lag.HasCause() && lag.Group == group.Name && lag.FailureMode != "fault" {
		return lag
	}
	return nil
}

// consumesRecordsOf reports whether a group reads a topic that the producer writes. p may be nil.
func consumesRecordsOf(g *scenario.Group, p *scenario.Producer) bool {
	return p != nil && slices.ContainsFunc(p.TopicIndexes(), func(t int) bool { return slices.Contains(g.Topics, t) })
}

// blameUnmirroredRecords attributes the loss of a producer's records to the lag of its mirror.
func (rd *runDiagnoser) blameUnmirroredRecords(metric string, p *scenario.Producer, mirror *scenario.Group) *Explanation {
	spec, label := rd.spec, metricname.OfProducer(p.Name)
	explanation := &Explanation{
		Title: rd.titleForMetric(metric), FailureMode: failureModeNotMirrored, Group: mirror.Name,
		RootCause: fmt.Sprintf("cluster %s lost records that %s had not yet mirrored to cluster %s",
			spec.Clusters[mirror.Cluster].Name, mirror.Name, spec.Clusters[spec.Topics[*mirror.Forward].Cluster].Name),
	}
	lostSeconds := spec.Duration.Seconds() * rd.metricValue(metric+label) / cmp.Or(rd.metricValue(metricname.RecordsGenerated+label), 1)
	if lostSeconds < MinReportedDelay.Seconds() {
		explanation.RootCause += ". Mirroring is asynchronous, so the latest records are missing even if the mirror keeps up"
	} else if lag := rd.explainEarlierBacklog(mirror); lag != nil {
		explanation.RootCause += ". It was behind: " + lag.RootCause
		explanation.quoteLag(lag)
		explanation.Fixes = append(suggestLargerFetchBuffers(newFixContext(spec, mirror)), lag.Fixes...)
	}
	return explanation
}

// slowestMirrorOf returns the group with the highest lag among those that forward a producer's records
// to another cluster. It returns nil if there is none, or if p is nil.
func (rd *runDiagnoser) slowestMirrorOf(p *scenario.Producer) *scenario.Group {
	return largestBy(rd.spec.Groups, func(g *scenario.Group) float64 {
		if !rd.spec.IsMirror(g) || !consumesRecordsOf(g, p) {
			return 0
		}
		return 1 + rd.metricValue(MetricLag+metricname.OfGroup(g.Name)) // A mirror without lag counts too.
	})
}

// isClusterDestroyed reports whether a fault permanently takes down all brokers of a cluster with their data.
func (rd *runDiagnoser) isClusterDestroyed(cluster int) bool {
	return slices.ContainsFunc(rd.brokerFaults(), func(f *scenario.Fault) bool {
		hitsAllBrokers := f.Target.Cluster == cluster && (f.Target.Kind == scenario.TargetCluster || f.Target.Kind == scenario.TargetEachBroker)
		return hitsAllBrokers && f.Process == nil && f.Duration == scenario.Forever && f.Kind.Traits().DestroysData
	})
}

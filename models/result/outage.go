package result

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// OnlyFault returns a scenario's fault and the time at which it or the load ends. It returns nil
// unless there is exactly one fault, at a fixed time.
func (a *About) OnlyFault() (f *Fault, end time.Duration) {
	if len(a.Faults) != 1 || len(a.Random) > 0 {
		return nil, 0
	}
	f = &a.Faults[0]
	if f.Until == NoEndTime {
		return f, a.Duration
	}
	return f, min(f.Until, a.Duration)
}

// maxFractionOfOutage is the part of an outage within which writes and reads must resume for the
// cluster to survive it.
const maxFractionOfOutage = 0.8

// SurvivedFault returns a phrase such as "losing rack a" if the scenario's only fault is an outage
// that the cluster survives, and "" otherwise. The cluster survives if writes and reads resume while
// the fault lasts, and hardly any records or requests are lost.
func (s *Set) SurvivedFault() string {
	const maxLostFraction = 0.001
	outage, seconds := s.DescribeOnlyOutage()
	lost := s.MeanOrZero(metricname.RecordsTruncated)
	for _, name := range LostRecordMetricNames {
		lost = max(lost, s.MeanOrZero(name))
	}
	interruption := max(s.MaxOrZero(metricname.ProduceStall), s.MaxOrZero(metricname.LagTime))
	if interruption >= maxFractionOfOutage*seconds ||
		lost >= maxLostFraction*s.MeanOrZero(metricname.RecordsGenerated) ||
		s.MeanOrZero(metricname.RequestsAnswered) < s.MeanOrZero(metricname.RequestsTotal) {
		return ""
	}
	return outage
}

// UnsurvivedFault returns a phrase such as "losing rack a" if the scenario's only fault is an outage
// during which writes do not resume, and "" otherwise.
func (s *Set) UnsurvivedFault() string {
	const minOutageSeconds = 60 // A normal failover and a request timeout can take up most of a shorter outage.
	outage, seconds := s.DescribeOnlyOutage()
	if seconds < minOutageSeconds || s.MaxOrZero(metricname.ProduceStall) < maxFractionOfOutage*seconds {
		return ""
	}
	return outage
}

// DescribeOnlyOutage returns a phrase such as "losing rack a" and the length of the outage, if the
// scenario's only fault takes down a broker, disk or rack. Otherwise the phrase is "".
func (s *Set) DescribeOnlyOutage() (phrase string, seconds float64) {
	fault, end := s.About.OnlyFault()
	if _, hasStall := s.Metric(metricname.ProduceStall); fault == nil || !hasStall || s.HasOverloadedBrokers() ||
		s.MeanOrZero(metricname.DiskFullAfter) > 0 {
		return "", 0
	}
	// The fault may have been skipped, for example because its target did not exist.
	if s.MeanOrZero(metricname.UnderReplicatedTime)+s.MeanOrZero(metricname.LeaderlessTime) == 0 {
		return "", 0
	}
	prefix := map[scenario.FaultKind]string{
		scenario.BrokerCrash: "a crash of ", scenario.BrokerPause: "a pause of ", scenario.BrokerStop: "a shutdown of ",
		scenario.MachineLoss: "losing ", scenario.DiskLoss: "losing ", scenario.RackLoss: "losing ",
	}[fault.Kind]
	if prefix == "" {
		return "", 0
	}
	return prefix + fault.WithRackNoun(s.About.RackNoun()).lostPart(), (end - fault.At).Seconds()
}

// StalledTopics returns the topics whose longest stall is at least half of the longest overall.
func (s *Set) StalledTopics() (topics []string) {
	all := s.LabelledMetrics(metricname.ProduceStall)
	longest := s.MaxOrZero(metricname.ProduceStall)
	for i := range all {
		if topic, found := LabelValue(all[i].Name, "topic"); found && s.MaxOrZero(all[i].Name) >= longest/2 {
			topics = append(topics, topic)
		}
	}
	return topics
}

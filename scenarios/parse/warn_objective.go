package parse

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// warnAboutVacuousObjectives warns about input that leaves objectives with nothing to measure, or
// lets them pass for the wrong reason.
func (s *resolver) warnAboutVacuousObjectives() {
	for i := range s.spec.Faults {
		s.warnAboutFaultInWarmup(i)
	}
	for i := range s.spec.Producers {
		if p := &s.spec.Producers[i]; p.Rate.PeakWithoutBursts() == 0 && !s.publishesForGroup(i) {
			s.warn(diag.ProducerIdle, s.file.producers.val[i].node.Position,
				"producer %s writes nothing, because its rate is 0; set a higher rate", p.Name)
		}
	}
	written := s.spec.TopicsReceivingRecords(func(int) bool { return true })
	for i := range s.spec.Groups {
		s.warnAboutTopicsWithoutProducers(i, written)
	}
	s.warnAboutAcksZeroObjective()
}

// warnAboutFaultInWarmup warns about an injected fault that starts during the warm-up, because the
// metrics exclude the warm-up. A fault that outlasts the warm-up is exempt if it starts at time 0
// or has an ongoing effect.
func (s *resolver) warnAboutFaultInWarmup(fault int) {
	f := &s.spec.Faults[fault]
	warmup := s.spec.Warmup
	if f.Process != nil || f.At >= warmup ||
		((f.At == 0 || f.Kind.Traits().IsOngoing) && (f.Duration == scenario.Forever || f.At+f.Duration > warmup)) {
		return
	}
	s.warn(diag.FaultInWarmup, s.file.faults.val[fault].node.Position,
		"fault %d (%s) starts at %s, during the warm-up of %s, which is excluded from latency, "+
			"lag and stall figures; start it later, or shorten warmup",
		fault+1, s.spec.DescribeFault(f), format.ExactDuration(f.At), format.ExactDuration(warmup))
}

// warnAboutTopicsWithoutProducers warns about a group none of whose topics has a producer.
func (s *resolver) warnAboutTopicsWithoutProducers(group int, written []bool) {
	const maxNames = 3
	var names []string
	for _, t := range s.spec.Groups[group].Topics {
		if written[t] {
			return
		}
		if len(names) < maxNames {
			names = append(names, s.spec.Topics[t].Name)
		}
	}
	s.warn(diag.TopicNotWritten, s.file.consumers.val[group].node.Position,
		"group %s consumes %s, but no producer writes to it; add a producer",
		s.spec.Groups[group].Name, strings.Join(names, ", "))
}

// warnAboutAcksZeroObjective warns if an objective on lost acknowledged records covers a producer
// with acks=0. Such a producer gets no acknowledgements, so the objective cannot detect its losses.
// Only the first such objective is reported.
func (s *resolver) warnAboutAcksZeroObjective() {
	var acksZero []*scenario.Producer
	for i := range s.spec.Producers {
		if p := &s.spec.Producers[i]; p.Config.Acks == scenario.AcksNone && len(acksZero) < maxSuggestionCandidates {
			acksZero = append(acksZero, p)
		}
	}
	for i := range s.spec.Objectives {
		_, metric := scenario.AnalysisOf(s.spec.Objectives[i].Metric)
		name, labels, _ := strings.Cut(metric, "{")
		switch name {
		case metricname.RecordsLostAcked, metricname.DurabilityAcked, metricname.DurabilityAckedNines,
			metricname.DurabilityStored, metricname.DurabilityStoredNines,
			metricname.LossProbability, metricname.LossBoundAcked:
		default:
			continue
		}
		for _, p := range acksZero {
			if metricCountsProducer(s.spec, strings.TrimSuffix(labels, "}"), p) {
				s.warn(diag.ObjectiveMissesLosses, s.file.objectives.val[i].node.Position,
					"%s does not count the losses of producer %s, which uses acks=0; "+
						"add an objective for records.lost.unconfirmed",
					name, p.Name)
				return
			}
		}
	}
}

// checkLimitsOnNines rejects a limit that looks like a fraction, which any cluster would meet. It warns about one that
// looks like a percentage.
func (s *resolver) checkLimitsOnNines() {
	const maxPlausibleNines = 30
	for i := range s.spec.Objectives {
		o := &s.spec.Objectives[i]
		name, _, _ := strings.Cut(o.Metric, "{")
		metric, _ := scenario.MetricByName(name)
		limit := o.Value
		if o.Aggregate == scenario.AggregateProbability {
			limit = o.InnerValue
		}
		if metric.Unit != "nines" || (limit >= 1 && limit <= maxPlausibleNines) {
			continue
		}
		if limit < 1 {
			fraction := limit
			if fraction < 0.9 {
				fraction = 0.99999 // Give an example, because the converted limit would also be below one nine.
			}
			// The scenario cannot run, but a stored result that contains it still opens.
			s.markUnsupportedByModels(diag.AllModels, s.file.objectives.val[i].node, fmt.Sprintf(
				"%s is compared with %v, but is a number of nines, not a fraction; for %v, write %.3g",
				name, limit, fraction, -math.Log10(1-fraction)))
			continue
		}
		percent := limit
		if percent >= 100 {
			percent = 99.999 // Give an example, because 100 % has no number of nines.
		}
		s.warnCaveat(diag.PercentageAsNines, s.file.objectives.val[i].node.Position,
			"%s is compared with %v, but is a number of nines, not a percentage; for %v %%, write %.3g",
			name, limit, percent, -math.Log10(1-percent/100))
	}
}

// metricCountsProducer reports whether a metric with these labels includes the records of producer
// p.
func metricCountsProducer(s *scenario.Spec, labels string, p *scenario.Producer) bool {
	for pair := range strings.SplitSeq(labels, ",") {
		key, value, _ := strings.Cut(pair, "=")
		matches := key == "" || (key == "producer" && value == p.Name)
		for _, t := range p.TopicIndexes() {
			topic := &s.Topics[t]
			matches = matches || (key == "topic" && value == topic.Name) ||
				(key == "cluster" && value == s.Clusters[topic.Cluster].Name)
		}
		if !matches {
			return false
		}
	}
	return true
}

// publishesForGroup reports whether a producer belongs to a service that some group's calls reach.
func (s *resolver) publishesForGroup(producer int) bool {
	service := s.spec.ServiceOwningProducer(producer)
	for i := 0; service >= 0 && i < len(s.spec.Groups); i++ {
		if s.spec.CallFanOut(s.spec.Groups[i].Processing.Calls...)[service] > 0 {
			return true
		}
	}
	return false
}

package parse

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// warnOfVerdicts warns of what would leave objectives without anything to judge, or let them
// pass for the wrong reason.
func (s *resolver) warnOfVerdicts() {
	for i := range s.spec.Faults {
		s.warnOfWarmup(i)
	}
	for i := range s.spec.Producers {
		if p := &s.spec.Producers[i]; isCurveSilent(&p.Rate) {
			s.warn(s.file.producers.is[i].node.at, "producer %s writes nothing: its rate is 0; give it one", p.Name)
		}
	}
	written := s.spec.Written(func(int) bool { return true })
	for i := range s.spec.Groups {
		s.warnOfUnwritten(i, written)
	}
	s.warnOfUnacknowledged()
}

// warnOfWarmup warns of a fault whose effect the figures leave out. What is so from the start,
// or lasts, is a state that they show if it outlives the warm-up.
func (s *resolver) warnOfWarmup(fault int) {
	f, warmup := &s.spec.Faults[fault], s.spec.Warmup
	if f.Process != nil || f.At >= warmup || (f.At == 0 || f.Kind.Traits().Lasts) && (f.Duration == scenario.Forever || f.At+f.Duration > warmup) {
		return
	}
	s.warn(s.file.faults.is[fault].node.at, "fault %d (%s) begins at %s, within the warm-up of %s, which latency, lag and stall figures leave out; let it begin later, or make the warmup shorter",
		fault+1, s.spec.FaultWords(f), quantity.FormatDuration(f.At), quantity.FormatDuration(warmup))
}

// warnOfUnwritten warns of a group all of whose topics nobody writes to.
func (s *resolver) warnOfUnwritten(group int, written []bool) {
	const most = 3
	var names []string
	for _, t := range s.spec.Groups[group].Topics {
		if written[t] {
			return
		}
		if len(names) < most {
			names = append(names, s.spec.Topics[t].Name)
		}
	}
	s.warn(s.file.consumers.is[group].node.at, "group %s reads %s, to which nobody writes; add a producer",
		s.spec.Groups[group].Name, strings.Join(names, ", "))
}

// warnOfUnacknowledged warns of the first objective on the loss of acknowledged records that
// counts those of a producer which does not ask for acknowledgements.
func (s *resolver) warnOfUnacknowledged() {
	var silent []*scenario.Producer
	for i := range s.spec.Producers {
		if p := &s.spec.Producers[i]; p.Config.Acks == scenario.AcksNone && len(silent) < maxCompared {
			silent = append(silent, p)
		}
	}
	for i := range s.spec.Objectives {
		name, labels, _ := strings.Cut(s.spec.Objectives[i].Metric, "{")
		switch name {
		case "records.lost.acked", "durability.acked", "durability.acked.nines", "loss.probability", "loss.bound.acked":
		default:
			continue
		}
		for _, p := range silent {
			if metricCountsProducer(s.spec, strings.TrimSuffix(labels, "}"), p) {
				s.warn(s.file.objectives.is[i].node.at, "%s sees no loss of producer %s, which asks for no acknowledgement (acks=0); judge records.lost.unconfirmed too",
					name, p.Name)
				return
			}
		}
	}
}

// metricCountsProducer reports whether a metric with these labels counts a producer's records.
func metricCountsProducer(s *scenario.Spec, labels string, p *scenario.Producer) bool {
	for pair := range strings.SplitSeq(labels, ",") {
		key, value, _ := strings.Cut(pair, "=")
		is := key == "" || key == "producer" && value == p.Name
		for _, t := range p.Writes() {
			topic := &s.Topics[t]
			is = is || key == "topic" && value == topic.Name || key == "cluster" && value == s.Clusters[topic.Cluster].Name
		}
		if !is {
			return false
		}
	}
	return true
}

// isCurveSilent reports whether a rate is 0 all the time.
func isCurveSilent(c *scenario.Curve) bool {
	most := c.Peak
	for _, p := range c.Points {
		most = max(most, p.Rate)
	}
	return most == 0
}

package explain

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// explainFlowProducerCrash explains the records that the flow model lost to producer crashes.
func (rd *runDiagnoser) explainFlowProducerCrash(metric string) *Explanation {
	explanation := rd.explanationForFailureMode(metric, "no process")
	p := rd.producerWithLargestMetric(metric)
	if p == nil {
		return explanation
	}
	if cause := rd.describeProducerLostWithZone(p); cause != "" {
		explanation.RootCause = cause
		return explanation
	}
	explanation.RootCause = "producer " + p.Name + " crashed"
	if i := slices.IndexFunc(rd.spec.Faults, func(f scenario.Fault) bool { return rd.crashedProducer(&f) == p }); i >= 0 {
		explanation.RootCause += " at " + formatTimeInRun(rd.spec, rd.spec.Faults[i].At)
	}
	if explanation.RootCause += ", losing the records in its memory"; p.Arrivals.IsOpenLoop() {
		explanation.RootCause += " and those offered while it was down"
	}
	if p.Config.Transactional {
		explanation.RootCause += ". Its open transactions were aborted"
	}
	return explanation
}

// describeProducerLostWithZone describes the loss of a producer's records with their zone. It
// returns "" if no rack loss stops the producer, or if a producer_crash may.
func (rd *runDiagnoser) describeProducerLostWithZone(p *scenario.Producer) string {
	crashes := func(f scenario.Fault) bool {
		return rd.crashedProducer(&f) == p || f.Kind == scenario.ProducerCrash && f.Process != nil
	}
	if slices.ContainsFunc(rd.spec.Faults, crashes) || !slices.ContainsFunc(rd.spec.Faults, func(f scenario.Fault) bool { return zones.StopsProducer(rd.spec, &f, p) }) {
		return ""
	}
	if slices.ContainsFunc(rd.spec.Faults, func(f scenario.Fault) bool { return zones.LosesRegion(rd.spec, &f, p.Location) }) {
		return "producer " + p.Name + " went down with region " + rd.spec.Clusters[p.Location.Cluster].Name + ", so no instance could send its records"
	}
	if p.Instances == 1 {
		return "the only instance of producer " + p.Name + " ran in zone " + p.Zones[0] + ", so its records were not sent while that zone was down"
	}
	if len(p.Zones) == 1 {
		return "producer " + p.Name + " runs only in zone " + p.Zones[0] + ", so no instance could send its records while that zone was down"
	}
	if p.Config.Transactional {
		return "instances of producer " + p.Name + " went down with their zone before they had committed their transactions"
	}
	return "the producer instances in the lost zone still had records in their send buffers"
}

// crashedProducer returns the producer that a planned producer_crash or service_crash kills, or nil
// for any other fault.
func (rd *runDiagnoser) crashedProducer(f *scenario.Fault) *scenario.Producer {
	if f.Kind == scenario.ServiceCrash && f.Process == nil && rd.spec.Services[f.Target.Service].Publishes != nil {
		return &rd.spec.Producers[*rd.spec.Services[f.Target.Service].Publishes]
	}
	if f.Kind != scenario.ProducerCrash || f.Process != nil {
		return nil
	}
	return &rd.spec.Producers[f.Target.Producer]
}

// blameOffsetReset attributes skipped records to a group that started at the end of a log, after a
// group_switch or in an added partition. It returns nil if no group of the topic did. A nil topic
// stands for any topic.
func (rd *runDiagnoser) blameOffsetReset(metric string, topic *scenario.Topic) *Explanation {
	for i := range rd.spec.Groups {
		g := &rd.spec.Groups[i]
		if topic != nil && !slices.ContainsFunc(g.Topics, func(t int) bool { return &rd.spec.Topics[t] == topic }) {
			continue
		}
		for k := range rd.spec.Faults {
			if why := rd.describeOffsetReset(&rd.spec.Faults[k], g); why != "" {
				return &Explanation{Title: rd.titleForMetric(metric), FailureMode: "position past it", Group: g.Name, RootCause: why}
			}
		}
	}
	return nil
}

// describeOffsetReset describes how a fault makes a group skip records, or returns "" if it cannot.
func (rd *runDiagnoser) describeOffsetReset(f *scenario.Fault, g *scenario.Group) string {
	switch at := formatTimeInRun(rd.spec, f.At); {
	case !rd.targetsGroup(f, g):
	case f.Switch != nil && f.Switch.Offsets == scenario.LatestOffsets:
		return fmt.Sprintf("group %s switched clusters at %s and resumed at the latest offsets, skipping its backlog", g.Name, at)
	case g.Config.ResetEarliest:
	case f.Switch != nil && f.Switch.Offsets == scenario.TranslatedOffsets && f.At+f.Duration < 2*f.Switch.Every+g.Config.AutoCommitInterval:
		return fmt.Sprintf("group %s switched clusters at %s, before its offsets had been translated. It has auto.offset.reset=latest", g.Name, at)
	case f.Kind == scenario.AddPartitions:
		return fmt.Sprintf("producers wrote to the partitions added at %s before group %s discovered them. The group has auto.offset.reset=latest", at, g.Name)
	}
	return ""
}

// blameGroupSwitchForDuplicates attributes a group's duplicates to a group_switch that moved its
// offsets back. It returns nil if there is none.
func (rd *runDiagnoser) blameGroupSwitchForDuplicates(g *scenario.Group) *Explanation {
	for i := range rd.spec.Faults {
		f := &rd.spec.Faults[i]
		if f.Switch == nil || f.Switch.Offsets == scenario.LatestOffsets || !rd.targetsGroup(f, g) {
			continue
		}
		where := "the offsets that MirrorMaker 2 had last translated, which trail the committed ones"
		if f.Switch.Offsets == scenario.EarliestOffsets {
			where = "the earliest offsets"
		}
		return &Explanation{
			Title: rd.titleForMetric(MetricDuplicatedConsumed), FailureMode: "redelivered", Group: g.Name,
			RootCause: fmt.Sprintf("group %s switched clusters at %s and resumed at %s", g.Name, formatTimeInRun(rd.spec, f.At), where),
		}
	}
	return nil
}

// blameClientOrTopicFault attributes a group's lag to a transaction that a crashed producer left
// open, or to added partitions that the group had not discovered. It returns nil if neither
// coincides with the lag.
func (p *lagPeak) blameClientOrTopicFault() *Explanation {
	spec, g, from := p.runDiagnoser.spec, p.group, p.startTime-2*p.results.Grid.Step
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if f.At > p.peakTime {
			continue
		}
		producer := p.crashedProducer(f)
		switch {
		case f.Kind == scenario.AddPartitions && p.targetsGroup(f, g) && from-f.At <= g.Config.MetadataMaxAge && !g.Protocol.IsBrokerAssigned():
			return p.newLagExplanation("fault", fmt.Sprintf("records waited in the partitions added at %s until %s refreshed its metadata (metadata.max.age.ms is %s)",
				formatTimeInRun(spec, f.At), g.Name, format.Duration(g.Config.MetadataMaxAge)))
		case producer != nil && f.At >= from && producer.Config.Transactional && g.Config.ReadCommitted &&
			slices.ContainsFunc(producer.TopicIndexes(), func(t int) bool { return slices.Contains(g.Topics, t) }):
			return p.newLagExplanation("fault", fmt.Sprintf("producer %s crashed at %s with an open transaction, which blocked %s (read_committed) until it was aborted",
				producer.Name, formatTimeInRun(spec, f.At), g.Name))
		}
	}
	return nil
}

package gate

// This file compares the load of two versions of a scenario with their capacity, without simulating.

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A subject is what can be overloaded, under its current name.
type subject struct {
	name  string // such as "group billing"
	state sizing.ClusterState
}

// A measure is a figure of a subject that has a limit.
type measure struct {
	subject
	value      float64
	unit       string // "s", or "" for a share of the capacity
	isExceeded bool
	message    string // what is wrong if the limit is exceeded
	detail     string
}

// findOverloads returns a failure for each limit that a scenario exceeds, unless one of its versions in the baseline
// exceeds it almost as much. It reports one failure per group, and one for the brokers of a cluster.
func findOverloads(to *scenarioNode) (findings []Finding) {
	if len(to.links) == 1 && to.links[0].baseline.baselineEntry.HasInputsOf(to.spec) {
		return nil
	}
	exceeded := lists.Filter(measureLoad(to.spec, to.spec), func(m measure) bool { return m.isExceeded })
	if len(exceeded) == 0 {
		return nil
	}

	var earlier []measure
	for _, l := range to.links {
		aligned, _ := (&ScenarioChange{renames: l.renames}).ApplyRenames(l.baseline.spec, to.spec)
		earlier = append(earlier, measureLoad(l.baseline.spec, aligned)...)
	}

	const minShownValue = 0.005 // a smaller share is rounded to 0 %
	reported := map[string]bool{}
	for _, m := range exceeded {
		was := lists.Filter(earlier, func(o measure) bool { return o.subject == m.subject && o.unit == m.unit })
		isKnown := slices.ContainsFunc(was, func(o measure) bool {
			return o.isExceeded && m.value <= toleratedRatio*o.value
		})
		// A cluster that gains zones has not lost anything if it cannot do without one.
		hasNewZones := m.state == sizing.ZoneLost && len(was) == 0 && len(earlier) > 0
		if isKnown || hasNewZones || reported[m.name] {
			continue
		}

		reported[m.name] = true
		if len(was) > 0 && was[0].value >= minShownValue && !math.IsInf(was[0].value, 1) {
			m.message += "; before: " + formatMeasure(was[0].value, m.unit)
		}
		findings = append(findings, Finding{Severity: SeverityFailure, Message: m.message, Detail: m.detail})
	}
	return findings
}

func formatMeasure(value float64, unit string) string {
	if unit == "s" {
		return format.RoundedSeconds(value)
	}
	return format.WholePercent(value)
}

// measureLoad returns the measures of a scenario. named is the same scenario with the current names.
func measureLoad(spec, named *scenario.Spec) []measure {
	load := sizing.FindKnownLoad(spec)
	all := []measure{measureDisks(spec, load)}
	for i := range load.Groups {
		all = append(all, measureGroup(named, i, &load.Groups[i])...)
		all = append(all, measurePolls(named, &named.Groups[i], &load.Groups[i]))
	}
	all = append(all, measureAutoscalers(spec, named, load)...)
	for i := range spec.Producers {
		all = append(all, measureRecords(spec, named, i)...)
	}
	for i, bottlenecks := range load.Bottlenecks {
		for _, u := range bottlenecks {
			all = append(all, measureBrokers(&named.Clusters[i], u))
		}
	}
	return all
}

func measureDisks(spec *scenario.Spec, load *sizing.KnownLoad) measure {
	allowed := sizing.MaxDiskUsage(spec)
	m := measure{
		name:       "the disks",
		value:      load.DiskShare,
		isExceeded: load.FillsDisk || load.DiskShare > allowed,
		message:    "the retained data does not fit on the disks",
	}
	if !load.FillsDisk {
		m.message = "the retained data exceeds the " + format.WholePercent(allowed) + " that the objective on " +
			metricname.DiskUsed + " allows"
	}
	if load.DiskShare >= allowed {
		m.message += ": it needs " + format.WholePercent(load.DiskShare) + " of the fullest disk"
	}
	return m
}

// measureGroup returns the daily load of a group, and the lag at its peak if an objective limits that.
func measureGroup(spec *scenario.Spec, index int, load *sizing.GroupLoad) []measure {
	group := subject{name: "group " + spec.Groups[index].Name}
	daily := measure{
		subject:    group,
		value:      load.DailyMean,
		isExceeded: load.DailyMean > 1,
		message: fmt.Sprintf("%s cannot keep up: over a day, it needs %s of its capacity",
			group.name, format.WholePercent(load.DailyMean)),
		detail: load.Limit.Evidence,
	}

	objective, isLimited := findLagObjective(spec, spec.Groups[index].Name)
	if !isLimited {
		return []measure{daily}
	}
	peak := measure{subject: group, value: load.PeakLag.Seconds(), unit: "s", detail: load.Limit.Evidence}
	peak.message = fmt.Sprintf("%s cannot keep up with its peak: it falls %s behind, which misses %s",
		group.name, format.RoundedSeconds(peak.value), objective.Expression)
	if daily.isExceeded { // The lag grows without limit, so any finite lag is an improvement.
		peak.value = math.Inf(1)
		peak.message = daily.message
	}
	peak.isExceeded = peak.value > objective.Value
	return []measure{daily, peak}
}

// measurePolls returns the time of a Java consumer's poll as a share of max.poll.interval.ms, for the backlog that builds
// up until a crashed member is noticed. Above that limit, the consumer leaves the group, and the next one gets the same
// records (kafka.md C.1).
func measurePolls(spec *scenario.Spec, g *scenario.Group, load *sizing.GroupLoad) measure {
	m := measure{name: "the polls of group " + g.Name}
	if g.Client != scenario.Java || g.IsShareGroup() || load.Limit.Kind == sizing.ClientQuota {
		return m
	}

	fill := 1.0 // the share of max.poll.records that the fetch of one partition holds
	for _, in := range lists.FlatMap(g.Topics, spec.TopicInflows) {
		fill = min(fill, float64(g.Config.PartitionFetchMax)/in.MeanRecordBytes/float64(g.Config.MaxPollRecords))
	}
	seconds := min(fill*g.FullPollTime().Seconds(), g.Config.SessionTimeout.Seconds()*min(1, load.Limit.Used))
	m.value = seconds / g.Config.MaxPollInterval.Seconds()
	m.isExceeded = m.value > 1
	m.message = fmt.Sprintf("group %s keeps rebalancing after a consumer crash: a poll then takes %s, which is %s of "+
		"max.poll.interval.ms", g.Name, format.RoundedSeconds(seconds), format.WholePercent(m.value))
	return m
}

// measureAutoscalers returns the peak load of each group whose autoscaler reaches its maximum only after the lag has
// missed its objective. The load is that of the largest size before then.
func measureAutoscalers(spec, named *scenario.Spec, load *sizing.KnownLoad) (all []measure) {
	capped := *spec
	capped.Groups = slices.Clone(spec.Groups)
	objectives := map[int]scenario.Objective{}
	for i := range capped.Groups {
		g := &capped.Groups[i]
		objective, isLimited := findLagObjective(named, named.Groups[i].Name)
		if g.Autoscaler == nil || !isLimited {
			continue
		}

		// An autoscaler counts a record until it is committed. That follows the last record of its poll, which may
		// arrive one limit later, and wait for another.
		seconds := float64(2*objective.Value) + g.CommitInterval().Seconds()
		if most := g.Autoscaler.MostPodsAtLag(load.Groups[i].PeakRate * seconds); most < g.Autoscaler.Max {
			if most == 0 {
				name := "group " + named.Groups[i].Name
				all = append(all, measure{
					name:       "the activation of " + name,
					value:      1,
					isExceeded: true,
					message: fmt.Sprintf(
						"the activation threshold of %s is too high: KEDA starts no pod before the lag misses %s",
						name,
						objective.Expression,
					),
				})
				continue
			}
			g.Autoscaler = new(*g.Autoscaler)
			g.Autoscaler.Max = most
			objectives[i] = objective
		}
	}
	if len(objectives) == 0 {
		return all
	}

	for i, l := range sizing.FindKnownLoad(&capped).Groups {
		if objective, isCapped := objectives[i]; isCapped && l.Limit.Used > load.Groups[i].Limit.Used {
			name := "group " + named.Groups[i].Name
			all = append(all, measure{
				name:       "the autoscaler of " + name,
				value:      l.Limit.Used,
				isExceeded: l.DailyMean > 1 || l.PeakLag.Seconds() > objective.Value,
				message: fmt.Sprintf(
					"the lag target of %s is too high: it has at most %s when its lag reaches the limit of %s, "+
						"and its peak needs %s of that capacity",
					name,
					format.Count(capped.Groups[i].MaxPods(), "pod"),
					objective.Expression,
					format.WholePercent(l.Limit.Used),
				),
			})
		}
	}
	return all
}

// measureRecords returns the size of a producer's mean record as a share of the limit of each of its topics. It returns
// nothing if the size is a guess.
func measureRecords(spec, named *scenario.Spec, index int) (all []measure) {
	p := &spec.Producers[index]
	if _, isGuess := spec.FindGuess("producers." + p.Name + ".record_size"); isGuess {
		return nil
	}

	size := p.SingleRecordBatchSize(p.RecordSize.Mean)
	for _, t := range p.TopicIndexes() {
		limit := spec.Topics[t].Config.MaxMessageBytes
		name := "the records of producer " + named.Producers[index].Name + " to topic " + named.Topics[t].Name
		all = append(all, measure{
			name:       name,
			value:      float64(size) / float64(limit),
			isExceeded: size > int64(limit),
			message: fmt.Sprintf("the brokers reject %s: a record of %s needs %s of max.message.bytes",
				name, format.ExactBytes(p.RecordSize.Mean), format.WholePercent(float64(size)/float64(limit))),
		})
	}
	return all
}

// findLagObjective returns the lowest limit on the longest lag of a group.
func findLagObjective(spec *scenario.Spec, group string) (lowest scenario.Objective, found bool) {
	names := []string{metricname.LagTime, metricname.LagTime + "{group=" + group + "}"}
	for _, o := range spec.Objectives {
		if o.Aggregate == scenario.AggregateMax && o.Op.IsUpperLimit() && slices.Contains(names, o.Metric) &&
			(!found || o.Value < lowest.Value) {
			lowest = o
			found = true
		}
	}
	return lowest, found
}

func measureBrokers(c *scenario.Cluster, u sizing.ResourceUsage) measure {
	name := "the cluster"
	if c.Name != "" {
		name = "cluster " + c.Name
	}
	condition := ""
	if u.State != sizing.Healthy {
		condition = " with " + u.State.Label()
	}

	return measure{
		name:       name,
		state:      u.State,
		value:      u.Utilization(),
		isExceeded: u.Utilization() > 1,
		message: fmt.Sprintf("%s cannot carry its peak%s: %s would be at %s",
			name, condition, u.Resource.Label(), format.WholePercent(u.Utilization())),
	}
}

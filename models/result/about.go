package result

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// About holds the facts about a scenario that a report shows next to the results. It is stored in
// the JSON result so that the same report can be rendered from that file later.
type About struct {
	Description string        `json:"description"`
	Text        string        `json:"text"`      // source text of the scenario file
	Overrides   []string      `json:"overrides"` // PATH=VALUE overrides (--set) that were applied to the scenario file
	Duration    time.Duration `json:"duration"`
	Warmup      time.Duration `json:"warmup"` // initial period excluded from latency, lag and stall metrics
	// wall-clock time at which the run starts, as text; "" unless the scenario uses recorded traffic
	Begins string `json:"begins,omitempty"`
	// mean record size after compression, in bytes; 0 if producers differ
	RecordSize float64 `json:"record_size,omitempty"`
	// sentence that lists the compression ratios used; "" if nothing is compressed
	Compression string `json:"compression,omitempty"`
	// summary of the imported Kafka settings and of the fixed pod counts; "" if there are none
	Settings string `json:"settings,omitempty"`
	// sentence that states which clients go down with a lost zone; "" if no client has zones or no zone is lost
	ZoneClients string  `json:"zone_clients,omitempty"`
	InstanceIDs string  `json:"instance_ids,omitempty"` // see describeAssumedInstanceIDs
	Traffic     string  `json:"traffic,omitempty"`      // see describeTraffic
	Disks       string  `json:"disks,omitempty"`        // see Spec.DiskAssumption
	Faults      []Fault `json:"faults"`                 // scheduled faults, in scenario order
	// one description per randomly timed fault, such as "broker crash: each broker, at random"
	Random []string `json:"random_faults,omitempty"`
	// warnings that the result may not apply to the user's cluster; reports show them first
	Doubts []string `json:"doubts,omitempty"`

	RandomKinds []scenario.FaultKind `json:"random_fault_kinds,omitempty"` // the kind of each fault in Random

	StrandedGroups []scenario.StrandedGroup `json:"stranded_groups,omitempty"`
	// the final groups whose pipeline stays broken after a failover
	UnrecoverableGroups []string `json:"unrecoverable_groups,omitempty"`
	// those of UnrecoverableGroups that the RTO without a label does not cover
	ReplacedGroups []string `json:"replaced_groups,omitempty"`

	// the labels of the topics that receive records and that no group reads
	UnreadTopics []string `json:"unread_topics,omitempty"`

	Guesses []scenario.LoadGuess `json:"guesses,omitempty"` // the guessed brokers, rates and processing times

	Applied *Applied `json:"applied,omitempty"` // only in a measurement
}

// Applied holds what a measurement depended on besides the scenario's text and overrides. With it, a version that has
// other defaults still predicts the scenario that was measured. Package harness/saved writes and reads it.
type Applied struct {
	Format   int             `json:"format"`
	Defaults []string        `json:"defaults"` // the settings that the scenario did not set, each as PATH=VALUE
	Files    []scenario.File `json:"files,omitempty"`
}

// IsZero reports whether a describes no scenario. A result then omits it.
func (a *About) IsZero() bool { return a.Duration == 0 }

// GroupsWithoutRTO returns the UnrecoverableGroups that keep a metric from ever having a value.
func (a *About) GroupsWithoutRTO(metric string) []string {
	return slices.DeleteFunc(slices.Clone(a.UnrecoverableGroups), func(group string) bool {
		return !coversGroup(metric, metricname.RTOConsumers, group, slices.Contains(a.ReplacedGroups, group))
	})
}

// GroupsWithEndlessLag returns the names of the StrandedGroups that a metric of lag covers. Their
// measured lag ends with their cluster.
func (a *About) GroupsWithEndlessLag(metric string) (names []string) {
	for _, g := range a.StrandedGroups {
		if coversGroup(metric, "lag.", g.Name, g.IsReplaced) {
			names = append(names, g.Name)
		}
	}
	return names
}

// coversGroup reports whether a metric has the given prefix and describes a group. A replaced group
// needs its own label.
func coversGroup(metric, prefix, group string, isReplaced bool) bool {
	name, label := SplitMetricName(metric)
	return strings.HasPrefix(name, prefix) && (label == metricname.OfGroup(group) || (label == "" && !isReplaced))
}

// WarningsWithoutCaveats returns the Set's warnings except those in About.Doubts, which are caveats
// that the result may not apply, and that of HardwareGuess. Reports show these separately, at the top.
func (s *Set) WarningsWithoutCaveats() []diag.Warning {
	return slices.DeleteFunc(slices.Clone(s.Warnings), func(w diag.Warning) bool {
		return slices.Contains(s.About.Doubts, w.Text) || (s.HardwareGuess != nil && w.Text == s.HardwareGuess.Words)
	})
}

// NewAbout collects the facts about a scenario that a report shows.
func NewAbout(spec *scenario.Spec) About {
	a := About{
		Description: spec.Description,
		Text:        spec.Text,
		Duration:    spec.Duration,
		Warmup:      spec.Warmup,
		Begins:      spec.StartClockTime(),
		Doubts:      spec.AmbiguityWarnings(),
		RecordSize:  commonRecordSize(spec),
		Compression: spec.DescribeCompressionRatios(),
		Disks:       spec.DiskAssumption,
		ZoneClients: zones.Describe(spec),
		InstanceIDs: describeAssumedInstanceIDs(spec),

		UnreadTopics: unreadTopics(spec),
		Guesses:      append(spec.BrokerGuesses(), spec.LoadGuesses()...),
	}
	if len(spec.Files) > 0 {
		if sources, usesFiles := spec.SummarizeSettingSources(); usesFiles {
			a.Settings = sources
		}
	}
	a.Traffic = describeTraffic(spec)
	a.Settings = appendPodCountsToSummary(a.Settings, spec)
	a.StrandedGroups = spec.StrandedGroups()
	for _, end := range spec.PipelineEnds() {
		if end.BrokenAt != scenario.Forever {
			a.UnrecoverableGroups = append(a.UnrecoverableGroups, spec.Groups[end.Group].Name)
		}
		if end.IsReplaced {
			a.ReplacedGroups = append(a.ReplacedGroups, spec.Groups[end.Group].Name)
		}
	}
	a.Overrides = spec.OverrideTexts()
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if f.Process != nil {
			a.Random = append(a.Random, spec.DescribeFault(f))
			a.RandomKinds = append(a.RandomKinds, f.Kind)
			continue
		}
		a.Faults = append(a.Faults, *NewFault(spec, f))
	}
	return a
}

// unreadTopics returns the value of About.UnreadTopics. The labels name the cluster if there are several.
func unreadTopics(spec *scenario.Spec) (labels []string) {
	isWritten := make([]bool, len(spec.Topics))
	for i := range spec.Producers {
		for _, topic := range spec.Producers[i].TopicIndexes() {
			isWritten[topic] = true
		}
	}

	isRead := make([]bool, len(spec.Topics))
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if g.Forward != nil {
			isWritten[*g.Forward] = true
		}
		for _, topic := range g.Topics {
			isRead[topic] = true
		}
	}

	for i := range spec.Topics {
		label := metricname.OfTopic(spec.Topics[i].Name)
		if len(spec.Clusters) > 1 {
			label = metricname.InCluster(spec.Clusters[spec.Topics[i].Cluster].Name, label)
		}
		if isWritten[i] && !isRead[i] {
			labels = append(labels, label)
		}
	}
	return labels
}

// appendPodCountsToSummary appends the sizes of up to three consumer groups to the settings
// summary. It lists only groups that have a fixed number of pods and run several consumers per pod.
// The sizes of autoscaled groups are reported with the autoscaler's decisions instead.
func appendPodCountsToSummary(settings string, spec *scenario.Spec) string {
	const maxGroupsShown = 3
	var sizes []string
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Concurrency > 1 && g.Autoscaler == nil && len(sizes) < maxGroupsShown {
			sizes = append(sizes, g.Name+" runs "+g.FormatPodCount(g.InitialPodCount()))
		}
	}
	if len(sizes) == 0 {
		return settings
	}
	return strings.TrimPrefix(settings+"; "+strings.Join(sizes, ", ")+"; consumer time counts pods", "; ")
}

// commonRecordSize returns the mean record size in bytes after compression if it is the same for
// all producers, and 0 otherwise.
func commonRecordSize(spec *scenario.Spec) float64 {
	size := func(p scenario.Producer) float64 { return float64(p.RecordSize.Mean) * p.Config.CompressionRatio }
	if len(spec.Producers) == 0 || slices.ContainsFunc(spec.Producers, func(p scenario.Producer) bool {
		return size(p) != size(spec.Producers[0])
	}) {
		return 0
	}
	return size(spec.Producers[0])
}

// describeTraffic returns the factor of the traffic, and the part of it that a run covers if that is not its start.
func describeTraffic(spec *scenario.Spec) string {
	var parts []string
	if spec.Traffic != nil {
		parts = append(parts, spec.Traffic.String())
	}
	if skipped := spec.SkippedTraffic(); skipped > 0 {
		parts = append(parts, "the run covers the peak, and starts after the first "+format.DurationInTwoUnits(skipped))
	}
	return strings.Join(parts, "; ")
}

// describeAssumedInstanceIDs returns a sentence if static members restart, and the scenario does not state whether
// their pods keep their names.
func describeAssumedInstanceIDs(spec *scenario.Spec) string {
	var names []string
	behaviour := " keep their group.instance.id"
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if !g.Config.StaticMembership || g.Pods.IsKindStated || !mayRestartPods(spec, i) {
			continue
		}
		names = append(names, g.Name)
		if g.Pods.RescheduleAfter == scenario.Forever && zones.MayLosePods(spec, g) {
			behaviour = " keep their group.instance.id, and those of a lost node or zone are not replaced"
		}
	}
	if len(names) == 0 {
		return ""
	}

	const maxListed = 3
	return "restarted pods of " + format.CommaList(names, maxListed+1, maxListed) + behaviour +
		", as in a StatefulSet; for a Deployment, add `pods: {kind: deployment}`"
}

// mayRestartPods reports whether an autoscaler or a fault can end a pod of a group.
func mayRestartPods(spec *scenario.Spec, group int) bool {
	g := &spec.Groups[group]
	return g.Autoscaler != nil || slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool {
		switch f.Kind { //nolint:exhaustive // other faults end pods only with their zone or region
		case scenario.ConsumerCrash, scenario.ConsumerStop, scenario.RollingRestart, scenario.GroupSwitchToMirror:
			return (f.Target.Kind == scenario.TargetGroupMember && f.Target.Group == group) ||
				f.Target.IncludesAllClientsOf(g.Cluster) || (f.Process != nil && f.Kind == scenario.ConsumerCrash)
		case scenario.NodeLoss:
			return g.Nodes != nil
		}
		return zones.StopsGroup(spec, &f, g)
	})
}

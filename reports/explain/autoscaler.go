package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/explain/timeline"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// AutoscalerPseudoMetric is used in place of a metric name to request an explanation of autoscaler decisions.
const AutoscalerPseudoMetric = "autoscaler" // name: not a metric

// A scaling summarizes the decisions of an autoscaler while a backlog built up. Sizes are in pods.
type scaling struct {
	smallest  int
	hasShrunk bool            // the autoscaler had just reduced the group to its smallest size
	limit     result.Decision // the decision whose limit held the group back for longest; empty if none did
}

// backlogPeriod returns the period in which the backlog of the wait built up. It begins no earlier than the group's last
// scale-down. The wait's timeline has only the peak of each interval, so it joins the backlogs of a flapping autoscaler.
func (s situation) backlogPeriod() (from, to time.Duration) {
	from, to = s.wait.BacklogPeriod(s.spec.Duration)
	for _, d := range s.set.DecisionsInRunOf(s.wait) {
		if d.Group == s.group.Name && d.To < d.From && d.At < to {
			from = max(from, d.At)
		}
	}
	return from, to
}

// scalingDuringBacklog reads the decisions in the run of the wait.
func (s situation) scalingDuringBacklog() scaling {
	from, to := s.backlogPeriod()
	decisions := slices.DeleteFunc(slices.Clone(s.set.DecisionsInRunOf(s.wait)),
		func(d result.Decision) bool { return d.Group != s.group.Name || d.At > to })
	x := scaling{smallest: s.group.InitialPodCount()}
	heldFor := map[autoscale.LimitReason]time.Duration{}
	for i, d := range decisions {
		if d.At <= from {
			x.smallest = d.To
		}
		if d.To <= x.smallest && d.To != d.From {
			x.smallest = d.To
			x.hasShrunk = d.To < d.From && from-d.At <= flappingWindow
		}
		end := to
		if i+1 < len(decisions) {
			end = decisions[i+1].At
		}
		if end > from && holdsBack(&d, float64(end-max(from, d.At))/float64(to-from)) {
			heldFor[d.Held] += end - max(from, d.At)
			if heldFor[d.Held] >= heldFor[x.limit.Held] {
				x.limit = d
			}
		}
	}
	if l := s.wait.Load; l != nil && isCeiling(x.limit.Held) &&
		l.Consumers < s.group.ActiveMembers(x.limit.To*s.group.ConsumersPerPod(), l.Partitions) {
		x.limit = result.Decision{} // The backlog built up before the group got there.
	}
	return x
}

// holdsBack reports whether a decision that applied during a share of a backlog's growth kept the group too small.
// Without a metric the desired size is unknown, so a brief gap does not count.
func holdsBack(d *result.Decision, share float64) bool {
	lacksMetric := d.Held == autoscale.MetricUnavailable || d.Held == autoscale.InFallback
	return d.Wanted > d.To || (lacksMetric && share >= minSecondShare)
}

// describeScaleIn returns a clause about an autoscaler that removed consumers while the explained record waited. It
// returns "" unless that cost much capacity, and more than the time that the group took to reach its largest size.
func (s situation) describeScaleIn() string {
	from, to := s.period()
	size := s.group.InitialPodCount()
	largest := size
	smallest := size                           // since the group had its largest size
	var lostByGrowing, lostByShrinking float64 // in pod-seconds
	since := from
	for _, d := range s.set.DecisionsInRunOf(s.wait) {
		switch {
		case d.Group != s.group.Name || d.At > to:
			continue
		case d.At <= from:
			largest = d.To
			smallest = d.To
		default:
			lostByShrinking += float64(float64(largest-size) * (d.At - since).Seconds())
			since = d.At
		}
		if d.To > largest {
			lostByGrowing += float64(float64(d.To-largest) * (d.At - from).Seconds())
			largest = d.To
			smallest = d.To
		}
		size = d.To
		smallest = min(smallest, size)
	}
	lostByShrinking += float64(float64(largest-size) * (to - since).Seconds())
	if smallest == largest || !s.canUseMoreConsumers(smallest*s.group.ConsumersPerPod()) ||
		lostByShrinking <= max(lostByGrowing, minSecondShare*float64(largest)*s.wait.Seconds) {
		return ""
	}
	return fmt.Sprintf("the autoscaler scaled the group down from %d to %s while the backlog remained", largest,
		s.group.FormatPodCount(smallest))
}

// canUseMoreConsumers reports whether one more than a number of consumers would get records. The wait must have a load.
func (s situation) canUseMoreConsumers(consumers int) bool {
	return s.group.ActiveMembers(consumers+1, s.wait.Load.Partitions) > consumers
}

// countResizes returns how often the autoscaler changed the size of the group in a period of the wait's run.
func (s situation) countResizes(from, to time.Duration) (count int) {
	for _, d := range s.set.DecisionsInRunOf(s.wait) {
		if d.Group == s.group.Name && d.From != d.To && from <= d.At && d.At <= to {
			count++
		}
	}
	return count
}

// describeActivation returns the end of a clause about the setting that kept KEDA from starting an empty group, or "".
// KEDA starts the group at the first poll at which its metric exceeds the activation threshold.
func (s situation) describeActivation(x *scaling) string {
	a := s.group.Autoscaler
	if a.Kind != "keda" || x.limit.Held == autoscale.MetricUnavailable ||
		(a.Metric == "lag" && s.group.IsShareGroup()) {
		return ""
	}

	label := metricname.OfGroup(s.group.Name)
	threshold := 0.0 // the highest of any trigger
	var thresholds []string
	for _, t := range a.EffectiveTriggers() {
		threshold = max(threshold, t.ActivationThreshold)
		text := (&result.Decision{Metric: a.Metric, Saw: t.ActivationThreshold}).DescribeMetric()
		if topics := s.group.TopicsOfTrigger(t); len(topics) < len(s.group.Topics) {
			text += " in " + s.spec.Topics[topics[0]].Name
		}
		thresholds = append(thresholds, text)
	}
	interval := wait.ToDuration(a.Parameters["polling_interval"])
	withoutPod := s.wait.Parts.Of(wait.NoMember) - s.group.Startup.Seconds()
	// A group that has never run has no committed offsets.
	overlooksLag := a.HasKafkaTrigger() && s.valueInRun(metricname.ConsumersMembers+label) == 0 &&
		s.valueInRun(metricname.LagRecords+label) > threshold
	switch {
	case withoutPod <= 2*interval.Seconds():
		return ", and KEDA checks its trigger only once per " + setting("pollingInterval", duration(interval))
	case withoutPod <= 2*(interval+a.MetricDelay).Seconds():
		return ", and its metric is delayed by " + duration(a.MetricDelay)
	case overlooksLag && a.Flags["scale_to_zero_on_invalid_offset"]:
		return ", and with scaleToZeroOnInvalidOffset, KEDA sees no lag until the group has committed an offset"
	case overlooksLag && !a.ResetsToEarliest():
		return ". The group has no committed offsets, so with offsetResetPolicy=latest, KEDA sees only 1 record per " +
			"partition, which never exceeds " + setting("activationLagThreshold", strings.Join(thresholds, ", or "))
	case threshold > 0:
		name := "activationThreshold"
		if a.Metric == "lag" {
			name = "activationLagThreshold"
		}
		return ", and KEDA starts a consumer only above " + setting(name, strings.Join(thresholds, ", or "))
	}
	return ""
}

// isCeiling reports whether a limit keeps a group from growing any further, rather than delaying it.
func isCeiling(limit autoscale.LimitReason) bool {
	return limit == autoscale.AtMaximum || limit == autoscale.AtPartitionCount || limit == autoscale.NearPartitionCount
}

// isCappedByOneTopic reports whether a decision was limited by the partitions of only one of the group's topics. A
// decision does not record its trigger, so the trigger whose partition count is nearest to the size is assumed.
func (s situation) isCappedByOneTopic(d *result.Decision) bool {
	if d.Held != autoscale.AtPartitionCount && d.Held != autoscale.NearPartitionCount {
		return false
	}

	distance := func(t autoscale.Trigger) int {
		partitions := s.spec.PartitionCount(s.group.TopicsOfTrigger(t))
		return max(partitions-d.To, d.To-partitions)
	}
	nearest := slices.MinFunc(s.group.Autoscaler.EffectiveTriggers(), func(a, b autoscale.Trigger) int {
		return cmp.Compare(distance(a), distance(b))
	})
	return len(s.group.TopicsOfTrigger(nearest)) < len(s.group.Topics)
}

// describeUnreachableTarget returns a sentence on a CPU target that keeps the group from ever scaling up, or "".
func (s situation) describeUnreachableTarget() string {
	a := s.group.Autoscaler
	if a == nil || a.Metric != "cpu" || len(a.Also) > 0 || a.Kind == "clutch" { // Clutch also scales up on lag.
		return ""
	}
	_, target := a.TargetKeyAndValue()
	if s.group.MaxCPUMetric() > target {
		return ""
	}
	return "the autoscaler never adds consumers, because its CPU target is " + format.WholePercent(target) +
		", and a fully loaded consumer reports only " + format.WholePercent(s.group.MaxCPUMetric())
}

// describeScaling returns a sentence on what kept the group's autoscaler from adding consumers, or "". The wait
// must have a load.
func (s situation) describeScaling() string {
	if s.group.Autoscaler == nil {
		return ""
	}
	x := s.scalingDuringBacklog()
	if !s.canUseMoreConsumers(s.wait.Load.Consumers) && x.limit.Held != autoscale.AtPartitionCount {
		return "a further consumer would get no partition"
	}
	if seconds := s.valueInRun(metricname.NodesWait + metricname.OfGroup(s.group.Name)); seconds >= s.wait.Seconds {
		return "the pods that the autoscaler adds wait up to " + format.RoundedSeconds(seconds) + " for a node"
	}
	held := s.group.FormatPodCount(x.limit.To)
	from, _ := s.backlogPeriod()
	start, end := s.period()
	stays := "the autoscaler stays at " + held + ", because "
	if n, l := s.countResizes(from, end), s.wait.Load; n > 0 && (s.countResizes(start, end) > 0 ||
		l.Consumers != s.group.ActiveMembers(x.limit.To*s.group.ConsumersPerPod(), l.Partitions)) {
		stays = "the autoscaler resized the group " + format.Times(n) +
			" while the lag built up, but adds no consumers when "
	}
	count := "the partition count" + textIf(s.isCappedByOneTopic(&x.limit), " of a single trigger's topic")
	if s.group.Autoscaler.Flags["limit_to_partitions_with_lag"] {
		count = "the number of partitions with lag (limitToPartitionsWithLag)"
	}
	text := map[autoscale.LimitReason]string{
		autoscale.AtMaximum:          "the autoscaler is at its maximum of " + held,
		autoscale.AtPartitionCount:   "the autoscaler stops at " + count,
		autoscale.NearPartitionCount: stays + "the HPA ignores a step as small as that to " + count,
		autoscale.WithinTolerance:    stays + "its metric is within the tolerance",
		autoscale.MetricUnavailable:  stays + "its metric is unavailable",
		autoscale.NotActivated:       stays + "its metric does not exceed the activation threshold",
		autoscale.InFallback:         "KEDA cannot read the offsets, so its fallback sets the group to " + held,
	}[x.limit.Held]
	if text != "" {
		return text
	}
	grows := func(d result.Decision) bool {
		return d.Group == s.group.Name && d.At > from && d.At <= end && d.To > d.From
	}
	if !slices.ContainsFunc(s.set.DecisionsInRunOf(s.wait), grows) && x.limit.Held == autoscale.NotLimited {
		return cmp.Or(s.describeUnreachableTarget(), "the autoscaler's metric did not call for more")
	}
	if s.group.UsesWarmupReplicas() {
		return "a consumer that the autoscaler adds gets partitions only after it has warmed up their state"
	}
	shrinksToLoad := func(d result.Decision) bool { // The wait can outlast the growth of its backlog.
		return d.Group == s.group.Name && d.At >= from-flappingWindow && d.At <= end && d.To < d.From &&
			d.To*s.group.ConsumersPerPod() == s.wait.Load.Consumers
	}
	if x.hasShrunk && slices.ContainsFunc(s.set.DecisionsInRunOf(s.wait), shrinksToLoad) {
		return "the autoscaler had scaled the group down to that size"
	}
	if x.hasShrunk {
		return "the autoscaler had just scaled the group down to " + s.group.FormatPodCount(x.smallest)
	}
	return "the autoscaler scaled up too late" +
		textIf(x.limit.Held != autoscale.NotLimited, " ("+x.limit.DescribeScalingLimit()+")")
}

// AutoscalerDecisions lists the decisions around the peak lag of the autoscaled group that lagged most, in a
// result with a single run. It returns nil if no autoscaler made a decision.
func AutoscalerDecisions(spec *scenario.Spec, set *result.Set) *Explanation {
	var worst result.Subject
	for _, d := range set.Decisions {
		subject, found := subjectOfWait(spec, set, metricname.LagTime, labels{group: d.Group}, wait.Max)
		if found && (worst.Wait == nil || subject.Wait.Seconds > worst.Wait.Seconds) {
			worst = subject
		}
	}
	if worst.Wait == nil {
		return nil
	}
	e := Explain(spec, set, worst)
	s := &e.situation
	peak := wait.ToDuration(worst.Wait.At)
	e.Title = fmt.Sprintf("The lag of group %s peaked at %s at %s.", s.group.Name,
		format.RoundedSeconds(worst.Wait.Seconds), s.formatTime(peak))
	e.TimelineIntro = "These are the autoscaler's last decisions before the peak, and its first ones after it:"
	limit := s.scalingDuringBacklog().limit
	e.rules = autoscalerRules(limit.Held)
	if s.isCappedByOneTopic(&limit) {
		e.rules = append(e.rules, "Each KEDA trigger counts only the partitions of its own topic. The HPA uses the "+
			"largest size that a trigger requests, not their sum."+definedIn+kedaSource)
	}
	if worst.Wait.Seconds < MinReportedDelay.Seconds() {
		e.Title = "The lag of group " + s.group.Name +
			" stayed below 1 s."
		e.TimelineIntro = "These are its autoscaler's last decisions:"
		e.Why = ""
		e.rules = nil
		peak = spec.Duration
	}
	var decisions []result.Decision
	decisions, e.Steps = timeline.OfAutoscaler(set, s.group.Name, peak)
	if slices.ContainsFunc(decisions, func(d result.Decision) bool { return d.IsCapped }) {
		e.rules = append(
			e.rules,
			`KEDA never reports a lag above partitions × lagThreshold. A higher lag therefore appears as "more than" that limit.`+definedIn+kedaSource,
		)
	}
	if isFlapping(decisions) {
		e.rules = append(e.rules, "The autoscaler is flapping: it scaled down and then up again soon after. Each "+
			"change causes a rebalance, "+
			"and the resulting lag triggers the next change."+definedIn+"its decisions above")
	}
	return e
}

const (
	kedaSource = "pkg/scalers/kafka_scaler.go, getTotalLag"
	hpaSource  = "pkg/controller/podautoscaler/horizontal.go"
)

// autoscalerRules returns the rule behind a limit, if it has one.
func autoscalerRules(limit autoscale.LimitReason) []rule {
	return map[autoscale.LimitReason][]rule{
		autoscale.AtMaximum: {"An autoscaler never scales beyond its maximum, no matter how large the lag " +
			"is." + definedIn + "maxReplicaCount in KEDA, maxReplicas in an HPA"},
		autoscale.AtPartitionCount: {"Each partition has one consumer in a group, so KEDA never scales beyond the " +
			"partition count." + definedIn + kedaSource},
		autoscale.NearPartitionCount: {"KEDA never scales beyond the partition count, and the HPA ignores changes " +
			"within its tolerance (10 % by default). " +
			"The group therefore stays a few consumers short, and some consumers get an extra partition." +
			definedIn + kedaSource},
		autoscale.CoolingDown: {"After each change, the autoscaler does nothing until its cooldown " +
			"has expired." + definedIn + "the autoscaler's settings"},
		autoscale.WaitingForDataOrMembers: {"An alarm needs several consecutive data points above the target, and " +
			"consumers that are still starting count as running." + definedIn + "the autoscaler's settings"},
		autoscale.LimitedByPolicy: {"The HPA's scaleUp policy limits each step. Without a behavior block, " +
			"a step at most doubles the group or grows it to 4." + definedIn + hpaSource + ", calculateScaleUpLimit"},
		autoscale.WithinTolerance: {"An autoscaler does nothing while its metric is close to the target. " +
			"For an HPA and KEDA, the default tolerance is 10 %." + definedIn + hpaSource},
		autoscale.InStabilizationWindow: {"Earlier recommendations limit scaling until they leave the " +
			"stabilization window." + definedIn + hpaSource},
	}[limit]
}

// flappingWindow is the time after a scale-down within which a need for more consumers counts as flapping.
const flappingWindow = 10 * time.Minute

// isFlapping reports whether an autoscaler scaled up soon after it had scaled down.
func isFlapping(decisions []result.Decision) bool {
	var lastScaleDown *result.Decision
	for i := range decisions {
		switch d := &decisions[i]; {
		case d.To < d.From:
			lastScaleDown = d
		case d.To > d.From && lastScaleDown != nil && d.At-lastScaleDown.At <= flappingWindow:
			return true
		}
	}
	return false
}

package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	waitsTitle = "Where the time went"

	maxWaitsOnFirstScreen = 3
	maxUsersInSummary     = 3
	// minShownShare is the smallest share that rounds to 1 %. Only the complete tables show less.
	minShownShare = 0.005
)

// explainedWaits returns the waits of a result that have parts.
func explainedWaits(set *result.Set) (all []*wait.Wait) {
	for i := range set.Waits {
		if set.Waits[i].Parts.Total() > 0 {
			all = append(all, &set.Waits[i])
		}
	}
	return all
}

// mainWaits returns the waits that get a bar and a chart.
func mainWaits(set *result.Set) []*wait.Wait {
	all := explainedWaits(set)
	return all[:min(len(all), maxWaitsOnFirstScreen)]
}

// mainReasons returns the reasons of a wait that are not negligible, the largest first.
func mainReasons(w *wait.Wait) []wait.ReasonPart {
	least := minShownShare * w.Parts.Total()
	return slices.DeleteFunc(w.Parts.ByReason(), func(p wait.ReasonPart) bool { return p.Seconds < least })
}

// mainBreakdowns returns the bars below the verdict of a page.
func mainBreakdowns(set *result.Set) (all breakdownList) {
	for _, w := range mainWaits(set) {
		all = append(all, newBreakdown(set, w, mainReasons(w), maxUsersInSummary))
	}
	return all
}

// allWaitsSection returns the tables of all waits with all their reasons and users.
func allWaitsSection(set *result.Set) Section {
	s := foldedSection("all-waits", waitsTitle+", in full")
	for _, w := range explainedWaits(set) {
		b := newBreakdown(set, w, w.Parts.ByReason(), len(w.Users))
		s.Blocks = append(s.Blocks, b.tableBlocks()...)
	}
	return s
}

// newBreakdown describes the given reasons of a wait.
func newBreakdown(set *result.Set, w *wait.Wait, reasons []wait.ReasonPart, maxUsers int) breakdown {
	b := breakdown{title: CapitalizeWords(nameWaitFigure(w)) + ": " + format.RoundedSeconds(w.Seconds)}
	var origin, when string
	if _, labels := result.SplitMetricName(w.Metric); labels == "" && w.Statistic != wait.Max {
		origin = PrefixIfAny("for example on ", describeWaitOrigin(w))
	}
	if w.Statistic == wait.Max && w.At > 0 && !w.IsOfFollowers() {
		when = "at " + set.About.Clock().Format(time.Duration(w.At*float64(time.Second)))
	}
	b.note = JoinNonEmpty([]string{describeWaitRun(set, w), when, origin}, ", ")
	for _, r := range reasons {
		style := plot.StyleOfReason(r.Reason)
		b.parts = append(b.parts, breakdownPart{style.Label, style.CSSColour(), r.Seconds, w.ShareOf(r.Seconds)})
	}
	for _, text := range describeUsers(w, reasons, maxUsers) {
		b.remarks = append(b.remarks, format.Sentence(text))
	}
	return b
}

// waitCharts returns a chart for each of the main waits that has a timeline. The figures of one metric
// in one run share a chart.
func waitCharts(set *result.Set) (charts []*plot.Figure) {
	waits := mainWaits(set)
	for i, w := range waits {
		isSame := func(o *wait.Wait) bool { return o.Timeline != nil && o.Metric == w.Metric && o.Run == w.Run }
		if w.Timeline == nil || slices.ContainsFunc(waits[:i], isSame) {
			continue
		}
		subject := JoinNonEmpty([]string{describeMetricLabels(w.Metric), describeWaitRun(set, w)}, ", ")
		column := "Longest wait that ended in each " + format.RoundedSeconds(w.Timeline.Step) + "."
		caption := JoinNonEmpty([]string{format.Sentence(subject), column}, " ")
		noun, _ := nameWaitMetric(w)
		name := fmt.Sprintf("time-waits-%d", i+1)
		title := CapitalizeWords(noun) + " by reason"
		if f := plot.WaitChart(&set.About, w.Timeline, name, title, caption); f != nil {
			charts = append(charts, f)
		}
	}
	return charts
}

// nameWaitMetric returns the name of a wait's metric, and the adjective for its maximum.
func nameWaitMetric(w *wait.Wait) (noun, maxAdjective string) {
	base, _ := result.SplitMetricName(w.Metric)
	if w.IsOfFollowers() {
		return "under-replicated time", "total"
	}
	noun = cmp.Or(result.NameDelay(base), base)
	if base == metricname.ProduceStall {
		return noun, "longest"
	}
	return noun, "peak"
}

// nameWaitFigure returns a phrase such as "peak lag of group billing" or "p99 produce latency".
func nameWaitFigure(w *wait.Wait) string {
	noun, adjective := nameWaitMetric(w)
	subject := describeMetricLabels(w.Metric)
	if w.Statistic == wait.Max {
		subject = cmp.Or(subject, describeWaitOrigin(w))
	} else {
		adjective = w.Statistic.String()
	}
	return adjective + " " + noun + PrefixIfAny(" of ", subject)
}

// describeMetricLabels returns a phrase such as "topic orders in cluster east", or "" for a metric
// without labels.
func describeMetricLabels(metric string) string {
	var labels []string
	for _, key := range []string{"group", "producer", "caller", "service", "topic", "cluster"} {
		if value, found := result.LabelValue(metric, key); found {
			labels = append(labels, key+" "+value)
		}
	}
	return strings.Join(labels, " in ")
}

// describeWaitOrigin returns the group, topic or service of the explained record, or "" if it is unknown.
func describeWaitOrigin(w *wait.Wait) string {
	return cmp.Or(PrefixIfAny("group ", w.Group), PrefixIfAny("topic ", w.Topic), PrefixIfAny("service ", w.Service))
}

// describeWaitRun returns a phrase such as "run 3", or "" if the result has only one run.
func describeWaitRun(set *result.Set, w *wait.Wait) string {
	if set.Replications <= 1 || w.Run < 1 {
		return ""
	}
	return "run " + format.Int(w.Run)
}

// describeUsers returns a clause for each of the reasons that is a resource with users, such as "load on
// the disk of broker 2: 90 % from producer bulk and 10 % from re-replication".
func describeUsers(w *wait.Wait, reasons []wait.ReasonPart, maxUsers int) (clauses []string) {
	for _, r := range reasons {
		var users []string
		for _, u := range w.Users {
			if u.Resource == r.Reason && len(users) < maxUsers {
				users = append(users, formatWaitShare(u.Share)+" from "+u.Describe())
			}
		}
		if len(users) > 0 {
			clauses = append(clauses, "load on "+nameResource(r.Reason, w.BrokerName())+": "+format.List(users))
		}
	}
	return clauses
}

func nameResource(resource wait.Reason, broker string) string {
	broker = cmp.Or(broker, "the brokers")
	return cmp.Or(map[wait.Reason]string{
		wait.BrokerCPU:     "the CPU of " + broker,
		wait.BrokerDisk:    "the disk of " + broker,
		wait.BrokerNetwork: "the network of " + broker,
		wait.RemoteStorage: "remote storage",
		wait.Replication:   "the replica fetchers",
	}[resource], string(resource))
}

// formatWaitShare formats a share in whole percent.
func formatWaitShare(share float64) string {
	if share < minShownShare {
		return "<1 %"
	}
	return format.WholePercent(share)
}

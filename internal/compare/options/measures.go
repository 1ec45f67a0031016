package options

import (
	"math"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// A role determines where a figure appears.
type role uint8

const (
	major    role = iota // shown if it differs, and otherwise listed as the same
	minor                // shown only if it differs, and mentioned after the major figures
	neutral              // like minor, but neither better nor worse
	jsonOnly             // shown only if an objective limits it
)

// A measure is a figure of a result that can be compared.
type measure struct {
	metric    string // without labels
	statistic string // "max", "p50" or "p99"; "" for the value that a report shows
	title     string
	condition string // the end of the title, after the topic and the period
	role      role
	labelKey  string // the key by which the figure is broken down, if any
	hasYear   bool   // whether the added year has the figure too

	// The following are set if the figure is not a metric.
	unit    string
	sumOf   []string
	valueOf func(run Run, labels string) float64
}

// The names of the figures that sum several kinds of loss, and of two others that are not metrics.
const (
	allLosses    = "records.lost"          // name: a sum
	silentLoss   = "lost.in_silence"       // name: a sum
	rejectedLoss = "lost.seen_to_fail"     // name: a sum
	quietLatency = "quiet_produce_latency" // name: read from the year
	deliveryRate = "delivery.rate"         // name: read from a time series
)

// measures returns the figures in order of importance. hoursUnit is the title of consumers.time.
func measures(hoursUnit string) []measure {
	const topic, group = "topic", "group"
	rejected := []string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired, metricname.RecordsLostClientCrash}
	silent := slices.DeleteFunc(slices.Clone(result.LostRecordMetricNames), func(name string) bool {
		return slices.Contains(rejected, name)
	})

	return []measure{
		{metric: metricname.DurabilityStoredNines, title: "nines", labelKey: topic, hasYear: true},
		humanErrorNines(false),
		humanErrorNines(true),
		{metric: metricname.DurabilityAckedNines, title: "nines before being read", role: jsonOnly, hasYear: true},
		{metric: metricname.DurabilityEndToEndNines, title: "end-to-end nines", role: jsonOnly},
		{metric: silentLoss, title: "records lost without an error", labelKey: topic, hasYear: true, sumOf: silent},
		{metric: metricname.RecordsTruncated, title: "records removed, read or not", role: minor, hasYear: true},
		{metric: rejectedLoss, title: "failed sends", labelKey: topic, hasYear: true, sumOf: rejected},
		{metric: allLosses, title: "lost records", role: jsonOnly, sumOf: result.LostRecordMetricNames},
		{metric: metricname.RecordsLostAcked, title: "acked records lost", role: jsonOnly},
		{metric: metricname.LossWorstAcked, title: "worst acked loss", role: jsonOnly},
		{metric: metricname.LossWorstTruncated, title: "worst truncation", role: jsonOnly},
		{metric: metricname.LossWorstTotal, title: "worst total loss", role: jsonOnly},
		{metric: metricname.WindowsWrong, title: "wrong window results"},
		{metric: metricname.WindowsMissing, title: "missing window results"},
		{metric: metricname.RequestsWrong, title: "wrong results"},
		{metric: metricname.RequestsAvailability, title: "requests answered"},
		{metric: metricname.RequestsDropped, title: "dropped requests", role: minor},
		{metric: metricname.RequestsFailed, title: "failed requests", role: minor},
		{metric: metricname.RegionsLost, title: "records lost between regions"},
		{metric: metricname.RegionsDelay, statistic: "max", title: "longest delay between regions"},
		{metric: metricname.RegionsLate, title: "records that arrive late", role: minor},
		{metric: metricname.SessionsSplit, title: "sessions split between regions", role: minor},
		{metric: metricname.RPOTime, title: "RPO"},
		{metric: metricname.RPORecords, title: "RPO in records", role: minor},
		{metric: metricname.RTOProducers, title: "RTO of producers"},
		{metric: metricname.RTOConsumers, title: "RTO of consumers"},
		{metric: metricname.RolloutUsersAffected, title: "users affected"},
		{metric: metricname.RolloutDetectionTime, title: "time to alarm"},
		{metric: metricname.RolloutShadowOverhead, title: "cost of shadowing", role: minor},
		{metric: metricname.ProduceStall, statistic: "max", title: "longest stall", labelKey: topic},
		{metric: metricname.ProduceAvailability, title: "write availability", role: jsonOnly},
		{metric: metricname.LagTime, statistic: "max", title: "peak lag", labelKey: group},
		{metric: metricname.ProduceLatency, statistic: "p99", title: "p99 write latency", labelKey: topic},
		{
			metric:    metricname.ProduceLatency,
			statistic: "p50",
			title:     "median write latency",
			role:      minor,
			labelKey:  topic,
		},
		{metric: quietLatency, statistic: "p99", title: "p99 write latency", unit: "s", valueOf: latencyWithoutFaults},
		{metric: metricname.RequestsLatency, statistic: "p99", title: "p99 request latency"},
		{metric: metricname.RequestsLatency, statistic: "p50", title: "median request latency", role: minor},
		{metric: metricname.DeliveryLatency, statistic: "p50", title: "median delivery time", role: minor},
		{metric: metricname.ViewAge, statistic: "max", title: "peak staleness"},
		{metric: metricname.ProduceRate, title: "synchronous throughput"},
		{
			metric:  deliveryRate,
			title:   "records processed per second",
			role:    neutral,
			unit:    "records",
			valueOf: throughput,
		},
		{metric: metricname.ReassignTime, title: "reassignment time"},
		{metric: metricname.RestartTime, title: "rolling restart time"},
		{metric: metricname.WindowsState, title: "window state", role: minor},
		{metric: metricname.WindowsDelay, statistic: "p50", title: "delay of window results", role: minor},
		{metric: metricname.RecordsLate, title: "records dropped as late", role: minor},
		{metric: metricname.RecordsDeadLettered, title: "dead letters", role: minor},
		{metric: result.MetricTombstoneOverrun, title: "lag beyond tombstone retention", role: minor},
		{metric: metricname.RecordsDuplicatedProduced, title: "records written twice", role: minor},
		{metric: metricname.RecordsDuplicatedConsumed, title: "records processed twice", role: minor},
		{metric: metricname.RecordsOutOfOrder, title: "records out of order", role: minor},
		{metric: metricname.Rebalances, title: "rebalances", role: minor},
		{metric: metricname.NodesWait, statistic: "max", title: "longest wait for a node", role: minor},
		{metric: metricname.ThrottledTime, title: "throttled time", role: neutral, labelKey: "producer"},
		{metric: metricname.NetworkCrossZone, title: "cross-zone traffic", role: neutral},
		{metric: metricname.NodesTime, title: "node-hours", role: neutral},
		{metric: metricname.ConsumersTime, title: hoursUnit, role: neutral},
	}
}

// humanErrorNines returns the stored nines of the weakest topic with or without the human error. They have a value only
// if the objectives judge the other choice.
func humanErrorNines(hasHumanError bool) measure {
	statistic := compare.HumanErrorStatistic(hasHumanError)
	valueOf := func(run Run, _ string) float64 {
		pooled, found := run.Set.NinesByHumanError(metricname.DurabilityStoredNines, hasHumanError)
		if !found || run.Set.Years.HumanError.IsExcluded != hasHumanError || !countsAllLosses(run.Set, "") {
			return math.NaN()
		}

		lowest := pooled.Mean
		for name := range run.Set.Years.HumanError.OtherNines { // order: a minimum does not depend on it.
			if result.BaseName(name) == metricname.DurabilityStoredNines {
				m, _ := run.Set.NinesByHumanError(name, hasHumanError)
				if m.Mean < lowest && !m.Bound { // The bound of a topic without losses only reflects its low traffic.
					lowest = m.Mean
				}
			}
		}
		return lowest
	}
	return measure{
		metric: strings.ReplaceAll("nines "+statistic, " ", "_"), title: "lowest nines", condition: ", " + statistic,
		role: minor, hasYear: true, unit: "nines", valueOf: valueOf,
	}
}

func latencyWithoutFaults(run Run, _ string) float64 {
	if run.Set.Years == nil {
		return math.NaN()
	}
	return nanIfZero(run.Set.Years.Latency.P99)
}

// throughput returns the distinct records per second that were processed between the warm-up and the end of the load.
func throughput(run Run, _ string) float64 {
	series, found := run.Set.SeriesByName(metricname.RecordsDelivered)
	if !found {
		return math.NaN()
	}

	var sum, points float64
	for k, rate := range series.Mean {
		if at := run.Set.Grid.At(k); at > run.Set.About.Warmup && at <= run.Set.About.Duration && !math.IsNaN(rate) {
			sum += rate
			points++
		}
	}
	return sum / points
}

// definition returns the metric's entry in the catalogue, or what stands in for it.
func (m *measure) definition() scenario.Metric {
	switch {
	case m.sumOf != nil:
		return scenario.Metric{Unit: "records", Direction: scenario.LessIsBetter}
	case m.unit == "s":
		return scenario.Metric{Unit: m.unit, Direction: scenario.LessIsBetter}
	case m.unit != "":
		return scenario.Metric{Unit: m.unit, Direction: scenario.MoreIsBetter}
	}
	definition, _ := scenario.MetricByName(m.metric)
	return definition
}

// sources returns the metrics from which the figure is read.
func (m *measure) sources() []string {
	if m.sumOf != nil {
		return m.sumOf
	}
	return []string{m.metric}
}

// read returns the figure that the report of a result shows, and its value in each run if it has one.
func (m *measure) read(run Run, labels string) (c Cell) {
	set := run.Set
	c.Value = math.NaN()
	switch metric, found := set.Metric(m.metric + labels); {
	case m.valueOf != nil:
		c.Value = m.valueOf(run, labels)
	case isLossMetric(m.sources()[0]) && !countsAllLosses(set, labels):
	case m.sumOf != nil:
		c.Value = set.SumOfMeans(m.sumOf, labels)
		c.interval = set.IntervalOfYearlySum(m.sumOf, labels)
		for _, name := range m.sumOf {
			if part, found := set.Metric(name + labels); found && set.Years == nil {
				c.addPerRun(part.PerRunValues("value"))
			}
		}
	case found && metric.Unit == "nines":
		c.Value = metric.Mean
		c.bound, c.isLowerBound = metric.SingleValue()
	case found:
		statistic := m.statistic
		if metric.PerRunValues(statistic) == nil {
			statistic = "value"
		}
		c.Value = float64(compare.ReportedFigure(set, metric.Name, statistic))
		if set.Years == nil {
			c.addPerRun(metric.PerRunValues(statistic))
		}
	}
	return c
}

const uncountedLossReason = "acks=0 hides its losses from the producer"

// countsAllLosses is false if the labels include records with acks=0, some of whose losses only the batch model counts.
func countsAllLosses(set *result.Set, labels string) bool {
	isSelected := func(key, pattern string) bool {
		name, found := result.LabelValue(labels, key)
		matches, _ := path.Match(pattern, name)
		return !found || matches
	}
	hidesLosses := func(g result.Guarantee) bool {
		return g.Kind == guarantee.AckedReplicas && g.CitesAcks(kafkaconfig.AcksNone) &&
			slices.ContainsFunc(g.Writes, func(w result.Write) bool {
				return isSelected("topic", w.Topic) && isSelected("producer", w.Producer)
			})
	}
	return set.Plane == modelname.Batch || set.Origin == result.Measured ||
		!slices.ContainsFunc(set.Guarantees, hidesLosses)
}

// isLossMetric reports whether a metric measures data loss, either directly or as delivered records or durability.
func isLossMetric(metric string) bool {
	return metric == metricname.RecordsDelivered ||
		slices.ContainsFunc([]string{"records.lost", "durability.", "loss."}, func(prefix string) bool {
			return strings.HasPrefix(metric, prefix)
		})
}

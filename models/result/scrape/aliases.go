package scrape

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An mbean identifies a Yammer metric of a broker or controller, with the capitalization used in
// JMX.
type mbean struct {
	domainAndType string // JMX domain and type, joined by underscores
	name          string
}

func gaugeMBeans() []mbean {
	const replicas, partition, controller = "kafka_server_ReplicaManager", "kafka_cluster_Partition", "kafka_controller_KafkaController"
	return []mbean{
		{replicas, "UnderReplicatedPartitions"},
		{replicas, "UnderMinIsrPartitionCount"},
		{replicas, "AtMinIsrPartitionCount"},
		{replicas, "LeaderCount"},
		{replicas, "PartitionCount"},
		{partition, "UnderReplicated"},
		{partition, "UnderMinIsr"},
		{partition, "AtMinIsr"},
		{partition, "InSyncReplicasCount"},
		{partition, "ReplicasCount"},
		{controller, "ActiveControllerCount"},
		{controller, "OfflinePartitionsCount"},
		{controller, "PreferredReplicaImbalanceCount"},
		{controller, "ActiveBrokerCount"},
		{controller, "FencedBrokerCount"},
		{"kafka_server_KafkaServer", "BrokerState"},
		{"kafka_network_SocketServer", "NetworkProcessorAvgIdlePercent"},
		{"kafka_network_RequestChannel", "RequestQueueSize"},
		{"kafka_log_Log", "Size"},
		{"kafka_log_LogManager", "OfflineLogDirectoryCount"},
	}
}

var meterMBeans = []mbean{
	{"kafka_server_ReplicaManager", "IsrShrinksPerSec"},
	{"kafka_server_ReplicaManager", "IsrExpandsPerSec"},
	{"kafka_server_BrokerTopicMetrics", "MessagesInPerSec"},
	{"kafka_server_BrokerTopicMetrics", "BytesInPerSec"},
	{"kafka_controller_ControllerStats", "UncleanLeaderElectionsPerSec"},
}

// HandlerIdleTimeMetricName is the name under which Strimzi's metrics reporter counts the idle
// nanoseconds of a broker's I/O threads. Some JMX exporter configurations use the same name for the
// idle fraction.
const HandlerIdleTimeMetricName = "kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total"

// AliasFamilies returns the metrics of MetricFamilies under the alternative names that some
// exporters use. Several aliases may share a metric name and differ only in the label "name".
//   - The JMX exporter without lowercaseOutputName keeps the case:
//     kafka_server_ReplicaManager_LeaderCount.
//   - The JMX exporter without rules, as in Amazon MSK, ends the name with the MBean's attribute:
//     kafka_server_ReplicaManager_Value{name="LeaderCount"}.
//   - Strimzi's metrics reporter exports a meter as a counter and keeps "persec"
//     (YammerCollector.java): kafka_server_brokertopicmetrics_messagesinpersec_total.
func AliasFamilies() (all []MetricFamily) {
	find := func(name string) MetricFamily {
		i := slices.IndexFunc(MetricFamilies, func(f MetricFamily) bool { return strings.EqualFold(f.Name, name) })
		if i < 0 {
			panic("scrape: an alias of the unknown family " + name)
		}
		return MetricFamilies[i]
	}
	for _, m := range gaugeMBeans() {
		f := find(m.domainAndType + "_" + m.name)
		all = append(append(all, f.withName(m.domainAndType+"_"+m.name)), m.attributeMetricFamilies("Value", f)...)
	}
	for _, m := range meterMBeans {
		short := m.domainAndType + "_" + strings.TrimSuffix(m.name, "PerSec") + "_total"
		count := find(short)
		all = append(all, count.withName(short), count.withName(strings.ToLower(m.domainAndType+"_"+m.name)+"_total"))
		all = slices.Concat(all, m.attributeMetricFamilies("Count", count),
			m.movingAverageFamilies(count.mapSeries(ratePerSecond)))
	}
	handlers := mbean{"kafka_server_KafkaRequestHandlerPool", "RequestHandlerAvgIdlePercent"}
	idle := MetricFamily{
		Job:       scenario.JobKafka,
		buildRows: perBrokerMetricRows(func(n *Node) TimeSeries { return n.RequestHandlerIdleFraction }),
	}
	return slices.Concat(all,
		handlers.movingAverageFamilies(idle),
		handlers.attributeMetricFamilies("MeanRate", find(handlers.domainAndType+"_RequestHandlerAvgIdle_Percent")),
		handlers.attributeMetricFamilies("Count", idle.mapSeries(cumulativeIdleNanoseconds)),
		[]MetricFamily{idle.mapSeries(cumulativeIdleNanoseconds).withName(HandlerIdleTimeMetricName)},
		mskLagFamilies(find("kafka_burrow_partition_lag")),
	)
}

func (f MetricFamily) withName(name string) MetricFamily {
	f.Name = name
	return f
}

// withNameLabel returns the metric family with an added label called "name", set to value. The new
// label goes first, because a series may omit the values of trailing labels.
func (f MetricFamily) withNameLabel(value string) MetricFamily {
	source := f.buildRows
	f.LabelNames = append([]string{"name"}, f.LabelNames...)
	f.buildRows = func(e *Exposition) []metricRow {
		all := source(e)
		for i := range all {
			all[i].labelValues = append([]string{value}, all[i].labelValues...)
		}
		return all
	}
	return f
}

func (f MetricFamily) mapSeries(convert func(Clock, TimeSeries) TimeSeries) MetricFamily {
	source := f.buildRows
	f.buildRows = func(e *Exposition) []metricRow {
		all := source(e)
		for i := range all {
			all[i].values = convert(e.Clock, all[i].values)
		}
		return all
	}
	return f
}

// attributeMetricFamilies returns the metric family f under the two names that JMX exporters commonly
// give to an attribute of this MBean.
func (m mbean) attributeMetricFamilies(attribute string, f MetricFamily) []MetricFamily {
	return []MetricFamily{
		f.withNameLabel(m.name).withName(m.domainAndType + "_" + attribute),
		f.withName(m.domainAndType + "_" + m.name + "_" + attribute),
	}
}

// movingAverageFamilies returns the 1, 5 and 15 minute rates of a meter, given its rate between
// consecutive scrapes.
func (m mbean) movingAverageFamilies(rate MetricFamily) []MetricFamily {
	return slices.Concat(
		m.attributeMetricFamilies("OneMinuteRate", rate.mapSeries(movingAverage(time.Minute))),
		m.attributeMetricFamilies("FiveMinuteRate", rate.mapSeries(movingAverage(5*time.Minute))),
		m.attributeMetricFamilies("FifteenMinuteRate", rate.mapSeries(movingAverage(15*time.Minute))),
	)
}

// ratePerSecond returns the per-second increase of a counter since the previous scrape. The rate is 0
// at the first scrape after a gap.
func ratePerSecond(c Clock, count TimeSeries) TimeSeries {
	return ComputedSeries(func(k int) float64 {
		now := count.At(k)
		before := count.At(k - 1)
		if hasValue(now) && !hasValue(before) {
			return 0
		}
		return max(0, now-before) / c.ScrapeInterval.Seconds()
	})
}

// accumulateSeries returns a running total of the time series l. From scrape 1 on, it calls add
// with the total so far and the next value, and skips scrapes without a value. The function past
// supplies the total for scrape 0 and earlier.
func accumulateSeries(c Clock, l TimeSeries, past func(k int) float64, add func(total, v float64) float64) TimeSeries {
	var totals []float64
	return ComputedSeries(func(k int) float64 {
		if k <= 0 {
			return past(k)
		}
		if totals == nil {
			totals = make([]float64, c.ScrapeCount)
			total := past(0)
			if !hasValue(total) {
				total = 0
			}
			for i := 1; i < c.ScrapeCount; i++ {
				totals[i] = l.At(i)
				if hasValue(totals[i]) {
					total = add(total, totals[i])
					totals[i] = total
				}
			}
		}
		return totals[k]
	})
}

// movingAverage returns a function that computes the exponentially weighted moving average of a
// rate, as a Yammer meter does. A real meter is updated every 5 s, whereas this average is updated
// at each scrape.
func movingAverage(timeConstant time.Duration) func(Clock, TimeSeries) TimeSeries {
	return func(c Clock, rate TimeSeries) TimeSeries {
		weight := 1 - math.Exp(-c.ScrapeInterval.Seconds()/timeConstant.Seconds())
		return accumulateSeries(c, rate, rate.At, func(mean, v float64) float64 { return mean + weight*(v-mean) })
	}
}

// cumulativeIdleNanoseconds converts a thread pool's idle fraction into a counter of idle
// nanoseconds. Kafka's meter counts each thread's idle nanoseconds divided by the size of the pool.
func cumulativeIdleNanoseconds(c Clock, idle TimeSeries) TimeSeries {
	step := float64(c.ScrapeInterval.Nanoseconds())
	past := func(k int) float64 { return idle.At(0) * (float64(HistoryBeforeRun.Nanoseconds()) + float64(k)*step) }
	return accumulateSeries(c, idle, past, func(total, v float64) float64 { return total + v*step })
}

// mskLagFamilies returns the consumer lag that Amazon MSK's brokers export, given the lag by group, topic and
// partition.
func mskLagFamilies(lag MetricFamily) []MetricFamily {
	lag.Name = "kafka_consumer_group_ConsumerLagMetrics_Value"
	lag.Job = scenario.JobKafka
	lag.LabelNames = []string{"groupId", "topic", "partition"}
	total := lag
	highest := lag
	total.buildRows = sumByTopic(lag.buildRows)
	highest.buildRows = func(e *Exposition) (all []metricRow) {
		for rest := lag.buildRows(e); len(rest) > 0; {
			first := rest[0]
			n := 1
			for n < len(rest) && rest[n].clusterIndex == first.clusterIndex &&
				slices.Equal(rest[n].labelValues[:2], first.labelValues[:2]) {
				n++
			}
			first.labelValues, first.values = first.labelValues[:2], maxOfRows(rest[:n])
			all = append(all, first)
			rest = rest[n:]
		}
		return all
	}
	return []MetricFamily{
		lag.withNameLabel("OffsetLag"), total.withNameLabel("SumOffsetLag"), highest.withNameLabel("MaxOffsetLag"),
	}
}

// maxOfRows returns a time series with the maximum of the given series at each scrape.
func maxOfRows(inputs []metricRow) TimeSeries {
	return ComputedSeries(func(k int) float64 {
		highest := math.NaN()
		for i := range inputs {
			if v := inputs[i].values.At(k); v > highest || !hasValue(highest) {
				highest = v
			}
		}
		return highest
	})
}

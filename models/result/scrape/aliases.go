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
	prefix string // JMX domain and type, joined by underscores
	name   string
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

func meterMBeans() []mbean {
	return []mbean{
		{"kafka_server_ReplicaManager", "IsrShrinksPerSec"},
		{"kafka_server_ReplicaManager", "IsrExpandsPerSec"},
		{"kafka_server_BrokerTopicMetrics", "MessagesInPerSec"},
		{"kafka_server_BrokerTopicMetrics", "BytesInPerSec"},
		{"kafka_controller_ControllerStats", "UncleanLeaderElectionsPerSec"},
	}
}

// IdleTimeCounter is the name under which Strimzi's metrics reporter counts the idle nanoseconds of a
// broker's I/O threads. Some JMX exporter configurations give the same name to a fraction.
const IdleTimeCounter = "kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total"

// Aliases returns the other names under which the series of Families are exported. Several aliases may
// share a name and differ in the label "name".
//
//   - The JMX exporter without lowercaseOutputName keeps the case: kafka_server_ReplicaManager_LeaderCount.
//   - The JMX exporter without rules, as in Amazon MSK, ends the name with the MBean's attribute:
//     kafka_server_ReplicaManager_Value{name="LeaderCount"}.
//   - Strimzi's metrics reporter exports a meter as a counter and keeps "persec" (YammerCollector.java):
//     kafka_server_brokertopicmetrics_messagesinpersec_total.
func Aliases() (all []Family) {
	families := Families()
	find := func(name string) Family {
		i := slices.IndexFunc(families, func(f Family) bool { return strings.EqualFold(f.Name, name) })
		if i < 0 {
			panic("scrape: an alias of the unknown family " + name)
		}
		return families[i]
	}
	for _, m := range gaugeMBeans() {
		f := find(m.prefix + "_" + m.name)
		all = append(append(all, f.withName(m.prefix+"_"+m.name)), m.attributeFamilies("Value", f)...)
	}
	for _, m := range meterMBeans() {
		short := m.prefix + "_" + strings.TrimSuffix(m.name, "PerSec") + "_total"
		count := find(short)
		all = append(all, count.withName(short), count.withName(strings.ToLower(m.prefix+"_"+m.name)+"_total"))
		all = slices.Concat(all, m.attributeFamilies("Count", count), m.movingAverages(count.mapLines(perSecond)))
	}
	handlers := mbean{"kafka_server_KafkaRequestHandlerPool", "RequestHandlerAvgIdlePercent"}
	idle := Family{Job: scenario.JobKafka, rows: perBrokerRows(func(n *Node) Line { return n.HandlersIdle })}
	return slices.Concat(all,
		handlers.movingAverages(idle),
		handlers.attributeFamilies("MeanRate", find(handlers.prefix+"_RequestHandlerAvgIdle_Percent")),
		handlers.attributeFamilies("Count", idle.mapLines(idleNanoseconds)),
		[]Family{idle.mapLines(idleNanoseconds).withName(IdleTimeCounter)},
		mskLag(find("kafka_burrow_partition_lag")),
	)
}

func (f Family) withName(name string) Family {
	f.Name = name
	return f
}

// withNameLabel adds the label "name". It comes first because rows may omit trailing values.
func (f Family) withNameLabel(value string) Family {
	source := f.rows
	f.Labels = append([]string{"name"}, f.Labels...)
	f.rows = func(e *Exposition) []row {
		all := source(e)
		for i := range all {
			all[i].labelValues = append([]string{value}, all[i].labelValues...)
		}
		return all
	}
	return f
}

// mapLines returns the family with convert applied to each of its lines.
func (f Family) mapLines(convert func(Clock, Line) Line) Family {
	source := f.rows
	f.rows = func(e *Exposition) []row {
		all := source(e)
		for i := range all {
			all[i].line = convert(e.Clock, all[i].line)
		}
		return all
	}
	return f
}

// attributeFamilies returns f as an attribute of the MBean, under both names that JMX exporters
// commonly use.
func (m mbean) attributeFamilies(attribute string, f Family) []Family {
	return []Family{f.withNameLabel(m.name).withName(m.prefix + "_" + attribute), f.withName(m.prefix + "_" + m.name + "_" + attribute)}
}

// movingAverages returns the 1, 5 and 15 minute rates of a meter, given its rate between
// consecutive scrapes.
func (m mbean) movingAverages(rate Family) []Family {
	return slices.Concat(
		m.attributeFamilies("OneMinuteRate", rate.mapLines(movingAverage(time.Minute))),
		m.attributeFamilies("FiveMinuteRate", rate.mapLines(movingAverage(5*time.Minute))),
		m.attributeFamilies("FifteenMinuteRate", rate.mapLines(movingAverage(15*time.Minute))),
	)
}

// perSecond returns the per-second increase of a counter since the previous scrape. The rate is 0
// at the first scrape after a gap.
func perSecond(c Clock, count Line) Line {
	return Continuous(func(k int) float64 {
		now, before := count.At(k), count.At(k-1)
		if hasValue(now) && !hasValue(before) {
			return 0
		}
		return max(0, now-before) / c.Step.Seconds()
	})
}

// foldLine returns the running result of applying add to the values of l, starting at scrape 1 and
// skipping scrapes without a value. past supplies the result at scrape 0 and before.
func foldLine(c Clock, l Line, past func(k int) float64, add func(total, v float64) float64) Line {
	var totals []float64
	return Continuous(func(k int) float64 {
		if k <= 0 {
			return past(k)
		}
		if totals == nil {
			totals = make([]float64, c.Count)
			total := past(0)
			if !hasValue(total) {
				total = 0
			}
			for i := 1; i < c.Count; i++ {
				if totals[i] = l.At(i); hasValue(totals[i]) {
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
func movingAverage(constant time.Duration) func(Clock, Line) Line {
	return func(c Clock, rate Line) Line {
		weight := 1 - math.Exp(-c.Step.Seconds()/constant.Seconds())
		return foldLine(c, rate, rate.At, func(mean, v float64) float64 { return mean + weight*(v-mean) })
	}
}

// idleNanoseconds integrates the idle fraction of a thread pool. Kafka marks the meter with each
// thread's idle nanoseconds divided by the size of the pool.
func idleNanoseconds(c Clock, idle Line) Line {
	step := float64(c.Step.Nanoseconds())
	past := func(k int) float64 { return idle.At(0) * (float64(HistoryLength.Nanoseconds()) + float64(k)*step) }
	return foldLine(c, idle, past, func(total, v float64) float64 { return total + v*step })
}

// mskLag returns the consumer lag that Amazon MSK's brokers export, given the lag by group, topic and
// partition.
func mskLag(lag Family) []Family {
	lag.Name, lag.Job, lag.Labels = "kafka_consumer_group_ConsumerLagMetrics_Value", scenario.JobKafka, []string{"groupId", "topic", "partition"}
	total, highest := lag, lag
	total.rows = sumByTopic(lag.rows)
	highest.rows = func(e *Exposition) (all []row) {
		for rest := lag.rows(e); len(rest) > 0; {
			first, n := rest[0], 1
			for n < len(rest) && rest[n].cluster == first.cluster && slices.Equal(rest[n].labelValues[:2], first.labelValues[:2]) {
				n++
			}
			first.labelValues, first.line = first.labelValues[:2], maxOfRows(rest[:n])
			all, rest = append(all, first), rest[n:]
		}
		return all
	}
	return []Family{lag.withNameLabel("OffsetLag"), total.withNameLabel("SumOffsetLag"), highest.withNameLabel("MaxOffsetLag")}
}

// maxOfRows returns the highest value among the given rows at each scrape.
func maxOfRows(inputs []row) Line {
	return Continuous(func(k int) float64 {
		highest := math.NaN()
		for i := range inputs {
			if v := inputs[i].line.At(k); v > highest || !hasValue(highest) {
				highest = v
			}
		}
		return highest
	})
}

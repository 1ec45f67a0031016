package audit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/failure"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// An experiment simulates one failure with the user's settings, and again with a fix.
type experiment struct {
	incident      incident
	before, after trial // after has no topic if no setting fixes the finding
}

// trials returns the trial before the fix, and the one after it if there is one.
func (e *experiment) trials() []*trial {
	if e.after.topic == nil {
		return []*trial{&e.before}
	}
	return []*trial{&e.before, &e.after}
}

// A trial is the user's cluster with only one topic and one producer. Other topics do not change
// what a setting does to this one, and without them a run takes a fraction of a second.
type trial struct {
	topic                    *scenario.Topic
	subject                  string // the topic as the evidence names it
	replicas, minISR         int
	isUnclean                bool
	brokers, offsetsReplicas int
	offsetsMinISR            int // 0 for the cluster's min.insync.replicas
	voters                   int // the least number of brokers that are controllers, unless there are dedicated ones
	isInThreeZones, hasGroup bool
	hasFixedFaults           bool                     // the incident's fixedFaults apply, if it has any
	metric                   string                   // measures the harm; "" for the loss and the stall
	client                   string                   // YAML keys of the producer's library
	group                    string                   // YAML of a group under test, or ""
	isBalanced               bool                     // every broker leads some partitions
	describe                 func(*result.Set) string // describes the outcome; nil for the loss and the stall
	producerSettings         map[string]string
	recordsPerSecond         float64
}

// Limits of a trial. Results for a higher rate are scaled, because the number of records that a
// failure affects is the rate times the length of the failure.
const (
	maxTrialRate       = 200 // records per second
	maxTrialPartitions = 48
	trialRuns          = 4
)

// defaultTopicSubject describes a simulated topic that the files do not name.
const defaultTopicSubject = "a new topic"

// newClientTrial is like newTrial for the client with a path. It does not name a topic that the client may not use.
func (in *inspector) newClientTrial(owner string, index int, p *scenario.Producer) trial {
	tr := in.newTrial(index, p)
	if _, isGuess := in.Spec.FindGuess(owner + ".topics"); isGuess && tr.subject != defaultTopicSubject {
		tr.subject = "a topic"
	}
	return tr
}

// newTrial returns the trial for a topic. If p is nil, the producer has Kafka's defaults. Unclean
// elections are off, and the quorum survives one broker. The evidence for one finding therefore does not
// depend on the others.
func (in *inspector) newTrial(index int, p *scenario.Producer) trial {
	t := &in.Spec.Topics[index]
	tr := trial{
		client:           "client: java",
		topic:            t,
		replicas:         t.ReplicationFactor,
		minISR:           t.Config.MinInsyncReplicas,
		brokers:          len(in.cluster.Brokers),
		offsetsReplicas:  in.cluster.Config.OffsetsReplicationFactor,
		producerSettings: map[string]string{},
	}
	if tr.brokers > 1 {
		tr.voters = safeReplicationFactor
	}
	tr.subject = "topic " + cmp.Or(in.Spellings["topics."+t.Name], t.Name)
	if in.StandIns["topics."+t.Name] || in.GuessedTopics["topics."+t.Name] || in.Creators["topics."+t.Name] != "" {
		tr.subject = defaultTopicSubject
	}
	for i := range in.Spec.Producers {
		if other := &in.Spec.Producers[i]; slices.Contains(other.TopicIndexes(), index) && (p == nil || p == other) {
			tr.recordsPerSecond += other.Rate.PeakWithoutBursts() / float64(len(other.TopicIndexes()))
		}
	}
	tr.recordsPerSecond = cmp.Or(tr.recordsPerSecond, maxTrialRate)
	if p != nil {
		tr.client = clientKeys(p.Client, p.ClientVersion)
		for _, s := range p.Settings {
			// The version implies its defaults.
			if s.DefaultSource == "" || p.ClientVersion == (kafkaconfig.LibraryVersion{}) {
				tr.producerSettings[s.Name] = s.Value
			}
		}
	}
	// Scale the queue with the rate, so that it fills up as soon.
	if p != nil && p.Client == scenario.Librdkafka && tr.recordsPerSecond > maxTrialRate {
		records := float64(min(p.Config.BufferRecords, p.Config.BufferMemory/int64(p.RecordSize.Mean))) *
			float64(p.Instances)
		tr.producerSettings["queue.buffering.max.messages"] = fmt.Sprintf("%.0f",
			min(1e9, max(1, records*maxTrialRate/tr.recordsPerSecond)))
	}
	return tr
}

func (t trial) inThreeZones() trial {
	t.isInThreeZones = true
	t.hasFixedFaults = true
	t.brokers = max(safeReplicationFactor, t.brokers)
	return t
}

// withOwnNodes returns the trial with the cluster's own brokers and controllers.
func (t trial) withOwnNodes() trial {
	t.voters = 0
	return t
}

// withLeadersEverywhere returns the trial with a topic of which every broker leads some partitions.
func (t trial) withLeadersEverywhere() trial {
	topic := *t.topic
	topic.Partitions = max(topic.Partitions, t.brokers)
	topic.Assignment = nil
	t.topic = &topic
	t.isBalanced = true
	return t
}

// replicated returns the trial with the usual replication, and with the brokers that it needs.
func (t trial) replicated() trial {
	t.replicas = safeReplicationFactor
	t.minISR = safeMinISR
	if t.brokers < safeReplicationFactor {
		t.brokers = safeReplicationFactor
		t.voters = safeReplicationFactor
	}
	return t
}

// withMajorityDespite returns the trial with controllers that can elect leaders while all but one of a partition's
// replicas are down. Otherwise the lost quorum would hide the effect of the setting under test.
func (t trial) withMajorityDespite(replicas int) trial {
	t.voters = 2*replicas - 1
	return t
}

func withSetting(settings map[string]string, name, value string) map[string]string {
	changed := maps.Clone(settings)
	changed[name] = value
	return changed
}

func (t *trial) simulatedRate() float64 {
	return min(max(t.recordsPerSecond, maxTrialRate/4), maxTrialRate)
}

// overrides returns the --set values that turn the user's scenario into the trial.
// The records have keys, so that every partition receives some before the fault.
func (t *trial) overrides(c *scenario.Cluster, f *incident) []scenario.Override {
	cluster := c.OverridePath()
	var config []string
	for _, name := range slices.Sorted(maps.Keys(t.producerSettings)) {
		config = append(config, fmt.Sprintf("%s: %q", name, t.producerSettings[name]))
	}
	layout := fmt.Sprintf("partitions: %d, replication_factor: %d",
		min(t.topic.Partitions, maxTrialPartitions), t.replicas)
	if t.topic.Assignment != nil && t.replicas == t.topic.ReplicationFactor && !t.isInThreeZones {
		layout = "assignment: " + strings.ReplaceAll(fmt.Sprint(t.topic.Assignment), " ", ", ")
	}
	faults := f.faults
	if t.hasFixedFaults && f.fixedFaults != nil {
		faults = f.fixedFaults
	}
	values := []string{
		"duration", fmt.Sprint(max(120, f.runSeconds), " s"), "warmup", "5 s", "replications", fmt.Sprint(trialRuns),
		"objectives", "[]",
		"alerts", "[]", "consumers", "[" + t.group + "]", cluster + ".logs", "empty",
		"topics",
		fmt.Sprintf("[{name: t, %s, config: {%s: %d, %s: %t}}]",
			layout, minISRSetting, t.minISR, uncleanSetting, t.isUnclean),
		"producers",
		fmt.Sprintf("[{name: p, topic: t, rate: %g/s, record_size: 1 KiB, keys: {count: 10000}, %s, config: {%s}}]",
			t.simulatedRate(), t.client, strings.Join(config, ", ")),
		"faults", failure.List(faults...),
	}
	if t.hasGroup {
		values = append(values, "consumers", "[{group: g, topics: [t], members: 1, processing: 0.1 ms}]",
			cluster+".config.offsets.topic.replication.factor", fmt.Sprint(t.offsetsReplicas))
	}
	if t.offsetsMinISR > 0 {
		values = append(values, cluster+".config."+minISRSetting, fmt.Sprint(t.offsetsMinISR))
	}
	if t.isBalanced {
		values = append(values, cluster+".leaders", "balanced")
	}
	values = append(values, t.nodeOverrides(c)...)
	var all []scenario.Override
	for pair := range slices.Chunk(values, 2) {
		all = append(all, scenario.Override{Path: pair[0], Value: pair[1]})
	}
	return all
}

// brokerCount returns the number of brokers that the trial has in place of the cluster's.
func (t *trial) brokerCount(c *scenario.Cluster) int {
	if c.Controllers == 0 {
		return max(t.brokers, t.voters)
	}
	return t.brokers
}

// nodeOverrides returns the paths and values that give the cluster the trial's brokers, controllers and zones.
func (t *trial) nodeOverrides(c *scenario.Cluster) (values []string) {
	set := func(key string, value any) { values = append(values, c.OverridePath()+"."+key, fmt.Sprint(value)) }
	if t.isInThreeZones || t.brokerCount(c) != len(c.Brokers) {
		set("brokers", t.brokerCount(c))
	}
	if t.isInThreeZones {
		set("racks", "[a, b, c]")
	}
	switch {
	case c.Controllers > 0 && t.isInThreeZones:
		set("controllers", safeReplicationFactor)
	case c.Controllers > 0:
	case t.isInThreeZones:
		set("voters", safeReplicationFactor)
	case t.voters > c.VoterCount():
		set("voters", t.voters)
	}
	return values
}

// lossMetrics lists the metrics of records that are lost although no send failed.
var lossMetrics = []string{metricname.RecordsLostAcked, metricname.RecordsLostUnconfirmed}

// harm returns the measures of a trial's outcome, with the most serious first.
func (t *trial) harm(set *result.Set) []float64 {
	if t.metric != "" {
		return []float64{highest(set, t.metric)}
	}
	o := outcomeOf(set, 1)
	return []float64{o.LostRecords, o.FailedSends, o.StallSeconds}
}

func (t *trial) describeOutcome(set *result.Set) string {
	if t.describe != nil {
		return t.describe(set)
	}
	if t.hasGroup {
		return "a group commits no offsets for up to " + format.RoundedSeconds(highest(set,
			metricname.LagCommitted)/t.simulatedRate())
	}
	o := outcomeOf(set, t.recordsPerSecond/t.simulatedRate())
	return o.describe()
}

// describeCount returns a function that describes the highest count of a metric in any run.
func describeCount(metric, participle string) func(*result.Set) string {
	return func(set *result.Set) string {
		switch n := highest(set, metric); {
		case n == 0:
			return "no record is " + participle
		case n < 1.5:
			return "1 record is " + participle
		default:
			return fmt.Sprintf("up to %.0f records are %s", n, participle)
		}
	}
}

package sizing

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Each of the three brokers writes all 10 MB/s, which are 1,000 records/s.
const limitsScenario = `scenario: limits
duration: 24 h
cluster: {brokers: 3, racks: 3, logs: full, hardware: {profile: kafka.m7g.2xlarge, disk: 2 TB}}
topics: [{name: t, partitions: 12, replication_factor: 3, config: {retention.ms: 86400000, segment.bytes: 10000000}}]
producers: [{name: p, topic: t, rate: 10 MB/s, record_size: 10 KB}]
consumers: [{group: g, topics: [t], members: 4, processing: 2 ms}]
`

func TestLimitsMatchClosedForms(t *testing.T) {
	t.Parallel()
	const day, twoTopics = 864e9, "topics=[{name: t, partitions: 3, replication_factor: 3}, {name: u, " +
		"partitions: 3, replication_factor: 3}];" +
		"consumers.g.topics=[t, u];producers=[{name: p, topics: [t, u], rate: 1000/s, record_size: 1 KB}];"
	const shareGroup = "consumers.g={group: g, topics: [t], members: 200, protocol: share, " +
		"processing: 50 ms};topics.t.partitions=1;" +
		"cluster.config={group.share.partition.max.record.locks: 100};producers.p.config={batch.size: 10000}"
	for _, c := range []struct {
		set, name string
		kind      LimitKind
		peak      time.Duration
		want      float64
	}{
		{"", "the consumers of group g", GroupMembers, 0, 2},
		{"consumers.g.members=5", "the consumers of group g", GroupMembers, 0, 2}, // Some still have three partitions.
		{"consumers.g.members=20", "a single partition of topic t in group g", GroupPartitions, 0, 6},
		{
			"consumers.g.autoscaler={kind: keda, min: 1, max: 6, lag_threshold: 1000}",
			"the consumers of group g",
			GroupMembers,
			0,
			3,
		},
		{"consumers.g.protocol=share;consumers.g.members=20", "the consumers of group g", GroupMembers, 0, 10},
		// A batch has one record, so 100 consumers with 20 records/s each can work on the partition.
		{shareGroup, "the record locks of group g on topic t", RecordLocks, 0, 2},
		// four records
		{
			shareGroup + ";producers.p.config={batch.size: 40000, linger.ms: 100}",
			"the record locks of group g on topic t",
			RecordLocks,
			0,
			0.5,
		},
		{"producers.p.keys={count: 1}", "a single partition of topic t in group g", HotPartition, 0, 0.5},
		// The range assignor gives the first three of six members a partition of each topic.
		{
			twoTopics +
				"consumers.g.members=6;consumers.g.protocol=eager;consumers.g.config={partition.assignment.strategy: range}",
			"the consumers of group g",
			GroupMembers,
			0,
			1.5,
		},
		// A tenth of the records block their partition for 1 s, and each partition receives 83 records/s.
		{
			"consumers.g.processing={time: 2 ms, failures: {share: 10 %, lasts: 1 s}, on_failure: block}",
			"a single partition of topic t in group g",
			GroupPartitions,
			0,
			1 / 0.102 / 83.3,
		},
		{"", "disk space", BrokerResource, 0, 2e12 / day},
		// The disks are full before the peak.
		{"cluster.hardware.disk=500 GB", "disk space", BrokerResource, time.Hour, 5e11 / day},
		{"objectives=[max(disk.used) < 50 %]", "disk space", BrokerResource, 0, 1e12 / day},
		{"", "disk space", BrokerResource, 6 * time.Hour, 1 + (2e12-day)/(day/4)},
		{"", "disk space", BrokerResource, 96 * time.Hour, 2e12 / day}, // Retention is shorter than the peak.
		{
			"cluster.config={remote.log.storage.system.enable: " +
				"true};topics.t.config.remote.storage.enable=true;topics.t.config.local.retention.ms=43200000",
			"disk space", BrokerResource, 0, 2e12 / (day / 2),
		},
		{
			"topics.t.config.retention.bytes=1000000000;topics.t.config.file.delete.delay.ms=0;cluster.config={log.retention.check.interval.ms: 1}",
			"disk space",
			BrokerResource,
			0,
			math.Inf(1),
		},
		{"", "disk throughput", BrokerResource, 0, 26.2},
		{"", "network in", BrokerResource, 0, 46.9},
		{"producers.p.config={producer_byte_rate: 5000000}", "the quota of producer p", ClientQuota, 0, 1.5},
		{"consumers.g.config={consumer_byte_rate: 5000000}", "the quota of group g", ClientQuota, 0, 1.5},
		{"cluster.hardware=express.m7g.large", "ingress quota", ProviderQuota, 0, 3 * 1.638},
		{
			"cluster.hardware=express.m7g.large;topics.t.partitions=3",
			"the partition quota of topic t",
			PartitionQuota,
			0,
			4.5,
		},
	} {
		var overrides []scenario.Override
		for assignment := range strings.SplitSeq(c.set, ";") {
			if path, value, ok := strings.Cut(assignment, "="); ok {
				overrides = append(overrides, scenario.Override{Path: path, Value: value})
			}
		}
		spec, problems := parse.Scenario("", []byte(limitsScenario), parse.Options{Overrides: overrides})
		if len(problems) > 0 {
			t.Errorf("%s: %v", c.set, problems)
			continue
		}
		h := spec.Clusters[0].Brokers[0].Hardware
		limits := FindLimits(spec, new(CapacityWithLimits(ProviderCatalogue(ProviderOf(h)), h)), c.peak)
		got := math.Inf(1)
		if i := slices.IndexFunc(limits, func(l Limit) bool { return l.Name == c.name && l.Kind == c.kind }); i >= 0 {
			got = limits[i].Traffic
		}
		// The closed forms leave out the minutes until old segments are deleted, and the client's own CPU time.
		if got != c.want && !(math.Abs(got/c.want-1) <= 0.02) {
			t.Errorf("%s: %s is reached at %g, want %g; all limits: %+v", c.set, c.name, got, c.want, limits)
		}
	}
}

// A faster network can only shorten requests, so the capacity must not drop when the first limit changes from the
// network to a connection.
func TestCapacityGrowsWithBandwidth(t *testing.T) {
	t.Parallel()
	previous := 0.0
	kinds := map[LimitKind]bool{}
	for bandwidth := 40.0; bandwidth < 1000; bandwidth *= 1.04 {
		spec, _ := parse.Scenario("", []byte(limitsScenario), parse.Options{Overrides: []scenario.Override{
			{Path: "cluster.hardware.network", Value: fmt.Sprintf("%.0f MB/s", bandwidth)},
			{Path: "producers.p.instances", Value: "50"},
		}})
		limits := FindLimits(spec, new(CapacityOf(spec.Clusters[0].Brokers[0].Hardware)), 0)
		first := limits[slices.IndexFunc(limits, func(l Limit) bool {
			return l.IsNetwork() || l.Kind == ReplicaFetchers
		})]
		if !(first.Traffic >= previous) {
			t.Errorf("at %.0f MB/s, the capacity drops from %g to %+v", bandwidth, previous, first)
		}
		previous = first.Traffic
		kinds[first.Kind] = true
	}
	if len(kinds) != 2 {
		t.Errorf("the first limit never changes: %v", kinds)
	}
}

func TestUnknownDiskSizeHasOnePrice(t *testing.T) {
	t.Parallel()
	spec, _ := parse.Scenario("", []byte(limitsScenario), parse.Options{Overrides: []scenario.Override{
		{Path: "cluster.hardware", Value: "kafka.m7g.2xlarge"},
		{Path: "topics.t.config.retention.ms", Value: "604800000"},
	}})
	// Each of the three brokers keeps 6 TB, and a GiB costs $0.10 per month.
	week := ScenarioClusterPrice(spec, 0)
	spec.Topics[0].Config.RetentionTime = time.Hour
	if saved := week - ScenarioClusterPrice(spec, 0); !(saved >= 3*6e12/(1<<30)*0.1) {
		t.Errorf("the volumes for a week cost only $%.0f", saved)
	}
}

// 1,400 requests/s of 2 ms need 2.8 cores. The tolerance covers their bytes and partitions.
func TestPlanAndLimitsCountRequestsThatCannotGrow(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("requests", []byte(`scenario: requests
duration: 1 h
cluster: {brokers: 1, hardware: {profile: m5.large, speed: 1, cpu_per_request: 2 ms, cpu_idle: 0}}
topics: [{name: t, partitions: 4, replication_factor: 1}]
producers: [{name: p, topic: t, client: kafkajs, instances: 40, record_size: 300 B, rate: 1400/s}]
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	var d Demand
	if err := d.SetLoadFromScenario(spec); err != nil {
		t.Fatal(err)
	}
	b := CapacityOf(spec.Clusters[0].Brokers[0].Hardware)
	for _, got := range []float64{d.ResourceUsages(&b, 1)[CPU].Utilization(), FindLimits(spec, &b, 0)[0].Used} {
		if !(math.Abs(got-1.4) < 0.01) {
			t.Errorf("the utilization of two cores is %.3f, want 1.4", got)
		}
	}
}

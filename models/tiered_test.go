package models_test

import (
	"fmt"
	"math"
	"os"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// metricRanges holds the lowest and highest expected value of the maximum of each metric.
type metricRanges map[string][2]float64

type tieredCase struct {
	overrides []string
	want      metricRanges
}

// tieredCases derives each range from the traffic of 6 MB/s. Unless a comment gives another reason, a
// range spans one segment (2 s) and one or two check intervals (1 s each).
func tieredCases() map[string]tieredCase {
	const (
		stop    = "{at: 5 s, kind: consumer_stop, target: members of g, duration: 45 s}"
		outage  = "{at: 40 s, kind: object_store_outage, duration: 30 s}"
		replace = "{at: 50 s, kind: replace_broker, target: broker 1, duration: 1 s, throttle: 15 MB/s}"
	)
	return map[string]tieredCase{
		// Three replicas hold 10 s each, and the object store holds 80 s once.
		"sizes": {
			nil,
			metricRanges{
				"tiered.local.size":  {180e6, 234e6},
				"tiered.remote.size": {462e6, 498e6},
				"tiered.uploaded":    {576e6, 600e6},
				"tiered.read":        {0, 0},
			},
		},
		// The group returns 48 s behind, of which 36.5 s (219 MB) are remote. A segment takes two reads of 413 and
		// 113 ms, and a fetch waits for the slower of its two partitions. That gives 14 to 23 MB/s, while
		// another 6 MB/s leave the disks.
		"remote reads": {
			[]string{"faults=[" + stop + "]"},
			metricRanges{"tiered.read": {290e6, 390e6}, "lag.drain{group=g}": {12.5, 28}},
		},
		// One read per fetch gives 11 to 12 MB/s.
		"Kafka 4.1": {
			[]string{"faults=[" + stop + "]", "cluster.kafka=4.1"}, metricRanges{"lag.drain{group=g}": {35, 46}},
		},
		// With client.rack, one broker serves all reads at about 4 MB/s, which is less than the traffic.
		"Kafka 4.1 with follower fetching": {
			[]string{
				"faults=[" + stop + "]",
				"cluster.kafka=4.1",
				"cluster.racks=3",
				"consumers.g.config.client.rack=own",
				"cluster.config.replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector",
			},
			metricRanges{"lag.time{group=g}": {60, 84}},
		},
		// No read returns within 500 ms, so the group waits until retention deletes its position.
		"slow store": {
			[]string{"faults=[" + stop + "]", "cluster.object_store.latency=600 ms"},
			metricRanges{"tiered.read": {0, 0}, "lag.time{group=g}": {80, 84}},
		},
		// The group cannot resume until 70 s, and the disks hold the 30 s of the outage.
		"outage": {
			[]string{"faults=[" + stop + "," + outage + "]"},
			metricRanges{"lag.time{group=g}": {64, 67}, "disk.used": {0.18, 0.21}, "tiered.local.size": {180e6, 234e6}},
		},
		// Full logs reach the same sizes, and upload the beginning of their first segments too.
		"full logs": {
			[]string{"cluster.logs=full"},
			metricRanges{
				"tiered.local.size":  {180e6, 234e6},
				"tiered.remote.size": {462e6, 498e6},
				"tiered.uploaded":    {582e6, 612e6},
			},
		},
		// A disk holds 25 s of records.
		"full disk": {
			[]string{"faults=[" + outage + "]", "cluster.hardware.disk=150 MB"},
			metricRanges{"disk.full.after": {61, 65}},
		},
		// The three stopped brokers keep their full disks, and only the 21 to 25 s until then expire from the store.
		"sizes after full disks": {
			[]string{"faults=[" + outage + "]", "cluster.hardware.disk=150 MB", "cluster.logs=full"},
			metricRanges{"tiered.local.size": {396e6, 451e6}, "tiered.remote.size": {312e6, 372e6}},
		},
		// The restart takes 5 to 13 s, and 69 MB take up to 8 s at a net 9 MB/s. The whole log would take 37 s.
		"replacement": {[]string{"faults=[" + replace + "]"}, metricRanges{"reassign.time": {8, 21}}},
		// The new broker cannot start copying until 70 s, and must not delay writes in the meantime.
		"replacement in an outage": {
			[]string{"faults=[" + strings.Replace(replace, "50 s", "37 s", 1) + "," + outage + "]"},
			metricRanges{"reassign.time": {33, 45}, "produce.stall": {0, 2}},
		},
		// Three brokers upload 1 MB/s each.
		"upload quota": {
			[]string{"cluster.config.remote.log.manager.copy.max.bytes.per.second=1000000"},
			metricRanges{"tiered.uploaded": {276e6, 312e6}},
		},
		"enabled during the run": {
			[]string{
				"topics.t.config.remote.storage.enable=false",
				"faults=[{at: 50 s, kind: config_change, topic: t, config: {remote.storage.enable: true}}]",
			},
			metricRanges{"tiered.upload.lag": {288e6, 306e6}, "tiered.local.size": {180e6, 234e6}},
		},
	}
}

func TestTieredStorage(t *testing.T) {
	for name, c := range tieredCases() {
		for _, model := range []string{"batch", "flow"} {
			t.Run(name+"/"+model, func(t *testing.T) {
				t.Parallel()
				c.want.check(t, simulateTiered(t, model, c.overrides...))
			})
		}
	}
}

// Full logs have an hour on each of three replicas and a week in the object store, within 1 %. A new
// broker copies 21.6 GB at a net 24 MB/s, unless it may skip what has been uploaded.
func TestTieredStorageWithFullLogs(t *testing.T) {
	t.Parallel()
	overrides := []string{
		"duration=1 h",
		"cluster.logs=full",
		"cluster.hardware.disk=1 TB",
		"topics.t.config.local.retention.ms=3600000",
		"topics.t.config.retention.ms=604800000",
		"faults=[{at: 5 min, kind: replace_broker, target: broker 1, duration: 1 s, throttle: 30 MB/s}]",
	}
	metricRanges{
		"tiered.local.size":  {64.2e9, 65.5e9},
		"tiered.remote.size": {3.59e12, 3.67e12},
		"tiered.uploaded":    {21.4e9, 21.8e9},
		"reassign.time":      {900, 950},
	}.
		check(t, simulateTiered(t, "flow", overrides...))
	metricRanges{"reassign.time": {1, 15}}.check(t,
		simulateTiered(t, "flow", append(overrides, "cluster.config.follower.fetch.last.tiered.offset.enable=true")...))
}

// A broker writes 120 MB while a segment of 20 MB fills, so a page cache of 30 MB keeps a quarter of it.
// Uploads of 2 MB/s then read 1.5 MB/s from a disk of 15 MB/s. In the batch model, reads run at half speed
// during writeback, and the last of the five segments may not have been uploaded.
func TestUploadsReadEvictedSegmentsFromDisk(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		utilization := func(isTiered string) float64 {
			return simulateTiered(
				t,
				model,
				"topics.t.config.remote.storage.enable="+isTiered,
				"topics.t.config.segment.bytes=20000000",
				"cluster.hardware={profile: m7g.xlarge, page_cache: 30 MB, disk_write: 15 MB/s, disk_read: 15 MB/s}",
			).MaxOrZero("broker.utilization{resource=disk}")
		}
		if added := utilization("true") - utilization("false"); !(added >= 0.8*1.5/15 && added <= 2*1.5/15) {
			t.Errorf("%s: uploads use %.3f of the disk, want about 0.1", model, added)
		}
	}
}

// Remote reads of at least 14 MB/s leave three brokers, each of which also replicates 4 MB/s and uploads
// 2 MB/s. They are neither replica traffic (12 MB/s) nor disk writes (6 MB/s).
func TestRemoteReadTraffic(t *testing.T) {
	t.Parallel()
	metricRanges{
		"network.out": {10.6e6, 14e6},
		"network.cross_zone{traffic=replication}": {11.9e6, 12.2e6},
		"disk.write": {5.9e6, 6.1e6},
	}.
		check(t, simulateTiered(t, "flow", "cluster.racks=3",
			"faults=[{at: 5 s, kind: consumer_stop, target: members of g, duration: 45 s}]"))
}

func (r metricRanges) check(t *testing.T, set *result.Set) {
	t.Helper()
	for name, want := range r {
		_, found := set.Metric(name)
		if !found || !(set.MaxOrZero(name) >= want[0] && set.MaxOrZero(name) <= want[1]) {
			t.Errorf("%s is %g, want %g to %g", name, set.MaxOrZero(name), want[0], want[1])
		}
	}
}

func simulateTiered(t *testing.T, model string, overrides ...string) *result.Set {
	t.Helper()
	source, err := os.ReadFile("testdata/tiered-storage.yaml")
	if err != nil {
		t.Fatal(err)
	}
	spec, problems := parse.Scenario("tiered-storage.yaml", source, parse.Options{
		Overrides: parseOverrides(t, overrides),
	})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1, Version: "test", Plane: model})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// The batch model starts with an hour on the disks and a week in the object store. Each of the 18 replicas
// has up to one more segment of 50 MB. The six active segments start partly full, so that each partition
// closes two segments in 100 s, and the last of them may still be uploading.
func TestBatchModelStartsWithFullTiers(t *testing.T) {
	t.Parallel()
	for _, limit := range []string{"ms=3600000", "bytes=3600000000"} {
		metricRanges{
			"tiered.local.size":  {64.8e9, 65.8e9},
			"tiered.remote.size": {3.628e12, 3.63e12},
			"tiered.uploaded":    {540e6, 650e6},
			"disk.used":          {0.0216, 0.022},
		}.
			check(t, simulateTiered(t, "batch", "cluster.logs=full", "cluster.hardware.disk=1 TB",
				"topics.t.config.segment.bytes=50000000",
				"topics.t.config.retention.ms=604800000", "topics.t.config.local.retention.ms=-2",
				"topics.t.config.local.retention."+limit))
	}
}

// Two groups with two reader threads per broker catch up like one group with one thread.
func TestGroupsShareRemoteReaders(t *testing.T) {
	t.Parallel()
	drain := func(names ...string) float64 {
		var groups, faults []string
		for _, name := range names {
			groups = append(groups, "{group: "+name+", topics: [t], members: 1, processing: 0.1 ms}")
			faults = append(faults, "{at: 5 s, kind: consumer_stop, target: members of "+name+", duration: 45 s}")
		}
		return simulateTiered(t, "flow", "consumers=["+strings.Join(groups, ",")+"]",
			"faults=["+strings.Join(faults, ",")+"]", "topics.t.config.segment.bytes=8000000",
			"cluster.config.remote.fetch.max.wait.ms=5000",
			fmt.Sprint("cluster.config.remote.log.reader.threads=", len(names))).MaxOrZero("lag.drain{group=a}")
	}
	if alone, shared := drain("a"), drain("a", "b"); !(shared >= 0.9*alone && shared <= 1.1*alone) {
		t.Errorf("two groups take %.1f s, want about %.1f s", shared, alone)
	}
}

// Eight consumers keep 16 reads of at least 113 ms open on two threads, so most reads time out. Without
// timeouts, the threads would deliver 48 MB/s and drain a backlog of 3 GB in 83 s, with 4 GB of remote reads.
// The whole run writes 7.2 GB.
func TestRemoteReadsTimeOutInTheQueue(t *testing.T) {
	t.Parallel()
	metricRanges{"tiered.read": {4.5e9, 7.2e9}}.check(t,
		simulateTiered(t, "flow", "duration=600 s", "cluster.hardware.disk=1 TB", "producers.p.rate=120/s",
			"topics.t.partitions=48", "topics.t.config.segment.bytes=16000000", "topics.t.config.retention.ms=900000",
			"consumers.g.members=8",
			"cluster.config.remote.log.reader.threads=2",
			"faults=[{at: 5 s, kind: consumer_stop, target: members of g, duration: 250 s}]"))
}

// A disk of 108 GB holds h = 5 h of records. Outages with an exponential duration of mean m = 1 h outlast
// that by m·exp(−h/m) on average, and there are 8.76 per year. That stops 60 records/s for 212 s per year.
// Allow 3 % for the restart and the records that wait in the producer.
func TestYearlyObjectStoreOutagesMatchClosedForm(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	set := simulateTiered(t, "years", "duration=365 d", "cluster.logs=full", "cluster.hardware.disk=108 GB",
		"faults=[{process: exponential, mtbf: 999 h, each: cluster, kind: object_store_outage, "+
			"duration: {exponential: 1 h}}]")
	lost := set.MeanOrZero("records.lost.buffer") + set.MeanOrZero("records.lost.expired")
	if !(math.Abs(lost/(60*212)-1) <= 0.03) {
		t.Errorf("%.0f records are rejected per year, want %d", lost, 60*212)
	}
}

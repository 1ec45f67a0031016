package sizing

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	mbPerSecond  = unit.ByteRate(unit.MB)
	mibPerSecond = unit.ByteRate(unit.MiB)
)

// TestResultsMatchPublishedFigures compares this package's results with figures that others have
// published for the same clusters, or that were derived from those by hand.
func TestResultsMatchPublishedFigures(t *testing.T) {
	t.Parallel()
	kept := func(retention time.Duration) float64 {
		var d Demand
		d.SetLoad(DailyLoad{Peak: 200 * mbPerSecond, PeakToTrough: 5, Retention: retention})
		return float64(d.RetainedBytes) / float64(200*mbPerSecond) / retention.Seconds()
	}
	nine := &Demand{PeakIngress: 300 * mbPerSecond, ReplicationFactor: 3, ConsumerGroupsPerByte: 2, Zones: 3}
	transfer := &Demand{
		PeakIngress: 300 * mibPerSecond, MeanToPeakRatio: 1, ReplicationFactor: 3, ConsumerGroupsPerByte: 2, Zones: 3,
	}
	consumers := &Demand{
		PeakIngress:             1e9,
		RecordSize:              1000,
		ConsumerGroupsPerByte:   1,
		ConsumerThroughput:      2.5e6,
		ToleratedConsumerOutage: 10 * time.Minute,
		MaxCatchUpTime:          30 * time.Minute,
	}
	documented := &MSKSizingInput{Ingress: 500 * mibPerSecond, Egress: 1000 * mibPerSecond, UsesTieredStorage: true}
	m5 := BrokerCapacity{DiskWriteRate: 1e12, NetworkRate: 93.75 * mbPerSecond}
	for _, c := range []struct {
		name              string
		got, want         float64
		relativeTolerance float64 // allowed error as a fraction of want; 0 requires an exact match
	}{
		// The retained fraction of a daily curve, computed by hand to three digits: 0.6 +
		// 0.4·sin(x)/x, where x = π·h/24 and h is the retention in hours.
		{"disk for 8 h of a day that swings fivefold, of the peak", kept(8 * time.Hour), 0.931, 0.001},
		{"for 6 h", kept(6 * time.Hour), 0.960, 0.001},
		{"for 4 h", kept(4 * time.Hour), 0.982, 0.001},
		{"for a week", kept(7 * day), 0.6, 1e-6},

		// The example from Strimzi pull request 5992: six brokers carry 615.21 % of one broker's
		// capacity, and each may be 70 % utilized.
		{"brokers that Cruise Control misses", float64(MissingBrokers(615.21, 100, 0.7, 6)), 3, 0},

		// The documented example of msk_sizing.py in aws/agent-toolkit-for-aws: a peak of 500 MiB/s
		// in and 1000 MiB/s out, with tiered storage.
		{"m7g.2xlarge by AWS's script", float64(mskLimitsOf("m7g.2xlarge").BrokerCountByMSKScript(documented)), 27, 0},
		{"m5.2xlarge", float64(mskLimitsOf("m5.2xlarge").BrokerCountByMSKScript(documented)), 33, 0},
		{"m7g.4xlarge", float64(mskLimitsOf("m7g.4xlarge").BrokerCountByMSKScript(documented)), 15, 0},
		{"m7g.large Express", float64(mskLimitsOf("m7g.large").ExpressBrokerCountByMSKScript(documented)), 45, 0},

		// Computed by hand for nine brokers in three zones, 300 MB/s, replication factor 3 and two
		// groups.
		{"disk, all there", float64(nine.TrafficPerBroker(9, Healthy).DiskWrite / mbPerSecond), 100, 1e-9},
		{"disk, a zone lost", float64(nine.TrafficPerBroker(9, ZoneLost).DiskWrite / mbPerSecond), 100, 1e-9},
		{"network in, a zone lost", float64(nine.TrafficPerBroker(9, ZoneLost).NetworkIn / mbPerSecond), 100, 1e-9},
		{"network out, all there", float64(nine.TrafficPerBroker(9, Healthy).NetworkOut / mbPerSecond), 133.333, 1e-5},
		{"network out, a zone lost", float64(nine.TrafficPerBroker(9, ZoneLost).NetworkOut / mbPerSecond), 150, 1e-9},

		// These cases size a group for one million records/s, at 2500 records/s per consumer. All
		// consumers are down for 10 min and must catch up within 30 min.
		{"members who catch up in time", float64(consumers.MinConsumers()), 534, 0},
		{"the same of 540 partitions", float64(consumers.ConsumersForPartitions(540)), 540, 0},
		{"the same of 1620, of which each takes three", float64(consumers.ConsumersForPartitions(1620)), 540, 0},
		{
			"partitions for 20 MB/s, 5 written and 3 read by one",
			float64(MinPartitions(20*mbPerSecond, 5*mbPerSecond, 3*mbPerSecond)),
			7,
			0,
		},

		// keda issue 1983: at 100,000 records/s committed every 5 s, the scaler sees half an
		// interval of lag. A threshold of 10,000 then requests 25 consumers, regardless of their
		// throughput.
		{
			"lag threshold for 25 members",
			float64((&Plan{ConsumersPerGroup: 25}).KEDASettings(&Demand{
				PeakIngress: 1e5, RecordSize: 1, MeanToPeakRatio: 1,
			}).LagThreshold),
			10_000,
			0,
		},

		// These cases count cross-zone traffic as AutoMQ, Redpanda and AWS do. The monthly costs
		// use $0.02 per GiB and 30 days.
		{"transfer between zones, MiB/s", float64(transfer.CrossZoneTraffic(false) / mibPerSecond), 1200, 1e-9},
		{"a month of it", AWSCatalogue().zoneTransferCost(transfer, false), 60750, 1e-9},
		{"with the nearest replica read, MiB/s", float64(transfer.CrossZoneTraffic(true) / mibPerSecond), 800, 1e-9},
		{"a month of that", AWSCatalogue().zoneTransferCost(transfer, true), 40500, 1e-9},

		// AWS's guide: three m5.large sustain 140.6, 93.8 and 70.3 MB/s for 0, 1 and 2 groups.
		{
			"brokers for 140.6 MB/s nobody reads",
			float64(BrokerCountByAWSGuide(&m5, &Demand{PeakIngress: 140.6 * mbPerSecond, ReplicationFactor: 3})),
			3,
			0,
		},
		{
			"for 93.7 MB/s with a group",
			float64(BrokerCountByAWSGuide(&m5, &Demand{
				PeakIngress: 93.7 * mbPerSecond, ReplicationFactor: 3, ConsumerGroupsPerByte: 1,
			})),
			3,
			0,
		},
		{
			"for 70.3 MB/s with two",
			float64(BrokerCountByAWSGuide(&m5, &Demand{
				PeakIngress: 70.3 * mbPerSecond, ReplicationFactor: 3, ConsumerGroupsPerByte: 2,
			})),
			3,
			0,
		},
		{
			"for 70.4 MB/s with two",
			float64(BrokerCountByAWSGuide(&m5, &Demand{
				PeakIngress: 70.4 * mbPerSecond, ReplicationFactor: 3, ConsumerGroupsPerByte: 2,
			})),
			4,
			0,
		},
	} {
		if !(math.Abs(c.got-c.want) <= c.relativeTolerance*c.want) {
			t.Errorf("%s: %g, want %g", c.name, c.got, c.want)
		}
	}
}

// TestRateCurveIsPlannedForItsPeak checks that network and CPU are sized for the peak rate, and
// disk space and transfer cost for the mean rate.
func TestRateCurveIsPlannedForItsPeak(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("curve.yaml", []byte(`scenario: curve
duration: 24 h
cluster: {brokers: 3, racks: 3}
topics: [{name: events, partitions: 12, replication_factor: 3, config: {retention.ms: 86400000}}]
producers:
  - {name: app, topic: events, record_size: 1 MB, rate: {shape: steps, steps: [{at: 0 h, rate: 10/s}, {at: 12 h, rate: 30/s}]}}
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	var d Demand
	if err := d.SetLoadFromScenario(spec); err != nil {
		t.Fatal(err)
	}
	if d.PeakIngress != 30*mbPerSecond || !(math.Abs(d.MeanToPeakRatio-20./30) <= 1e-9) ||
		!(math.Abs(float64(d.RetainedBytes)/(20e6*86400)-1) <= 1e-9) {
		t.Errorf("%v at the peak, of which %.3f on average, and %v kept",
			d.PeakIngress/mbPerSecond, d.MeanToPeakRatio, d.RetainedBytes)
	}
}

// TestEachGroupGetsEnoughConsumers uses two consumer groups. In the first, 2000 records/s at 3 ms
// each keep 6 consumers busy. In the second, 20,000 records/s at 0.75 ms each keep 15 busy. To
// recover from a 10-minute outage within 30 minutes, each group needs one third more consumers.
func TestEachGroupGetsEnoughConsumers(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("groups.yaml", []byte(`scenario: groups
duration: 24 h
cluster: {brokers: 3, racks: 3}
topics: [{name: "orders", partitions: 120, replication_factor: 3}, {name: clicks, partitions: 120, replication_factor: 3}]
producers:
  - {name: shop, topic: orders, record_size: 4 KiB, rate: 2000/s}
  - {name: web, topic: clicks, record_size: 500 B, rate: 20000/s}
consumers:
  - {group: billing, topics: [orders], members: 1, processing: {time: 3 ms}}
  - {group: stats, topics: [clicks], members: 1, processing: {time: 0.75 ms}}
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	d := Demand{ToleratedConsumerOutage: 10 * time.Minute, MaxCatchUpTime: 30 * time.Minute}
	if err := d.SetLoadFromScenario(spec); err != nil {
		t.Fatal(err)
	}
	billing := d.ConsumersForGroup(spec, &spec.Groups[0])
	stats := d.ConsumersForGroup(spec, &spec.Groups[1])
	if billing != 8 || stats != 20 {
		t.Errorf("%d and %d members, want 8 and 20", billing, stats)
	}
	if all := float64(d.MinConsumers()) * d.ConsumerGroupsPerByte; all != 28 {
		t.Errorf("%g members in all, want 28", all)
	}
}

// TestDiskSpaceForLostBrokerIsReservedOnlyAboveReplicationFactor checks that disk space for a lost broker's replicas is
// reserved only if there are more brokers than the replication factor.
func TestDiskSpaceForLostBrokerIsReservedOnlyAboveReplicationFactor(t *testing.T) {
	t.Parallel()
	d := Demand{
		PeakIngress:       mbPerSecond,
		RetainedBytes:     1e12,
		ReplicationFactor: 3,
		Partitions:        12,
		ToleratedFailure:  BrokerLost,
	}
	three, _ := d.diskUsage(&BrokerCapacity{}, 3)
	four, _ := d.diskUsage(&BrokerCapacity{}, 4)
	if !(three <= 1.02e12) || !(four >= 0.99e12) {
		t.Errorf("%.3g of 3 brokers' disks and %.3g of 4 brokers', want 1 TB of both", three, four)
	}
	h, _ := scenario.HardwareByName("kafka.m7g.large")
	if msk, _ := d.diskUsage(new(CapacityWithLimits(ProviderCatalogue("msk"), h)), 4); !(msk <= 0.77e12) {
		t.Errorf("%.3g of 4 MSK brokers' disks, want 0.75 TB, because MSK replaces a failed broker", msk)
	}
}

func mskLimitsOf(name string) *MSKLimits {
	c := AWSCatalogue()
	for i := range c.Machines {
		if c.Machines[i].Name == name {
			return c.Machines[i].MSK
		}
	}
	return nil
}

// TestTrafficMatchesRedpandaTable uses 500 MB/s of ingress, 1500 MB/s of egress and replication
// factor 3. The table rounds to 5 MB/s and counts only consumer traffic as reads.
func TestTrafficMatchesRedpandaTable(t *testing.T) {
	t.Parallel()
	d := Demand{PeakIngress: 500 * mbPerSecond, ReplicationFactor: 3, ConsumerGroupsPerByte: 3}
	for _, c := range []struct {
		nodes         int
		written, read unit.ByteRate
	}{{3, 500, 500}, {5, 300, 300}, {7, 215, 215}} {
		moved := d.TrafficPerBroker(c.nodes, Healthy)
		copied := d.PeakIngress * 2 / unit.ByteRate(c.nodes)
		for _, got := range []struct{ actual, want unit.ByteRate }{
			{moved.DiskWrite, c.written}, {moved.NetworkOut - copied, c.read},
		} {
			if rounded := 5 * unit.ByteRate(math.Round(float64(got.actual/mbPerSecond)/5)); rounded != got.want {
				t.Errorf("%d nodes: %v MB/s, want %v", c.nodes, got.actual/mbPerSecond, got.want)
			}
		}
	}
}

// TestBurstCreditRunsOut uses a link that sustains 100 MB/s and bursts to 300 MB/s for half an
// hour. It can send 200 MB/s for one hour, and 400 MB/s not at all.
func TestBurstCreditRunsOut(t *testing.T) {
	t.Parallel()
	h := &scenario.Hardware{
		NetworkBase:   100 * mbPerSecond,
		NetworkBurst:  300 * mbPerSecond,
		NetworkCredit: 30 * time.Minute,
		DiskWrite:     1000 * mbPerSecond,
		DiskBurst:     1000 * mbPerSecond,
	}
	for in, want := range map[unit.ByteRate][]BurstLimit{
		100: nil,
		200: {{NetworkIn, time.Hour, 100 * mbPerSecond}},
		400: {{NetworkIn, 0, 100 * mbPerSecond}},
	} {
		d := Demand{PeakIngress: in * mbPerSecond, ReplicationFactor: 1}
		if got := d.BurstLimits(h, 1); !slices.Equal(got, want) {
			t.Errorf("%v MB/s: %+v, want %+v", in, got, want)
		}
	}
}

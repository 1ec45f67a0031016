package plan

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	mb  = unit.ByteRate(unit.MB)
	mib = unit.ByteRate(unit.MiB)
)

// TestPublishedCases are figures that others have published, or that follow from them by
// hand: each is what this package says of the same cluster.
func TestPublishedCases(t *testing.T) {
	t.Parallel()
	kept := func(retention time.Duration) float64 {
		var d Demand
		d.Fill(Load{Peak: 200 * mb, Swing: 5, Retention: retention})
		return float64(d.Kept) / float64(200*mb) / retention.Seconds()
	}
	nine := &Demand{In: 300 * mb, Copies: 3, Groups: 2, Zones: 3}
	transfer := &Demand{In: 300 * mib, Mean: 1, Copies: 3, Groups: 2, Zones: 3}
	consumers := &Demand{In: 1e9, Record: 1000, Groups: 1, Member: 2.5e6, Away: 10 * time.Minute, Level: 30 * time.Minute}
	documented := &MSKDemand{In: 500 * mib, Out: 1000 * mib, Tiered: true}
	m5 := Broker{Write: 1e12, Network: 93.75 * mb}
	for _, c := range []struct {
		what      string
		got, want float64
		within    float64 // of want; 0: exactly
	}{
		// By hand: 0.6 + 0.4·sin(x)/x with x = π·h/24, to three digits.
		{"disk for 8 h of a day that swings fivefold, of the peak", kept(8 * time.Hour), 0.931, 0.001},
		{"for 6 h", kept(6 * time.Hour), 0.960, 0.001},
		{"for 4 h", kept(4 * time.Hour), 0.982, 0.001},
		{"for a week", kept(7 * day), 0.6, 1e-6},

		// Strimzi pull request 5992: six brokers at 615.21 % with a threshold of 0.7.
		{"brokers that Cruise Control misses", float64(Missing(615.21, 100, 0.7, 6)), 3, 0},

		// aws/agent-toolkit-for-aws, msk_sizing.py, its documented call: 500 MiB/s in at the peak,
		// 1000 out, tiered.
		{"m7g.2xlarge by AWS's script", float64(msk("m7g.2xlarge").Script(documented)), 27, 0},
		{"m5.2xlarge", float64(msk("m5.2xlarge").Script(documented)), 33, 0},
		{"m7g.4xlarge", float64(msk("m7g.4xlarge").Script(documented)), 15, 0},
		{"m7g.large Express", float64(msk("m7g.large").ScriptExpress(documented)), 45, 0},

		// Nine brokers in three zones, 300 MB/s, three copies, two groups, by hand.
		{"disk, all there", float64(nine.Traffic(9, Whole).Write / mb), 100, 1e-9},
		{"disk, a zone lost", float64(nine.Traffic(9, ZoneLost).Write / mb), 100, 1e-9},
		{"network in, a zone lost", float64(nine.Traffic(9, ZoneLost).In / mb), 100, 1e-9},
		{"network out, all there", float64(nine.Traffic(9, Whole).Out / mb), 133.333, 1e-5},
		{"network out, a zone lost", float64(nine.Traffic(9, ZoneLost).Out / mb), 150, 1e-9},

		// A million records a second, 2500 a member, all away for 10 min and level 30 min later.
		{"members who catch up in time", float64(consumers.Members()), 534, 0},
		{"the same of 540 partitions", float64(consumers.MembersOf(540)), 540, 0},
		{"the same of 1620, of which each takes three", float64(consumers.MembersOf(1620)), 540, 0},
		{"partitions for 20 MB/s, 5 written and 3 read by one", float64(LeastPartitions(20*mb, 5*mb, 3*mb)), 7, 0},

		// keda issue 1983: 100,000 records a second, committed every 5 s, of which a scaler sees half
		// an interval; a threshold of 10,000 wants 25 members of them, whatever one can do.
		{"lag threshold for 25 members", float64((&Plan{Members: 25}).Scaler(&Demand{In: 1e5, Record: 1, Mean: 1}).LagThreshold), 10_000, 0},

		// Pages of AutoMQ, Redpanda and AWS agree on how this is counted; $0.02 a GiB, 30 days.
		{"transfer between zones, MiB/s", float64(transfer.BetweenZones(false) / mib), 1200, 1e-9},
		{"a month of it", AWS().transfer(transfer, false), 60750, 1e-9},
		{"with the nearest replica read, MiB/s", float64(transfer.BetweenZones(true) / mib), 800, 1e-9},
		{"a month of that", AWS().transfer(transfer, true), 40500, 1e-9},

		// AWS's guide: three m5.large sustain 140.6, 93.8 and 70.3 MB/s for 0, 1 and 2 groups.
		{"brokers for 140.6 MB/s nobody reads", float64(Guide(&m5, &Demand{In: 140.6 * mb, Copies: 3})), 3, 0},
		{"for 93.7 MB/s with a group", float64(Guide(&m5, &Demand{In: 93.7 * mb, Copies: 3, Groups: 1})), 3, 0},
		{"for 70.3 MB/s with two", float64(Guide(&m5, &Demand{In: 70.3 * mb, Copies: 3, Groups: 2})), 3, 0},
		{"for 70.4 MB/s with two", float64(Guide(&m5, &Demand{In: 70.4 * mb, Copies: 3, Groups: 2})), 4, 0},
	} {
		if math.Abs(c.got-c.want) > c.within*c.want {
			t.Errorf("%s: %g, want %g", c.what, c.got, c.want)
		}
	}
}

// TestACurveIsPlannedForItsPeak: what counts for links and processors is its highest hour, for
// disks and transfer its mean.
func TestACurveIsPlannedForItsPeak(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("curve.yaml", []byte(`scenario: curve
duration: 24 h
cluster: {brokers: 3, racks: 3}
topics: [{name: events, partitions: 12, replication_factor: 3, config: {retention.ms: 86400000}}]
producers:
  - {name: app, topic: events, record_size: 1 MB, rate: {shape: steps, steps: [{at: 0 h, rate: 10/s}, {at: 12 h, rate: 30/s}]}}
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	var d Demand
	if err := d.FillFrom(spec); err != nil {
		t.Fatal(err)
	}
	if d.In != 30*mb || math.Abs(d.Mean-20./30) > 1e-9 || math.Abs(float64(d.Kept)/(20e6*86400)-1) > 1e-9 {
		t.Errorf("%v at the peak, of which %.3f on average, and %v kept", d.In/mb, d.Mean, d.Kept)
	}
}

// TestEachGroupGetsTheMembersThatItNeeds: 2000 records a second of 4 KiB at 3 ms keep 6 members busy, and
// 20,000 of 500 B at 0.75 ms 15. To make up for 10 minutes within 30 takes a third more.
func TestEachGroupGetsTheMembersThatItNeeds(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("groups.yaml", []byte(`scenario: groups
duration: 24 h
cluster: {brokers: 3, racks: 3}
topics: [{name: "orders", partitions: 120, replication_factor: 3}, {name: clicks, partitions: 120, replication_factor: 3}]
producers:
  - {name: shop, topic: orders, record_size: 4 KiB, rate: 2000/s}
  - {name: web, topic: clicks, record_size: 500 B, rate: 20000/s}
consumers:
  - {group: billing, topics: [orders], members: 1, processing: {time: 3 ms}}
  - {group: stats, topics: [clicks], members: 1, processing: {time: 0.75 ms}}
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	d := Demand{Away: 10 * time.Minute, Level: 30 * time.Minute}
	if err := d.FillFrom(spec); err != nil {
		t.Fatal(err)
	}
	if billing, stats := d.MembersFor(spec, &spec.Groups[0]), d.MembersFor(spec, &spec.Groups[1]); billing != 8 || stats != 20 {
		t.Errorf("%d and %d members, want 8 and 20", billing, stats)
	}
	if all := float64(d.Members()) * d.Groups; all != 28 {
		t.Errorf("%g members in all, want 28", all)
	}
}

// TestWhoHasACopyNeedsNoOther: of a cluster of as many brokers as there are copies nobody takes
// over what a lost one had; of a larger one the others do.
func TestWhoHasACopyNeedsNoOther(t *testing.T) {
	t.Parallel()
	d := Demand{In: mb, Kept: 1e12, Copies: 3, Partitions: 12, Survives: BrokerLost}
	three, _ := d.space(3)
	four, _ := d.space(4)
	if three > 1.02e12 || four < 0.99e12 {
		t.Errorf("%.3g of 3 brokers' disks and %.3g of 4 brokers', want 1 TB of both", three, four)
	}
}

func msk(name string) *MSK {
	c := AWS()
	for i := range c.Machines {
		if c.Machines[i].Name == name {
			return c.Machines[i].MSK
		}
	}
	return nil
}

// TestTrafficIsThatOfRedpandasTable: 500 MB/s in, 1500 read, three copies. It rounds to
// 5 MB/s, and counts as read what goes to consumers.
func TestTrafficIsThatOfRedpandasTable(t *testing.T) {
	t.Parallel()
	d := Demand{In: 500 * mb, Copies: 3, Groups: 3}
	for _, c := range []struct {
		nodes         int
		written, read unit.ByteRate
	}{{3, 500, 500}, {5, 300, 300}, {7, 215, 215}} {
		moved := d.Traffic(c.nodes, Whole)
		copied := d.In * 2 / unit.ByteRate(c.nodes)
		for _, got := range []struct{ is, want unit.ByteRate }{{moved.Write, c.written}, {moved.Out - copied, c.read}} {
			if rounded := 5 * unit.ByteRate(math.Round(float64(got.is/mb)/5)); rounded != got.want {
				t.Errorf("%d nodes: %v MB/s, want %v", c.nodes, got.is/mb, got.want)
			}
		}
	}
}

// TestCreditsEnd: who may send 100 MB/s for good and 300 for half an hour sends 200 for a whole
// one, and 400 not at all.
func TestCreditsEnd(t *testing.T) {
	t.Parallel()
	h := &scenario.Hardware{NetworkBase: 100 * mb, NetworkBurst: 300 * mb, NetworkCredit: 30 * time.Minute, DiskWrite: 1000 * mb, DiskBurst: 1000 * mb}
	for in, want := range map[unit.ByteRate][]Credit{
		100: nil,
		200: {{NetworkIn, time.Hour, 100 * mb}},
		400: {{NetworkIn, 0, 100 * mb}},
	} {
		d := Demand{In: in * mb, Copies: 1}
		if got := d.Credits(h, 1); !slices.Equal(got, want) {
			t.Errorf("%v MB/s: %+v, want %+v", in, got, want)
		}
	}
}

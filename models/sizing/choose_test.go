package sizing

import (
	"fmt"
	"testing"
	"time"
)

// typicalDemand returns a demand of 200 MB/s with two consumer groups and three days of retention.
func typicalDemand() *Demand {
	d := &Demand{
		ReplicationFactor:       3,
		ConsumerGroupsPerByte:   2,
		RecordSize:              1024,
		ConsumerThroughput:      10 * mbPerSecond,
		ToleratedConsumerOutage: 10 * time.Minute,
		MaxCatchUpTime:          30 * time.Minute,
		MaxRereplicationTime:    day,
		Zones:                   3,
		ToleratedFailure:        ZoneLost,
	}
	d.SetLoad(DailyLoad{Peak: 200 * mbPerSecond, PeakToTrough: 1, Retention: 3 * day})
	return d
}

// TestPlansAreSufficientAndMinimal checks that no resource exceeds its allowed utilization, that no
// smaller cluster suffices, and that no other instance type is more than 1 % cheaper than the best
// plan.
func TestPlansAreSufficientAndMinimal(t *testing.T) {
	t.Parallel()
	c := AWSCatalogue()
	d := typicalDemand()
	plans, rejected := ChoosePlans(c, d)
	if len(plans)+len(rejected) != len(c.Machines) {
		t.Errorf("%d machines have a plan and %d none, of %d", len(plans), len(rejected), len(c.Machines))
	}
	for i := range plans {
		p := &plans[i]
		if strain := UsageClosestToLimit(p.ResourceUsages).FractionOfAllowedLoad(); !(strain <= 1) {
			t.Errorf("%s: %.3f of what it may take", p.Machine.Name, strain)
		}
		for n := d.nextBalancedBrokerCount(2); n < p.Brokers; n = d.nextBalancedBrokerCount(n) {
			if fewer := UsageClosestToLimit(c.usagesWithBrokers(p, d, n)); !(fewer.FractionOfAllowedLoad() > 1) {
				t.Errorf("%s: %d brokers would do, not %d", p.Machine.Name, n, p.Brokers)
			}
		}
		if !(p.Cost.Total() >= plans[0].Cost.Total()/MaxPriceRatioForFewerBrokers) {
			t.Errorf("%s costs %.0f, and the first %.0f", p.Machine.Name, p.Cost.Total(), plans[0].Cost.Total())
		}
		if p.Partitions%p.Brokers != 0 || p.Partitions < p.ConsumersPerGroup {
			t.Errorf("%s: %d partitions on %d brokers for %d members",
				p.Machine.Name, p.Partitions, p.Brokers, p.ConsumersPerGroup)
		}
	}
	for _, r := range rejected {
		if !(r.Bottleneck.FractionOfAllowedLoad() > 1) {
			t.Errorf("%s is refused for %v, which fits", r.Machine.Name, r.Bottleneck.Resource)
		}
	}
}

// TestCandidateBrokerCountsGiveEveryBrokerLeaders checks that unbalanced sizes are skipped. For example, Kafka's
// default placement leaves six of nine brokers in three zones without any leader.
func TestCandidateBrokerCountsGiveEveryBrokerLeaders(t *testing.T) {
	t.Parallel()
	for zones, want := range map[int][]int{1: {1, 2, 3, 4}, 2: {2, 6, 10}, 3: {3, 6, 12, 15, 21}} {
		d := Demand{Zones: zones}
		n := 0
		for _, next := range want {
			n = d.nextBalancedBrokerCount(n)
			if n != next {
				t.Errorf("%d zones: %d brokers, want %d", zones, n, next)
			}
		}
	}
}

// TestHigherDemandIsNeverCheaper checks that more load, more groups or a larger tolerated failure
// never lower the cost by more than MaxPriceRatioForFewerBrokers.
func TestHigherDemandIsNeverCheaper(t *testing.T) {
	t.Parallel()
	c := AWSCatalogue()
	price := func(change func(*Demand)) float64 {
		d := typicalDemand()
		change(d)
		plans, _ := ChoosePlans(c, d)
		return plans[0].Cost.Total()
	}
	usual := price(func(*Demand) {})
	for name, change := range map[string]func(*Demand){
		"twice the load": func(d *Demand) { *d = d.Scaled(2) },
		"another group":  func(d *Demand) { d.ConsumerGroupsPerByte++ },
		"another copy":   func(d *Demand) { d.ReplicationFactor++ },
	} {
		if got := price(change); !(got >= usual/MaxPriceRatioForFewerBrokers) {
			t.Errorf("%s costs %.0f, and without it %.0f", name, got, usual)
		}
	}
	if less := price(func(d *Demand) { d.ToleratedFailure = Healthy }); !(less <= usual*MaxPriceRatioForFewerBrokers) {
		t.Errorf("to survive nothing costs %.0f, and a zone's loss %.0f", less, usual)
	}
}

// BenchmarkRecommendWithFiftyInstanceTypes measures how long users wait for the first output of a
// capacity plan. It runs at three load levels, because a higher load has more partition counts to
// evaluate.
func BenchmarkRecommendWithFiftyInstanceTypes(b *testing.B) {
	c := AWSCatalogue()
	for i := 0; len(c.Machines) < 50; i++ {
		m := c.Machines[i]
		m.Name = fmt.Sprintf("%s-%d", m.Name, i)
		c.Machines = append(c.Machines, m)
	}
	for _, times := range []float64{1, 50, 2500} {
		b.Run(fmt.Sprintf("%.0fMBps", 200*times), func(b *testing.B) {
			q := &Request{
				Demand: typicalDemand().Scaled(times), LowLoadFactor: 0.5, HighLoadFactor: 1, MonthlyGrowth: 0.05,
			}
			for b.Loop() {
				c.Recommend(q)
			}
		})
	}
}

func TestConsumersOfOtherZonesKeepUpWithFollowerFetching(t *testing.T) {
	t.Parallel()
	d := typicalDemand()
	d.FetchesFromFollowers = true
	for d.PeakIngress = mbPerSecond; d.PeakIngress < 500*mbPerSecond; d.PeakIngress += 7 * mbPerSecond {
		partitions := d.PartitionCountFor(3)
		survivors := d.ConsumersForPartitions(partitions) * 2 / 3
		if survivors == 0 || !(float64(d.PeakIngress)*
			float64((partitions+survivors-1)/survivors) <= float64(d.ConsumerThroughput)*float64(partitions)) {
			t.Errorf("%d consumers cannot read %v from %d partitions", survivors, d.PeakIngress, partitions)
		}
	}
}

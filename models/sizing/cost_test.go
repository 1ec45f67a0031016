package sizing

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func constantDemand(rate unit.ByteRate, retention time.Duration) *Demand {
	d := typicalDemand()
	d.SetLoad(DailyLoad{Peak: rate, PeakToTrough: 1, Retention: retention})
	return d
}

func priceOf(t *testing.T, d *Demand, instanceType string, brokers int, disk unit.Bytes) *MonthlyCost {
	t.Helper()
	h, found := scenario.HardwareByName(instanceType)
	if !found {
		t.Fatalf("%s is not valid hardware", instanceType)
	}
	cluster := &scenario.Cluster{Brokers: slices.Repeat([]scenario.Broker{{Hardware: h}}, brokers), Controllers: 3}
	return &ProviderCatalogue(ProviderOf(h)).PriceCluster(d, cluster, disk).Cost
}

// The totals are the output of AWS's msk_sizing.py (aws/agent-toolkit-for-aws d6ad2e4), which leaves half
// of each volume free. Its month has 730 h instead of 720 h, which accounts for up to 1.4 %.
func TestMSKBillsAgreeWithAWSSizingScript(t *testing.T) {
	t.Parallel()
	small := constantDemand(20*mbPerSecond, 3*day)
	large := constantDemand(200*mbPerSecond, day)
	for _, c := range []struct {
		demand       *Demand
		instanceType string
		brokers      int
		want         float64
	}{
		{small, "kafka.m7g.large", 6, 5748},
		{small, "express.m7g.large", 3, 3824},
		{large, "kafka.m7g.large", 33, 34149},
		{large, "express.m7g.large", 18, 31444},
	} {
		got := priceOf(t, c.demand, c.instanceType, c.brokers, c.demand.RetainedBytes*3*2/unit.Bytes(c.brokers))
		t.Logf("%d %s: %.0f", c.brokers, c.instanceType, got.Total())
		if !(math.Abs(got.Total()/c.want-1) <= 0.015) {
			t.Errorf("%d %s cost %v, want %g in total", c.brokers, c.instanceType, got.Lines, c.want)
		}
	}
}

// The totals are from "The Case for Self-Hosting Kafka" (Platformatory, 2026-11). Converting each line
// of the bill to that article's conventions, which README.md lists, must reproduce them. The
// tolerance of 0.01 % allows for rounded prices.
func TestLargeBillsReconcileWithPublishedTotals(t *testing.T) {
	t.Parallel()
	const gbPerGiB, tieredShare = 1.073741824, 1 - 4./168
	d := typicalDemand()
	d.SetLoad(DailyLoad{Peak: 2000 * mbPerSecond, PeakToTrough: 1, Retention: 7 * day, LocalRetention: 4 * time.Hour})
	d.FetchesFromFollowers = true
	d.ConsumerGroupsPerByte = 3
	for _, c := range []struct {
		instanceType                                                            string
		brokerShare, volumePrice, objectPrice, transferPrice, tieredReads, want float64
	}{
		{"m7i.2xlarge", 1, 0.08, 0.023, 0.02, 0, 328723},
		{"n2-standard-8", 0.8, 0.10, 0.02, 0.0107, 0, 198673},
		{"kafka.m7g.2xlarge", 1, 0.10, 0.06, 0.02, 1166, 183878},
		{"Standard_D8s_v5", 1, 0.081, 0.018, 0, 0, 45768},
	} {
		h, _ := scenario.HardwareByName(c.instanceType)
		prices := ProviderCatalogue(ProviderOf(h))
		bill := priceOf(t, d, c.instanceType, 50, 2592*unit.GB)
		t.Logf("%s: %.0f %v", c.instanceType, bill.Total(), bill.Lines)
		got := bill.PriceOf(CostBrokers)/c.brokerShare*730/720 + c.tieredReads + 50*2592*c.volumePrice +
			gbPerGiB*(bill.PriceOf(CostObjectStorage)*tieredShare*c.objectPrice/prices.ObjectStoragePrice+
				bill.PriceOf(CostZoneTransfer)*c.transferPrice/max(prices.ZoneTransferPrice, 1e-9))
		if !(math.Abs(got/c.want-1) <= 1e-4) {
			t.Errorf("%s: got %.0f, want %.0f", c.instanceType, got, c.want)
		}
	}
}

// With three zones and two groups, each byte crosses a zone boundary 2/3 times from its producer,
// twice to followers, and 4/3 times to consumers.
func TestTransferAndStandbyCosts(t *testing.T) {
	t.Parallel()
	const gib = 1000 // written per month
	for _, c := range []struct {
		instanceType       string
		price, replication float64
	}{
		{"m7g.large", 0.02, 2},
		{"kafka.m7g.large", 0.02, 0},
		{"express.m7g.large", 0.02, 0},
		{"n2-standard-8", 0.01, 2},
		{"Standard_D8s_v5", 0, 2},
	} {
		d := constantDemand(gib*unit.ByteRate(unit.GiB)/secondsPerMonth, day)
		leader := priceOf(t, d, c.instanceType, 3, 0)
		d.FetchesFromFollowers = true
		nearest := priceOf(t, d, c.instanceType, 3, 0)
		d.HasStandby = true
		standby := priceOf(t, d, c.instanceType, 3, 0)
		got := []float64{
			leader.PriceOf(CostZoneTransfer), nearest.PriceOf(CostZoneTransfer), standby.PriceOf(CostRegionTransfer),
		}
		want := []float64{gib * c.price * (2 + c.replication), gib * c.price * (2./3 + c.replication), gib * 0.02}
		if !slices.EqualFunc(got, want, func(a, b float64) bool { return math.Abs(a-b) < 1e-6 }) {
			t.Errorf("%s: transfer costs %v, want %v", c.instanceType, got, want)
		}
		// The standby costs as much as the primary cluster, plus one core at 4 to 5 cents per hour.
		mirror := (standby.Total() - standby.PriceOf(CostRegionTransfer) - 2*nearest.Total()) / hoursPerMonth
		if !(mirror >= 0.04 && mirror <= 0.05) {
			t.Errorf("%s: the mirror costs %g per hour", c.instanceType, mirror)
		}
	}
}

func TestCommitmentAppliesOnlyToOwnInstances(t *testing.T) {
	t.Parallel()
	for provider, committed := range map[string][]string{"aws": {CostBrokers, CostControllers}, "msk": nil} {
		c := ProviderCatalogue(provider)
		d := typicalDemand()
		list := c.BestPlan(d)
		c.Discounts = Discounts{Negotiated: 0.1, Commitment: 0.5}
		discounted := c.monthlyCost(list, d, controllerCount)
		if want := 0.45 * list.Cost.Consumers; !(math.Abs(discounted.Consumers-want) <= 1e-6) {
			t.Errorf("%s: the consumers cost %g, want %g", provider, discounted.Consumers, want)
		}
		for _, l := range discounted.Lines {
			want := 0.9 * list.Cost.PriceOf(l.Item)
			if slices.Contains(committed, l.Item) {
				want /= 2
			}
			if !(math.Abs(l.Price-want) <= 1e-6) {
				t.Errorf("%s: %s cost %g, want %g", provider, l.Item, l.Price, want)
			}
		}
	}
}

// The steps must add up, and end near the cheapest of all 16 combinations. A plan with fewer brokers and
// a skipped step may each cost 1 % more.
func TestSavingStepsReachCheapestCombination(t *testing.T) {
	t.Parallel()
	for _, provider := range hardware.Providers {
		c := ProviderCatalogue(provider)
		req := &Request{
			Demand: *typicalDemand(), HighLoadFactor: 1, UncompressedShare: 1, CompressionRatio: 2, CanAutoscale: true,
		}
		req.Demand.SetLoad(DailyLoad{Peak: 100 * mbPerSecond, PeakToTrough: 4, Retention: 3 * day})
		stated := c.BestPlan(&req.Demand)
		price := stated.Cost.Total()
		for _, step := range c.findSavings(req, stated) {
			price -= step.Saving
			if !(math.Abs(price-step.Plan.Cost.Total()) <= 1e-6) {
				t.Errorf("%s: the savings leave %g, but the plan costs %g", provider, price, step.Plan.Cost.Total())
			}
		}
		for combination := range 16 {
			d := req.Demand
			for i, kind := range []SavingKind{TieredStorage, Compression, Autoscaling, FollowerFetching} {
				if combination>>i&1 == 1 {
					d = c.ApplySaving(req, d, kind)
				}
			}
			if other := c.BestPlan(&d).Cost.Total(); !(other*1.02 >= price) {
				t.Errorf("%s: the steps end at %.0f, but combination %04b costs %.0f",
					provider, price, combination, other)
			}
		}
	}
}

func TestExpressPlansStayWithinPublishedLimits(t *testing.T) {
	t.Parallel()
	for _, groups := range []float64{1, 4} {
		d := constantDemand(500*mibPerSecond, 30*day)
		d.ConsumerGroupsPerByte = groups
		plans, rejected := ChoosePlans(ProviderCatalogue("msk-express"), d)
		for _, p := range plans {
			quota := 15.625 / 2 * float64(p.Machine.Cores*p.Brokers)
			if !(0.75*quota >= 500) || !(2*quota >= 500*groups) || p.Brokers > 60 {
				t.Errorf("%d %s for %g groups", p.Brokers, p.Machine.Name, groups)
			}
		}
		// Four groups need 64 of the smallest brokers.
		if len(plans) == 0 || (len(rejected) > 0) != (groups == 4) {
			t.Errorf("%g groups: %d plans, %d rejected types", groups, len(plans), len(rejected))
		}
	}
}

func TestEveryInstanceTypeIsHardware(t *testing.T) {
	t.Parallel()
	for _, provider := range hardware.Providers {
		for _, m := range ProviderCatalogue(provider).Machines {
			h, found := scenario.HardwareByName(m.Name)
			if !found || ProviderOf(h) != provider || h.Cores != m.Cores || h.LocalDiskSize() != m.LocalDiskSize {
				t.Errorf("%s of %s is %+v", m.Name, provider, h)
			}
		}
	}
}

func TestMSKChargesForAllProvisionedThroughput(t *testing.T) {
	t.Parallel()
	volume := &VolumeType{Throughput: 250 << 20, PricePerMiB: 0.08, ChargesAllThroughput: true}
	for _, c := range []struct {
		throughput unit.ByteRate
		want       float64
	}{{250 << 20, 0}, {300 << 20, 24}} {
		if got := volume.throughputPrice(c.throughput); !(math.Abs(got-c.want) <= 1e-9) {
			t.Errorf("%v costs %g, want %g", c.throughput, got, c.want)
		}
	}
}

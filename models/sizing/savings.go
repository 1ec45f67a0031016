package sizing

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A SavingKind is a way to lower the bill that keeps the replication, the tolerated failures and the
// retention unchanged.
type SavingKind uint8

// The kinds of savings. Resizing and ChangingProvider apply only to an existing cluster.
const (
	FollowerFetching SavingKind = iota
	Resizing
	Compression
	TieredStorage
	Autoscaling
	ChangingProvider
)

// Label returns the name of the saving for people.
func (k SavingKind) Label() string {
	return [...]string{
		"same-zone reads", "resizing", "compression", "tiered storage", "consumer autoscaling", "another provider",
	}[k]
}

// A SavingStep is one step towards the cheapest safe cluster. Its plan includes all earlier steps.
type SavingStep struct {
	Kind           SavingKind
	Saving         float64 // of the monthly total, compared with the previous step
	ConsumerSaving float64 // likewise, of the consumers' machines
	Plan           Plan
	// BufferSettings lists the settings without which the busiest replica fetcher of a resized cluster
	// would be saturated. It is empty if the current ones suffice.
	BufferSettings string
	// LocalDiskBytes is the data per broker if the step moves an existing cluster to instances with local disks.
	LocalDiskBytes float64
}

const (
	// minSavingFraction is the share of the bill below which a saving is not worth its drawback. The
	// value is a judgement call.
	minSavingFraction = 0.01
	// typicalCompressionRatio is the ratio that scenarios assume for zstd (docs/scenarios.md).
	typicalCompressionRatio = 2.5
)

// SuggestedLocalRetention returns the local retention for tiered storage: four hours, which is a
// judgement call, or longer if consumers would otherwise catch up from object storage.
func (d *Demand) SuggestedLocalRetention() time.Duration {
	return max(4*time.Hour, d.ToleratedConsumerOutage+d.MaxCatchUpTime)
}

// compressed returns the demand after a share of its bytes is compressed by the given ratio. The
// number of records, and so the number of consumers, stays the same.
func (d Demand) compressed(share, ratio float64) Demand {
	f := 1 - share + share/ratio
	d.ConsumerThroughput *= unit.ByteRate(f)
	d.RecordSize = max(1, unit.Bytes(float64(d.RecordSize)*f))
	return d.Scaled(f)
}

// IsCompressible reports whether a producer sends its records uncompressed.
func IsCompressible(p *scenario.Producer) bool {
	return p.Config.CompressionRatio == 1 && p.Compression.Codec == "" && !p.Compression.IsRateAlreadyCompressed
}

// UncompressedShare returns the share of a scenario's peak traffic that is sent uncompressed.
func UncompressedShare(spec *scenario.Spec) float64 {
	var uncompressed, all float64
	for i := range spec.Producers {
		p := &spec.Producers[i]
		bytes := p.Rate.PeakWithoutBursts() * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
		all += bytes
		if IsCompressible(p) {
			uncompressed += bytes
		}
	}
	return uncompressed / max(all, 1e-9)
}

// ApplySaving returns the demand with a saving applied. It is unchanged if the saving does not apply.
func (c *Catalogue) ApplySaving(req *Request, d Demand, kind SavingKind) Demand {
	switch kind {
	case FollowerFetching:
		d.FetchesFromFollowers = true
	case Compression:
		if req.CompressionRatio > 1 {
			return d.compressed(req.UncompressedShare, req.CompressionRatio)
		}
	case TieredStorage:
		if d.TieredBytes == 0 && c.ObjectStoragePrice > 0 {
			d.SetLocalRetention(d.SuggestedLocalRetention())
			return c.withMinTieredRetention(d)
		}
	case Autoscaling:
		d.Autoscaled = d.Autoscaled || (req.CanAutoscale && d.MeanToPeakRatio < 1)
	case Resizing, ChangingProvider:
	}
	return d
}

// BestPlan returns the first plan of ChoosePlans, or nil if there is none.
func (c *Catalogue) BestPlan(d *Demand) *Plan {
	if plans, _ := ChoosePlans(c, d); len(plans) > 0 {
		return &plans[0]
	}
	return nil
}

// A savingSearch collects the steps that pay off, one after another.
type savingSearch struct {
	demand          Demand
	cost            MonthlyCost
	steps           []SavingStep
	existing        *scenario.Spec // the scenario of an existing cluster, or nil
	existingIngress unit.ByteRate
}

// try takes a step if its plan, which may be nil, saves enough and can replicate its load.
func (s *savingSearch) try(kind SavingKind, d Demand, p *Plan) {
	if p == nil {
		return
	}
	step := SavingStep{Kind: kind, Plan: *p}
	if s.existing != nil { // Its consumers stay as they are.
		step.Plan.Cost.Consumers = s.cost.Consumers
	}
	step.Saving = s.cost.Total() - p.Cost.Total()
	step.ConsumerSaving = s.cost.Consumers - step.Plan.Cost.Consumers
	if step.Saving+step.ConsumerSaving <= s.cost.Total()*minSavingFraction {
		return
	}
	ok := true
	if s.existing != nil && s.existingIngress > 0 && kind != FollowerFetching {
		loadFactor := float64(d.PeakIngress / s.existingIngress)
		step.BufferSettings, ok = bufferSettingsFor(s.existing, p.Brokers, loadFactor)
		ok = ok && p.canCarryBusiestBroker(s.existing, loadFactor)
		if p.Disk.Volume == nil && p.Catalogue.Managed == nil {
			step.LocalDiskBytes = float64(d.RetainedBytes) * d.ReplicationFactor / float64(p.Brokers)
		}
	}
	if ok {
		s.steps = append(s.steps, step)
		s.demand = d
		s.cost = step.Plan.Cost
	}
}

// canCarryBusiestBroker reports whether the plan's brokers have the throughput for a multiple of a scenario's
// load with the scenario's own partitions. The plan itself assumes an even load.
func (p *Plan) canCarryBusiestBroker(spec *scenario.Spec, loadFactor float64) bool {
	if slices.ContainsFunc(spec.Topics, func(t scenario.Topic) bool { return t.ReplicationFactor > p.Brokers }) {
		return false
	}
	b := p.BrokerCapacity()
	profile, _ := scenario.HardwareByName(p.hardwareProfile())
	h := *profile
	h.Cores = b.Cores
	f := newLimitFinder(withHardware(rebalanced(spec, p.Brokers), &h), new(workload.PartitionFractionCache))
	f.addBrokerLimits(&b)
	f.addPartitionQuotas(&b)
	return !slices.ContainsFunc(f.limits, func(l Limit) bool { return l.IsExceededAt(loadFactor) })
}

// bufferSettingsFor returns the socket buffer settings that a scenario's cluster needs with another number
// of brokers and a multiple of its load. ok is false if no buffers let the busiest fetcher keep up.
func bufferSettingsFor(spec *scenario.Spec, brokers int, loadFactor float64) (settings string, ok bool) {
	resized := withBrokerCount(spec, brokers)
	l := resized.ReplicationLoad(0)
	l.BytesPerSecond *= loadFactor
	if l.Utilization() <= scenario.SaturatedConnectionUtilization {
		return "", true
	}
	l.Window = resized.Clusters[0].Windows().Send(-1)
	return resized.DescribeAutotuning(&l), l.Utilization() <= scenario.SaturatedConnectionUtilization
}

// findSavings returns the steps from a plan to the cheapest safe one. Each step that changes the load
// on the brokers chooses them anew. No saving makes an earlier one unprofitable, so one pass suffices.
func (c *Catalogue) findSavings(req *Request, best *Plan) []SavingStep {
	s := savingSearch{demand: req.Demand.Scaled(req.HighLoadFactor), cost: best.Cost}
	for _, kind := range []SavingKind{FollowerFetching, Autoscaling} {
		if d := c.ApplySaving(req, s.demand, kind); d != s.demand {
			sameBrokers := d // The number of consumers may change, but the brokers stay unless they are too few.
			sameBrokers.MinBrokers = best.Brokers
			s.try(kind, d, best.ResizedFor(&sameBrokers))
		}
	}
	for _, kind := range []SavingKind{Compression, TieredStorage} {
		if d := c.ApplySaving(req, s.demand, kind); d != s.demand {
			s.try(kind, d, c.BestPlan(&d))
		}
	}
	return s.steps
}

// FindClusterSavings returns the steps from an existing cluster, as priced by PriceCluster, to the
// cheapest safe one. The last step may move to one of the other providers.
func (c *Catalogue) FindClusterSavings(
	req *Request,
	spec *scenario.Spec,
	today *Plan,
	others []*Catalogue,
) []SavingStep {
	s := savingSearch{demand: req.Demand, cost: today.Cost, existing: spec, existingIngress: req.Demand.PeakIngress}
	nearest := c.ApplySaving(req, s.demand, FollowerFetching)
	s.try(FollowerFetching, nearest, c.PriceCluster(&nearest, &spec.Clusters[0], today.Disk.Size))
	s.try(Resizing, s.demand, c.BestPlan(&s.demand))
	for _, kind := range []SavingKind{Compression, TieredStorage} {
		if d := c.ApplySaving(req, s.demand, kind); d != s.demand {
			s.try(kind, d, c.BestPlan(&d))
		}
	}
	var cheapest *Plan
	for _, other := range others {
		p := other.BestPlan(new(other.AdaptDemand(s.demand)))
		if p != nil && (cheapest == nil || p.Cost.Total() < cheapest.Cost.Total()) {
			cheapest = p
		}
	}
	s.try(ChangingProvider, s.demand, cheapest)
	return s.steps
}

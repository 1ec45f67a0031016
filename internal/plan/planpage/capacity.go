package planpage

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Capacity holds the figures of a cluster's report that `kafkasim compare` shows. Each is NaN if it does not apply.
type Capacity struct {
	Broker, Zone Survival // of their loss at the peak
	// Growth is the multiple of the load at FirstLimit. GrowthOfBrokers leaves out the limits of the clients.
	Growth, GrowthOfBrokers float64
	FirstLimit              string  // a noun phrase, or "" if it is unknown
	RebuildSeconds          float64 // infinite if the peak leaves no bandwidth
}

// Survival is the outcome of a failure. Better outcomes are higher.
type Survival uint8

// The values of Survival.
const (
	UnknownSurvival Survival = iota
	StopsWrites
	FillsDisks
	OverloadsBrokers
	Survives
)

// Capacity returns the main figures of the cluster.
func (c *Cluster) Capacity() *Capacity {
	d := &c.PlanningRequest.Demand
	limits := c.assess().Limits
	figures := &Capacity{
		Broker:          c.survival(sizing.BrokerLost, guarantee.BrokerOutageTolerance),
		Growth:          limits[0].Traffic,
		GrowthOfBrokers: firstClusterLimit(limits).Traffic,
		FirstLimit:      limits[0].Name,
		RebuildSeconds:  math.NaN(),
	}
	if racks := c.Spec.Clusters[0].Racks(); len(racks) > 1 {
		figures.Zone = c.survival(sizing.ZoneLost, guarantee.RackOutageTolerance)
	} else if racks[0] != "" {
		figures.Zone = StopsWrites
	}
	if d.ReplicationFactor > 1 && !c.BrokerCapacity.HasManagedStorage {
		figures.RebuildSeconds = secondsOf(d.EstimateBrokerReplacement(c.BrokerCapacity, c.brokerCount()))
	}

	if !c.hasKnownHardware() {
		figures.Growth, figures.GrowthOfBrokers, figures.RebuildSeconds = math.NaN(), math.NaN(), math.NaN()
		figures.FirstLimit = ""
	}
	return figures
}

// hasKnownHardware is false for containers on one machine, which stand in for unknown hardware.
func (c *Cluster) hasKnownHardware() bool { return !c.BrokerCapacity.IsShared(sizing.DiskThroughput) }

// survival returns Survives if the writes continue, and `plan --cluster --survive` passes the brokers for a failure.
func (c *Cluster) survival(failure sizing.ClusterState, guaranteeKind string) Survival {
	stopsWrites := func(g guarantee.Guarantee) bool { return g.Kind == guaranteeKind && g.Level < 1 }
	if slices.ContainsFunc(guarantee.ForScenario(c.Spec), stopsWrites) {
		return StopsWrites
	}

	request := *c.PlanningRequest
	request.Demand.ToleratedFailure = failure
	tested := c
	if failure != c.PlanningRequest.Demand.ToleratedFailure {
		tested = &Cluster{Spec: c.Spec, PlanningRequest: &request, BrokerCapacity: c.BrokerCapacity}
	}

	switch first := firstClusterLimit(tested.assess().Limits); {
	case first.Traffic < 1 && first.IsDiskSpace():
		return FillsDisks
	case first.Traffic < 1 || isOverloadedByFailure(new(tested.tightestUsage())):
		return OverloadsBrokers
	}
	return Survives
}

// Lowest returns the worse of each figure of two clusters, or nil if either is nil.
func (a *Capacity) Lowest(b *Capacity) *Capacity {
	if a == nil || b == nil {
		return nil
	}
	lowest := *a
	if b.Growth < a.Growth {
		lowest = *b
	}
	lowest.Broker = min(a.Broker, b.Broker)
	lowest.Zone = min(a.Zone, b.Zone)
	lowest.GrowthOfBrokers = min(a.GrowthOfBrokers, b.GrowthOfBrokers)
	lowest.RebuildSeconds = max(a.RebuildSeconds, b.RebuildSeconds)
	return &lowest
}

// A Move is the reassignment of partitions to another number of brokers, or to more replicas.
type Move struct {
	sizing.ReassignmentEstimate // zero if the hardware is unknown

	AddedBrokers    int // negative if brokers are removed
	Bytes           float64
	LargerDisk      unit.Bytes // the size to which the disks must grow first, or 0
	IsOnNewHardware bool       // whether the hardware must change before the data moves
	NeedsNewCluster bool       // whether the provider cannot remove brokers
}

// Seconds returns the duration of the move, which is infinite if the peak leaves no bandwidth.
// It is NaN if the hardware is unknown.
func (m *Move) Seconds() float64 {
	if m.Duration == 0 && m.Bytes > 0 {
		return math.NaN()
	}
	return secondsOf(m.ReassignmentEstimate)
}

func secondsOf(e sizing.ReassignmentEstimate) float64 {
	if e.Duration == scenario.Forever {
		return math.Inf(1)
	}
	return e.Duration.Seconds()
}

// MoveTo returns the move of the cluster's data to the brokers of another, or nil if there is none. If their hardware
// differs, the data moves on the faster one.
func (c *Cluster) MoveTo(after *Cluster, quotas sizing.Quotas) *Move {
	d, is := &c.PlanningRequest.Demand, &after.PlanningRequest.Demand
	r := sizing.Resize{From: c.brokerCount(), To: after.brokerCount(), FormerReplicationFactor: d.ReplicationFactor}
	if r.From == r.To && !after.hasMoreReplicasThan(c) {
		return nil
	}
	m := &Move{AddedBrokers: r.To - r.From, NeedsNewCluster: r.To < r.From && !quotas.CanRemoveBrokers}
	if c.BrokerCapacity.HasManagedStorage {
		return m
	}

	// New replicas must be copied too, and data that the other version does not keep need not be.
	if is.ReplicationFactor != d.ReplicationFactor || is.RetainedBytes < d.RetainedBytes {
		d = is
	}

	m.Bytes = d.BytesMovedBy(r)
	if c.hasKnownHardware() {
		m.ReassignmentEstimate = d.EstimateResize(c.BrokerCapacity, r)
	}
	if other := d.EstimateResize(after.BrokerCapacity, r); after.hasKnownHardware() && other.Duration < m.Duration {
		m.ReassignmentEstimate = other
		m.IsOnNewHardware = true
	}
	if was := c.BrokerCapacity.DiskSize; was > 0 && after.BrokerCapacity.DiskSize > was {
		m.LargerDisk = after.BrokerCapacity.DiskSize
	}
	return m
}

func (c *Cluster) hasMoreReplicasThan(other *Cluster) bool {
	return slices.ContainsFunc(c.Spec.Topics, func(is scenario.Topic) bool {
		return slices.ContainsFunc(other.Spec.Topics, func(was scenario.Topic) bool {
			return was.Name == is.Name && was.ReplicationFactor < is.ReplicationFactor
		})
	})
}

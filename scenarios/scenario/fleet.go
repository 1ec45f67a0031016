package scenario

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// MachineKind is a class of machines with the same failure rates.
type MachineKind uint8

// Machine kinds with known failure rates.
const (
	AWSNVMe MachineKind = iota + 1 // AWS instances with local disks, which are lost with the instance
	AWSEBS                         // AWS instances with EBS volumes, which outlive the instance
	OwnHDD                         // on-premises machines with hard disks in one data centre room
)

// AllMachineKinds returns every machine kind whose failure rates are known.
func AllMachineKinds() []MachineKind { return []MachineKind{AWSNVMe, AWSEBS, OwnHDD} }

// Name returns the kind's name as a scenario file writes it, or "" for the zero value.
func (m MachineKind) Name() string {
	switch m {
	case AWSNVMe:
		return "aws_nvme"
	case AWSEBS:
		return "aws_ebs"
	case OwnHDD:
		return "own_hdd"
	default:
		return ""
	}
}

// FailureRateLevel selects the low, likely or high estimate of failure rates. HighRates also
// assumes slow re-replication.
type FailureRateLevel uint8

// Failure rate levels of a fleet.
const (
	LowRates FailureRateLevel = iota + 1
	LikelyRates
	HighRates
)

// A Fleet is a preset of all random faults of a cluster, both hardware failures and human errors.
type Fleet struct {
	Machines MachineKind
	Rates    FailureRateLevel
	Line     int // line in the scenario file, for messages
}

// HasFleet reports whether any cluster takes its random faults from a fleet preset.
func (s *Spec) HasFleet() bool {
	return slices.ContainsFunc(s.Clusters, func(c Cluster) bool { return c.Fleet.Machines != 0 })
}

// WithFailureRates returns the scenario with its fleets at another failure rate level, or s itself
// if it has no fleet. The result has the same hash as a file that specifies that level.
func (s *Spec) WithFailureRates(r FailureRateLevel) *Spec {
	return s.withFleets(func(c *Cluster) Fleet {
		if c.Fleet.Machines == 0 {
			return Fleet{}
		}
		return Fleet{Machines: c.Fleet.Machines, Rates: r, Line: c.Fleet.Line}
	})
}

// WithDefaultFleet returns the scenario with the typical random faults of its hardware, at the
// likely rates. It returns s itself if the scenario already has random faults.
func (s *Spec) WithDefaultFleet() *Spec {
	if slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Process != nil }) {
		return s
	}
	return s.withFleets(func(c *Cluster) Fleet {
		return Fleet{Machines: c.Brokers[0].Hardware.machineKind(), Rates: LikelyRates}
	})
}

// withFleets returns the scenario with each cluster's fleet replaced by the result of fleetOf. The
// zero Fleet means no fleet.
func (s *Spec) withFleets(fleetOf func(*Cluster) Fleet) *Spec {
	changed := *s
	changed.Clusters = slices.Clone(s.Clusters)
	changed.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f Fault) bool { return f.Process != nil && f.Process.Cause != "" })
	for i := range changed.Clusters {
		changed.Clusters[i].Fleet = fleetOf(&s.Clusters[i])
		changed.Faults = append(changed.Faults, changed.FleetFaults(i)...)
	}
	if slices.EqualFunc(s.Clusters, changed.Clusters, func(a, b Cluster) bool { return a.Fleet == b.Fleet }) {
		return s
	}
	changed.SHA256 = changed.ComputeHash()
	return &changed
}

// machineKind derives the machine kind from the profile's name. The AWS storage families (i, im,
// is, d, h) have local disks, and the other AWS families use EBS volumes.
func (h *Hardware) machineKind() MachineKind {
	family, size, _ := strings.Cut(h.Name, ".")
	digit := strings.IndexAny(family, "0123456789")
	if digit < 0 || size == "" {
		return OwnHDD
	}
	switch family[:digit] {
	case "i", "im", "is", "d", "h":
		return AWSNVMe
	case "m", "c", "r", "t", "x":
		return AWSEBS
	}
	return OwnHDD
}

// ReplicationRate returns the rate at which a broker of the cluster's fleet re-replicates missed or
// lost data. It returns 0 if the cluster has no fleet.
func (c *Cluster) ReplicationRate() unit.ByteRate {
	switch rates := c.Fleet.Rates - LowRates; c.Fleet.Machines {
	case AWSNVMe:
		return replicationRates().nvme[rates]
	case AWSEBS:
		return replicationRates().ebs[rates]
	case OwnHDD:
		return replicationRates().hdd[rates]
	}
	return 0
}

// FleetFaults returns the random faults that a cluster's fleet preset expands to.
func (s *Spec) FleetFaults(cluster int) []Fault {
	c := &s.Clusters[cluster]
	var all []Fault
	for _, row := range failureModes() {
		if !slices.Contains(row.machineKinds, c.Fleet.Machines) {
			continue
		}
		for _, f := range row.faults(c) {
			f.Duration, f.Line, f.Topic = Forever, c.Fleet.Line, -1
			if len(s.Clusters) > 1 {
				f.Target = Target{Kind: TargetCluster, Cluster: cluster}
			}
			all = append(all, f)
		}
	}
	return all
}

// faults returns the random faults of a failure mode: one fault, or two if some of the failures are
// more severe than the rest.
func (r *failureMode) faults(c *Cluster) []Fault {
	level := c.Fleet.Rates - LowRates
	typical := FaultProcess{
		PerYear: r.failuresPerYear[level], Each: r.failureUnit, Duration: RandomDuration{Distribution: LognormalTime, Median: r.downtime.median, P99: r.downtime.p99},
		Together: r.correlation, Emptied: r.dataLossShare[level], Cause: r.cause, Human: r.isHumanError,
	}
	typical.Together.Share = r.affectedShare[level]
	kind, severe := r.kind, typical
	if r.failureUnit == "rack" && len(c.AllRacks()) == 0 { // without racks, all brokers count as one rack
		typical.Each, severe.Each = "cluster", "cluster"
		if kind == RackLoss {
			kind = MachineLoss
		}
	}
	switch {
	case r.hasBursts && len(c.Racks()) < len(c.Brokers):
		typical.PerYear *= 1 - burstShare
		severe.PerYear *= burstShare / 2 // each burst accounts for two failures
		severe.Together = CorrelatedFailure{Brokers: 2, Within: burstWindow}
		return []Fault{{Kind: kind, Process: &typical}, {Kind: kind, Process: &severe}}
	case r.totalLossShare > 0:
		typical.PerYear *= 1 - r.totalLossShare
		severe.PerYear *= r.totalLossShare
		severe.Emptied = 0
		return []Fault{{Kind: kind, Process: &typical}, {Kind: DiskLoss, Process: &severe}}
	}
	return []Fault{{Kind: kind, Process: &typical}}
}

package scenario

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// Machines are of a kind that fails alike.
type Machines uint8

// The kinds whose failures are known.
const (
	AWSNVMe Machines = iota + 1 // AWS instances with disks of their own, which go with them
	AWSEBS                      // AWS instances with volumes that outlive them
	OwnHDD                      // machines with hard disks in one room of a data centre
)

// AllMachines lists every kind of machine whose failure rates are known.
func AllMachines() []Machines { return []Machines{AWSNVMe, AWSEBS, OwnHDD} }

// Name returns the kind's name as a scenario file writes it, or "" for the zero value.
func (m Machines) Name() string {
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

// Rates says which end of what is known of failures is taken. With high rates copying is slow too.
type Rates uint8

// Rates of a fleet.
const (
	LowRates Rates = iota + 1
	LikelyRates
	HighRates
)

// A Fleet stands for all that fails at random of a cluster's machines, and of those who run them.
type Fleet struct {
	Machines Machines
	Rates    Rates
	Line     int // in the file, for messages
}

// HasFleet reports whether some cluster's random faults are those of a fleet.
func (s *Spec) HasFleet() bool {
	return slices.ContainsFunc(s.Clusters, func(c Cluster) bool { return c.Fleet.Machines != 0 })
}

// AtRates is the scenario with its fleets at other rates: s itself where it has none. Its hash is
// that of a file that says so.
func (s *Spec) AtRates(r Rates) *Spec {
	return s.withFleets(func(c *Cluster) Fleet {
		if c.Fleet.Machines == 0 {
			return Fleet{}
		}
		return Fleet{Machines: c.Fleet.Machines, Rates: r, Line: c.Fleet.Line}
	})
}

// WithFleet is the scenario with what usually fails of its machines, at likely rates: s itself
// where something fails at random already.
func (s *Spec) WithFleet() *Spec {
	if slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Process != nil }) {
		return s
	}
	return s.withFleets(func(c *Cluster) Fleet {
		return Fleet{Machines: c.Brokers[0].Hardware.machines(), Rates: LikelyRates}
	})
}

// withFleets gives each cluster a fleet; the zero one is none.
func (s *Spec) withFleets(of func(*Cluster) Fleet) *Spec {
	changed := *s
	changed.Clusters = slices.Clone(s.Clusters)
	changed.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f Fault) bool { return f.Process != nil && f.Process.Cause != "" })
	for i := range changed.Clusters {
		changed.Clusters[i].Fleet = of(&s.Clusters[i])
		changed.Faults = append(changed.Faults, changed.FleetFaults(i)...)
	}
	if slices.EqualFunc(s.Clusters, changed.Clusters, func(a, b Cluster) bool { return a.Fleet == b.Fleet }) {
		return s
	}
	changed.SHA256 = changed.ComputeHash()
	return &changed
}

// machines are the kind that a profile's name belongs to. AWS's storage families (i, im, is, d, h)
// have disks of their own, its others volumes.
func (h *Hardware) machines() Machines {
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

// CopyRate is how fast a broker copies what it has missed, or lost, by its cluster's fleet; 0
// without one.
func (c *Cluster) CopyRate() unit.ByteRate {
	switch rates := c.Fleet.Rates - LowRates; c.Fleet.Machines {
	case AWSNVMe:
		return copyRates().nvme[rates]
	case AWSEBS:
		return copyRates().ebs[rates]
	case OwnHDD:
		return copyRates().hdd[rates]
	}
	return 0
}

// FleetFaults are the random faults that a cluster's fleet stands for.
func (s *Spec) FleetFaults(cluster int) []Fault {
	c := &s.Clusters[cluster]
	var all []Fault
	for _, row := range fleetRows() {
		if !slices.Contains(row.machines, c.Fleet.Machines) {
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

// faults are the random faults of a row: one, or two where some of its failures do more than the
// others.
func (r *fleetRow) faults(c *Cluster) []Fault {
	rates := c.Fleet.Rates - LowRates
	usual := FaultProcess{
		PerYear: r.perYear[rates], Each: r.each, Duration: RandomDuration{Distribution: LognormalTime, Median: r.away.median, P99: r.away.p99},
		Together: r.together, Emptied: r.emptied[rates], Cause: r.cause, Human: r.human,
	}
	usual.Together.Share = r.share[rates]
	kind, worst := r.kind, usual
	if r.each == "rack" && len(c.AllRacks()) == 0 { // then all stand in one
		usual.Each, worst.Each = "cluster", "cluster"
		if kind == RackLoss {
			kind = MachineLoss
		}
	}
	switch {
	case r.bursts && len(c.Racks()) < len(c.Brokers):
		usual.PerYear *= 1 - burstShare
		worst.PerYear *= burstShare / 2 // each is one of two
		worst.Together = Together{Brokers: 2, Within: burstTime}
		return []Fault{{Kind: kind, Process: &usual}, {Kind: kind, Process: &worst}}
	case r.gone > 0:
		usual.PerYear *= 1 - r.gone
		worst.PerYear *= r.gone
		worst.Emptied = 0
		return []Fault{{Kind: kind, Process: &usual}, {Kind: DiskLoss, Process: &worst}}
	}
	return []Fault{{Kind: kind, Process: &usual}}
}

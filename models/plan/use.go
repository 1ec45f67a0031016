package plan

import (
	"math"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Resource is what can run out.
type Resource uint8

// The resources of a broker.
const (
	NetworkIn Resource = iota
	NetworkOut
	DiskThroughput
	CPU
	DiskSpace
	PartitionCount
)

// String names it in words.
func (r Resource) String() string {
	return [...]string{"network in", "network out", "disk throughput", "cpu", "disk space", "partitions"}[r]
}

// Unit is that of its load, as result.Quantity takes it.
func (r Resource) Unit() string {
	return [...]string{"bytes/s", "bytes/s", "bytes/s", "cores", "bytes", ""}[r]
}

// most is the share of a resource that a plan may take: the rest is for what no plan knows.
//
// Source: the default goals of Cruise Control (0.7 of the processors, 0.8 of network and
// disk). What catches up is known to be done in time, and may take all there is.
func (r Resource) most(s State) float64 {
	switch {
	case s == CatchingUp || s == Refilling || r == PartitionCount:
		return 1
	case r == CPU:
		return 0.7
	}
	return 0.8
}

// A Use is how much of a resource a broker needs.
type Use struct {
	Resource Resource
	State    State
	Load     float64 // in the resource's unit
	Fixed    float64 // of it, what does not grow with the demand
	Limit    float64 // what there is
	Most     float64 // the share of it that a plan may take
}

// Share is the load as a share of what there is.
func (u Use) Share() float64 { return u.Load / u.Limit }

// Strain is the load as a share of what a plan may take: above 1 the plan does not hold.
func (u Use) Strain() float64 { return u.Share() / u.Most }

// Breaks is how many times the demand takes all there is.
func (u Use) Breaks() float64 {
	if u.Load <= u.Fixed {
		return math.Inf(1)
	}
	return max(0, u.Limit-u.Fixed) / (u.Load - u.Fixed)
}

// Carries is how many times the demand takes what a plan may take.
func (u Use) Carries() float64 {
	if u.Load <= u.Fixed {
		return math.Inf(1)
	}
	return max(0, u.Limit*u.Most-u.Fixed) / (u.Load - u.Fixed)
}

// Uses is what the demand takes of each of n brokers, by state and resource.
func (d *Demand) Uses(b *Broker, n int) []Use {
	states := d.states()
	all := make([]Use, 0, 4*len(states)+2)
	add := func(r Resource, s State, load, fixed, limit float64) {
		most := r.most(s)
		if d.Most > 0 && s == Whole && r <= CPU {
			most = min(most, d.Most)
		}
		all = append(all, Use{r, s, load, fixed, limit, most})
	}
	for _, s := range states {
		t := d.Traffic(n, s)
		if s == CatchingUp && b.remembers(t.Write) > d.Away.Seconds() {
			t.Read = 0
		}
		disk := float64(t.Write) + float64(t.Read)*float64(b.Write)/float64(b.Read)
		add(NetworkIn, s, float64(t.In), 0, float64(b.Network))
		add(NetworkOut, s, float64(t.Out), 0, float64(b.Network))
		add(DiskThroughput, s, disk, 0, float64(b.Write))
		add(CPU, s, b.Idle+float64(t.In+t.Out)/1e6*b.CPUPerMB.Seconds(), b.Idle, float64(b.Cores))
	}
	replicas := float64(d.PartitionsOn(n)) * d.Copies / float64(n)
	add(PartitionCount, Whole, replicas, replicas, float64(mostPartitions(b.Cores)))
	if b.Space > 0 {
		space, fixed := d.space(n)
		add(DiskSpace, Whole, space, fixed, float64(b.Space))
	}
	return all
}

// remembers is how many seconds of what is written the page cache holds.
func (b *Broker) remembers(write unit.ByteRate) float64 { return float64(b.PageCache) / float64(write) }

// space is what a broker's disks hold: its part of all copies and of deleted files, up to a segment more a
// replica, as the active one is not deleted (UnifiedLog.deleteOldSegments), and its part of
// what a lost broker held, where one may be lost for good. fixed is what the segments take.
func (d *Demand) space(n int) (bytes, fixed float64) {
	fixed = float64(d.PartitionsOn(n)) * d.Copies / float64(n) * min(segment, float64(d.Kept)/float64(d.PartitionsOn(n)))
	bytes = float64(d.Kept+d.Deleted)*d.Copies/float64(n) + fixed
	if d.Survives != Whole && float64(n) > d.Copies { // else all that are left have a copy already
		bytes, fixed = bytes*float64(n)/float64(n-1), fixed*float64(n)/float64(n-1)
	}
	return bytes, fixed
}

// Space is how large the disks of each of n brokers are to be.
func (d *Demand) Space(n int) float64 {
	bytes, _ := d.space(n)
	return bytes / DiskSpace.most(Whole)
}

// Busiest is the use with the highest strain.
func Busiest(uses []Use) Use {
	most := uses[0]
	for _, u := range uses[1:] {
		if u.Strain() > most.Strain() {
			most = u
		}
	}
	return most
}

// Breaking is the use that is first at all there is when the demand grows. Volumes grow with
// it, as far as they can, while they are in use; and what catches up only takes longer.
func (p *Plan) Breaking(d *Demand) Use {
	b := p.best()
	return Breaking(d.Uses(&b, p.Brokers))
}

// best is its broker with the largest and fastest volumes that there are.
func (p *Plan) best() Broker {
	if v := p.Disk.Volume; v != nil {
		return p.Machine.broker(Disk{v, v.Largest, v.sustained(v.Largest)})
	}
	return p.Broker()
}

// Breaking is the same of a cluster that stays as it is.
func Breaking(uses []Use) Use { return first(uses, Use.Breaks) }

// Carries is how many times the demand a plan carries, with larger volumes.
func (p *Plan) Carries(d *Demand) float64 {
	b, least := p.best(), math.Inf(1)
	for _, u := range d.Uses(&b, p.Brokers) {
		least = min(least, u.Carries())
	}
	return least
}

// Carrying is the use that is first at what a plan may take.
func Carrying(uses []Use) Use { return first(uses, Use.Carries) }

func first(uses []Use, factor func(Use) float64) Use {
	least := uses[0]
	for _, u := range uses[1:] {
		if u.lasting() && factor(u) < factor(least) {
			least = u
		}
	}
	return least
}

// headroom is how many times the demand takes all there is of a resource.
func (r Resource) headroom(uses []Use) float64 {
	least := math.Inf(1)
	for _, u := range uses {
		if u.Resource == r {
			least = min(least, u.Breaks())
		}
	}
	return least
}

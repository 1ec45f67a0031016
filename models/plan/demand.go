// Package plan is the arithmetic of capacity: what a load asks of each resource of a
// broker, with everything there and with something lost; how many brokers of which machine
// carry it; and what they cost. Nothing is simulated here.
package plan

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Demand is what a cluster has to carry.
type Demand struct {
	In     unit.ByteRate // from all producers at the peak, as they send it
	Mean   float64       // of the day, as a share of In
	Copies float64       // of a byte, over all topics: the replication factor
	Fewest int           // brokers: as many as a topic has copies; 0: Copies says it
	Groups float64       // that read a byte, over all topics
	// Kept is how much is kept at once, one copy of it.
	Kept unit.Bytes
	// Deleted is how much has been deleted but still occupies the disks at the peak (file.delete.delay.ms), per replica.
	Deleted unit.Bytes
	// Stored is how much lies in object storage: all but the newest segments, each once.
	Stored unit.Bytes
	// Partitions are given, or 0 to be chosen.
	Partitions int
	Record     unit.Bytes    // mean size
	Member     unit.ByteRate // what one consumer processes
	// Away is how long consumers may all be away, and Level how long they then take at most
	// until they are level again.
	Away, Level time.Duration
	// Autoscaled groups have as many members as the hour needs.
	Autoscaled bool
	// Refill is how long a lost disk may take to be copied back.
	Refill time.Duration
	// Most is the share of network, disks and processors that may be in use at the peak while
	// everything is there; 0: as always.
	Most     float64
	Zones    int
	Survives State // BrokerLost, ZoneLost, or Whole for nothing
}

// Times is the demand that is f times as high.
func (d Demand) Times(f float64) Demand {
	d.In *= unit.ByteRate(f)
	d.Kept = unit.Bytes(float64(d.Kept) * f)
	d.Deleted = unit.Bytes(float64(d.Deleted) * f)
	d.Stored = unit.Bytes(float64(d.Stored) * f)
	return d
}

// Within takes from a cluster over how many racks it stands. One that stands in a single rack survives no loss of it.
func (d *Demand) Within(c *scenario.Cluster) {
	var racks []string
	for i := range c.Brokers {
		racks = append(racks, c.Brokers[i].Rack)
	}
	slices.Sort(racks)
	d.Zones = len(slices.Compact(racks))
	if d.Zones < 2 && d.Survives == ZoneLost {
		d.Survives = BrokerLost
	}
}

// A State is what a cluster is in when it has to carry the load.
type State uint8

// The states; each is harder than Whole in its own way.
const (
	Whole State = iota
	BrokerLost
	ZoneLost
	CatchingUp // all consumers were away, and read what they have missed
	Refilling  // a broker has lost its disk, and copies all of it back within Refill
)

// String says it as in "with a zone lost".
func (s State) String() string {
	switch s {
	case Whole:
		return "all there"
	case BrokerLost:
		return "a broker lost"
	case ZoneLost:
		return "a zone lost"
	case CatchingUp:
		return "consumers catching up"
	case Refilling:
		return "a disk re-replicated"
	}
	return ""
}

// states are those that a plan has to carry the peak in.
func (d *Demand) states() []State {
	all := []State{Whole}
	if d.Survives != Whole {
		all = append(all, BrokerLost)
	}
	if d.Survives != Whole && d.Refill > 0 {
		all = append(all, Refilling)
	}
	if d.Survives == ZoneLost {
		all = append(all, ZoneLost)
	}
	if d.Groups > 0 && d.Away > 0 {
		all = append(all, CatchingUp)
	}
	return all
}

// A Traffic is what one broker moves in a second: the one that moves most, each way.
type Traffic struct {
	In, Out, Write unit.ByteRate
	Read           unit.ByteRate // from its disks: what its memory no longer has
}

// Traffic is that of each of n brokers that are left, at the peak. Who is lost takes his
// copies along: the others write what they wrote before, and send what the lost leaders
// sent, but to fewer followers:
//
//	in = write = W·R/n    out = W·(G + R·(1 − lost) − 1)/(n·(1 − lost))
//
// Source: AWS, "Best practices for right-sizing your Apache Kafka clusters" (2022),
// equation 1, for lost = 0; for a lost share the same count over those who are left.
func (d *Demand) Traffic(n int, s State) Traffic {
	each, lost, reads := float64(d.In)/float64(n), d.lost(n, s), d.Groups
	t := Traffic{In: unit.ByteRate(each * d.Copies)}
	if s == CatchingUp {
		pace := max(d.pace(), float64(d.MembersOf(d.Partitions))*float64(d.Member)/float64(d.In)) // as fast as they can
		reads *= pace
		t.Read = unit.ByteRate(each * pace) // groups that read together read once
	}
	if d.Stored > 0 { // the leader sends it there once
		reads++
	}
	t.Out = unit.ByteRate(each * (reads + max(0, d.Copies*(1-lost)-1)) / (1 - lost))
	if s == Refilling { // the one takes in what the others send
		copied := float64(d.Kept) * d.Copies / float64(n) / d.Refill.Seconds()
		t.In += unit.ByteRate(copied)
		t.Read = unit.ByteRate(copied / float64(max(1, n-1)))
		t.Out += t.Read
	}
	t.Write = t.In
	return t
}

// lost is the share of n brokers that is away.
func (d *Demand) lost(n int, s State) float64 {
	switch s {
	case BrokerLost:
		if n > 1 {
			return 1 / float64(n)
		}
	case ZoneLost:
		if d.Zones > 1 {
			return 1 / float64(d.Zones)
		}
	case Whole, CatchingUp, Refilling:
	}
	return 0
}

// pace is how much faster than records come consumers have to be to make up for Away within
// Level: 1 + away/level.
func (d *Demand) pace() float64 {
	if d.Away <= 0 || d.Level <= 0 {
		return 1
	}
	return 1 + d.Away.Seconds()/d.Level.Seconds()
}

// Members is how many consumers a group needs at least to process so much a second, and to
// make up for Away within Level. Fewer would keep up and never be level again.
func (d *Demand) Members() int {
	if d.Groups == 0 {
		return 0
	}
	return max(1, upTo(float64(d.In)*d.pace()/float64(d.Member)))
}

// MembersOf is the same for a topic of so many partitions: a partition has one reader, so that
// whoever has most of them has to do as much with these. It is every partition's own where
// there are too few.
func (d *Demand) MembersOf(partitions int) int {
	least := d.Members()
	if least == 0 || partitions == 0 {
		return least
	}
	each := math.Floor(float64(partitions)*float64(d.Member)/(float64(d.In)*d.pace()) + 1e-9)
	return upTo(float64(partitions) / max(1, each))
}

// upTo rounds up, but for what floating-point numbers add.
func upTo(x float64) int { return int(math.Ceil(x - 1e-9)) }

package plan

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// free is what each of n brokers can take in, and send, beside the peak.
func (d *Demand) free(b *Broker, n int) (in, out float64) {
	t := d.Traffic(n, Whole)
	in = min(float64(b.Network-t.In), float64(b.Write-t.Write))
	return max(0, in), max(0, min(float64(b.Network-t.Out), float64(b.Read)*(1-float64(t.Write/b.Write))))
}

// A Move is how long brokers copy their part of all that is kept, with what the peak leaves of disks and network, and the
// throttle that lets them take so much and no more.
type Move struct {
	Time     time.Duration // Forever: the peak leaves nothing
	Throttle unit.ByteRate
}

// Growing is that of adding brokers to n.
func (d *Demand) Growing(b *Broker, n, more int) Move { return d.moving(b, n, n, more) }

// Replacing is that of one of n brokers on an empty machine.
func (d *Demand) Replacing(b *Broker, n int) Move { return d.moving(b, n, n-1, 1) }

// moving is that of empty brokers beside full ones, in a cluster that had n. A throttle counts the new records of moving
// partitions too: at a new replica once, and at their leader for every follower (docs/kafka.md, A.14).
func (d *Demand) moving(b *Broker, n, full, empty int) Move {
	in, out := d.free(b, n)
	each, all := float64(empty)/float64(full), float64(full+empty)
	gain := min(in, out/each)
	gets, moves := float64(d.In)*d.Copies/all, min(1, d.Copies*float64(empty)/all)
	sends := (gain+gets)*each + float64(d.In)*moves/float64(full)*(d.Copies-1)
	return Move{spent(float64(d.Kept)*d.Copies/all, gain), unit.ByteRate(max(gain+gets, sends))}
}

// Returning is how long brokers need that were away, until they have copied what was
// written without them at the peak.
func (d *Demand) Returning(b *Broker, n int, s State, away time.Duration) time.Duration {
	lost := d.lost(n, s)
	in, out := d.free(b, n)
	return spent(float64(d.Traffic(n, Whole).Write)*away.Seconds(), min(in, out*(1-lost)/lost))
}

func spent(bytes, rate float64) time.Duration {
	if !(rate > 0) {
		return scenario.Forever
	}
	return unit.ByteRate(rate).TimeFor(unit.Bytes(bytes))
}

// Lasts is how many months a load may grow, by a share each, until it is factor times as
// high.
func Lasts(factor, growth float64) float64 {
	if factor <= 1 {
		return 0
	}
	return math.Log(factor) / math.Log1p(growth)
}

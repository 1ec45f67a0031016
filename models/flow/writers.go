package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A writer is the day of one producer's clients for one cluster. They are alike.
type writer struct {
	spec     *scenario.Producer
	producer int
	cluster  int
	curve    *workload.Curve // what the producer offers, as far as its quota lets it
	held     *holdup         // nil: that is all
	copies   []*stream       // nil: its own records
	waits    []wait
	records  tally.Records
	latency  stats.Sketch
	late     float64 // records whose latency is in the sketch already
	holes    []span  // in which it drops what it is offered
}

// A wait is a time in which a share of a producer's records had no answer.
type wait struct {
	span
	until sim.Time // new records joined those that wait
	share float64  // of all that the producer writes
}

// offered is what the producer's application offers between two times.
func (w *writer) offered(from, to sim.Time) float64 {
	if w.copies != nil {
		sum := 0.0
		for _, s := range w.copies {
			sum += s.records(from, to)
		}
		return sum
	}
	return w.curve.Integral(to) - w.curve.Integral(from)
}

// addWait notes a wait. Partitions that wait equally long are one.
func (w *writer) addWait(x wait) {
	if x.to <= x.from || x.share <= 0 {
		return
	}
	for i := range w.waits {
		if w.waits[i].span == x.span && w.waits[i].until == x.until {
			w.waits[i].share += x.share
			return
		}
	}
	w.waits = append(w.waits, x)
}

// together are the waits that fill one buffer, as they overlap.
func (w *writer) together() (groups [][]wait) {
	left := slices.Clone(w.waits)
	for len(left) > 0 {
		at := left[0]
		group, rest := []wait{at}, left[:0]
		for _, x := range left[1:] {
			if x.from < at.to && at.from < x.to {
				group = append(group, x)
			} else {
				rest = append(rest, x)
			}
		}
		groups, left = append(groups, group), rest
	}
	return groups
}

// settle says what became of the records that had to wait: a client's buffer takes so
// many, and what it holds for too long it gives up. What waits beyond the last moment of the run is
// then still under way.
func (w *writer) settle(loadEnds, last sim.Time) {
	for _, waits := range w.together() {
		full, lost, left := w.overflow(waits, loadEnds), 0.0, 0.0
		for _, x := range waits {
			endless := x.to > last
			if x = x.before(loadEnds); endless {
				x.to = last
			}
			n, expired := x.share*w.offered(x.from, x.until), w.expired(&x, full)
			lost += expired
			w.late += n
			if endless {
				if from, to := max(full.from, x.from), min(full.to, x.until); from < to {
					n -= x.share * w.offered(from, to)
				}
				left += max(0, n-expired)
				continue
			}
			longest := min(x.to.Sub(x.from), w.spec.Config.DeliveryTimeout) // who waited longer has expired
			spread(&w.latency, min(longest, x.to.Sub(x.until)), longest, n-expired)
		}
		w.records.LostExpired, w.records.InFlight = w.records.LostExpired+whole(lost), w.records.InFlight+whole(left)
		if full.to > full.from {
			w.holes = append(w.holes, full)
		}
	}
}

// before is the part of a wait before a time.
func (x wait) before(end sim.Time) wait {
	x.from, x.to, x.until = min(x.from, end), min(x.to, end), min(x.until, end)
	return x
}

// expired is how many records a wait outlasts. What comes while the buffer is full never
// gets in.
func (w *writer) expired(x *wait, full span) float64 {
	limit := w.spec.Config.DeliveryTimeout
	if limit == scenario.Forever || x.to.Sub(x.from) <= limit {
		return 0
	}
	until := min(x.until, x.to.Add(-limit))
	if full.to <= full.from {
		return x.share * w.offered(x.from, until)
	}
	records := w.offered(x.from, min(until, max(full.from, x.from)))
	if again := max(full.to, x.from); until.Sub(again) > w.spec.Config.MaxBlock { // the wait outlasts the full buffer
		records += w.offered(again, until)
	}
	return x.share * records
}

// overflow is when records find no room in the clients' buffers because others wait. Once
// they are full, what is for healthy partitions finds no room either: those that wait take
// what becomes free. What finds none waits outside for max.block.ms; a client without that
// limit loses nothing. Records that expire make room for as many, which are there when the wait ends.
func (w *writer) overflow(waits []wait, loadEnds sim.Time) span {
	full := w.fills(waits, loadEnds)
	if w.spec.Config.MaxBlock == scenario.Forever {
		return span{}
	}
	ends := w.drains(waits, loadEnds)
	lasts := ends.Sub(earliest(waits))
	made := min(lasts-w.spec.Config.DeliveryTimeout, full.from.Sub(earliest(waits)))
	return span{full.from, min(full.to, ends.Add(-w.spec.Config.MaxBlock-max(0, made)))}
}

// fills is from when on waiting records leave no room for more, until when more would join them.
func (w *writer) fills(waits []wait, loadEnds sim.Time) span {
	held, room := 0.0, float64(w.spec.Instances)*w.room()
	for _, x := range waits {
		held += w.buffered(x.before(loadEnds))
	}
	if held <= room {
		return span{}
	}
	from, until := earliest(waits), waits[0].until
	for _, x := range waits {
		until = max(until, x.until)
	}
	until = min(until, w.drains(waits, loadEnds))
	offered := 0.0
	for _, x := range waits {
		x = x.before(min(until, loadEnds))
		offered += x.share * w.offered(x.from, x.until)
	}
	if offered <= room {
		return span{}
	}
	return span{from.Add(time.Duration(float64(until.Sub(from)) * room / offered)), until}
}

// buffered is how many records of a wait have not expired when it ends.
func (w *writer) buffered(x wait) float64 {
	return x.share*w.offered(x.from, x.until) - w.expired(&x, span{})
}

// drains is when a full buffer has room again: when the waits that go on are too few to fill it. Their
// records expire after delivery.timeout.ms, so however long they last they hold only that much. Waits
// that end within this timeout of the last one are taken to end with it.
func (w *writer) drains(waits []wait, loadEnds sim.Time) sim.Time {
	last, room := latest(waits), float64(w.spec.Instances)*w.room()
	for _, x := range slices.SortedStableFunc(slices.Values(waits), func(a, b wait) int { return cmp.Compare(b.to, a.to) }) {
		if room -= w.buffered(x.before(loadEnds)); room >= 0 {
			continue
		}
		if last.Sub(x.to) > w.spec.Config.DeliveryTimeout {
			return x.to
		}
		break
	}
	return last
}

// room is how many records fit into one client's buffer. The Java client takes memory by
// the batch (BufferPool.java, batch.size) and fills it with compressed records. kgo counts
// uncompressed records.
func (w *writer) room() float64 {
	c, size := &w.spec.Config, float64(max(1, w.spec.RecordSize.Mean))
	if w.spec.Client == scenario.Java && float64(c.BatchSize) > size {
		return math.Floor(float64(c.BufferMemory)/float64(c.BatchSize)) * max(1, math.Floor(float64(c.BatchSize)/producer.EstimatedSize(c, size)))
	}
	return min(float64(c.BufferMemory)/size, float64(c.BufferRecords))
}

// A detour is when clients learn that a partition has no leader or too few in-sync replicas, while
// other partitions accept writes; Never if they do not.
type detour struct{ leaderless, underMinISR sim.Time }

// detourOf returns the detour around the partitions of a class. Others accept writes after the time elsewhere.
func (d *day) detourOf(at sim.Time, class *hitClass, o *impact.Outcome, elsewhere time.Duration) detour {
	ends, _ := d.ends()
	around := detour{sim.Never, sim.Never}
	if len(class.partitions) < d.spec.Topics[class.topic].Partitions {
		session := d.spec.Clusters[d.spec.Topics[class.topic].Cluster].Config.SessionTimeout
		if o.Leaderless > 0 {
			around.leaderless = at.Add(max(o.Writes.From+session+hears, min(o.Writes.To, ends.Sub(at))-o.Leaderless+session+hears, elsewhere))
		}
		if o.UnderMinISR > 0 {
			around.underMinISR = at.Add(max(o.Writes.From+session+hears, elsewhere))
		}
	}
	return around
}

// begins is when a producer stops writing to the partition (picker.rank in models/kafka/producer).
func (t detour) begins(p *scenario.Producer) sim.Time {
	switch {
	case p.Keys.Count > 0:
		return sim.Never
	case p.Partitioner == scenario.AvoidUnderReplicated && p.Config.Acks == scenario.AcksAll:
		return min(t.leaderless, t.underMinISR)
	}
	return t.leaderless
}

package consumers

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/sim"
)

// A readerDemand is the load of remote fetches on the reader threads of one broker.
type readerDemand struct {
	fetches, reads float64 // open at the same time
	pauseSeconds   float64 // time that the consumers need for the results of these reads
	utilization    float64 // of the threads, quota or network, if nothing had to wait
	threadShare    float64 // the same for the threads alone
}

func (d *readerDemand) add(o readerDemand) {
	*d = readerDemand{
		d.fetches + o.fetches, d.reads + o.reads, d.pauseSeconds + o.pauseSeconds, d.utilization + o.utilization,
		d.threadShare + o.threadShare,
	}
}

// grantedFraction returns which fraction of the wanted rate a broker delivers, given the demand of all
// groups that read from the object store at the given time.
func (r *RemoteReadModel) grantedFraction(b kafka.BrokerID, at sim.Time, readBytes float64) float64 {
	total := r.demands[b]
	if total.utilization == 0 {
		return 0
	}
	for _, g := range r.stage.groups {
		if g != nil && &g.RemoteReads != r && len(g.RemoteReads.demands) > 0 && g.RemoteReads.stepStart <= at && at <= g.Now {
			total.add(g.RemoteReads.demands[b])
		}
	}
	r.hasCompeted = r.hasCompeted || total.utilization > max(1, r.demands[b].utilization)
	granted := 1 / max(1, total.utilization)
	if 2*total.reads <= tiered.MaxTimelyReads(r.cluster, readBytes) || total.threadShare < 0.5 { // The queue stays short.
		return granted
	}
	r.hasTimeouts = r.hasTimeouts || total.threadShare > 1 && total.reads > tiered.MaxTimelyReads(r.cluster, readBytes)
	return min(granted, r.usefulFraction(total, readBytes)/total.threadShare)
}

// usefulFraction caches tiered.ReadLoad.UsefulFraction. It rounds the load, so that brokers and steps
// share the results.
func (r *RemoteReadModel) usefulFraction(d readerDemand, readBytes float64) float64 {
	const maxReads = 2000 // Further reads would only be rejected.
	round := func(x, stepsPerDoubling float64) int {
		return int(math.Round(math.Exp2(math.Round(stepsPerDoubling*math.Log2(max(1, x))) / stepsPerDoubling)))
	}
	scale := min(1, max(maxReads, 4*tiered.MaxTimelyReads(r.cluster, readBytes))/d.reads)
	load := tiered.ReadLoad{
		Fetches: round(scale*d.fetches, 8), Reads: round(scale*d.reads, 8), ReadsPerSegment: round(r.segmentBytes/readBytes, 4),
		ReadBytes:    int64(round(readBytes, 4)),
		PausePerRead: time.Duration(round(1e6*min(3600, d.pauseSeconds/d.reads), 2)) * time.Microsecond,
	}
	fraction, isKnown := r.usefulFractions[load]
	if !isKnown {
		fraction = load.UsefulFraction(r.cluster)
		r.usefulFractions[load] = fraction
	}
	return fraction
}

// mustYield reports whether the group has just read from the object store, and must let the other groups
// reach the same time, because they share the reader threads.
func (r *RemoteReadModel) mustYield() bool { return r.sharesReaders && len(r.demands) > 0 }

// runUntilRemoteRead simulates the group through its next step with remote reads. It returns false if the
// group reaches the end of the run instead.
func (g *Group) runUntilRemoteRead() bool {
	g.RemoteReads.sharesReaders, g.RemoteReads.demands = true, g.RemoteReads.demands[:0]
	for next := g.nextEventTime(); next != sim.Never; next = g.nextEventTime() {
		if g.advanceAndApplyEvents(next); g.RemoteReads.mustYield() {
			return true
		}
	}
	return false
}

// runRemoteReaders simulates groups to the end of the run, always advancing the one that is furthest behind.
func (st *Stage) runRemoteReaders(groups []int) {
	for len(groups) > 0 {
		first := slices.MinFunc(groups, func(a, b int) int { return cmp.Compare(st.groups[a].Now, st.groups[b].Now) })
		if !st.groups[first].runUntilRemoteRead() {
			st.finishGroups(first)
			groups = slices.DeleteFunc(groups, func(i int) bool { return i == first })
		}
	}
}

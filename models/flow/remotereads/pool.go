// Package remotereads computes how fast groups can read records that are only in the object store. All
// partitions of a topic are treated as having the mean size.
//
// The package reads the scenario and the brokers of a run, the sizes of its local logs and each group's clock.
// It changes nothing outside itself. A Reader (reader.go) owns the rates and the traffic of one group. It reads the
// demand of the other groups through the Pool (pool.go), which divides the brokers' reader threads among them.
package remotereads

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/sim"
)

// Input holds what the readers of a run use.
type Input struct {
	*setup.Run
	// UploadBacklog returns the bytes of a topic that wait for their upload.
	UploadBacklog func(topic int, at sim.Time) float64
	// LocalBytes returns how much of a partition stays on the brokers' disks, given its bytes per second and its
	// upload backlog.
	LocalBytes func(topic int, rate, uploadBacklog float64, at sim.Time) float64
}

// A Pool holds the readers of a run, which share the reader threads of the brokers.
type Pool struct {
	in      Input
	readers []*Reader // by group; nil for a group without tiered topics
}

// NewPool returns a pool without readers.
func NewPool(in Input) *Pool { return &Pool{in: in, readers: make([]*Reader, len(in.Spec.Groups))} }

// NewReader returns the reader of a group, which replaces any earlier one. now points to the group's clock.
func (p *Pool) NewReader(group int, meanRecordBytes float64, now *sim.Time) *Reader {
	g := &p.in.Spec.Groups[group]
	p.readers[group] = &Reader{
		pool: p, group: g, cluster: &p.in.Spec.Clusters[g.Cluster], recordBytes: meanRecordBytes, now: now,
		localStarts: make([]sim.Time, len(g.Topics)), usefulFractions: map[tiered.ReadLoad]float64{},
	}
	return p.readers[group]
}

// Loads returns the traffic that the reads of all groups cause on the brokers.
func (p *Pool) Loads() (all []load.Extra) {
	for _, r := range p.readers {
		if r != nil {
			all = append(all, r.loads...)
		}
	}
	return all
}

// ReadRate returns the bytes per second that a broker reads from the object store.
func (p *Pool) ReadRate(b kafka.BrokerID, at sim.Time) (rate float64) {
	for _, r := range p.readers {
		for i := 0; r != nil && i < len(r.loads); i++ {
			if l := &r.loads[i]; l.Contains(at) && slices.Contains(l.Brokers, b) {
				rate += l.UniformTraffic.NetworkIn
			}
		}
	}
	return rate
}

// WasOverloaded reports whether reads timed out, or whether groups that were not simulated in step needed
// more than the reader threads or the quota together. The rates of such reads are only rough estimates.
func (p *Pool) WasOverloaded() bool {
	return slices.ContainsFunc(p.readers, func(r *Reader) bool {
		if r == nil {
			return false
		}
		shared := 0.0
		for _, o := range p.readers {
			if o != nil && o != r && !r.takesTurns && r.overlaps(o) {
				shared += o.peakUtilization
			}
		}
		return r.hasTimeouts || (shared > 0 && shared+r.peakUtilization > 1)
	})
}

// overlaps reports whether two groups read from the same cluster at about the same time.
func (r *Reader) overlaps(o *Reader) bool {
	return o.cluster == r.cluster && min(len(r.loads), len(o.loads)) > 0 &&
		o.loads[0].From < r.loads[len(r.loads)-1].To && r.loads[0].From < o.loads[len(o.loads)-1].To
}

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
func (r *Reader) grantedFraction(b kafka.BrokerID, at sim.Time, readBytes float64) float64 {
	total := r.demands[b]
	if total.utilization == 0 {
		return 0
	}
	for _, o := range r.pool.readers {
		if o != nil && o != r && len(o.demands) > 0 && o.stepStart <= at && at <= *o.now {
			total.add(o.demands[b])
		}
	}
	r.hasCompeted = r.hasCompeted || total.utilization > max(1, r.demands[b].utilization)
	granted := 1 / max(1, total.utilization)
	// The queue stays short.
	if 2*total.reads <= tiered.MaxTimelyReads(r.cluster, readBytes) || total.threadShare < 0.5 {
		return granted
	}
	r.hasTimeouts = r.hasTimeouts ||
		(total.threadShare > 1 && total.reads > tiered.MaxTimelyReads(r.cluster, readBytes))
	return min(granted, r.usefulFraction(total, readBytes)/total.threadShare)
}

// usefulFraction caches tiered.ReadLoad.UsefulFraction. It rounds the load, so that brokers and steps
// share the results.
func (r *Reader) usefulFraction(d readerDemand, readBytes float64) float64 {
	const maxReads = 2000 // Further reads would only be rejected.
	round := func(x, stepsPerDoubling float64) int {
		return int(math.Round(math.Exp2(math.Round(stepsPerDoubling*math.Log2(max(1, x))) / stepsPerDoubling)))
	}
	scale := min(1, max(maxReads, 4*tiered.MaxTimelyReads(r.cluster, readBytes))/d.reads)
	load := tiered.ReadLoad{
		Fetches:         round(scale*d.fetches, 8),
		Reads:           round(scale*d.reads, 8),
		ReadsPerSegment: round(r.segmentBytes/readBytes, 4),
		ReadBytes:       int64(round(readBytes, 4)),
		PausePerRead:    time.Duration(round(1e6*min(3600, d.pauseSeconds/d.reads), 2)) * time.Microsecond,
	}
	fraction, isKnown := r.usefulFractions[load]
	if !isKnown {
		fraction = load.UsefulFraction(r.cluster)
		r.usefulFractions[load] = fraction
	}
	return fraction
}

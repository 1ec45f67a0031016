package load

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// Traffic holds the network and disk throughput of a broker, in bytes/s.
type Traffic struct {
	NetworkIn, NetworkOut, DiskWrite float64
	DiskRead                         float64 // disk reads of data that has left the page cache
	CleanerCores                     float64 // CPU seconds per second of the log cleaner
}

// Add adds other to t.
func (t *Traffic) Add(other *Traffic) {
	t.NetworkIn += other.NetworkIn
	t.NetworkOut += other.NetworkOut
	t.DiskWrite += other.DiskWrite
	t.DiskRead += other.DiskRead
	t.CleanerCores += other.CleanerCores
}

// Scaled returns the traffic multiplied by n.
func (t *Traffic) Scaled(n float64) *Traffic {
	return &Traffic{t.NetworkIn * n, t.NetworkOut * n, t.DiskWrite * n, t.DiskRead * n, t.CleanerCores * n}
}

// DiskWriteEquivalent returns the disk load of the traffic, with reads converted to the equivalent
// bytes written.
func (t *Traffic) DiskWriteEquivalent(h *scenario.Hardware) float64 {
	return t.DiskWrite + t.DiskRead*float64(h.DiskWrite)/float64(h.DiskRead)
}

// CPUUtilization returns the fraction of a machine's cores that one broker with this traffic uses.
func (t *Traffic) CPUUtilization(h *scenario.Hardware) float64 {
	return (h.CPUIdle + t.CleanerCores + (t.NetworkIn+t.NetworkOut)/1e6*h.CPUPerMB.Seconds()) / float64(max(1, h.Cores))
}

// SetRegular sets t to the regular traffic of a broker, given the bytes/s of each record stream. It sums
// in local variables and writes in place, because copying the struct would take 5 % of a run.
func (t *Traffic) SetRegular(iv *SteadyInterval, broker int, bytes []float64) {
	var in, out, read float64
	shares := iv.StreamSharesByBroker[broker]
	for i := range shares {
		x := &shares[i]
		rate := bytes[x.StreamIndex]
		in += rate * (x.ReceivedAsLeader + x.receivedAsFollower)
		out += rate * x.sentToFollowersAndConsumers
		read += float64(rate * x.readFromDisk)
	}
	changes := iv.ShareChangesOf(broker)
	for i := range changes {
		x := &changes[i]
		rate := x.Sign * bytes[x.StreamIndex]
		in = max(0, in+float64(rate*(x.ReceivedAsLeader+x.receivedAsFollower)))
		out = max(0, out+float64(rate*x.sentToFollowersAndConsumers))
		read = max(0, read+float64(rate*x.readFromDisk))
	}
	t.NetworkIn = in
	t.NetworkOut = out
	t.DiskWrite = in
	t.DiskRead = read
	t.CleanerCores = 0
	if iv.CleanerTraffic != nil {
		t.Add(&iv.CleanerTraffic[broker])
	}
}

// SetTotal sets t to the sum of a broker's regular and extra traffic.
func (t *Traffic) SetTotal(iv *SteadyInterval, broker int, bytes []float64) {
	t.SetRegular(iv, broker, bytes)
	if iv.ExtraTrafficByBroker != nil {
		t.Add(&iv.ExtraTrafficByBroker[broker])
		t.NetworkIn = max(0, t.NetworkIn)
		t.NetworkOut = max(0, t.NetworkOut)
		t.DiskWrite = max(0, t.DiskWrite)
	}
}

// A Sample holds the bytes/s of each record stream at one time, and the number of seconds that
// the sample represents.
type Sample struct {
	At             sim.Time
	Seconds        float64
	BytesPerSecond []float64
	RequestCores   []float64 // by cluster; cores per broker that requests use, if there are enough
}

// SampleLoad returns one load sample per step between two times.
func (st *Stage) SampleLoad(from, to sim.Time, step time.Duration) []Sample {
	var all []Sample
	for at := from; at < to; at = at.Add(step) {
		x := Sample{At: at, Seconds: min(step, to.Sub(at)).Seconds(), BytesPerSecond: make([]float64, len(st.Streams))}
		for i := range st.Streams {
			x.BytesPerSecond[i] = st.Streams[i].RateAt(at) * float64(st.Streams[i].MeanRecordBytes)
		}
		if n := len(all); n > 0 && slices.Equal(all[n-1].BytesPerSecond, x.BytesPerSecond) {
			x.RequestCores = all[n-1].RequestCores
		} else {
			x.RequestCores = st.requestCores(x.BytesPerSecond)
		}
		all = append(all, x)
	}
	return all
}

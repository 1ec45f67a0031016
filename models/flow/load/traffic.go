package load

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/sim"
)

// ReadRegularTraffic sets t to the regular traffic of a broker, given the bytes/s of each record stream. It sums
// in local variables and writes in place, because copying the struct would take 5 % of a run.
func (iv *SteadyInterval) ReadRegularTraffic(t *brokerload.Traffic, broker int, bytes []float64) {
	var in, out, read, requests float64
	shares := iv.StreamSharesByBroker[broker]
	for i := range shares {
		x := &shares[i]
		rate := bytes[x.StreamIndex]
		in += rate * (x.ReceivedAsLeader + x.receivedAsFollower)
		out += rate * x.sentToFollowersAndConsumers
		requests += float64(rate * x.requestCPUPerByte)
		read += float64(rate * x.readFromDisk)
	}
	changes := iv.ShareChangesOf(broker)
	for i := range changes {
		x := &changes[i]
		rate := x.Sign * bytes[x.StreamIndex]
		in = max(0, in+float64(rate*(x.ReceivedAsLeader+x.receivedAsFollower)))
		out = max(0, out+float64(rate*x.sentToFollowersAndConsumers))
		requests = max(0, requests+float64(rate*x.requestCPUPerByte))
		read = max(0, read+float64(rate*x.readFromDisk))
	}
	t.NetworkIn = in
	t.NetworkOut = out
	t.DiskWrite = in
	t.DiskRead = read
	t.RequestCores = requests
	t.CleanerCores = 0
	if iv.CleanerTraffic != nil {
		t.Add(&iv.CleanerTraffic[broker])
	}
}

// ReadTotalTraffic sets t to the sum of a broker's regular and extra traffic.
func (iv *SteadyInterval) ReadTotalTraffic(t *brokerload.Traffic, broker int, bytes []float64) {
	iv.ReadRegularTraffic(t, broker, bytes)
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

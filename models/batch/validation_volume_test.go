package batch

import (
	"fmt"
	"math"
	"testing"
	"time"

	capacity "github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// balanced has one partition led by each broker, written at the same even rate
// and read by two groups.
const balanced = `
scenario: balanced
duration: 10 s
warmup: 1 s
drain: 10 s
cluster: {brokers: 3, racks: 3, hardware: i3en.2xlarge}
topics:
  - {name: a, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]]}
  - {name: b, partitions: 1, replication_factor: 3, assignment: [[2, 3, 1]]}
  - {name: c, partitions: 1, replication_factor: 3, assignment: [[3, 1, 2]]}
producers:
  - {name: a, topic: a, rate: 8000/s, record_size: 1 KiB, arrivals: even, client: java, config: {acks: all, linger.ms: 10, batch.size: 131072}}
  - {name: b, topic: b, rate: 8000/s, record_size: 1 KiB, arrivals: even, client: java, config: {acks: all, linger.ms: 10, batch.size: 131072}}
  - {name: c, topic: c, rate: 8000/s, record_size: 1 KiB, arrivals: even, client: java, config: {acks: all, linger.ms: 10, batch.size: 131072}}
consumers:
  - {group: g, topics: [a, b, c], members: 3, protocol: eager, client: java, processing: {time: 0.01 ms}, config: {auto.offset.reset: earliest}}
  - {group: h, topics: [a, b, c], members: 3, protocol: eager, client: java, processing: {time: 0.01 ms}, config: {auto.offset.reset: earliest}}
`

// A volume is the record batches of the scenario's topics that moved.
type volume struct{ in, out []int64 } // by broker

// carried runs a world to its end and adds up the record batches in the messages
// that arrive.
func carried(w *world) volume {
	v := volume{in: make([]int64, w.plan.brokers), out: make([]int64, w.plan.brokers)}
	for !w.done {
		e, some := w.engine.Next()
		if !some {
			break
		}
		if e.Kind == evArrive {
			v.count(w, &w.net.messages[e.Arg])
		}
		w.dispatch(e)
	}
	w.finish()
	return v
}

func (v *volume) count(w *world, m *message) {
	bytes := int64(0)
	if m.kind == msgProduce {
		for i := range m.parts {
			bytes += int64(w.cluster.batches[m.parts[i].batch].bytes)
		}
	}
	if m.kind == msgFetchReply || m.kind == msgConsumeReply {
		for i := range m.entries {
			if b := &w.cluster.batches[m.entries[i].batch]; b.commit < 0 {
				bytes += int64(b.bytes)
			}
		}
	}
	if int(m.to) < w.plan.brokers {
		v.in[m.to] += bytes
	}
	if int(m.from) < w.plan.brokers {
		v.out[m.from] += bytes
	}
}

// TestVolumes: in a healthy, balanced cluster the record batches that move are
// those of the closed forms, to the byte over the cluster.
//
// The metrics network.in and network.out count all that crosses a broker's
// network: record batches (their headers of 61 bytes included) and around them
// requests, responses, acknowledgements of producers, fetches that ask and name
// partitions, heartbeats and commits; neither TCP's nor IP's headers. disk.write
// counts the record batches appended to the logs, those of __consumer_offsets
// included.
func TestVolumes(t *testing.T) {
	plane, err := New(parse(t, balanced))
	if err != nil {
		t.Fatal(err)
	}
	w := &plane.NewRunner().world
	w.reset(plane.shared, 0)
	v := carried(w)
	if w.failure != nil {
		t.Fatal(w.failure)
	}
	produced, written := int64(0), make([]int64, 3)
	for i := range w.cluster.batches {
		if b := &w.cluster.batches[i]; b.commit < 0 {
			produced += int64(b.bytes)
		}
	}
	for i := range w.cluster.replicas {
		if r := &w.cluster.replicas[i]; !w.plan.topics[w.plan.partitions[r.partition].topic].internal {
			written[r.broker] += r.log.bytes
		}
	}
	load := capacity.Demand{In: unit.ByteRate(produced) / unit.ByteRate(plane.shared.plan.spec.Duration.Seconds()), Copies: 3, Groups: 2}
	moved := load.Traffic(3, capacity.Whole)
	forms := []struct {
		what   string
		bytes  []int64
		rate   unit.ByteRate
		copies int64
		metric string
	}{
		{"received", v.in, moved.In, 3, "network.in"},
		{"sent", v.out, moved.Out, 2 + 2, "network.out"},
		{"written", written, moved.Write, 3, "disk.write"},
	}
	seconds := plane.shared.plan.spec.Duration.Seconds()
	seen := w.observations()
	for _, f := range forms {
		sum := int64(0)
		for b, n := range f.bytes {
			sum += n
			// The producers' phases differ, and so by a batch what each partition got.
			if got := float64(n) / seconds; math.Abs(got/float64(f.rate)-1) > 1e-3 {
				t.Errorf("broker %d: %s %.0f bytes/s, closed form %.0f", b+1, f.what, got, float64(f.rate))
			}
			for _, o := range seen {
				if o.Name != fmt.Sprintf("%s{broker=%d}", f.metric, b+1) {
					continue
				}
				// Batches of 80 KiB: what is around them is less than 2 %. They come in
				// some 100 a second, of which a sampled second may have one less.
				if over := o.Distribution.Mean()/float64(f.rate) - 1; over < -0.005 || over > 0.02 {
					t.Errorf("%s: %.0f bytes/s, %.2f %% over the closed form of the batches", o.Name, o.Distribution.Mean(), 100*over)
				}
			}
		}
		if sum != f.copies*produced {
			t.Errorf("%s %d bytes in all, %d copies of what was produced are %d", f.what, sum, f.copies, f.copies*produced)
		}
	}
}

// sustained is three brokers of 94 MB/s with one partition each, which two groups
// read; %d is the rate of each partition in records of 1 kB.
const sustained = `
scenario: sustained
duration: 8 s
drain: 60 s
cluster: {brokers: 3, racks: 3, hardware: {profile: i3en.2xlarge, network: 94 MB/s}}
topics:
  - {name: a, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]]}
  - {name: b, partitions: 1, replication_factor: 3, assignment: [[2, 3, 1]]}
  - {name: c, partitions: 1, replication_factor: 3, assignment: [[3, 1, 2]]}
producers:
  - {name: a, topic: a, rate: %[1]d/s, record_size: 1000 B, arrivals: even, client: java, config: {acks: 1, linger.ms: 5, batch.size: 262144}}
  - {name: b, topic: b, rate: %[1]d/s, record_size: 1000 B, arrivals: even, client: java, config: {acks: 1, linger.ms: 5, batch.size: 262144}}
  - {name: c, topic: c, rate: %[1]d/s, record_size: 1000 B, arrivals: even, client: java, config: {acks: 1, linger.ms: 5, batch.size: 262144}}
consumers:
  - {group: g, topics: [a, b, c], members: 3, protocol: eager, client: java, processing: {time: 0.001 ms}, config: {auto.offset.reset: earliest}}
  - {group: h, topics: [a, b, c], members: 3, protocol: eager, client: java, processing: {time: 0.001 ms}, config: {auto.offset.reset: earliest}}
`

// TestSustained: the closed form of the network is where a cluster stops keeping
// up: 94 × 3 / (2 + 3 − 1) = 70.5 MB/s. Well below it the groups stay close behind,
// above it a backlog grows. In between, fetchers that have one request under way
// at a time do not fill the network.
func TestSustained(t *testing.T) {
	if testing.Short() {
		t.Skip("at full load sixteen seconds are many events")
	}
	const limit = 94e6 * 3 / (2 + 3 - 1)
	behind := func(share float64) time.Duration {
		w := warm(t, fmt.Sprintf(sustained, int(share*limit/3/1000)), 8*time.Second)
		if w.failure != nil {
			t.Fatal(w.failure)
		}
		worst := time.Duration(0)
		for g := range w.cluster.consumers.groups {
			_, oldest := w.cluster.lagNow(w.engine.Now(), g)
			worst = max(worst, oldest)
		}
		return worst
	}
	below, above := behind(0.75), behind(1.2)
	t.Logf("groups behind after 8 s: %v at 75 %% of the closed form, %v at 120 %%", below, above)
	// Some fetches of 11 ms each, behind one another.
	if below > 200*time.Millisecond {
		t.Errorf("%v behind at 75 %% of what is sustained", below)
	}
	// A fifth more than is sustained leaves a sixth of 8 s behind; half of that
	// allows for what waits in the producers instead.
	if above < 8*time.Second/12 {
		t.Errorf("only %v behind at 120 %% of what is sustained", above)
	}
}

package latency

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/flow/catchup"
	"github.com/kafkasim/kafkasim/models/flow/stagetest"
)

// In largeRequests, each broker sends 40 MB/s. The group keeps up if a commit takes less than 25 ms.
const largeRequests = `scenario: busy
duration: 200 s
cluster: {brokers: 3, leaders: balanced, hardware: {profile: m8g.xlarge, network: 150 MB/s}}
topics: [{name: t, partitions: 24, replication_factor: 3}]
producers:
  - name: p
    topic: t
    instances: 3
    rate: 20000/s
    record_size: 2 KB
    keys: {count: 100000}
    config: {linger.ms: 100, batch.size: 262144}
consumers: [{group: g, topics: [t], members: 3, commit: after_each_poll, processing: {time: 100 us, batch: 500}}]
`

// With slow commits, the batch model peaks at 2.4 million records on the busy link, and at 450,000 behind catch-up.
func TestBusyBrokersCauseLag(t *testing.T) {
	t.Parallel()
	const network = "cluster.hardware.network"
	const stop = "[{at: 10 s, kind: broker_stop, target: broker 1, duration: 100 s}]"
	for _, c := range []struct {
		name        string
		settings    []string
		least, most int64
	}{
		{"fast commits", nil, 0, 2000},
		{"commits on a busy link", []string{network, "43 MB/s"}, 300_000, 3_000_000},
		{"commits behind catch-up", []string{"faults", stop}, 200_000, 2_000_000},
	} {
		s := stagetest.New(t, largeRequests, c.settings...)
		s.Faults.ResolveTargets(nil)
		s.CatchUp.Input = catchup.Input{Run: s.Run, Faults: s.Faults, Load: s.Load, Disks: s.Disks}
		s.CatchUp.Simulate()
		s.Incidents.CatchUp = s.CatchUp
		s.Faults.SimulateQuorums()
		s.SimulateClients(t)
		st := newStage(s)
		st.Collect()
		g := st.OfGroup(0)
		g.Waits = g.outcome.TakeWaits()
		g.outcome.AddBacklogSizes(&g.LagAndLatencyDistributions, nil)
		st.addProducerDelay(g)
		if got := g.LagRecords.Max(); got < c.least || got > c.most {
			t.Errorf("%s: the lag peaks at %d records, want %d to %d", c.name, got, c.least, c.most)
		}
	}
}

package models

import (
	"context"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
)

const zoneLost = `
scenario: zone-lost
duration: 3 h
drain: 10 min
warmup: 1 min
replications: 1
cluster: {brokers: 9, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics: [{name: t, partitions: 90, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 20, rate: 300k/s, record_size: 1 KB, client: java, config: {acks: 1}}]
consumers:
  - {group: a, topics: [t], members: 90, processing: {time: 0.2 ms}, client: java}
  - {group: b, topics: [t], members: 90, processing: {time: 0.2 ms}, client: java}
faults: [{at: 1 h, kind: rack_loss, target: rack 1, duration: 1 h}]
`

// TestALostZoneLeavesTheOthersLittleMore is the arithmetic of a zone that is gone, with W
// bytes/s written, R copies, G groups and B brokers. Before, a disk takes W·R/B and a link
// sends W·(G+R−1)/B; with a copy of each partition gone, two thirds of the brokers take
// W·(R−1)/(⅔B) and send W·(G+R−2)/(⅔B): disks 100 → 100 MB/s, links 133 → 150 and not 200.
func TestALostZoneLeavesTheOthersLittleMore(t *testing.T) {
	effort.Slow(t)
	spec, problems := scenarios.Parse("zone.yaml", []byte(zoneLost), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := Simulate(context.Background(), spec, Options{Plane: "flow", Workers: 2, Incidents: 12})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		series       string
		before, lost float64 // MB/s, a broker that is there
	}{{"disk.write", 100, 100}, {"network.in", 100, 100}, {"network.out", 400. / 3, 150}} {
		before, during := meanOfBrokers(set, c.series, 20*time.Minute, 50*time.Minute), meanOfBrokers(set, c.series, 75*time.Minute, 105*time.Minute)
		if math.Abs(before/c.before-1) > 0.1 || math.Abs(during/c.lost-1) > 0.1 {
			t.Errorf("%s: %.1f MB/s before and %.1f while the zone is gone, want %.1f and %.1f within a tenth", c.series, before, during, c.before, c.lost)
		}
	}
}

// meanOfBrokers is the mean of a series in MB/s, from one time to another, over the brokers
// that are there: these write.
func meanOfBrokers(set *result.Set, series string, from, to time.Duration) float64 {
	sum, n := 0.0, 0.0
	for b := 1; ; b++ {
		s, found := set.SeriesNamed(fmt.Sprintf("%s{broker=%d}", series, b))
		if !found {
			return sum / n / 1e6
		}
		writes, _ := set.SeriesNamed(fmt.Sprintf("disk.write{broker=%d}", b))
		for i := int(from / set.Grid.Step); i < int(to/set.Grid.Step); i++ {
			if writes.Mean[i] > 0 {
				sum += s.Mean[i]
				n++
			}
		}
	}
}

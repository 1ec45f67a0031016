package flow

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
)

// withTopics completes a scenario whose text ends with a list of two topics. It adds idle ones up to the given number.
// More than 40 make the scenario large.
func withTopics(text string, topics int) string {
	var idle strings.Builder
	for i := 2; i < topics; i++ {
		fmt.Fprintf(&idle, "  - {name: idle%d, partitions: 1, replication_factor: 3}\n", i)
	}
	return text + idle.String()
}

// The second burst begins so soon after the first that no regular count of the disk's users lies between them.
func TestIdleTopicKeepsAnOverloadAndItsCause(t *testing.T) {
	t.Parallel()
	const text = `scenario: bursts
duration: 1 d
cluster: {brokers: 3, hardware: {profile: m7g.2xlarge, disk_write: 1 MB/s, page_cache: 10 MB}}
producers:
  - {name: early, topic: a, record_size: 100 KB, rate: {shape: steps, steps: [{at: 0 s, rate: 1/s}, {at: 60 min, rate: 13/s}, {at: 62 min, rate: 1/s}]}}
  - {name: late, topic: b, record_size: 100 KB, rate: {shape: steps, steps: [{at: 0 s, rate: 1/s}, {at: 70 min, rate: 30/s}, {at: 75 min, rate: 1/s}]}}
objectives: ['max(produce.latency) < 1 s']
topics:
  - {name: a, partitions: 3, replication_factor: 3}
  - {name: b, partitions: 3, replication_factor: 3}
`
	var longest []float64
	for _, topics := range []int{40, 41} {
		waits := runScenario(t, withTopics(text, topics)).Waits
		i := slices.IndexFunc(waits, func(w wait.Wait) bool {
			return w.Metric == "produce.latency" && w.Statistic == wait.Max
		})
		if i < 0 || len(waits[i].Users) == 0 {
			t.Fatalf("%d topics: the longest write has no users in %+v", topics, waits)
		}
		if u := waits[i].Users[0]; u.Name != "late" {
			t.Errorf("%d topics: the main user is %+v, want producer late", topics, u)
		}
		longest = append(longest, waits[i].Seconds)
	}
	flowtest.CheckClose(t, "the longest write", longest[1], longest[0], 0.01)
}

// The slow network and the keys leave unreplicated records in every partition, so that the crash loses some.
// A large scenario samples the crash at another rate, so the figures may differ as much as result.ExactFactor allows.
func TestIdleTopicKeepsTheImpactOfACrash(t *testing.T) {
	t.Parallel()
	const text = `scenario: crash
duration: 1 h
cluster: {brokers: 3, controllers: 3, hardware: {profile: m7g.2xlarge, rtt_same_rack: 50 ms}}
producers: [{name: p, topic: a, rate: 300/s, record_size: 1 KB, keys: {count: 1000}, config: {acks: 1}}]
faults: [{at: 10 min, kind: broker_crash, target: broker 1, duration: 1 min}]
topics:
  - {name: a, partitions: 3, replication_factor: 3}
  - {name: b, partitions: 3, replication_factor: 3}
`
	const runs = 24 // A single crash loses from none to about ten records.
	names := []string{"records.acked", "records.lost.acked", "produce.stall"}
	means := func(topics int) []float64 {
		spec := flowtest.ParseSpec(t, withTopics(text, topics))
		sums := make([]float64, len(names))
		runner := New(spec).NewRunner(impact.NewSampler(spec, impact.Options{SamplesPerIncident: runs, Workers: 1}))
		for number := range runs {
			run, err := runner.Run(t.Context(), number)
			if err != nil {
				t.Fatal(err)
			}
			for i, name := range names {
				sums[i] += metricValue(t, run, name) / runs
			}
		}
		return sums
	}
	small, large := means(40), means(41)
	for i, name := range names {
		if a, b := small[i], large[i]; a == 0 || !(max(a, b) <= result.ExactFactor*min(a, b)) {
			t.Errorf("%s is %g with 40 topics and %g with 41", name, a, b)
		}
	}
}

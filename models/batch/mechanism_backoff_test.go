package batch

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/reports/explain"
)

// Whether a blocking retry costs a consumer its membership depends on how its framework waits. In
// each case max.poll.interval.ms is 10 s.
func TestBackoffAndMaxPollInterval(t *testing.T) {
	const (
		poison  = "failures: {share: 2 %, lasts: forever}"
		failing = "calls: [db]"
	)
	for _, c := range []struct {
		framework, fails, after string
		leaves, warns           bool
	}{
		{"framework: spring, ", poison, "15 s", true, true},
		{"framework: spring, ", poison, "6 s, 6 s", false, false}, // it polls between the tries
		{"framework: spring, ", failing, "15 s", true, true},
		{"framework: spring, ", failing, "6 s, 6 s", false, false},
		{"framework: streams, ", poison, "6 s, 6 s", true, true}, // it does not
		{"framework: streams, ", poison, "3 s, 3 s", false, false},
		{"", poison, "15 s", false, true}, // it pauses the partition, which is an assumption
		{"", failing, "6 s, 6 s", true, true},
	} {
		text := act{
			duration:  "8 s",
			drain:     "120 s",
			producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B}\n",
			consumers: "  - {group: g, topics: [events], members: 1, " + c.framework + "config: {max.poll.interval.ms: 10000}, " +
				"processing: {time: 1 ms, " + c.fails + ", retries: {after: [" + c.after + "], then: dead_letter}}}\n",
		}.text()
		if c.fails == failing {
			text += "services: {db: {instances: 1, threads: 4, time: 1 ms}}\nfaults: [{at: 3 s, kind: service_errors, target: db, share: 100 %, duration: 10 s}]\n"
		}
		name, spec := c.framework+c.fails+", after "+c.after, parse(t, text)
		_, rep, _ := followed(t, spec, 0)
		o := outcome{t, rep}
		if o.value("records.retried") == 0 {
			t.Fatalf("%s: no record failed", name)
		}
		if n := o.value("rebalances"); n > 0 != c.leaves {
			t.Errorf("%s: %g rebalances", name, n)
		}
		if warns := strings.Contains(strings.Join(spec.Doubts(), "\n"), "max.poll.interval.ms"); warns != c.warns {
			t.Errorf("%s: warnings %q", name, spec.Doubts())
		}
		if !c.leaves {
			within(t, name+": records delivered", o.value("records.delivered"), o.value("records.generated"), o.value("records.generated"))
			within(t, name+": records redelivered", o.value("records.duplicated.consumed"), 0, 0)
		}
	}
}

// While Spring sleeps, the consumer's other partitions wait too. A consumer that pauses one
// partition reads the others.
func TestSpringBackoffStopsAllPartitions(t *testing.T) {
	prompt := func(framework string) (share float64, why string) {
		_, _, s := followed(t, parse(t, act{
			duration:  "20 s",
			topics:    "  - {name: events, partitions: 40, replication_factor: 1}\n",
			producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, keys: {count: 1000}}\n",
			consumers: "  - {group: g, topics: [events], members: 1, " + framework +
				"processing: {time: 1 ms, failures: {share: 2 %, lasts: forever}, retries: {after: [5 s], then: dead_letter}}}\n",
		}.text()), 0)
		for _, r := range s.Reads {
			if (r.At - s.Records[r.Record].At).Seconds() < 1 {
				share += 1 / float64(len(s.Reads))
			}
		}
		told, _ := explain.Tell(s, explain.Lag)
		return share, told.Why
	}
	// A record fails every 2.5 s and blocks for 5 s: about 2 of 40 partitions, or the whole consumer.
	share, _ := prompt("")
	within(t, "share of records read within 1 s by a plain consumer", share, 0.8, 1)
	share, why := prompt("framework: spring, ")
	within(t, "share of records read within 1 s by Spring", share, 0, 0.5)
	if !strings.Contains(why, "slept for up to 5 s") {
		t.Errorf("why: %s", why)
	}
}

// With a small fetch.max.bytes and a consumer that is behind, every partition gets its turn.
func TestSmallFetchesStarveNoPartition(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		o := act{
			duration:  "60 s",
			topics:    "  - {name: events, partitions: 12, replication_factor: 1, assignment: [[1], [1], [1], [1], [1], [1], [1], [1], [1], [1], [1], [1]]}\n",
			producers: "  - {name: p, topic: events, rate: 110/s, record_size: 1 KB, keys: {count: 1000000}}\n",
			consumers: "  - {group: g, topics: [events], members: 1, client: " + client + ", processing: {time: 10 ms}, config: {fetch.max.bytes: 20000}}\n",
		}.set(t).run(0)
		lag, _ := o.most("lag.time")
		// The backlog grows to 6 s of traffic, and arrivals and turns vary by partition. A starved
		// partition would wait for most of the 60 s.
		within(t, client+": lag in seconds", float64(lag)/1e9, 4, 25)
	}
}

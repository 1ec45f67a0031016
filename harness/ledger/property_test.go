package ledger_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const randomRunScenario = `
scenario: random
duration: 10 s
drain: 5 s
warmup: 1 s
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: a, partitions: 2, replication_factor: 3}
  - {name: b, partitions: 1, replication_factor: 3}
producers:
  - {name: p, topic: a, instances: 2, rate: 10/s, record_size: 100 B, client: franz-go, config: {acks: 1}}
  - {name: q, topic: b, rate: 10/s, record_size: 100 B, client: franz-go, config: {acks: 0}}
  - {name: r, topic: a, rate: 10/s, record_size: 100 B, client: franz-go, config: {acks: all}}
consumers:
  - {group: g, topics: [a], members: 2, protocol: eager, processing: {time: 1 ms}, client: franz-go}
  - {group: h, topics: [a, b], members: 1, protocol: eager, processing: {time: 1 ms}, client: franz-go}
faults:
  - {at: 3 s, kind: producer_crash, target: producer p, duration: 2 s}
  - {at: 5 s, kind: consumer_crash, target: member 1 of g}
`

// A randomRun generates the observations of a random run.
type randomRun struct {
	*syntheticRun
	rng *rand.Rand
}

func (d *randomRun) withProbability(percent int) bool { return d.rng.IntN(100) < percent }

// TestEveryRecordHasExactlyOneOutcome checks that, for any consistent journals and logs, records
// are conserved in total, per producer and per topic, and that the order of the journals does not
// affect the result.
func TestEveryRecordHasExactlyOneOutcome(t *testing.T) {
	t.Parallel()
	for seed := range effort.ByTestMode[uint64](30, 100, 3000) {
		d := &randomRun{newRunFromYAML(t, randomRunScenario), rand.New(rand.NewPCG(seed, 1))}
		d.generateProducers()
		d.generateLogs()
		d.generateGroups()
		r, err := ledger.Analyze(d.observed)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if err := result.CheckConservation(r); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		d.checkInvariants(seed, testResult{t, r})
		slices.Reverse(d.observed.Journals)
		reversed, err := ledger.Analyze(d.observed)
		if err != nil {
			t.Fatalf("seed %d, journals reversed: %v", seed, err)
		}
		if diff := cmp.Diff(r.Series, reversed.Series, cmpopts.EquateNaNs()); diff != "" {
			t.Fatalf("seed %d, journals reversed:\n%s", seed, diff)
		}
		for i, o := range r.Observations {
			if p := reversed.Observations[i]; o.Name != p.Name || o.Value != p.Value || o.Numerator != p.Numerator || !o.Distribution.Equal(p.Distribution) {
				t.Fatalf("seed %d, journals reversed: %+v, before %+v", seed, p, o)
			}
		}
	}
}

// checkInvariants checks that the per-topic and per-producer counts add up to the totals, and that
// the counts stay within their bounds.
func (d *randomRun) checkInvariants(seed uint64, got testResult) {
	d.Helper()
	value := func(name string) float64 { return got.observation(name).Value }
	for _, name := range append(result.LostNames(), "records.generated", "records.delivered", "records.in_flight_at_end", "records.acked", "records.truncated", "records.phantom", "records.duplicated.produced") {
		byTopic := value(name+"{topic=a}") + value(name+"{topic=b}")
		byProducer := value(name+"{producer=p}") + value(name+"{producer=q}") + value(name+"{producer=r}")
		if total := value(name); byTopic != total || byProducer != total {
			d.Fatalf("seed %d: %s is %v, by topic %v, by producer %v", seed, name, total, byTopic, byProducer)
		}
	}
	generated := 0
	for _, p := range d.observed.ScheduledTimes {
		for _, list := range p {
			generated += len(list)
		}
	}
	logEntries, logged := 0, map[journal.RecordID]bool{}
	for _, log := range d.observed.Logs {
		for _, r := range log {
			logEntries++
			logged[r.ID] = true
		}
	}
	if value("records.generated") != float64(generated) || value("records.duplicated.produced") != float64(logEntries-len(logged)) {
		d.Fatalf("seed %d: generated %v of %d, duplicated %v of %d", seed, value("records.generated"), generated,
			value("records.duplicated.produced"), logEntries-len(logged))
	}
	if value("records.lost.acked") > value("records.truncated") || value("records.lost.unconfirmed{producer=p}") > 0 {
		d.Fatalf("seed %d: lost %v of %v truncated", seed, value("records.lost.acked"), value("records.truncated"))
	}
}

// generateProducers generates one or two incarnations of each producer, with a random outcome for
// each record.
func (d *randomRun) generateProducers() {
	d.observed.Faults = []ledger.AppliedFault{
		{Index: 0, At: runStartTime().Add(3 * time.Second), HealedAt: runStartTime().Add(5 * time.Second)},
		{Index: 1, At: runStartTime().Add(5 * time.Second)},
	}
	for p := range d.observed.Spec.Producers {
		incarnations := 1
		if p == 0 {
			incarnations = 1 + d.rng.IntN(2)
		}
		for i := range d.observed.ScheduledTimes[p] {
			n := d.rng.IntN(40)
			for k := range n {
				d.observed.ScheduledTimes[p][i] = append(d.observed.ScheduledTimes[p][i], 10*time.Second*time.Duration(k)/time.Duration(n))
			}
		}
		for incarnation := range incarnations {
			l := d.addJournal(journal.RoleProducer, p, 0, incarnation)
			killed := p == 0 && incarnation == 0
			from, to := time.Duration(0), 12*time.Second
			if killed {
				to = 3 * time.Second
			}
			if incarnation == 1 {
				from = 5 * time.Second
			}
			d.generateSends(l, p, from, to, killed)
		}
	}
}

// generateSends writes the journal of a producer incarnation that runs in [from, to) and sends the
// records scheduled in that period.
func (d *randomRun) generateSends(l clientJournal, p int, from, to time.Duration, killed bool) {
	var entries []journal.Entry
	at := func(t time.Duration) int64 { return runStartTime().Add(t).UnixNano() }
	for i, list := range d.observed.ScheduledTimes[p] {
		next := uint64(0)
		for k, due := range list {
			id := journal.RecordID{Producer: uint16(p), Instance: uint16(i), Sequence: uint64(k)}
			if due < from {
				next++
				continue
			}
			if due >= to || due > 9*time.Second && d.withProbability(20) {
				break
			}
			next++
			topic := uint16(d.observed.Spec.Producers[p].Topic)
			e := journal.Entry{Kind: journal.Sent, At: at(due + ms(1)), ID: id, ScheduledAt: at(due), Topic: topic}
			entries = append(entries, e)
			e.Partition, e.Offset = int32(d.rng.IntN(d.observed.Spec.Topics[topic].Partitions)), int64(d.rng.IntN(60))
			answered := due + ms(2+d.rng.IntN(400))
			if answered >= to || d.withProbability(15) {
				continue
			}
			e.At, e.Kind = at(answered), journal.Acked
			if d.observed.Spec.Producers[p].Config.Acks == scenario.AcksNone {
				e.Offset = -1
			}
			if d.withProbability(20) {
				codes := []int16{journal.CodeTimedOut, journal.CodeBufferFull, journal.CodeClosed, 7}
				e.Kind, e.Code, e.Offset = journal.Failed, codes[d.rng.IntN(len(codes))], 0
			}
			entries = append(entries, e)
		}
		if !killed {
			entries = append(entries, journal.Entry{
				Kind: journal.Ended, At: at(13 * time.Second), Count: int32(uint64(len(list)) - next),
				ID: journal.RecordID{Producer: uint16(p), Instance: uint16(i), Sequence: next},
			})
		}
	}
	slices.SortStableFunc(entries, func(x, y journal.Entry) int { return int(x.At - y.At) })
	d.observed.Journals[l.index].Entries = entries
}

// generateLogs puts a random subset of the sent records into the final logs, some of them twice.
func (d *randomRun) generateLogs() {
	for topic := range d.observed.Spec.Topics {
		for p := range d.observed.Spec.Topics[topic].Partitions {
			key := ledger.Partition{Topic: uint16(topic), Partition: int32(p)}
			d.observed.LogStart[key] = int64(d.rng.IntN(10))
			offset := d.observed.LogStart[key]
			for _, file := range d.observed.Journals {
				for _, e := range file.Entries {
					if e.Kind != journal.Sent || int(e.Topic) != topic || !d.withProbability(40) {
						continue
					}
					for range 1 + d.rng.IntN(10)/9 {
						d.observed.Logs[key] = append(d.observed.Logs[key], ledger.LogRecord{Offset: offset, ID: e.ID})
						offset++
					}
				}
			}
			d.observed.LogEnd[key] = offset
		}
	}
}

// generateGroups generates random assignments, polls and commits for every consumer. One consumer
// crashes during the run.
func (d *randomRun) generateGroups() {
	for g := range d.observed.Spec.Groups {
		d.observed.Committed[g] = map[ledger.Partition]int64{}
		for m := range d.observed.Spec.Groups[g].Members {
			l := d.addJournal(journal.RoleConsumer, g, m+1, 0)
			l.addEntry(-5*time.Second, journal.Entry{Kind: journal.Ready})
			until := 11 * time.Second
			if g == 0 && m == 0 {
				until = 5 * time.Second
			}
			for now := -4 * time.Second; now < until; now += ms(20 + d.rng.IntN(500)) {
				topic := d.observed.Spec.Groups[g].Topics[d.rng.IntN(len(d.observed.Spec.Groups[g].Topics))]
				key := ledger.Partition{Topic: uint16(topic), Partition: int32(d.rng.IntN(d.observed.Spec.Topics[topic].Partitions))}
				d.generateConsumerAction(l, now, key)
				if d.withProbability(5) {
					d.observed.Committed[g][key] = int64(d.rng.IntN(40))
				}
			}
			if until > 10*time.Second {
				l.addEntry(13*time.Second, journal.Entry{Kind: journal.Ended})
			}
		}
	}
}

// generateConsumerAction adds a random assignment, revocation, commit, offset reset or poll for one
// partition to a consumer's journal.
func (d *randomRun) generateConsumerAction(l clientJournal, now time.Duration, key ledger.Partition) {
	e := journal.Entry{Topic: key.Topic, Partition: key.Partition, Generation: int32(1 + (now+5*time.Second)/time.Second)}
	log := d.observed.Logs[key]
	switch n := d.rng.IntN(10); {
	case n < 2:
		e.Kind = journal.Assigned
		l.addEntry(now, e)
	case n < 3:
		e.Kind = []journal.Kind{journal.Revoked, journal.PartitionLost}[d.rng.IntN(2)]
		l.addEntry(now, e)
	case n < 5:
		e.Kind, e.Offset = journal.Committed, int64(d.rng.IntN(50))
		l.addEntry(now, e)
	case n < 6:
		e.Kind, e.Offset = journal.OffsetReset, int64(d.rng.IntN(50))
		l.addEntry(now, e)
	case len(log) > 0:
		from := d.rng.IntN(len(log))
		polled := log[from:min(len(log), from+1+d.rng.IntN(10))]
		e.Kind, e.Offset, e.Count = journal.Polled, polled[0].Offset, int32(len(polled))
		l.addEntry(now, e)
		e.Kind, e.Count = journal.Processed, 0
		for i, r := range polled[:d.rng.IntN(len(polled)+1)] {
			e.Offset, e.ID = r.Offset, r.ID
			l.addEntry(now+time.Duration(i)*time.Millisecond, e)
		}
	}
}

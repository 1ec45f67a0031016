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
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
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

// A randomRunGenerator generates random client journals and partition logs for property tests.
type randomRunGenerator struct {
	*syntheticRun
	rng *rand.Rand
}

func (run *randomRunGenerator) withProbability(percent int) bool { return run.rng.IntN(100) < percent }

// TestEveryRecordHasExactlyOneOutcome checks that, for any consistent journals and logs, records
// are conserved in total, per producer and per topic, and that the order of the journals does not
// affect the result.
func TestEveryRecordHasExactlyOneOutcome(t *testing.T) {
	t.Parallel()
	for _, seed := range effort.Seeds(t, effort.Counts{Quick: 100}) {
		run := &randomRunGenerator{newRunFromYAML(t, randomRunScenario), rand.New(rand.NewPCG(uint64(seed), 1))}
		run.generateProducerJournals()
		run.generateFinalLogs()
		run.generateConsumerJournals()
		r, err := ledger.Analyze(run.observations)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if err := result.CheckRecordConservation(r); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		run.checkInvariants(uint64(seed), analysisResultChecker{t, r})
		slices.Reverse(run.observations.Journals)
		reversed, err := ledger.Analyze(run.observations)
		if err != nil {
			t.Fatalf("seed %d, journals reversed: %v", seed, err)
		}
		if diff := cmp.Diff(r.Series, reversed.Series, cmpopts.EquateNaNs()); diff != "" {
			t.Fatalf("seed %d, journals reversed:\n%s", seed, diff)
		}
		for i, o := range r.Observations {
			p := reversed.Observations[i]
			if o.Name != p.Name || o.Value != p.Value || o.Numerator != p.Numerator ||
				!o.Distribution.Equal(p.Distribution) {
				t.Fatalf("seed %d, journals reversed: %+v, before %+v", seed, p, o)
			}
		}
	}
}

// checkInvariants checks that the per-topic and per-producer record counts add up to the totals. It
// also checks the counts of generated, duplicated and lost records against the generated input.
func (run *randomRunGenerator) checkInvariants(seed uint64, got analysisResultChecker) {
	run.Helper()
	value := func(name string) float64 { return got.metricByName(name).Value }
	for _, name := range append(slices.Clip(result.LostRecordMetricNames), "records.generated", "records.delivered",
		"records.in_flight_at_end", "records.acked", "records.truncated", "records.phantom",
		"records.duplicated.produced") {
		byTopic := value(name+"{topic=a}") + value(name+"{topic=b}")
		byProducer := value(name+"{producer=p}") + value(name+"{producer=q}") + value(name+"{producer=r}")
		if total := value(name); byTopic != total || byProducer != total {
			run.Fatalf("seed %d: %s is %v, by topic %v, by producer %v", seed, name, total, byTopic, byProducer)
		}
	}
	generated := 0
	for _, p := range run.observations.RecordScheduledTimes {
		for _, list := range p {
			generated += len(list)
		}
	}
	logEntries := 0
	logged := map[journal.RecordID]bool{}
	for _, log := range run.observations.FinalLogsByPartition {
		for _, r := range log {
			logEntries++
			logged[r.ID] = true
		}
	}
	if value("records.generated") != float64(generated) ||
		value("records.duplicated.produced") != float64(logEntries-len(logged)) {
		run.Fatalf("seed %d: generated %v of %d, duplicated %v of %d", seed, value("records.generated"), generated,
			value("records.duplicated.produced"), logEntries-len(logged))
	}
	if value("records.lost.acked") > value("records.truncated") || value("records.lost.unconfirmed{producer=p}") > 0 {
		run.Fatalf("seed %d: lost %v of %v truncated", seed, value("records.lost.acked"), value("records.truncated"))
	}
}

// generateProducerJournals generates one or two incarnations of each producer, with a random outcome for
// each record.
func (run *randomRunGenerator) generateProducerJournals() {
	run.observations.Faults = []ledger.AppliedFault{
		{FaultIndex: 0, At: runStartTime().Add(3 * time.Second), HealedAt: runStartTime().Add(5 * time.Second)},
		{FaultIndex: 1, At: runStartTime().Add(5 * time.Second)},
	}
	for p := range run.observations.Spec.Producers {
		incarnations := 1
		if p == 0 {
			incarnations = 1 + run.rng.IntN(2)
		}
		for i := range run.observations.RecordScheduledTimes[p] {
			n := run.rng.IntN(40)
			for k := range n {
				run.observations.RecordScheduledTimes[p][i] = append(run.observations.RecordScheduledTimes[p][i],
					10*time.Second*time.Duration(k)/time.Duration(n))
			}
		}
		for incarnation := range incarnations {
			l := run.addJournal(journal.RoleProducer, p, 0, incarnation)
			killed := p == 0 && incarnation == 0
			from, to := time.Duration(0), 12*time.Second
			if killed {
				to = 3 * time.Second
			}
			if incarnation == 1 {
				from = 5 * time.Second
			}
			run.generateSends(l, p, from, to, killed)
		}
	}
}

// generateSends writes the journal of a producer incarnation that runs in [from, to) and sends the
// records scheduled in that period.
func (run *randomRunGenerator) generateSends(l clientJournalBuilder, p int, from, to time.Duration, killed bool) {
	var entries []journal.Entry
	at := func(t time.Duration) int64 { return runStartTime().Add(t).UnixNano() }
	for i, list := range run.observations.RecordScheduledTimes[p] {
		next := uint64(0)
		for k, due := range list {
			id := journal.RecordID{ProducerIndex: uint16(p), InstanceIndex: uint16(i), SequenceNumber: uint64(k)}
			if due < from {
				next++
				continue
			}
			if due >= to || (due > 9*time.Second && run.withProbability(20)) {
				break
			}
			next++
			topic := uint16(run.observations.Spec.Producers[p].Topic)
			e := journal.Entry{
				Kind:                 journal.RecordSent,
				AtUnixNanos:          at(due + millis(1)),
				RecordID:             id,
				ScheduledAtUnixNanos: at(due),
				TopicIndex:           topic,
			}
			entries = append(entries, e)
			e.Partition, e.Offset = int32(run.rng.IntN(run.observations.Spec.Topics[topic].Partitions)),
				int64(run.rng.IntN(60))
			answered := due + millis(2+run.rng.IntN(400))
			if answered >= to || run.withProbability(15) {
				continue
			}
			e.AtUnixNanos, e.Kind = at(answered), journal.RecordAcked
			if run.observations.Spec.Producers[p].Config.Acks == scenario.AcksNone {
				e.Offset = -1
			}
			if run.withProbability(20) {
				codes := []int16{journal.CodeTimedOut, journal.CodeBufferFull, journal.CodeClientClosed, 7}
				e.Kind, e.ErrorCode, e.Offset = journal.RecordFailed, codes[run.rng.IntN(len(codes))], 0
			}
			entries = append(entries, e)
		}
		if !killed {
			entries = append(entries, journal.Entry{
				Kind:        journal.ShutdownCompleted,
				AtUnixNanos: at(13 * time.Second),
				Count:       int32(uint64(len(list)) - next),
				RecordID:    journal.RecordID{ProducerIndex: uint16(p), InstanceIndex: uint16(i), SequenceNumber: next},
			})
		}
	}
	slices.SortStableFunc(entries, func(x, y journal.Entry) int { return int(x.AtUnixNanos - y.AtUnixNanos) })
	run.observations.Journals[l.journalIndex].Entries = entries
}

// generateFinalLogs puts a random subset of the sent records into the final logs, some of them twice.
func (run *randomRunGenerator) generateFinalLogs() {
	for topic := range run.observations.Spec.Topics {
		for p := range run.observations.Spec.Topics[topic].Partitions {
			key := ledger.Partition{Topic: uint16(topic), Partition: int32(p)}
			run.observations.LogStartOffsets[key] = int64(run.rng.IntN(10))
			offset := run.observations.LogStartOffsets[key]
			for _, file := range run.observations.Journals {
				for _, e := range file.Entries {
					if e.Kind != journal.RecordSent || int(e.TopicIndex) != topic || !run.withProbability(40) {
						continue
					}
					for range 1 + run.rng.IntN(10)/9 {
						run.observations.FinalLogsByPartition[key] = append(run.observations.FinalLogsByPartition[key],
							ledger.LogRecord{Offset: offset, ID: e.RecordID})
						offset++
					}
				}
			}
			run.observations.LogEndOffsets[key] = offset
		}
	}
}

// generateConsumerJournals generates random assignments, polls and commits for every consumer. One consumer
// crashes during the run.
func (run *randomRunGenerator) generateConsumerJournals() {
	for g := range run.observations.Spec.Groups {
		run.observations.CommittedOffsetsByGroup[g] = map[ledger.Partition]int64{}
		for m := range run.observations.Spec.Groups[g].Members {
			l := run.addJournal(journal.RoleConsumer, g, m+1, 0)
			l.addEntry(-5*time.Second, journal.Entry{Kind: journal.ClientReady})
			until := 11 * time.Second
			if g == 0 && m == 0 {
				until = 5 * time.Second
			}
			for now := -4 * time.Second; now < until; now += millis(20 + run.rng.IntN(500)) {
				topic := run.observations.Spec.Groups[g].Topics[run.rng.IntN(
					len(run.observations.Spec.Groups[g].Topics),
				)]
				key := ledger.Partition{
					Topic:     uint16(topic),
					Partition: int32(run.rng.IntN(run.observations.Spec.Topics[topic].Partitions)),
				}
				run.generateConsumerAction(l, now, key)
				if run.withProbability(5) {
					run.observations.CommittedOffsetsByGroup[g][key] = int64(run.rng.IntN(40))
				}
			}
			if until > 10*time.Second {
				l.addEntry(13*time.Second, journal.Entry{Kind: journal.ShutdownCompleted})
			}
		}
	}
}

// generateConsumerAction adds a random assignment, revocation, commit, offset reset or poll for one
// partition to a consumer's journal.
func (run *randomRunGenerator) generateConsumerAction(l clientJournalBuilder, now time.Duration, key ledger.Partition) {
	e := journal.Entry{
		TopicIndex: key.Topic, Partition: key.Partition, GroupGeneration: int32(1 + (now+5*time.Second)/time.Second),
	}
	log := run.observations.FinalLogsByPartition[key]
	switch n := run.rng.IntN(10); {
	case n < 2:
		e.Kind = journal.PartitionAssigned
		l.addEntry(now, e)
	case n < 3:
		e.Kind = []journal.EntryKind{journal.PartitionRevoked, journal.PartitionLost}[run.rng.IntN(2)]
		l.addEntry(now, e)
	case n < 5:
		e.Kind, e.Offset = journal.OffsetCommitted, int64(run.rng.IntN(50))
		l.addEntry(now, e)
	case n < 6:
		e.Kind, e.Offset = journal.OffsetReset, int64(run.rng.IntN(50))
		l.addEntry(now, e)
	case len(log) > 0:
		from := run.rng.IntN(len(log))
		polled := log[from:min(len(log), from+1+run.rng.IntN(10))]
		e.Kind = journal.RecordsPolled
		e.Offset = polled[0].Offset
		e.Count = int32(len(polled))
		l.addEntry(now, e)
		e.Kind = journal.RecordProcessed
		e.Count = 0
		for i, r := range polled[:run.rng.IntN(len(polled)+1)] {
			e.Offset = r.Offset
			e.RecordID = r.ID
			l.addEntry(now+time.Duration(i)*time.Millisecond, e)
		}
	}
}

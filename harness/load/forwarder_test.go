package load

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/journal"
)

// committedForwardCounts returns, for each source record, how many forwarded records a
// read_committed consumer sees. The consumers' journals map each forwarded record to its source.
func committedForwardCounts(t *testing.T, c *kfake.Cluster, n int, files ...journal.File) map[partitionOffset]int {
	t.Helper()
	originals := map[journal.RecordID]partitionOffset{}
	for _, f := range files {
		for _, e := range f.Entries {
			if e.Kind == journal.Sent {
				originals[e.ID] = partitionOffset{e.Partition, e.Offset}
			}
		}
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...), kgo.ConsumeTopics("copies"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	counts, drained := map[partitionOffset]int{}, false
	for read := 0; read < n || !drained; {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		fetches := cl.PollFetches(ctx)
		drained = ctx.Err() != nil // a poll timeout means that no records are left
		cancel()
		if drained && read < n {
			t.Fatalf("%d of %d copies can be read", read, n)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			id, _, err := DecodeValue(r.Value)
			if err != nil {
				t.Error(err)
			}
			read++
			counts[originals[id]]++
		})
	}
	return counts
}

// TestForwardingSurvivesRebalance has one forwarding consumer join and another leave mid-run. With
// exactly-once delivery, a read_committed consumer must see each record once; with at-least-once
// delivery, duplicates are allowed.
func TestForwardingSurvivesRebalance(t *testing.T) {
	t.Parallel()
	for _, delivery := range []string{"exactly_once", "at_least_once"} {
		t.Run(delivery, func(t *testing.T) {
			t.Parallel()
			c := startFakeCluster(t, kfake.SeedTopics(3, "copies"))
			produceRecords(t, c, 300)
			spec := specWithClients(t, consumerGroupYAML("forward: copies, delivery: "+delivery+", config: {heartbeat.interval.ms: 100, session.timeout.ms: 6000, auto.offset.reset: earliest}", "time: 0.5 ms"))
			first := newPlan(t, spec, c, journal.RoleConsumer)
			one := startInProcess(t, first)
			waitForJournal(t, first.Journal, "the first member works", atLeast(100, journal.Processed))
			second := newPlan(t, spec, c, journal.RoleConsumer)
			second.Member = 2
			two := startInProcess(t, second)
			waitForJournal(t, second.Journal, "the second member has joined", atLeast(3, journal.Assigned))
			produceRecords(t, c, 600)
			waitForJournal(t, second.Journal, "the second member works", atLeast(50, journal.Processed))
			f1 := one.shutDown()
			waitForJournal(t, second.Journal, "the rest is read", func(entries []journal.Entry) bool {
				return len(processedCounts(f1, journal.File{Entries: entries})) == 900
			})
			f2 := two.shutDown()
			counts := committedForwardCounts(t, c, 900, f1, f2)
			for at, n := range counts {
				if n > 1 && delivery == "exactly_once" {
					t.Errorf("%+v has %d copies", at, n)
				}
			}
			if len(counts) != 900 {
				t.Errorf("%d records of 900 have a copy", len(counts))
			}
		})
	}
}

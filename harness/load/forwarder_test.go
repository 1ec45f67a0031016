package load

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/journal"
)

// forwardedCountBySourceOffset returns, for each source record, how many forwarded records a
// read_committed consumer sees. The consumers' journals map each forwarded record to its source.
func forwardedCountBySourceOffset(
	t *testing.T,
	c *kfake.Cluster,
	n int,
	files ...journal.File,
) map[partitionOffset]int {
	t.Helper()
	originals := map[journal.RecordID]partitionOffset{}
	for _, f := range files {
		for _, e := range f.Entries {
			if e.Kind == journal.RecordSent {
				originals[e.RecordID] = partitionOffset{e.Partition, e.Offset}
			}
		}
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...), kgo.ConsumeTopics("copies"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	counts := map[partitionOffset]int{}
	drained := false
	for read := 0; read < n || !drained; {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		fetches := cl.PollFetches(ctx)
		drained = ctx.Err() != nil // Treat a poll timeout as the end of the topic.
		cancel()
		if drained && read < n {
			t.Fatalf("%d of %d copies can be read", read, n)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			id, _, err := DecodeRecordValue(r.Value)
			if err != nil {
				t.Error(err)
			}
			read++
			counts[originals[id]]++
		})
	}
	return counts
}

// TestConsumeAndProduceLosesNoRecordsDuringRebalance runs consumers that forward each record to an
// output topic, and has one join and another leave mid-run. With exactly-once delivery, a
// read_committed consumer of the output must see each record once. With at-least-once delivery,
// duplicates are allowed.
func TestConsumeAndProduceLosesNoRecordsDuringRebalance(t *testing.T) {
	t.Parallel()
	for _, delivery := range []string{"exactly_once", "at_least_once"} {
		t.Run(delivery, func(t *testing.T) {
			t.Parallel()
			c := startFakeCluster(t, kfake.SeedTopics(3, "copies"))
			produceRecords(t, c, 300)
			spec := specWithClients(
				t, consumerGroupYAML("forward: copies, delivery: "+delivery+
					", config: {heartbeat.interval.ms: 100, session.timeout.ms: 6000, auto.offset.reset: earliest}",
					"time: 0.5 ms"),
			)
			first := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
			one := startInProcessClient(t, first)
			waitForJournal(t, first.Journal, "the first member works", hasAtLeastEntries(100, journal.RecordProcessed))
			second := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
			second.Member = 2
			two := startInProcessClient(t, second)
			waitForJournal(t, second.Journal, "the second member has joined",
				hasAtLeastEntries(3, journal.PartitionAssigned))
			produceRecords(t, c, 600)
			waitForJournal(t, second.Journal, "the second member works", hasAtLeastEntries(50, journal.RecordProcessed))
			f1 := one.shutDown()
			waitForJournal(t, second.Journal, "the rest is read", func(entries []journal.Entry) bool {
				return len(processedCountByOffset(f1, journal.File{Entries: entries})) == 900
			})
			f2 := two.shutDown()
			counts := forwardedCountBySourceOffset(t, c, 900, f1, f2)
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

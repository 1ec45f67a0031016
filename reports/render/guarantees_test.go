package render_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/models/result"
)

// TestGuaranteesInAFewLines: of each kind a terminal has the weakest; what is not kept stands by its
// reason, with whom it concerns if that is not everybody, and without what follows from it.
func TestGuaranteesInAFewLines(t *testing.T) {
	t.Parallel()
	of := func(kind, subject string, level int, settings ...string) result.Guarantee {
		return result.Guarantee{Kind: kind, Subjects: []string{subject}, Level: level, Words: kind, Settings: settings}
	}
	set := &result.Set{Replications: 1, Header: result.Header{Plane: "batch", Guarantees: []result.Guarantee{
		of("copies", "a → t", 1, "acks=1"), of("copies", "b → t", 2, "acks=all"),
		of("racks.lost", "a → t", 0, "acks=1"), of("racks.lost", "b → t", 1, "acks=all"),
		of("brokers.away", "a → t", 1, "replication_factor=3"),
		of("racks.away", "a → t", 0, "controllers=1"),
		of("on_disk", "a → t", 0, "acks=1"),
		of("clean_leaders", "topic t", 1, "unclean.leader.election.enable=false"),
		of("no_duplicates", "producer a", 0, "acks=1"),
		of("in_order", "producer a", 0, "acks=1", "max.in.flight.requests.per.connection=5"),
		of("none_skipped", "group g", 2, "commit=after_each_poll"), of("from_positions", "group g", 2, "auto.offset.reset=earliest"),
		of("of_a_later_version", "t", 1, "x=1"),
	}}}
	_, got, _ := strings.Cut(drawn(t, set, render.TerminalOptions{Width: 80, Full: true}), "\n\nguaranteed: ")
	want := `writes with 1 broker down, clean elections, nothing skipped when a
            consumer dies, new partitions read from their beginning, and 1 more
not guaranteed: 2 replicas of each acknowledged record (a → t: acks=1); writes
                with a rack down (controllers=1); no duplicates by retries,
                order within a partition (acks=1)
`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

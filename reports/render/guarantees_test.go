package render_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
)

func TestUnmetGuaranteesAreListedFirst(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	guarantee := func(kind, subject string, level int, settings ...string) result.Guarantee {
		return result.Guarantee{Kind: kind, Subjects: []string{subject}, Level: level, Words: kind, Settings: settings}
	}
	set := &result.Set{Replications: 1, Plane: "batch", Guarantees: []result.Guarantee{
		guarantee("copies", "a → t", 1, "acks=1"), guarantee("copies", "b → t", 2, "acks=all"),
		guarantee("racks.lost", "a → t", 0, "acks=1"), guarantee("racks.lost", "b → t", 1, "acks=all"),
		guarantee("brokers.away", "a → t", 1, "replication_factor=3"),
		guarantee("racks.away", "a → t", 0, "controllers=1"),
		guarantee("on_disk", "a → t", 0, "acks=1"),
		guarantee("clean_leaders", "topic t", 1, "unclean.leader.election.enable=false"),
		guarantee("no_duplicates", "producer a", 0, "acks=1"),
		guarantee("in_order", "producer a", 0, "acks=1", "max.in.flight.requests.per.connection=5"),
		guarantee("none_skipped", "group g", 2, "commit=after_each_poll"),
		guarantee("from_positions", "group g", 2, "auto.offset.reset=earliest"),
		guarantee("of_a_later_version", "t", 1, "x=1"),
	}}
	messages.Check(t, "full output", renderTerminal(t, set, render.TerminalOptions{Width: 80, ShowAllTables: true}))
}

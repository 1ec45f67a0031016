package tally

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestCommittedLagSeriesCountIsBounded checks that committed lag has one series per consumed
// partition, or per topic if there are too many partitions, or per group if there are too many
// topics.
func TestCommittedLagSeriesCountIsBounded(t *testing.T) {
	for _, c := range []struct {
		topics, partitions int
		want               []string
	}{
		{1, 2, []string{"lag.committed{group=g,topic=t0,partition=0}", "lag.committed{group=g,topic=t0,partition=1}"}},
		{2, 2000, []string{"lag.committed{group=g,topic=t0}", "lag.committed{group=g,topic=t1}"}},
		{MaxLagSeries + 1, 1, []string{"lag.committed{group=g}"}},
	} {
		spec := &scenario.Spec{Clusters: make([]scenario.Cluster, 1), Groups: []scenario.Group{{Name: "g"}}}
		for i := range c.topics {
			spec.Topics = append(spec.Topics, scenario.Topic{Name: fmt.Sprint("t", i), Partitions: c.partitions})
			spec.Groups[0].Topics = append(spec.Groups[0].Topics, i)
		}
		l := NewTimeSeriesLayout(spec)
		first := slices.IndexFunc(l.Names, func(name string) bool { return strings.HasPrefix(name, "lag.committed") })
		if got := l.Names[first:]; !slices.Equal(got, c.want) {
			t.Errorf("%d topics of %d partitions: %v, want %v", c.topics, c.partitions, got, c.want)
		}
		index, ok := l.CommittedLagSeriesIndex(0, c.topics-1, c.partitions-1)
		if want := len(l.Names) - 1; !ok || index != want {
			t.Errorf("%d topics of %d partitions: the last one is in line %d, want %d",
				c.topics, c.partitions, index, want)
		}
	}
}

package tally

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// MostLagLines is how many partitions that groups read have a line of the committed lag
// each. Where there are more, each topic has one; where these are too many, each group.
const MostLagLines = 64

// lagLines places the lines of the committed lag.
type lagLines struct {
	at    int        // the first
	shown []lagShown // what has a line; empty: each group has
}

// A lagShown is what a line shows of a group: a partition, or with allPartitions a topic.
type lagShown struct{ group, topic, partition int }

const allPartitions = -1

// newLagLines places lines for the committed lag behind at others, and names them.
func newLagLines(spec *scenario.Spec, at int) (l lagLines, names []string) {
	l.at = at
	if l.shown = shownLag(spec, true); l.shown == nil {
		l.shown = shownLag(spec, false)
	}
	for _, x := range l.shown {
		name := fmt.Sprintf("lag.committed{group=%s,topic=%s", spec.Groups[x.group].Name, spec.Topics[x.topic].Name)
		if x.partition != allPartitions {
			name += fmt.Sprintf(",partition=%d", x.partition)
		}
		names = append(names, name+"}")
	}
	if l.shown == nil {
		for g := range spec.Groups {
			names = append(names, "lag.committed"+Label("group", spec.Groups[g].Name))
		}
	}
	return l, names
}

// shownLag lists what groups read, by partition or by topic; nil where that is too much.
func shownLag(spec *scenario.Spec, each bool) []lagShown {
	var shown []lagShown
	for g := range spec.Groups {
		for _, t := range spec.Groups[g].Topics {
			first, count := allPartitions, 1
			if each {
				first, count = 0, spec.Topics[t].Partitions
			}
			if len(shown)+count > MostLagLines {
				return nil
			}
			for p := range count {
				shown = append(shown, lagShown{g, t, first + p})
			}
		}
	}
	return shown
}

// CommittedLag is the line that a partition's committed lag adds to; false where it has
// none, as one that was added during the run.
func (l *Lines) CommittedLag(group, topic, partition int) (line int, has bool) {
	if l.lag.shown == nil {
		return l.lag.at + group, true
	}
	i := slices.IndexFunc(l.lag.shown, func(x lagShown) bool {
		return x.group == group && x.topic == topic && (x.partition == partition || x.partition == allPartitions)
	})
	return l.lag.at + i, i >= 0
}

// LagByPartition reports whether each partition that groups read has a line of its own.
func (l *Lines) LagByPartition() bool {
	return len(l.lag.shown) > 0 && l.lag.shown[0].partition != allPartitions
}

// AddTo adds to a point of a line to which several partitions add.
func AddTo(line *result.Series, at int, more int64) {
	if math.IsNaN(line.Values[at]) {
		line.Values[at] = 0
	}
	line.Values[at] += float64(more)
}

package result

import "time"

// MinLongRun is the duration from which a run records its Activity, and its report starts with an overview.
const MinLongRun = time.Hour

// Activity holds what the time series of a long run miss, because their samples are minutes apart. In a Set, each
// value is the highest of any run. A short run leaves it empty.
type Activity struct {
	Rebalances       GridCounts `json:"rebalances,omitempty"` // completed by all groups
	UncleanElections GridCounts `json:"unclean_elections,omitempty"`
	// UnderReplicated is the peak number of such partitions, in the steps in which a partition became one.
	UnderReplicated GridCounts `json:"under_replicated,omitempty"`
	// Consumers is the peak number of consumers in all groups. The flow model leaves it empty.
	Consumers GridCounts `json:"consumers,omitempty"`
}

// GridCounts holds a count for the step that ends at each point of a Grid. Missing counts at the end are 0.
type GridCounts []int

// Add adds n to the count of the step that contains the given time.
func (c *GridCounts) Add(grid Grid, at time.Duration, n int) {
	if i := grid.PointAtOrAfter(at); n > 0 && i < grid.Count {
		c.extendTo(i + 1)
		(*c)[i] += n
	}
}

// Raise makes the count of the step that contains the given time at least n.
func (c *GridCounts) Raise(grid Grid, at time.Duration, n int) {
	if i := grid.PointAtOrAfter(at); n > 0 && i < grid.Count {
		c.extendTo(i + 1)
		(*c)[i] = max((*c)[i], n)
	}
}

func (c *GridCounts) extendTo(length int) {
	for len(*c) < length {
		*c = append(*c, 0)
	}
}

// PointAtOrAfter returns the index of the first point that is not before the given time. It may be beyond the grid.
func (g *Grid) PointAtOrAfter(at time.Duration) int {
	if at <= g.Start || g.Step <= 0 {
		return 0
	}
	return int((at-g.Start-1)/g.Step) + 1
}

// highestActivity returns the higher count of each step. The result shares no memory with a or b.
func highestActivity(a, b *Activity) Activity {
	return Activity{
		Rebalances:       highestCounts(a.Rebalances, b.Rebalances),
		UncleanElections: highestCounts(a.UncleanElections, b.UncleanElections),
		UnderReplicated:  highestCounts(a.UnderReplicated, b.UnderReplicated),
		Consumers:        highestCounts(a.Consumers, b.Consumers),
	}
}

func highestCounts(a, b GridCounts) (highest GridCounts) {
	highest = append(highest, a...)
	highest.extendTo(len(b))
	for i, n := range b {
		highest[i] = max(highest[i], n)
	}
	return highest
}

package services

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Path is the part of a rollout that a request takes.
type Path uint8

// The paths. All requests of a source without a rollout take OldPath.
const (
	OldPath    Path = iota
	NewPath         // a user's request that the new service handles
	ShadowPath      // a copy of an OldPath request for the new service; it is not retried
)

// A Route is one path of one request source.
type Route struct {
	Source  int // index of the request source
	Path    Path
	Service int // index of the service that receives the requests
}

// Routes returns the old path of each request source, at the source's own index. The new path and
// the shadow path of each rollout follow, next to each other.
func Routes(sources []scenario.RequestSource) (all []Route) {
	for i := range sources {
		all = append(all, Route{i, OldPath, sources[i].To})
	}
	for i := range sources {
		if r := sources[i].Rollout; r != nil {
			all = append(all, Route{i, NewPath, r.To}, Route{i, ShadowPath, r.To})
		}
	}
	return all
}

// Fraction returns the number of requests on a path per request of its source, at the given time
// since the start of the load. A rollback ends both the new path and the shadow path.
func (p Path) Fraction(r *scenario.Rollout, at, rollbackAt time.Duration) float64 {
	share := 0.0
	shadow := 0.0
	if r != nil && at < rollbackAt {
		share = r.ShareAt(at)
		shadow = r.Shadow
	}
	return [...]float64{OldPath: 1 - share, NewPath: share, ShadowPath: shadow * (1 - share)}[p]
}

// RouteCounts holds the requests of one route, and the thread time that all services spent on them.
// Only the old path's Rollout field is used, for the alarm and the steps.
type RouteCounts struct {
	tally.RequestCounts
	ThreadSeconds float64
}

func (c *RouteCounts) threadSecondsPerRequest() float64 {
	return c.ThreadSeconds / float64(max(1, c.Total))
}

// SumBySource converts the counts of each of Routes(sources) into those of each request source.
func SumBySource(all []scenario.Service, sources []scenario.RequestSource, counts []RouteCounts) []tally.RequestCounts {
	graph := scenario.Spec{Services: all}
	sums := make([]tally.RequestCounts, len(sources))
	for i, route := range Routes(sources) {
		sum := &sums[route.Source]
		c := &counts[i]
		switch {
		case sources[route.Source].Rollout == nil:
			*sum = c.RequestCounts
			continue
		case route.Path == ShadowPath:
			sum.Rollout.ShadowRequests = c.Total
			if old := counts[route.Source].threadSecondsPerRequest(); old > 0 {
				sum.Rollout.ShadowOverhead = sources[route.Source].Rollout.Shadow * c.threadSecondsPerRequest() / old
			}
			continue
		case route.Path == OldPath:
			sum.Rollout = c.Rollout
		}
		sum.Add(&c.RequestCounts)
		// Without a queue, a write is visible once it is answered.
		if len(graph.ReachablePublishingServices(route.Service)) == 0 {
			sum.TimeUntilWriteVisible.Merge(&c.Latency)
		}
	}
	return sums
}

// ThreadSecondsByRoute returns the thread time that all services have spent on each route, up to
// the last call of ThreadUsage.
func (r *Run) ThreadSecondsByRoute() []float64 {
	all := make([]float64, len(r.requestSources))
	for i := range all {
		all[i] = r.requestSources[i].busyTime.Seconds()
	}
	return all
}

package scenario

import (
	"time"
)

// FullPollTime returns how long a consumer needs for max.poll.records, up to a year.
func (g *Group) FullPollTime() time.Duration {
	return time.Duration(min(float64(Year), float64(g.Config.MaxPollRecords)*float64(g.Processing.TotalTimePerRecord())/
		float64(max(1, g.Processing.Threads))))
}

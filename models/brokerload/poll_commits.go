package brokerload

import (
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// PollCommits is the load of a group that commits in every poll. All of it goes to one broker, the group's coordinator.
type PollCommits struct {
	PerSecond float64
	CPUShare  float64 // of all cores of the coordinator
}

// PollCommitsOf returns the commits of a group whose polls are full, at the mean rate of its topics. It returns the
// zero value if the group commits periodically.
func PollCommitsOf(spec *scenario.Spec, g *scenario.Group) (c PollCommits) {
	if g.IsShareGroup() || !clientrules.AwaitsCommits(g) {
		return c
	}

	rates := RecordRatesByTopic(spec)
	for _, t := range g.Topics {
		c.PerSecond += rates[t] / float64(max(1, g.Config.MaxPollRecords))
	}

	h := spec.Clusters[g.Cluster].Brokers[0].Hardware
	c.CPUShare = c.PerSecond * h.CPUPerRequest.Seconds() / float64(h.Cores)
	return c
}

package sizing

import (
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// AllGroupsFetchFromFollowers reports whether a scenario has consumer groups, and all of them fetch
// from followers.
func AllGroupsFetchFromFollowers(spec *scenario.Spec) bool {
	return len(spec.Groups) > 0 &&
		!slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return !spec.FetchesFromFollowers(&g) })
}

// partialFollowerReadShare returns the fraction of the bytes that groups with follower fetching read. It
// is 0 if all groups use it, because Demand.FetchesFromFollowers then decides.
func partialFollowerReadShare(spec *scenario.Spec) float64 {
	if !spec.HasFollowerFetching() || AllGroupsFetchFromFollowers(spec) {
		return 0
	}
	return readShareOf(spec, spec.FetchesFromFollowers)
}

// lacksClientRack reports whether a group's library can fetch only from leaders.
func lacksClientRack(g *scenario.Group) bool { return g.Vocabulary().Lacks("client.rack") }

// HasLeaderOnlyReads reports whether the library of some group cannot fetch from followers.
func (d *Demand) HasLeaderOnlyReads() bool { return d.leaderOnlyReadShare > 0 }

// readShareOf returns the fraction of the bytes that the matching groups read.
func readShareOf(spec *scenario.Spec, matches func(*scenario.Group) bool) float64 {
	rates := spec.PartitionWriteRatesByTopic(0)
	total := 0.0
	matching := 0.0
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			bytes := rates[t] * float64(spec.Topics[t].Partitions)
			total += bytes
			if matches(&spec.Groups[i]) {
				matching += bytes
			}
		}
	}
	return matching / max(1, total)
}

// withPlannedClientRacks returns a scenario's source in which the groups fetch from the replicas that the
// demand assumes.
func withPlannedClientRacks(source string, spec *scenario.Spec, d *Demand) string {
	root, problems := yamltree.Read([]byte(source), false)
	consumers := root.Get("consumers")
	if len(problems) > 0 || consumers == nil || d.FetchesFromFollowers == AllGroupsFetchFromFollowers(spec) {
		return source
	}
	group := 0
	for _, item := range consumers.Items {
		switch {
		case group < len(spec.Groups) && lacksClientRack(&spec.Groups[group]):
		case !d.FetchesFromFollowers:
			setConfigValue(item, "client.rack", "")
		case group >= len(spec.Groups) || spec.Groups[group].Config.Rack == "":
			setConfigValue(item, "client.rack", kafkaconfig.OwnRack)
		}
		copies := 1
		if count := item.Get("count"); count != nil {
			copies, _ = strconv.Atoi(count.Text) // The scenario has been validated.
		}
		group += copies
	}
	return rewrite.SetSection(source, rewrite.FormatSection("consumers", consumers))
}

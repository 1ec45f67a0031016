package plan

import (
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// AllGroupsFetchFromFollowers reports whether a scenario has consumer groups, and all of them fetch
// from followers.
func AllGroupsFetchFromFollowers(spec *scenario.Spec) bool {
	return len(spec.Groups) > 0 && !slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return !spec.FetchesFromFollowers(&g) })
}

// partialFollowerReadShare returns the fraction of the bytes that groups with follower fetching read. It
// is 0 if all groups use it, because Demand.FetchesFromFollowers then decides.
func partialFollowerReadShare(spec *scenario.Spec) float64 {
	if !spec.HasFollowerFetching() || AllGroupsFetchFromFollowers(spec) {
		return 0
	}
	rates, total, fromFollowers := spec.PartitionWriteRatesByTopic(0), 0.0, 0.0
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			bytes := rates[t] * float64(spec.Topics[t].Partitions)
			if total += bytes; spec.FetchesFromFollowers(&spec.Groups[i]) {
				fromFollowers += bytes
			}
		}
	}
	return fromFollowers / max(1, total)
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

package options

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// describeUpgrades returns a clause for each change of a cluster's Kafka version or features.
func describeUpgrades(before, after *scenario.Spec) (steps []string) {
	for i := range min(len(before.Clusters), len(after.Clusters)) {
		was, is := &before.Clusters[i], &after.Clusters[i]
		switch {
		case is.Version > was.Version:
			steps = append(steps, fmt.Sprintf("upgrade Kafka from %s to %s", was.Version, is.Version))
		case is.Version < was.Version:
			steps = append(steps, fmt.Sprintf("downgrade Kafka from %s to %s", was.Version, is.Version))
		}
		if is.ELR && !was.ELR {
			steps = append(steps, "enable eligible leader replicas")
		}
	}
	return lists.Distinct(steps)
}

// upgradeNotes returns the ways in which a comparison of Kafka versions differs from an upgrade of the
// brokers alone. It compares the oldest and the newest version of each cluster.
func upgradeNotes(specs []*scenario.Spec) (notes []string) {
	for i := range specs[0].Clusters {
		withCluster := lists.Filter(specs, func(spec *scenario.Spec) bool { return i < len(spec.Clusters) })
		byVersion := func(a, b *scenario.Spec) int { return cmp.Compare(a.Clusters[i].Version, b.Clusters[i].Version) }
		oldest, newest := slices.MinFunc(withCluster, byVersion), slices.MaxFunc(withCluster, byVersion)
		if before, after := &oldest.Clusters[i], &newest.Clusters[i]; before.Version != after.Version {
			notes = slices.Concat(notes, clientUpgradeNotes(oldest, newest), clusterUpgradeNotes(before, after))
		}
	}
	return slices.Compact(notes)
}

// clientUpgradeNotes reports a Java producer whose default linger.ms follows the version of its cluster.
func clientUpgradeNotes(before, after *scenario.Spec) []string {
	for i := range min(len(before.Producers), len(after.Producers)) {
		a, b := &before.Producers[i], &after.Producers[i]
		if a.ClientVersion != b.ClientVersion && a.Config.Linger != b.Config.Linger {
			return []string{
				fmt.Sprintf("Java clients are upgraded with the cluster, "+
					"which changes the default linger.ms from %d to %d. "+
					"To upgrade only the brokers, set the producers' client_version.", a.Config.Linger.Milliseconds(),
					b.Config.Linger.Milliseconds()),
			}
		}
	}
	return nil
}

func clusterUpgradeNotes(before, after *scenario.Cluster) (notes []string) {
	if after.ELR && !before.ELR {
		notes = append(notes,
			fmt.Sprintf("Kafka %s has eligible leader replicas, as a new cluster does. An upgraded cluster gets them "+
				"only when the feature is enabled; to leave them off, set features.eligible_leader_replicas to false. "+
				"First set min.insync.replicas as a cluster-wide default, "+
				"or the controller's value replaces the brokers'.",
				after.Version))
	}
	switch was, is := before.Config.SessionTimeout, after.Config.SessionTimeout; {
	case !before.UsesZooKeeper || after.Version.IsKafka3():
	case was == is:
		notes = append(notes, fmt.Sprintf("Kafka %s keeps the session timeout of the ZooKeeper cluster, %s. "+
			"To include the migration to KRaft, also vary broker.session.timeout.ms.", after.Version,
			format.ExactDuration(is)))
	default:
		notes = append(notes, fmt.Sprintf("Kafka %s includes the migration from ZooKeeper to KRaft, "+
			"which changes the brokers' session timeout from %s to %s.", after.Version, format.ExactDuration(was),
			format.ExactDuration(is)))
	}
	return notes
}

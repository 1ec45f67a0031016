package importer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/strimzi"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// readStrimziNames returns the cluster name, namespace and pod names defined by a Strimzi Kafka
// resource and its node pools. kafka may be nil.
func readStrimziNames(kafka *node, pools []strimzi.NodePool) *scenario.StrimziNames {
	names := &scenario.StrimziNames{
		Cluster: resourceName(kafka), Namespace: kafka.Use("metadata", "namespace").TrimmedText(),
	}
	if len(pools) == 0 {
		spec := kafka.Use("spec", "kafka")
		for id := range replicaCount(spec) {
			names.Brokers = append(names.Brokers, scenario.StrimziPod{
				Pool: scenario.DefaultNodePool, NodeID: id, Volume: firstVolumeID(spec),
			})
			names.NextNodeID = id + 1
		}
		return names
	}
	ids := assignNodeIDs(pools)
	for i, pool := range pools {
		names.Cluster = cmp.Or(names.Cluster, strimzi.ClusterOf(pool.Resource))
		names.Namespace = cmp.Or(names.Namespace, pool.Resource.Use("metadata", "namespace").TrimmedText())
		role := &names.Controllers
		if pool.IsBroker {
			role = &names.Brokers
		}
		for _, id := range ids[i] {
			*role = append(*role, scenario.StrimziPod{
				Pool:   cmp.Or(resourceName(pool.Resource), scenario.DefaultNodePool),
				NodeID: id,
				Volume: firstVolumeID(pool.Spec),
			})
			names.NextNodeID = max(names.NextNodeID, id+1)
		}
	}
	return names
}

func replicaCount(spec *node) int {
	n, _ := strconv.Atoi(spec.Use("replicas").TrimmedText()) // Ignore the error, because checkReplicaCount reports it.
	return min(max(n, 0), scenariotree.MaxBrokers)
}

func firstVolumeID(spec *node) string {
	if volumes := spec.Use("storage", "volumes").ItemsOrNil(); len(volumes) > 0 {
		return volumes[0].Use("id").TrimmedText()
	}
	return ""
}

// assignNodeIDs returns the node IDs of each pool, as Strimzi's NodeIdAssignor.java chooses them: a
// pool keeps the IDs of its status, then takes those of its next-node-ids annotation, then the lowest
// unused ones. Pools are taken in the order of their names, in which Kubernetes lists them.
func assignNodeIDs(pools []strimzi.NodePool) [][]int {
	ids := make([][]int, len(pools))
	used := map[int]bool{}
	take := func(pool, id int) {
		if !used[id] && len(ids[pool]) < replicaCount(pools[pool].Spec) && len(used) < 2*scenariotree.MaxBrokers {
			ids[pool] = append(ids[pool], id)
			used[id] = true
		}
	}
	order := make([]int, len(pools))
	for i, pool := range pools {
		order[i] = i
		for _, item := range pool.Resource.Use("status", "nodeIds").ItemsOrNil() {
			item.IsUsed = true
			if id, err := strconv.Atoi(item.Text); err == nil && id >= 0 {
				take(i, id)
			}
		}
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return strings.Compare(resourceName(pools[a].Resource), resourceName(pools[b].Resource))
	})
	lowest := 0
	for _, i := range order {
		for _, id := range parseNodeIDs(
			pools[i].Resource.Use("metadata", "annotations", "strimzi.io/next-node-ids").TrimmedText(),
		) {
			take(i, id)
		}
		for ; len(ids[i]) < replicaCount(pools[i].Spec) && len(used) < 2*scenariotree.MaxBrokers; lowest++ {
			take(i, lowest)
		}
		slices.Sort(ids[i])
	}
	return ids
}

// parseNodeIDs expands a list such as "[3, 10-19]". Like Strimzi, it ignores an invalid list.
func parseNodeIDs(text string) (ids []int) {
	for item := range strings.SplitSeq(strings.Trim(text, "[] "), ",") {
		from, to, isRange := strings.Cut(item, "-")
		if !isRange {
			to = from
		}
		first, errFirst := strconv.ParseInt(strings.TrimSpace(from), 10, 32)
		last, errLast := strconv.ParseInt(strings.TrimSpace(to), 10, 32)
		if errFirst != nil || errLast != nil {
			return nil
		}
		for id := first; id <= last && len(ids) < 2*scenariotree.MaxBrokers; id++ {
			ids = append(ids, int(id))
		}
	}
	return ids
}

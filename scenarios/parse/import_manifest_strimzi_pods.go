package parse

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// strimziNames reads the names from a Kafka resource, which may be nil, and its node pools.
func strimziNames(kafka *node, pools []*node) *scenario.StrimziNames {
	names := &scenario.StrimziNames{Cluster: kafka.named(), Namespace: textOf(kafka.below("metadata", "namespace"))}
	if len(pools) == 0 {
		spec := kafka.below("spec", "kafka")
		for id := range replicasOf(spec) {
			names.Brokers, names.NextID = append(names.Brokers, scenario.StrimziPod{Pool: scenario.DefaultNodePool, NodeID: id, Volume: firstVolume(spec)}), id+1
		}
		return names
	}
	ids := assignNodeIDs(pools)
	for i, pool := range pools {
		names.Cluster = cmp.Or(names.Cluster, pool.cluster())
		names.Namespace = cmp.Or(names.Namespace, textOf(pool.below("metadata", "namespace")))
		role := &names.Controllers
		if slices.ContainsFunc(pool.below("spec", "roles").list(), func(n *node) bool { return n.text == "broker" }) {
			role = &names.Brokers
		}
		for _, id := range ids[i] {
			*role = append(*role, scenario.StrimziPod{Pool: cmp.Or(pool.named(), scenario.DefaultNodePool), NodeID: id, Volume: firstVolume(pool.below("spec"))})
			names.NextID = max(names.NextID, id+1)
		}
	}
	return names
}

func replicasOf(spec *node) int {
	n, _ := strconv.Atoi(textOf(spec.below("replicas"))) // wholeReplicas reports what is not a number
	return min(max(n, 0), maxBrokers)
}

func firstVolume(spec *node) string {
	if volumes := spec.below("storage", "volumes").list(); len(volumes) > 0 {
		return textOf(volumes[0].get("id"))
	}
	return ""
}

// assignNodeIDs returns the node IDs of each pool, as Strimzi's NodeIdAssignor.java chooses them: a
// pool keeps the IDs of its status, then takes those of its next-node-ids annotation, then the lowest
// unused ones. Pools are taken in the order of their names, in which Kubernetes lists them.
func assignNodeIDs(pools []*node) [][]int {
	ids, used := make([][]int, len(pools)), map[int]bool{}
	take := func(pool, id int) {
		if !used[id] && len(ids[pool]) < replicasOf(pools[pool].below("spec")) && len(used) < 2*maxBrokers {
			ids[pool], used[id] = append(ids[pool], id), true
		}
	}
	order := make([]int, len(pools))
	for i, pool := range pools {
		order[i] = i
		for _, item := range pool.below("status", "nodeIds").list() {
			item.used = true
			if id, err := strconv.Atoi(item.text); err == nil && id >= 0 {
				take(i, id)
			}
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return strings.Compare(pools[a].named(), pools[b].named()) })
	lowest := 0
	for _, i := range order {
		for _, id := range parseNodeIDs(textOf(pools[i].below("metadata", "annotations", "strimzi.io/next-node-ids"))) {
			take(i, id)
		}
		for ; len(ids[i]) < replicasOf(pools[i].below("spec")) && len(used) < 2*maxBrokers; lowest++ {
			take(i, lowest)
		}
		slices.Sort(ids[i])
	}
	return ids
}

// parseNodeIDs expands a list such as "[3, 10-19]". Strimzi ignores an invalid list, and so does this.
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
		for id := first; id <= last && len(ids) < 2*maxBrokers; id++ {
			ids = append(ids, int(id))
		}
	}
	return ids
}

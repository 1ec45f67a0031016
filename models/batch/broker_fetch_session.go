package batch

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// A sessionOrder computes the order of a fetch session after a response. A broker fills a response
// in session order and then moves each partition that returned records to the end, so that no
// partition starves when a response cannot hold them all (FetchContext.java,
// IncrementalFetchContext.PartitionIterator). The rule is the same for followers and consumers.
//
// Clients also rotate their own lists, but a broker follows a client's order only in the full
// request that opens a session, so that rotation is not simulated.
type sessionOrder[T any] struct{ waiting, served []T }

// add appends the session's next partition. served reports whether the response contains records
// for it.
func (o *sessionOrder[T]) add(partition T, served bool) {
	if served {
		o.served = append(o.served, partition)
	} else {
		o.waiting = append(o.waiting, partition)
	}
}

// finish returns the new order, reusing the memory of the old one, and resets o.
func (o *sessionOrder[T]) finish(old []T) []T {
	order := append(append(old[:0], o.waiting...), o.served...)
	o.waiting, o.served = o.waiting[:0], o.served[:0]
	return order
}

// sessionRanks is scratch space for sorting, indexed by partition. It is all zero between uses.
type sessionRanks []int32

// sort puts the partitions of a consumer's fetch into session order. Partitions that are new to the
// session go to the end. total is the number of partitions in the cluster.
func (r *sessionRanks) sort(parts []partitionData, order []kafka.PartitionID, total int) {
	if len(order) == 0 {
		return
	}
	if *r == nil {
		*r = make(sessionRanks, total)
	}
	rank := *r
	for k, p := range order {
		rank[p] = int32(k - len(order)) // negative, so that new partitions (rank 0) sort last
	}
	slices.SortStableFunc(parts, func(a, b partitionData) int { return cmp.Compare(rank[a.partition], rank[b.partition]) })
	for _, p := range order {
		rank[p] = 0
	}
}

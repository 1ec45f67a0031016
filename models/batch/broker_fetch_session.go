package batch

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// A fetchSessionOrderBuilder computes the order of a fetch session after a response. A broker fills a response
// in session order and then moves each partition that returned records to the end, so that no
// partition starves when a response cannot hold them all (FetchContext.java,
// IncrementalFetchContext.PartitionIterator). The rule is the same for followers and consumers.
//
// Clients also rotate their own lists, but a broker follows a client's order only in the full
// request that opens a session, so that rotation is not simulated.
type fetchSessionOrderBuilder[T any] struct{ withoutRecords, withRecords []T }

// add appends the session's next partition. served reports whether the response contains records
// for it.
func (o *fetchSessionOrderBuilder[T]) add(partition T, served bool) {
	if served {
		o.withRecords = append(o.withRecords, partition)
	} else {
		o.withoutRecords = append(o.withoutRecords, partition)
	}
}

// buildAndReset returns the new order of the fetch session's partitions and resets o. It reuses the memory
// of old.
func (o *fetchSessionOrderBuilder[T]) buildAndReset(old []T) []T {
	order := append(append(old[:0], o.withoutRecords...), o.withRecords...)
	o.withoutRecords = o.withoutRecords[:0]
	o.withRecords = o.withRecords[:0]
	return order
}

// fetchSessionRanks is scratch space that holds each partition's position in a fetch session while
// a request is sorted. It is all zero between uses.
type fetchSessionRanks []int32

// sortIntoSessionOrder puts the partitions of a consumer's fetch into session order. Partitions that are new to the
// session go to the end. total is the number of partitions in the cluster.
func (r *fetchSessionRanks) sortIntoSessionOrder(parts []partitionData, order []kafka.PartitionID, total int) {
	if len(order) == 0 {
		return
	}
	if *r == nil {
		*r = make(fetchSessionRanks, total)
	}
	rank := *r
	for k, p := range order {
		rank[p] = int32(k - len(order)) // Use negative ranks, so that partitions new to the session (rank 0) sort last.
	}
	slices.SortStableFunc(parts, func(a, b partitionData) int {
		return cmp.Compare(rank[a.partition], rank[b.partition])
	})
	for _, p := range order {
		rank[p] = 0
	}
}

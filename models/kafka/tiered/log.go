// Package tiered implements the rules of tiered storage (KIP-405): which segments leave a broker's
// disk and the object store, where a new replica starts, and how fast brokers upload and read. The
// batch model applies them to single segments and fetches, and the flow model to rates.
//
// Sources: RemoteLogManager, UnifiedLog, DelayedRemoteFetch and TierStateMachine in Kafka 4.3.
package tiered

import (
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Segment is a closed log segment with the offsets [Start, End).
type Segment struct {
	Start, End kafka.Offset
	Bytes      int64
	Newest     sim.Time          // timestamp of its newest record
	LastEpoch  kafka.LeaderEpoch // leader epoch of its last batch
}

// Exceeds reports whether the oldest segment of a log of logBytes is beyond a limit on age or size.
func (s *Segment) Exceeds(now sim.Time, logBytes int64, maxAge time.Duration, maxBytes int64) bool {
	return now.Sub(s.Newest) > maxAge || logBytes-s.Bytes >= maxBytes
}

// A RemoteLog lists the uploaded segments of a partition, oldest first.
type RemoteLog []Segment

// End returns the offset that follows the newest segment, or 0 if there is none.
func (l RemoteLog) End() kafka.Offset {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].End
}

// Bytes returns the total size of the segments.
func (l RemoteLog) Bytes() (sum int64) {
	for i := range l {
		sum += l[i].Bytes
	}
	return sum
}

// From returns the segment that contains offset, and all later ones.
func (l RemoteLog) From(offset kafka.Offset) RemoteLog {
	return l[sort.Search(len(l), func(i int) bool { return l[i].End > offset }):]
}

// Expired returns the segments that exceed the total retention of a log of logBytes, local and remote
// together (RLMExpirationTask). Segments that have not been uploaded never expire.
func (l RemoteLog) Expired(now sim.Time, c *scenario.TopicConfig, logBytes int64) RemoteLog {
	return l.exceeding(now, logBytes, c.RetentionTime, c.RetentionBytes)
}

// DeletableLocally returns the segments that a replica removes from its disk, given the start and size
// of its local log. Only uploaded segments qualify (UnifiedLog.isSegmentEligibleForDeletion).
func (l RemoteLog) DeletableLocally(
	now sim.Time,
	c *scenario.TopicConfig,
	localStart kafka.Offset,
	localBytes int64,
) RemoteLog {
	maxAge, maxBytes := c.LocalRetention()
	return l.From(localStart).exceeding(now, localBytes, maxAge, maxBytes)
}

func (l RemoteLog) exceeding(now sim.Time, logBytes int64, maxAge time.Duration, maxBytes int64) RemoteLog {
	n := 0
	for ; n < len(l) && l[n].Exceeds(now, logBytes, maxAge, maxBytes); n++ {
		logBytes -= l[n].Bytes
	}
	return l[:n]
}

// SkipsUploadedSegments reports whether an empty replica copies only the data that has not been
// uploaded, instead of the leader's whole local log (ReplicaFetcherThread.shouldFetchFromLastTieredOffset).
func SkipsUploadedSegments(c *scenario.Cluster) bool {
	return c.Config.Tiered.FetchFromLastTieredOffset && !c.Version.IsBefore(scenario.V43)
}

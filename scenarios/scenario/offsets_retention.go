package scenario

import "time"

// OffsetsRetentionOf returns how long a group keeps its committed offsets without members. It is Forever for a share
// group (ShareGroup.shouldExpire), and for MirrorMaker 2, which stores its positions in Kafka Connect.
func (s *Spec) OffsetsRetentionOf(g *Group) time.Duration {
	if g.IsShareGroup() || s.IsMirrorMaker(g) {
		return Forever
	}
	return s.Clusters[g.Cluster].Config.OffsetsRetention
}

// MayRereadAfterExpiry reports whether a run is long enough for a group's committed offsets to expire, and
// auto.offset.reset can then move the group back.
func (s *Spec) MayRereadAfterExpiry(g *Group) bool {
	return (g.Config.ResetEarliest || g.Config.ResetDuration > 0) && s.OffsetsRetentionOf(g)-s.Drain < s.Duration
}

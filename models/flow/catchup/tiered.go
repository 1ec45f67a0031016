package catchup

import (
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
)

// restoreRemoteState reports whether a lagging replica can fetch. One that is behind the leader's local
// log must first load its state from the object store (TierStateMachine).
func (cs *clusterSimulator) restoreRemoteState(j *job, p int32, c *laggingReplica) bool {
	if !cs.HasTieredStorage || c.hasStartedFetching {
		return true
	}
	if cs.needsRemoteState(p, c.missingBytes) {
		if cs.Spec.IsObjectStoreDown(cs.clusterIndex, cs.now.Sub(0)) {
			return false
		}
		isEmpty := j.brokerFault == nil || j.brokerFault.LosesLogs()
		if isEmpty && tiered.SkipsUploadedSegments(&cs.Spec.Clusters[cs.clusterIndex]) {
			topic, _ := cs.Cluster.TopicOf(p)
			notUploaded := cs.Disks.Tiered().BytesNotUploaded(topic, int(p),
				cs.regularLoad.bytesPerSecondByPartition[p], cs.now)
			c.missingBytes = min(c.missingBytes, max(1, notUploaded))
		}
	}
	c.hasStartedFetching = true
	return true
}

// needsRemoteState reports whether a replica lacks the whole local log of a partition whose older
// segments are only in the object store.
func (cs *clusterSimulator) needsRemoteState(p int32, missingBytes float64) bool {
	const almostAll = 0.99 // The size of the log is interpolated.
	topic, _ := cs.Cluster.TopicOf(p)
	spec := cs.SpecAt(cs.now)
	rate := max(1, cs.regularLoad.bytesPerSecondByPartition[p])
	age := cs.PriorUptime + cs.now.Sub(0)
	return missingBytes >= almostAll*cs.logSize(p) &&
		spec.LocalBytes(topic, rate, age, 1) < almostAll*spec.RetainedBytes(topic, rate, age, 1)
}

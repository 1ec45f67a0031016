// Package sizing does capacity planning by arithmetic, without simulation. It computes the load on
// each resource of a broker in healthy and degraded clusters, the number of brokers of each
// instance type that the load needs, and their cost.
package sizing

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Demand is the load that a cluster must handle and the failures that it must tolerate.
type Demand struct {
	PeakIngress       unit.ByteRate // peak rate from all producers, after compression
	MeanToPeakRatio   float64       // daily mean rate divided by PeakIngress
	ReplicationFactor float64       // mean replication factor of all topics, weighted by traffic
	// minimum broker count, from the highest replication factor; 0 to use ReplicationFactor
	MinBrokers            int
	ConsumerGroupsPerByte float64 // mean number of consumer groups that read each produced byte
	// RetainedBytes is the most data retained at any time, before replication.
	RetainedBytes unit.Bytes
	// PendingDeleteBytes is the data that has been deleted but still occupies the disks at the peak
	// (file.delete.delay.ms), per replica.
	PendingDeleteBytes unit.Bytes
	// TieredBytes is the data in object storage: one copy of all but the newest segments.
	TieredBytes unit.Bytes
	// UntieredShare is the fraction of the traffic that is not uploaded although TieredBytes is set.
	UntieredShare float64
	// tieredSegmentBytes is the mean segment size of the tiered topics, or 0 for plannedSegmentBytes.
	tieredSegmentBytes float64
	// untieredDiskShare is the fraction of RetainedBytes that belongs to topics without tiered storage.
	untieredDiskShare float64
	// maxUploadRate is the bytes per second that a broker's settings let it upload, or 0 if unknown.
	// meanUploadShare is the mean rate of all uploads divided by PeakIngress.
	maxUploadRate, meanUploadShare float64
	// LocalRetention is the local.retention.ms that the plan sets, or 0 if topics keep their settings.
	LocalRetention time.Duration
	// minTieredRetention is the shortest retention that the provider allows for a tiered topic.
	minTieredRetention time.Duration
	// busiestPartition is set only for a provider that limits the throughput of a partition.
	busiestPartition partitionLoad
	// Conflict is a sentence on why the provider cannot run the scenario, or "".
	Conflict string
	// workload is the scenario that the load comes from, or nil.
	workload *scenario.Spec
	// CleanerWorkPerByte is the mean work per second of all log cleaners, divided by PeakIngress.
	CleanerWorkPerByte compaction.Work
	// smallRequestsPerByte is the number of produce requests that cannot grow, divided by PeakIngress.
	smallRequestsPerByte float64
	// Partitions is the partition count, or 0 to let the plan choose it.
	Partitions         int
	RecordSize         unit.Bytes    // mean size of a record
	ConsumerThroughput unit.ByteRate // rate at which one consumer processes data
	// ToleratedConsumerOutage is how long all consumers may be down, and MaxCatchUpTime is the longest that
	// they may then take to catch up.
	ToleratedConsumerOutage, MaxCatchUpTime time.Duration
	// TLSShare is the encrypted fraction of the bytes that the brokers receive and send.
	TLSShare float64
	// FixedConsumers is the number of consumers that a scenario runs in groups without an autoscaler.
	FixedConsumers   int
	initialConsumers int // in all groups of a scenario
	// Autoscaled is set if the consumer groups scale with the current load.
	Autoscaled bool
	// SimulatedConsumers is the mean number of autoscaled consumers in a simulated day; 0 if unknown.
	SimulatedConsumers float64
	// FetchesFromFollowers is set if consumers fetch from the replica in their own zone (KIP-392).
	FetchesFromFollowers bool
	followerReadShare    float64 // fraction of the reads that come from followers if only some groups fetch from them
	leaderOnlyReadShare  float64 // fraction of the reads by groups whose library cannot fetch from followers
	// HasStandby is set if a mirror copies all records to an identical cluster in another region.
	HasStandby bool
	// MaxRereplicationTime is the longest that re-replicating a lost disk may take.
	MaxRereplicationTime time.Duration
	// MaxUtilization is the highest allowed peak utilization of network, disk and CPU in a healthy
	// cluster. If it is 0, the default limits apply.
	MaxUtilization   float64
	Zones            int
	ToleratedFailure ClusterState // failure that the cluster must tolerate: BrokerLost, ZoneLost, or Healthy for none
}

// Scaled returns the demand with its traffic and data sizes multiplied by f.
func (d Demand) Scaled(f float64) Demand {
	d.PeakIngress *= unit.ByteRate(f)
	d.RetainedBytes = unit.Bytes(float64(d.RetainedBytes) * f)
	d.PendingDeleteBytes = unit.Bytes(float64(d.PendingDeleteBytes) * f)
	d.TieredBytes = unit.Bytes(float64(d.TieredBytes) * f)
	return d
}

// SetZoneCountFromCluster sets the zone count to the number of racks in a cluster. A cluster in a single rack
// cannot tolerate the loss of a zone, so the tolerated failure is then reduced to one broker.
func (d *Demand) SetZoneCountFromCluster(c *scenario.Cluster) {
	d.Zones = len(c.Racks())
	if d.Zones < 2 && d.ToleratedFailure == ZoneLost {
		d.ToleratedFailure = BrokerLost
	}
}

// A ClusterState is a condition in which a cluster must handle its load.
type ClusterState uint8

// The states in which a cluster may have to handle its peak load. Every state except Healthy adds
// load of a different kind.
const (
	Healthy ClusterState = iota
	BrokerLost
	ZoneLost
	CatchingUp    // all consumers were down and are reading their backlog
	Rereplicating // a broker lost its disk and re-replicates it within MaxRereplicationTime
)

// IsRecovery reports whether the state is temporary catch-up or re-replication. Exceeding a limit in
// such a state only makes the recovery slower.
func (s ClusterState) IsRecovery() bool { return s == CatchingUp || s == Rereplicating }

// Label returns the name of the state for people.
func (s ClusterState) Label() string {
	return [...]string{"healthy", "a broker down", "a zone down", "consumer catch-up", "re-replication"}[s]
}

// String returns the name of the state in JSON.
func (s ClusterState) String() string {
	switch s {
	case Healthy:
		return "all there"
	case BrokerLost:
		return "a broker lost"
	case ZoneLost:
		return "a zone lost"
	case CatchingUp:
		return "consumers catching up"
	case Rereplicating:
		return "a disk re-replicated"
	}
	return ""
}

// clusterStatesToTolerate returns the states in which a plan must handle the peak load.
func (d *Demand) clusterStatesToTolerate() []ClusterState {
	all := []ClusterState{Healthy}
	if d.ToleratedFailure != Healthy {
		all = append(all, BrokerLost)
	}
	if d.ToleratedFailure != Healthy && d.MaxRereplicationTime > 0 {
		all = append(all, Rereplicating)
	}
	if d.ToleratedFailure == ZoneLost {
		all = append(all, ZoneLost)
	}
	if d.ConsumerGroupsPerByte > 0 && d.ToleratedConsumerOutage > 0 {
		all = append(all, CatchingUp)
	}
	return all
}

// BrokerTraffic holds the byte rates of one broker. Each rate is that of the busiest broker in that
// direction.
type BrokerTraffic struct {
	NetworkIn, NetworkOut, DiskWrite unit.ByteRate
	DiskRead                         unit.ByteRate // rate of reads that miss the page cache
}

// TrafficPerBroker returns the peak traffic of each surviving broker in a cluster of n brokers in state s.
// The replicas on lost brokers are not recreated, so the survivors write as much as before. They
// take over the lost leaders' outgoing traffic, but replicate to fewer followers:
//
//	in = write = W·R/n    out = W·(G + R·(1 − lost) − 1)/(n·(1 − lost))
//
// Source: AWS, "Best practices for right-sizing your Apache Kafka clusters" (2022), equation 1, for
// lost = 0. For lost > 0 the same count is applied to the surviving brokers.
func (d *Demand) TrafficPerBroker(n int, s ClusterState) BrokerTraffic {
	perBroker := float64(d.PeakIngress) / float64(n)
	lost := d.fractionOfBrokersDown(n, s)
	reads := d.ConsumerGroupsPerByte
	t := BrokerTraffic{NetworkIn: unit.ByteRate(perBroker * d.ReplicationFactor)}
	if s == CatchingUp {
		// Use the consumers' full speed if it exceeds the speed required to catch up in time.
		speedup := max(d.catchUpSpeedup(),
			float64(d.ConsumersForPartitions(d.Partitions))*float64(d.ConsumerThroughput)/float64(d.PeakIngress))
		reads *= speedup
		// Count the disk reads once, because groups that catch up together share them.
		t.DiskRead = unit.ByteRate(perBroker * speedup)
	}
	reads += d.mirrorCount()
	if d.TieredBytes > 0 { // Count tiered storage as one more read, because the leader uploads each byte once.
		reads += 1 - d.UntieredShare
	}
	t.NetworkOut = unit.ByteRate(perBroker * (reads + max(0, d.ReplicationFactor*(1-lost)-1)) / (1 - lost))
	if s == Rereplicating { // Add the traffic that the empty broker fetches from all other brokers.
		rereplicationRate := float64(d.RetainedBytes) * d.ReplicationFactor / float64(n) /
			d.MaxRereplicationTime.Seconds()
		t.NetworkIn += unit.ByteRate(rereplicationRate)
		t.DiskRead = unit.ByteRate(rereplicationRate / float64(max(1, n-1)))
		t.NetworkOut += t.DiskRead
	}
	t.DiskWrite = t.NetworkIn
	return t
}

// fractionOfBrokersDown returns the fraction of n brokers that is down in state s.
func (d *Demand) fractionOfBrokersDown(n int, s ClusterState) float64 {
	switch s {
	case BrokerLost:
		if n > 1 {
			return 1 / float64(n)
		}
	case ZoneLost:
		if d.Zones > 1 {
			return 1 / float64(d.Zones)
		}
	case Healthy, CatchingUp, Rereplicating:
	}
	return 0
}

// catchUpSpeedup returns how many times faster than the ingress rate consumers must be to recover
// from an outage in time: 1 + ToleratedConsumerOutage/MaxCatchUpTime.
func (d *Demand) catchUpSpeedup() float64 {
	if d.ToleratedConsumerOutage <= 0 || d.MaxCatchUpTime <= 0 {
		return 1
	}
	return 1 + d.ToleratedConsumerOutage.Seconds()/d.MaxCatchUpTime.Seconds()
}

// MinConsumers returns the number of consumers that a group needs to process the peak rate and to
// recover from ToleratedConsumerOutage within MaxCatchUpTime. Fewer consumers might keep pace but never clear
// the backlog.
func (d *Demand) MinConsumers() int {
	if d.ConsumerGroupsPerByte == 0 {
		return 0
	}
	return max(1, ceilInt(float64(d.PeakIngress)*d.catchUpSpeedup()/float64(d.ConsumerThroughput)))
}

// ConsumersForPartitions is like MinConsumers, but for a topic with the given number of partitions.
// Each partition has one consumer, so the consumer with the most partitions must keep up with all
// of them. If there are too few partitions, the result is one consumer per partition.
func (d *Demand) ConsumersForPartitions(partitions int) int {
	least := d.MinConsumers()
	if least == 0 || partitions == 0 {
		return least
	}
	needed := func(speedup float64) int {
		partitionsPerConsumer := math.Floor(float64(partitions)*float64(d.ConsumerThroughput)/
			(float64(d.PeakIngress)*speedup) + 1e-9)
		return ceilInt(float64(partitions) / max(1, partitionsPerConsumer))
	}
	// After a zone outage, the remaining consumers must also clear the backlog of the failover: the default
	// session timeout of 45 s, and a request timeout of 30 s for each of coordinator and leader.
	const failoverTime = 105 * time.Second
	survivorSpeedup := 1.0
	if d.losesConsumersWithZone() && d.MaxCatchUpTime > 0 {
		survivorSpeedup += failoverTime.Seconds() / d.MaxCatchUpTime.Seconds()
	}
	return min(partitions, max(needed(d.catchUpSpeedup()), d.withSpareConsumers(needed(survivorSpeedup))))
}

// losesConsumersWithZone reports whether consumers run in the brokers' zones, one of which may fail.
func (d *Demand) losesConsumersWithZone() bool {
	return d.FetchesFromFollowers && d.ToleratedFailure == ZoneLost && d.Zones > 1 && d.ConsumerGroupsPerByte > 0
}

// withSpareConsumers returns the size of a group that still has n consumers during the tolerated failure.
func (d *Demand) withSpareConsumers(n int) int {
	if !d.losesConsumersWithZone() {
		return n
	}
	return ceilInt(float64(n*d.Zones) / float64(d.Zones-1))
}

// ceilInt rounds x up to an integer, ignoring floating-point error.
func ceilInt(x float64) int { return int(math.Ceil(x - 1e-9)) }

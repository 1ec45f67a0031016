package explain

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file has the clauses about brokers and their resources.

func (s situation) brokerSessionTimeout() string {
	return setting(s.cluster().SessionTimeoutSetting(), duration(s.cluster().Config.SessionTimeout))
}

// waitsForTransactionState reports whether a write lacked replicas although its own partition had enough, which
// leaves only __transaction_state. The flow model records only those missing replicas whose brokers have failed, so
// the topic must also have stayed in sync, or tolerate more failures than __transaction_state.
func (s situation) waitsForTransactionState() bool {
	if s.wait == nil || s.wait.MissingReplicas != nil || !s.producer.Config.Transactional {
		return false
	}
	c := &s.cluster().Config
	t := s.topic
	staysInSync := !s.isSample && t.ReplicationFactor > 1 && FollowerWait(s.spec, s.set, s.topicIndex) == nil
	return staysInSync || c.TransactionsReplicated < t.ReplicationFactor ||
		c.TransactionsReplicated-c.TransactionsMinISR < t.ReplicationFactor-t.Config.MinInsyncReplicas
}

func (s situation) describeTransactionState() string {
	return "a partition of __transaction_state has lost too many of its " +
		setting("transaction.state.log.replication.factor", format.Int(s.cluster().Config.TransactionsReplicated)) +
		" replicas"
}

func (s situation) describeMinISR() string {
	if s.waitsForTransactionState() {
		return s.describeTransactionState()
	}
	t := s.topic
	if t.NeedsAllReplicasForMinISR() {
		return fmt.Sprintf("%s leaves no spare among the %d replicas of %s, and one is out of sync",
			setting("min.insync.replicas", format.Int(t.Config.MinInsyncReplicas)), t.ReplicationFactor, t.Name)
	}
	return fmt.Sprintf("fewer than %s of the %d replicas of %s are in sync",
		setting("min.insync.replicas", format.Int(t.Config.MinInsyncReplicas)), t.ReplicationFactor, t.Name)
}

func (s situation) replicaBuffers() []string { return s.cluster().Windows().ReplicationBuffers() }

// limitedBy returns a clause such as "a and b limit the data in flight".
func limitedBy(buffers []string, data string) string {
	return format.List(buffers) + " limit" + textIf(len(buffers) == 1, "s") + " the data " + data
}

// describeFollowerFetches names the round trip between brokers, or another client whose traffic fills the fetches.
func (s situation) describeFollowerFetches() string {
	const text = "the whole ISR must fetch each record"
	rtt := s.replicaRoundTrip()
	if s.isConsumerSide() && s.spec.FetchesFromFollowers(s.group) {
		return s.describeReadReplica()
	}
	if loss := s.pathFaults().Replicas.Loss; loss > 0 {
		return text + ", and TCP has to retransmit the " + format.Percent(loss) +
			" of the packets that are lost between the brokers"
	}
	if l := s.spec.ReplicationLoad(s.topic.Cluster); l.IsSlow() {
		return text + ", and " + limitedBy(s.replicaBuffers(), "per round trip of "+format.RoundedDuration(rtt))
	}
	if users := s.wait.Users; len(users) > 0 && s.blamedUser(users[0].Resource).Name != s.producer.Name &&
		s.wait.Seconds > minQueuedRoundTrips*rtt.Seconds() {
		return text + ", behind the traffic of " + s.describeUser(new(s.blamedUser(users[0].Resource)))
	}
	return text + ", and a round trip between brokers takes " + format.RoundedDuration(rtt) +
		s.describeQueueForReplication()
}

// describeReadReplica names the follower from which a group fetches, and when a consumer gives up on it.
func (s situation) describeReadReplica() string {
	namesFollower := s.wait.Broker != 0 && len(s.wait.Users) == 0 && largestEvent(s.wait) == wait.FollowerFetch
	text := s.group.Name + " fetches from a follower" + textIf(namesFollower, " on "+s.wait.BrokerName()) +
		" (" + s.group.Vocabulary().Name("client.rack") + "), which serves only the records that it has replicated"
	lease := s.group.ReadReplicaLease()
	if s.wait.Seconds < MinReportedDelay.Seconds() || lease == scenario.Forever {
		return text
	}
	limit := duration(lease)
	if s.group.Client.FixedReadReplicaLease() == 0 {
		limit = s.metadataMaxAge()
	}
	return text + ". A consumer returns to the leader only when a fetch fails, or after " + limit
}

// describeResource names what slowed a broker's resource down, or else whose traffic used it.
func (s situation) describeResource(resource wait.Reason) string {
	broker := s.wait.BrokerName()
	if factor := s.slowdownOf(resource); factor > 0 {
		return fmt.Sprintf("that of %s is %s times as slow as usual",
			cmp.Or(broker, "the broker"), format.Number(factor))
	}
	u := s.blamedUser(resource)
	if u.Share == 0 {
		return "requests queue for it on " + cmp.Or(broker, "the broker")
	}
	return fmt.Sprintf("%s cause%s %s of the load on %s", s.describeUser(&u), textIf(u.Count == 0, "s"),
		format.WholePercent(u.Share), cmp.Or(broker, "the brokers")) +
		textIf(u != mainUser(s.wait.Users, resource), ", on top of the usual traffic") +
		textIf(len(s.wait.DownBrokers) > 0 && !s.isSample, ", with "+nameBrokers(s.wait.DownBrokers)+" down") +
		s.describeBurstCredit(resource)
}

// describeBurstCredit returns a sentence if a disk can burst, and a wait for it begins after its credit could run out.
func (s situation) describeBurstCredit(resource wait.Reason) string {
	h := s.cluster().Brokers[0].Hardware
	_, at := s.wait.Period()
	if resource != wait.BrokerDisk || h.DiskBurst <= h.DiskWrite || at < h.DiskCredit {
		return ""
	}
	return ". Without burst credit, its disk writes only " + format.ByteRate(float64(h.DiskWrite), 3) +
		" instead of " + format.ByteRate(float64(h.DiskBurst), 3)
}

// describeCPU is describeResource for the CPU. It adds the cores that are needed, if the broker has fewer.
func (s situation) describeCPU() string {
	text := s.describeResource(wait.BrokerCPU)
	if s.wait.Broker == 0 || s.wait.Broker > len(s.cluster().Brokers) || s.isSample {
		return text
	}
	h := s.cluster().Brokers[s.wait.Broker-1].Hardware
	needed := format.RoundSignificant(s.requestCoresPerBroker(h), 2)
	if !(needed > float64(h.Cores)) {
		return text
	}
	return fmt.Sprintf("%s. Produce requests need about %s cores per broker, and %s has %d", text,
		format.Number(needed), s.wait.BrokerName(), h.Cores)
}

// requestCoresPerBroker estimates the cores that the named producers among the users of the CPU need at their offered
// rates. It assumes that their requests are as large as possible, and spread evenly over the running brokers.
func (s situation) requestCoresPerBroker(h *scenario.Hardware) (cores float64) {
	share := 1 / float64(max(1, len(s.cluster().Brokers)-len(s.wait.DownBrokers)))
	for _, u := range s.wait.Users {
		p := s.producerOfUser(&u)
		if p == nil || u.Resource != wait.BrokerCPU {
			continue
		}
		topicShare := 1 / float64(len(p.TopicIndexes()))
		request := brokerload.RequestsOf(s.spec, p, p.Topic, topicShare).Full(share)
		cores += float64(share * u.OfferedRate * request.CPUSecondsPerRecord(h))
	}
	return cores
}

// producerOfUser returns the producer that a user names, or nil if there is none or its rate depends on the brokers.
func (s situation) producerOfUser(u *wait.User) *scenario.Producer {
	i := s.spec.ProducerIndex(u.Name)
	if i < 0 || !s.spec.Producers[i].Arrivals.IsOpenLoop() {
		return nil
	}
	return &s.spec.Producers[i]
}

// slowdownOf returns how many times as slow as usual a fault made the resource of the wait's broker, or 0.
func (s situation) slowdownOf(resource wait.Reason) float64 {
	f := s.pathFaults()
	return map[wait.Reason]float64{wait.BrokerCPU: f.CPUFactor, wait.BrokerDisk: f.DiskFactor}[resource]
}

// blamedUser returns the user whose load has changed, or else the main one.
func (s situation) blamedUser(resource wait.Reason) wait.User {
	return cmp.Or(s.addedUser(resource), mainUser(s.wait.Users, resource))
}

// addedUser returns the user that accounts for most of the load that a resource did not have in the healthy time before
// the wait. It returns the zero value if there is none.
func (s situation) addedUser(resource wait.Reason) (added wait.User) {
	most := 0.0
	// The load that a broker has taken over from those that are down is new too.
	total := float64(len(s.wait.DownBrokers)) / float64(len(s.cluster().Brokers))
	for _, u := range s.wait.Users {
		if u.Resource != resource {
			continue
		}
		share := float64(u.Share * s.newFractionOf(&u))
		total += share
		if share > most {
			most = share
			added = u
		}
	}
	if most < wait.MinUserShare || 2*most <= total {
		return wait.User{}
	}
	return added
}

// newFractionOf returns the part of a user's traffic that it did not have before the trouble began.
func (s situation) newFractionOf(u *wait.User) float64 {
	switch {
	case u.Kind == wait.CatchUpTraffic && result.BaseName(s.wait.Metric) == metricname.UnderReplicatedTime:
		return 0 // That is the follower's own traffic.
	case u.Kind == wait.CatchUpTraffic,
		u.Kind == wait.GroupTraffic && u.Resource == wait.BrokerDisk: // A group that keeps up reads from the page cache.
		return 1
	}
	p := s.producerOfUser(u)
	if p == nil || u.OfferedRate == 0 {
		return 0
	}
	// Buffers hide the start of an overload, so only the first half of the time with short waits counts as healthy.
	shortUntil, _ := s.wait.BacklogPeriod(s.spec.Duration)
	before := usualRate(p, max(time.Second, shortUntil/2))
	if u.OfferedRate < minBurstFactor*before {
		return 0
	}
	return 1 - before/u.OfferedRate
}

// minBurstFactor is the multiple of its usual rate from which a producer's traffic counts as changed.
const minBurstFactor = 1.5

// usualRate returns a producer's mean records per second until the given time, or the peak of its daily curve.
func usualRate(p *scenario.Producer, until time.Duration) float64 {
	if p.Rate.Shape == scenario.DiurnalRate {
		return p.Rate.PeakWithoutBursts()
	}
	return p.Rate.MeanRate(0, until)
}

// mainUser returns the user that dominates a resource or its largest kind of traffic. Without one, it returns the sum
// of the users of that kind. It returns the zero value if the resource has no users.
func mainUser(users []wait.User, resource wait.Reason) (largest wait.User) {
	const dominantShare, dominantShareOfKind = 0.5, 2.0 / 3
	sums := map[wait.UserKind]wait.User{}
	firsts := map[wait.UserKind]wait.User{}
	for _, u := range users {
		if u.Resource != resource {
			continue
		}
		sum := sums[u.Kind]
		sums[u.Kind] = wait.User{Kind: u.Kind, Share: sum.Share + u.Share, Count: sum.Count + max(1, u.Count)}
		firsts[u.Kind] = cmp.Or(firsts[u.Kind], u)
		if sums[u.Kind].Share > largest.Share {
			largest = sums[u.Kind]
		}
	}
	if first := firsts[largest.Kind]; first.Share > min(dominantShare, dominantShareOfKind*largest.Share) {
		return first
	}
	return largest
}

// describeUser names a user. For a producer, it adds the rate that the model recorded for the wait.
func (s situation) describeUser(u *wait.User) string {
	if u.Count > 0 {
		return u.Kind.CountClients(u.Count)
	}
	p := s.producerOfUser(u)
	if p == nil || u.OfferedRate+u.WrittenByteRate == 0 {
		return u.Describe()
	}
	recordBytes := float64(p.RecordSize.Mean) * p.Config.CompressionRatio
	byteRate := u.OfferedRate * recordBytes
	if u.WrittenByteRate >= minBurstFactor*byteRate {
		byteRate = u.WrittenByteRate // The producer works off a backlog.
	}
	usual := usualRate(p, s.spec.Duration)
	return fmt.Sprintf("%s%s (%s)", textIf(byteRate >= minBurstFactor*usual*recordBytes, "a burst of "), u.Describe(),
		format.ByteRate(byteRate, 3))
}

func (s situation) describeRemoteReads() string {
	const text = "the backlog is older than the local retention, and "
	c := s.cluster()
	readBytes := s.group.Config.PartitionFetchMax
	switch {
	case s.activeFault(scenario.ObjectStoreOutage, nil) != nil:
		return text + "the object store is down"
	case tiered.MaxTimelyReads(c, float64(readBytes)) == 0:
		return text + "a read takes longer than " +
			setting("remote.fetch.max.wait.ms", duration(c.Config.Tiered.FetchMaxWait))
	}
	quota := c.Config.Tiered.FetchBytesPerSecond
	return text + "each read returns at most " + s.consumerSetting("max.partition.fetch.bytes", size(readBytes)) +
		textIf(quota != scenario.Unbounded, ". A broker reads at most "+
			setting("remote.log.manager.fetch.max.bytes.per.second", format.ByteRate(float64(quota), 3)))
}

// describeRemoteCatchUp returns a sentence about the backlog that a lagging group read from the object store. It
// returns "" if there was none, or if the subject is not a peak of lag.
func (s situation) describeRemoteCatchUp() string {
	read := s.valueInRun(metricname.TieredRead + metricname.OfGroup(s.group.Name))
	return textIf(read > 0 && s.baseMetric() == metricname.LagTime && s.wait.Statistic == wait.Max,
		"the group had to read "+format.RoundedBytes(read)+" from the object store to catch up")
}

// fullDiskFirst returns a clause about a full disk if nothing else can have stopped a broker, and otherwise "".
func (s situation) fullDiskFirst() string {
	return textIf(len(s.spec.Faults) == 0 && s.valueInRun(metricname.DiskUsed) >= 1, s.describeDiskStop()+", and ")
}

func (s situation) describeDiskStop() string {
	return "a disk was full at " + s.formatTime(wait.ToDuration(s.valueInRun(metricname.DiskFullAfter))) +
		" and stopped its broker"
}

func (s situation) describeFullDisk() string {
	return s.describeDiskStop() + ": " + s.describeDiskContents()
}

// describeDiskContents names what takes up the disks of the cluster.
func (s situation) describeDiskContents() string {
	c := s.cluster()
	rates := s.spec.PartitionWriteRatesByTopic(0)
	var largest *scenario.Topic
	var largestRate float64              // per partition
	var largestBytes, totalBytes float64 // per broker, at the end of the run
	for i := range s.spec.Topics {
		t := &s.spec.Topics[i]
		bytes := s.spec.LocalBytes(i, rates[i], s.spec.Duration,
			1) * float64(t.Partitions*t.ReplicationFactor) / float64(len(c.Brokers))
		if t.Cluster != s.topic.Cluster {
			continue
		}
		totalBytes += bytes
		if largest == nil || bytes > largestBytes {
			largest = t
			largestRate = rates[i]
			largestBytes = bytes
		}
	}
	disk := cmp.Or(c.Brokers[0].Hardware, &scenario.Hardware{}).Disk
	uploads := tiered.SteadyUploads(s.spec, s.topic.Cluster)
	waiting := s.valueInRun(metricname.TieredUploadLag)
	switch {
	case largest == nil:
		return "it holds only internal topics"
	case 2*waiting*float64(largest.ReplicationFactor) >= totalBytes*float64(len(c.Brokers)) && waiting > 0 &&
		totalBytes < float64(disk):
		reason, _ := uploads.Overload()
		wasDown := slices.ContainsFunc(s.spec.Faults, func(f scenario.Fault) bool {
			return f.Kind == scenario.ObjectStoreOutage
		})
		return "segments stay on disk until they are uploaded, and " +
			cmp.Or(reason, "up to "+format.RoundedBytes(waiting)+" waited for the object store"+
				textIf(wasDown, ", which was down"))
	case s.set.IsCleanerBehind() || largest.Config.IsCompacted():
		return s.describeCompactedLogs()
	}

	retention, bytes := limitingRetention(&largest.Config, largestRate)
	partitions := format.Count(largest.Partitions, "partition")
	switch {
	case s.valueInRun(metricname.DiskUsed) < 1:
		return fmt.Sprintf(
			"topic %s takes the most space, and %s lets its %s grow to about %s per broker",
			largest.Name,
			retention,
			partitions,
			format.RoundedBytes(largestBytes),
		)
	case bytes == scenario.Unbounded && largestBytes < min(totalBytes, float64(disk)):
		return fmt.Sprintf("the topics together keep more than %s can hold, most of all %s with %s",
			size(disk), largest.Name, retention)
	case bytes == scenario.Unbounded:
		return fmt.Sprintf("%s keeps more of %s than %s can hold", retention, largest.Name, size(disk))
	}
	replicas := math.Ceil(float64(largest.Partitions*largest.ReplicationFactor) / float64(len(c.Brokers)))
	kept := replicas * float64(bytes)
	text := fmt.Sprintf("%s allows %s on a disk of %s, because %s has %s", retention, format.RoundedBytes(kept),
		size(disk), largest.Name, partitions)
	if len(c.Brokers) > 1 {
		text += " and a broker holds " + format.Count(int(replicas), "replica")
	}
	if kept > float64(disk) {
		return text
	}
	return text + ". Each replica can exceed the limit by " +
		setting("segment.bytes", size(largest.Config.SegmentBytes)) + " and by the writes until the next check" +
		textIf(totalBytes > largestBytes, ", and other topics need space too")
}

// limitingRetention formats the setting that limits the size on disk of a partition that receives rate bytes per
// second. bytes is the value of that setting, or scenario.Unbounded if it limits the age.
func limitingRetention(c *scenario.TopicConfig, rate float64) (text string, bytes int64) {
	prefix := textIf(c.IsTiered(), "local.")
	age, bytes := c.LocalRetention()
	if bytes == scenario.Unbounded || (age != scenario.Forever && rate*age.Seconds() < float64(bytes)) {
		return setting(prefix+"retention.ms", duration(age)), scenario.Unbounded
	}
	return setting(prefix+"retention.bytes", size(bytes)+" per partition"), bytes
}

func (s situation) describeCompactedLogs() string {
	switch {
	case !s.cluster().Config.Cleaner.IsRunning():
		return "the log cleaner is off, so compacted topics keep every record"
	case s.set.IsCleanerBehind():
		return "the log cleaner is too slow, because " + compaction.Limits(s.spec, s.topic.Cluster)[0].Reason
	case s.set.MeanOrZero(metricname.CleanerPasses) == 0:
		return "no compacted log has been cleaned, so each holds every record"
	}
	return "compacted logs hold a record for every key, plus everything written since their last cleaning"
}

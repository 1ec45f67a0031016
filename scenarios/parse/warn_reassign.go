package parse

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/moves"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A replicaLayout approximates the replica placement of a cluster, for checks that run before the
// simulation. It uses the assignment in the scenario file if there is one. Otherwise it uses
// round-robin, which gives each broker as many replicas and leaders as Kafka does.
type replicaLayout struct {
	replicasByPartition   [][]int
	topicIndexByPartition []int
}

func approximateReplicaLayout(s *scenario.Spec, cluster int) (l replicaLayout) {
	brokers := len(s.Clusters[cluster].InitialBrokers())
	next := 0
	for i := range s.Topics {
		t := &s.Topics[i]
		if t.Cluster != cluster {
			continue
		}
		l.topicIndexByPartition = append(l.topicIndexByPartition, slices.Repeat([]int{i}, t.Partitions)...)
		l.replicasByPartition = append(l.replicasByPartition, t.Assignment...)
		for range t.Partitions - len(t.Assignment) {
			replicas := make([]int, t.ReplicationFactor)
			for k := range replicas {
				replicas[k] = (next+k)%brokers + 1
			}
			l.replicasByPartition = append(l.replicasByPartition, replicas)
			next++
		}
	}
	return l
}

// throttledTraffic is the rate of new records, in bytes per second per broker, that counts against
// the replication throttle.
type throttledTraffic struct{ sendRateByBroker, receiveRateByBroker []float64 }

// addPartition adds the throttled traffic of one partition that is being reassigned. The partition
// receives rate bytes per second, and adding lists its new replicas. The leader's throttle counts
// traffic to all followers, including in-sync ones (KafkaApis.handleFetchRequest,
// sizeOfThrottledPartitions).
func (t *throttledTraffic) addPartition(rate float64, current, adding []int) {
	if len(current) == 0 || len(adding) == 0 {
		return
	}
	t.sendRateByBroker[current[0]] += rate * float64(len(current)-1+len(adding))
	for _, b := range adding {
		t.receiveRateByBroker[b] += rate
	}
}

// addReplacedBroker adds the traffic of a broker that re-replicates all its partitions.
func (t *throttledTraffic) addReplacedBroker(l *replicaLayout, inflow []float64, broker int) {
	for p, replicas := range l.replicasByPartition {
		if slices.Contains(replicas, broker) {
			t.addPartition(inflow[l.topicIndexByPartition[p]],
				slices.DeleteFunc(slices.Clone(replicas), func(b int) bool { return b == broker }), []int{broker})
		}
	}
}

// addReassignment adds the traffic of the partitions that a fault moves at once, and applies the
// whole reassignment to l.
func (t *throttledTraffic) addReassignment(s *scenario.Spec, f *scenario.Fault, l *replicaLayout, inflow []float64) {
	before := slices.Clone(l.replicasByPartition)
	after := scenario.PlanReassignment(s, f, l.replicasByPartition, l.topicIndexByPartition)
	var moving []int
	for p, to := range after {
		if to != nil {
			moving = append(moving, p)
			l.replicasByPartition[p] = to
		}
	}
	if limit := f.Move.MovesPerBroker; limit != nil {
		limiter := moves.NewLimiter[int](*limit)
		for _, p := range moving {
			limiter.Add(p, before[p], after[p])
		}
		moving = limiter.Start()
	}
	for _, p := range moving {
		t.addPartition(inflow[l.topicIndexByPartition[p]], before[p],
			slices.DeleteFunc(slices.Clone(after[p]), func(b int) bool { return slices.Contains(before[p], b) }))
	}
}

// warnAboutThrottles warns about reassignments that never finish because new records use up the
// throttle.
func (s *resolver) warnAboutThrottles(cluster int) {
	c := &s.spec.Clusters[cluster]
	if !s.spec.HasReplicaMoves() {
		return
	}
	l := approximateReplicaLayout(s.spec, cluster)
	newTraffic := func() throttledTraffic {
		return throttledTraffic{make([]float64, len(c.Brokers)+1), make([]float64, len(c.Brokers)+1)}
	}
	if c.HasAutomaticBrokerReplacement() && c.Operator.Throttle != scenario.Unthrottled {
		t := newTraffic()
		t.addReplacedBroker(&l, s.spec.PriorWriteRatesByTopic(), 1)
		s.warnIfThrottleTooLow(&t, &s.rawClusterAt(cluster).val.operator.val.replicationThrottle.node.Position,
			float64(c.Operator.Throttle))
	}
	for _, i := range s.spec.ReplicaMoveFaultIndexes(cluster) {
		f := &s.spec.Faults[i]
		t := newTraffic()
		inflow := s.spec.PartitionWriteRatesByTopic(f.At)
		if f.Kind == scenario.ReplaceBroker {
			t.addReplacedBroker(&l, inflow, max(1, f.Target.Node))
		} else {
			t.addReassignment(s.spec, f, &l, inflow)
		}
		if given := &s.file.faults.val[i].val.throttle; given.valid {
			s.warnIfThrottleTooLow(&t, &given.node.Position, float64(f.Move.Throttle))
		}
	}
}

func (s *resolver) warnIfThrottleTooLow(t *throttledTraffic, pos *position, throttle float64) {
	needs := slices.Max(t.receiveRateByBroker)
	reason := "a broker receives %s of new records for the replicas that it must copy"
	if sends := slices.Max(t.sendRateByBroker); sends > needs {
		needs = sends
		reason = "a leader sends %s of new records for the moving partitions, " +
			"and traffic to in-sync replicas counts against the throttle too"
	}
	if throttle <= needs {
		s.warnCaveat(diag.ThrottleTooLow, *pos,
			"the throttle of %s is below the traffic, so the reassignment cannot finish at this load: %s; "+
				"raise it to about %s",
			format.ByteRate(throttle, 3), fmt.Sprintf(reason, format.ByteRate(needs, 3)),
			format.ByteRate(2*needs, 3))
	}
}

// warnAboutFullDisks warns about the first disk that is too small for the retained data, even if it
// fills after the scenario ends.
func (s *resolver) warnAboutFullDisks(cluster int, pos position) {
	b, at, moved := predictFullDisk(s.spec, cluster)
	if b == nil {
		return
	}
	when := "after about " + format.RoundedDuration(at)
	if s.spec.Clusters[cluster].FullLogs && at < time.Millisecond {
		when = "from the start"
	}
	s.warnCaveat(diag.DisksTooSmall, pos,
		"the disks are too small for the retained data: broker %d (%s) is full %s%s. A broker with a full disk stops. "+
			"Lower retention.ms or retention.bytes, or add disk space or brokers", b.ID,
		format.ExactBytes(b.Hardware.Disk), when, moved)
}

// TimeUntilDiskIsFull estimates when the retained data fills the first disk of a cluster, which can be after the
// scenario ends. It returns false if the data fits.
func TimeUntilDiskIsFull(spec *scenario.Spec, cluster int) (time.Duration, bool) {
	b, at, _ := predictFullDisk(spec, cluster)
	return at, b != nil
}

// predictFullDisk returns the broker whose disk fills first, or nil. It checks the initial placement and the
// placement after each reassignment. moved is a clause that names the last reassignment before that time, or "".
func predictFullDisk(spec *scenario.Spec, cluster int) (full *scenario.Broker, at time.Duration, moved string) {
	if !spec.HasDiskCapacityLimit() {
		return nil, 0, ""
	}
	l := approximateReplicaLayout(spec, cluster)
	inflow := spec.PriorWriteRatesByTopic()
	var from time.Duration
	for _, i := range append(spec.ReplicaMoveFaultIndexes(cluster), -1) {
		until := 100 * scenario.Year
		if i >= 0 {
			until = spec.Faults[i].At
		}
		full, at = firstFullDisk(spec, cluster, &l, inflow, until)
		if full != nil {
			return full, max(from, at), moved
		}
		if i < 0 || spec.Faults[i].Kind == scenario.ReplaceBroker {
			continue
		}
		for p, to := range scenario.PlanReassignment(spec, &spec.Faults[i], l.replicasByPartition,
			l.topicIndexByPartition) {
			if to != nil {
				l.replicasByPartition[p] = to
			}
		}
		from = until
		moved = ", given " + spec.Faults[i].Reference()
	}
	return nil, 0, ""
}

// firstFullDisk returns the broker whose disk fills first, and when. The broker is nil if no disk
// fills by until.
func firstFullDisk(
	s *scenario.Spec,
	cluster int,
	l *replicaLayout,
	inflow []float64,
	until time.Duration,
) (full *scenario.Broker, at time.Duration) {
	brokers := s.Clusters[cluster].Brokers
	fullAt := func(at time.Duration) *scenario.Broker {
		for i, used := range l.peakDiskUsageByBroker(s, cluster, inflow, at) {
			if size := brokers[i].Hardware.Disk; size > 0 && used >= float64(size) {
				return &brokers[i]
			}
		}
		return nil
	}
	at = until
	full = fullAt(until)
	for before := time.Duration(0); full != nil && at-before > at/1000+1; {
		middle := before + (at-before)/2
		if b := fullAt(middle); b != nil {
			full = b
			at = middle
		} else {
			before = middle
		}
	}
	return full, at
}

package parse

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A layout is where the partitions of a cluster stand, before a run has drawn it: as the file says, or else on the
// brokers in turn, which gives each as many replicas and leaders as Kafka does.
type layout struct {
	placed [][]int
	topics []int
}

func clusterLayout(s *scenario.Spec, cluster int) (l layout) {
	brokers, next := len(s.Clusters[cluster].Founders()), 0
	for i := range s.Topics {
		t := &s.Topics[i]
		if t.Cluster != cluster {
			continue
		}
		l.topics = append(l.topics, slices.Repeat([]int{i}, t.Partitions)...)
		l.placed = append(l.placed, t.Assignment...)
		for range t.Partitions - len(t.Assignment) {
			replicas := make([]int, t.ReplicationFactor)
			for k := range replicas {
				replicas[k] = (next+k)%brokers + 1
			}
			l.placed, next = append(l.placed, replicas), next+1
		}
	}
	return l
}

// A throttled is what counts against the throttles of each broker while nothing old is copied, in bytes/s.
type throttled struct{ sends, gets []float64 }

// add takes a partition that gets a rate, and is copied to some brokers. Its leader counts what it sends to all followers,
// those in sync too (KafkaApis.handleFetchRequest, sizeOfThrottledPartitions).
func (t *throttled) add(rate float64, has, adding []int) {
	if len(has) == 0 || len(adding) == 0 {
		return
	}
	t.sends[has[0]] += rate * float64(len(has)-1+len(adding))
	for _, b := range adding {
		t.gets[b] += rate
	}
}

// replaced takes a broker that copies all its replicas anew.
func (t *throttled) replaced(l *layout, inflow []float64, broker int) {
	for p, replicas := range l.placed {
		if slices.Contains(replicas, broker) {
			t.add(inflow[l.topics[p]], slices.DeleteFunc(slices.Clone(replicas), func(b int) bool { return b == broker }), []int{broker})
		}
	}
}

// warnOfThrottles warns of moves that never end, as new records take all that the throttle allows.
func (s *resolver) warnOfThrottles(cluster int) {
	c := &s.spec.Clusters[cluster]
	if !s.spec.MovesData() {
		return
	}
	l := clusterLayout(s.spec, cluster)
	none := func() throttled {
		return throttled{make([]float64, len(c.Brokers)+1), make([]float64, len(c.Brokers)+1)}
	}
	if c.Replaces() && c.Operator.Throttle != scenario.Unthrottled {
		t := none()
		t.replaced(&l, s.spec.PartitionInflow(0), 1)
		s.warnOfThrottle(&t, &s.fileOfCluster(cluster).is.operator.is.throttle.node.at, float64(c.Operator.Throttle))
	}
	for _, i := range s.spec.MovesInOrder(cluster) {
		f, t := &s.spec.Faults[i], none()
		inflow := s.spec.PartitionInflow(f.At)
		if f.Kind == scenario.ReplaceBroker {
			t.replaced(&l, inflow, max(1, f.Target.Node))
		} else {
			for p, to := range scenario.Reassigned(s.spec, f, l.placed, l.topics) {
				if from := l.placed[p]; to != nil {
					t.add(inflow[l.topics[p]], from, slices.DeleteFunc(slices.Clone(to), func(b int) bool { return slices.Contains(from, b) }))
					l.placed[p] = to
				}
			}
		}
		if given := &s.file.faults.is[i].is.throttle; given.known {
			s.warnOfThrottle(&t, &given.node.at, float64(f.Move.Throttle))
		}
	}
}

func (s *resolver) warnOfThrottle(t *throttled, at *place, throttle float64) {
	needs, why := slices.Max(t.gets), "a broker gets %s of new records for the replicas that it is to copy"
	if sends := slices.Max(t.sends); sends > needs {
		needs, why = sends, "a leader sends %s of new records of the partitions that move, which the throttle counts for replicas in sync too"
	}
	if throttle <= needs {
		s.doubt(*at, "the throttle of %s is below the traffic, so the move never ends: %s; raise it, to %s say",
			roughRate(throttle), fmt.Sprintf(why, roughRate(needs)), roughRate(2*needs))
	}
}

// roughRate is bytes a second with three digits.
func roughRate(v float64) string {
	if v < 1e6 {
		return quantity.FormatNumber(math.Round(v/1e3)) + " KB/s"
	}
	scale := math.Pow(10, math.Floor(math.Log10(v))-2)
	return fmt.Sprintf("%.10g MB/s", math.Round(v/scale)*scale/1e6)
}

// warnOfFullDisks warns of the first disk that cannot hold what retention keeps, however long the scenario lasts: where
// partitions stand at the start, or else where a move puts them.
func (s *resolver) warnOfFullDisks(cluster int, at place) {
	if !s.spec.DisksHaveSize() {
		return
	}
	l, inflow := clusterLayout(s.spec, cluster), s.spec.PartitionInflow(0)
	from, moved := time.Duration(0), ""
	for _, i := range append(s.spec.MovesInOrder(cluster), -1) {
		until := 100 * scenario.Year
		if i >= 0 {
			until = s.spec.Faults[i].At
		}
		if b, full := firstFullDisk(s.spec, cluster, &l, inflow, until); b != nil {
			s.doubt(at, "the disk of broker %d (%s) is full after about %s at this rate and retention%s, and the broker stops; "+
				"keep less (retention.ms, retention.bytes), or add disk or brokers", b.ID, quantity.FormatBytes(b.Hardware.Disk), spellRoughly(float64(max(from, full))), moved)
			return
		}
		if i < 0 || s.spec.Faults[i].Kind == scenario.ReplaceBroker {
			continue
		}
		for p, to := range scenario.Reassigned(s.spec, &s.spec.Faults[i], l.placed, l.topics) {
			if to != nil {
				l.placed[p] = to
			}
		}
		from, moved = until, fmt.Sprintf(", with the %s of line %d", s.spec.Faults[i].Kind, s.spec.Faults[i].Line)
	}
}

// firstFullDisk is the broker whose disk is full first, and when; nil: none is until then.
func firstFullDisk(s *scenario.Spec, cluster int, l *layout, inflow []float64, until time.Duration) (full *scenario.Broker, at time.Duration) {
	brokers := s.Clusters[cluster].Brokers
	fullAt := func(at time.Duration) *scenario.Broker {
		used := make([]float64, len(brokers))
		for p, replicas := range l.placed {
			bytes := peakDiskUsage(s, l.topics[p], inflow[l.topics[p]], at)
			for _, id := range replicas {
				if used[id-1] += bytes; brokers[id-1].Hardware.Disk > 0 && used[id-1] >= float64(brokers[id-1].Hardware.Disk) {
					return &brokers[id-1]
				}
			}
		}
		return nil
	}
	full, at = fullAt(until), until
	for before := time.Duration(0); full != nil && at-before > at/1000+1; {
		middle := before + (at-before)/2
		if b := fullAt(middle); b != nil {
			full, at = b, middle
		} else {
			before = middle
		}
	}
	return full, at
}

package scenarios

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Replaces reports whether the cluster's operator replaces brokers.
func (c *Cluster) Replaces() bool { return c.Operator != nil && c.Operator.ReplaceAfter != Forever }

// Operated reports whether a fault is a rolling restart that its cluster's operator does.
func (s *Spec) Operated(f *Fault) bool {
	return f.Kind == RollingRestart && f.Target.Kind != TargetMember && s.Clusters[f.Target.Cluster].Operator != nil
}

type fileOperator struct {
	strimzi      value[bool]
	paused       value[filePause]
	replaceAfter value[time.Duration]
	throttle     value[unit.ByteRate]
	leadersBack  value[bool]
	mostBroken   value[int]
}

type filePause struct{ pause value[time.Duration] }

const restartDoc = "when a rolling_restart stops the next broker: in_sync, once nothing is under-replicated; strimzi, as soon as " +
	"its partitions keep min.insync.replicas without it; or {pause: 30 s} after the last one's return; in_sync"

func operatorShape(f *fileOperator) shape {
	return shape{"an operator", []field{
		{"restart", restartDoc, false, eitherForm{
			scalar: wordForm(&f.strimzi, word[bool]{"in_sync", false}, word[bool]{"strimzi", true}),
			object: mapForm(&f.paused, func(p *filePause) shape {
				return shape{"a restart", []field{{"pause", "from the return of one broker to the stop of the next one, as in 30 s", true, durationForm(&p.pause, 0)}}}
			}),
		}.form()},
		{"replace_after", "for how long a broker may be gone before an empty machine takes its place, as in 10 min; never", false, durationForm(&f.replaceAfter, time.Second)},
		{"throttle", "of what that one copies, as in 50 MB/s; none", false, throughputForm(&f.throttle)},
		{"leaders_back", "whether it moves leaders back to brokers that are in sync again; true, but false with restart: strimzi", false, flagForm(&f.leadersBack)},
		{"max_broken", "with more brokers gone it restarts and replaces none; one less than the highest replication factor, but no limit with restart: strimzi unless it replaces brokers", false, wholeForm(&f.mostBroken, 1, maxBrokers)},
	}}
}

// operators gives clusters theirs.
func (s *resolver) operators() {
	for i := range s.spec.Clusters {
		v := s.fileOfCluster(i)
		if v == nil || !v.is.operator.known {
			continue
		}
		f, copies := &v.is.operator.is, 2
		for t := range s.spec.Topics {
			if s.spec.Topics[t].Cluster == i {
				copies = max(copies, s.spec.Topics[t].ReplicationFactor)
			}
		}
		if f.throttle.given() && !f.replaceAfter.given() {
			s.problem(f.throttle.node.at, "throttle is for the brokers that an operator replaces; add replace_after: 10 min, say, or remove it")
		}
		strimzi, mostBroken := f.strimzi.is, copies-1
		if strimzi && !f.replaceAfter.given() {
			mostBroken = maxBrokers // Strimzi looks only at the partitions of the broker that it restarts
		}
		s.spec.Clusters[i].Operator = &operator.Config{
			InSync: !f.paused.known && !strimzi, Strimzi: strimzi, Pause: f.paused.is.pause.is,
			ReplaceAfter: f.replaceAfter.or(Forever), Throttle: f.throttle.or(Unthrottled),
			LeadersBack: f.leadersBack.or(!strimzi), MostBroken: f.mostBroken.or(mostBroken),
		}
	}
}

// fileOfCluster is a cluster as it is written; nil: the file has none.
func (s *resolver) fileOfCluster(i int) *value[fileCluster] {
	switch {
	case s.file.cluster.given():
		return &s.file.cluster
	case i < len(s.file.clusters.is):
		return &s.file.clusters.is[i].of
	}
	return nil
}

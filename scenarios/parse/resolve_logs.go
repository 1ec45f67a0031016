package parse

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// firstLogCopy returns the earliest time at which a broker of the cluster may have to copy whole
// logs, and the cause. The cause is empty if that never happens.
func firstLogCopy(s *scenario.Spec, cluster int) (at time.Duration, cause string) {
	at = scenario.Forever
	for i := range s.Faults {
		f := &s.Faults[i]
		if f.Target.Cluster != cluster || f.At >= at {
			continue
		}
		switch {
		case f.Move != nil || f.Kind == scenario.DiskLoss || (f.Process != nil && f.Process.Emptied > 0):
			at = f.At
			cause = "the " + f.Kind.String()
		case s.Clusters[cluster].HasAutomaticBrokerReplacement() && f.Target.Kind != scenario.TargetGroupMember:
			at = f.At
			cause = "a replacement by the operator"
		}
	}
	return at, cause
}

// checkFullLogsSupport requires the flow model if the results depend on the data that full logs
// hold at the start. The batch model copies that data as bytes without records, and tracks its disk
// space and retention only for topics that are tiered from the start.
func (s *resolver) checkFullLogsSupport(cluster int) {
	if !s.spec.Clusters[cluster].FullLogs {
		return
	}
	_, cause := firstLogCopy(s.spec, cluster)
	allowsExcerpts := !enablesTieredStorage(s.spec) && !mayDeleteUnreadRecords(s.spec, cluster)
	switch {
	case cause != "":
	case !slices.ContainsFunc(s.spec.Topics, func(t scenario.Topic) bool { return !t.Config.IsTiered() }):
		return
	case s.spec.HasDiskCapacityLimit():
		cause = "a disk size"
	case enablesTieredStorage(s.spec):
		cause = "a config_change that enables tiered storage"
	case mayDeleteUnreadRecords(s.spec, cluster):
		cause = "a retention that is shorter than the run"
	default:
		return
	}

	first := len(s.spec.Unsupported)
	s.requireFlowModel(s.rawClusterAt(cluster).val.hasFullLogs.node, "logs: full together with "+cause)
	for i := first; i < len(s.spec.Unsupported); i++ {
		s.spec.Unsupported[i].AllowsExcerpts = allowsExcerpts
	}
}

// enablesTieredStorage reports whether a topic becomes tiered during the run.
func enablesTieredStorage(s *scenario.Spec) bool {
	for i := range s.Topics {
		if s.IsEverTiered(i) && !s.Topics[i].Config.IsTiered() {
			return true
		}
	}
	return false
}

// mayDeleteUnreadRecords reports whether a consumed topic of the cluster retains less than the run
// writes to it.
func mayDeleteUnreadRecords(s *scenario.Spec, cluster int) bool {
	rates := s.PartitionWriteRatesByTopic(0)
	for i, isConsumed := range consumedTopics(s) {
		t := &s.Topics[i]
		if isConsumed &&
			t.Cluster == cluster && (t.Config.RetentionTime < s.Duration+s.Drain ||
			float64(t.Config.RetentionBytes) < rates[i]*s.Duration.Seconds()) {
			return true
		}
	}
	return false
}

// warnAboutInitialLogs warns if the results depend on an assumption about the size of the logs.
func (s *resolver) warnAboutInitialLogs(cluster int, f *yamlValue[rawCluster]) {
	if s.spec.NeedsYearlyModel() { // The yearly model always fills the logs.
		return
	}
	at, cause := firstLogCopy(s.spec, cluster)
	if s.spec.Clusters[cluster].FullLogs {
		s.warnAboutFullLogs(cluster, f.val.hasFullLogs.node.Position, cause != "" || s.spec.HasDiskCapacityLimit())
		return
	}
	// A file that names the container profile describes the test clusters of kafkasim verify, which
	// are always new.
	if cause == "" || f.val.hasFullLogs.isSet() || f.val.hardware.profileName.val == scenario.ContainerProfile {
		return
	}
	for i, rate := range s.spec.PartitionWriteRatesByTopic(0) {
		t := &s.spec.Topics[i]
		if t.Cluster == cluster && t.Config.RetentionTime > at && float64(t.Config.RetentionBytes) > rate*at.Seconds() {
			s.warnCaveat(diag.LogsStartEmpty, f.node.Position,
				"the logs start empty, so for %s, brokers copy only the records of this run and finish too soon; "+
					"add logs: full to the "+
					"cluster to start with the retained data, or logs: empty if the cluster is new", cause)
			return
		}
	}
}

func (s *resolver) warnAboutFullLogs(cluster int, pos position, sizeMatters bool) {
	for i := range s.spec.Topics {
		if !sizeMatters || s.spec.Topics[i].Cluster != cluster || s.spec.InitialLogAge(i) != scenario.UnlimitedLogAge {
			continue
		}
		s.warnCaveat(diag.LogSizeAssumed, pos,
			"topic %s has unlimited retention, so logs: full assumes that it holds %s of records; "+
				"set retention.ms to the age of its oldest record",
			s.spec.Topics[i].Name, format.ExactDuration(scenario.UnlimitedLogAge))
		break
	}
	s.warnIfLogsExceedLocalDisk(cluster, pos)
	if slices.ContainsFunc(s.spec.Faults, func(f scenario.Fault) bool {
		return f.Switch != nil && f.Switch.Offsets == scenario.EarliestOffsets
	}) {
		s.warnCaveat(diag.RereadShortened, pos,
			"in the batch model, a group_switch with offsets: earliest rereads only the records of this run, "+
				"although the logs start full; use --plane flow to include the older ones")
	}
}

// warnIfLogsExceedLocalDisk warns if full logs do not fit on the local disks of the fullest broker's
// instance type. A disk size in the scenario has its own warning (warnAboutFullDisks).
func (s *resolver) warnIfLogsExceedLocalDisk(cluster int, pos position) {
	l := approximateReplicaLayout(s.spec, cluster)
	usage := l.peakDiskUsageByBroker(s.spec, cluster, s.spec.PriorWriteRatesByTopic(), 0)
	used := slices.Max(usage)
	b := &s.spec.Clusters[cluster].Brokers[slices.Index(usage, used)]
	if size := b.Hardware.LocalDiskSize(); b.Hardware.Disk == 0 && size > 0 && used > float64(size) {
		s.warnCaveat(diag.LogsExceedDisk, pos,
			"the full logs need %.1f TB on broker %d, but its instance type has only %.1f TB, "+
				"and the simulation assumes that they fit; "+
				"lower retention.ms or retention.bytes, add brokers, or set hardware.disk to the real size", used/1e12,
			b.ID, float64(size)/1e12)
	}
}

package planpage

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// spareFactor makes advice hold after rounding and a little growth.
const spareFactor = 1.1

const unknownDiskSizeNote = "Disk space was not checked; set the disk size with --disk."

// firstClusterLimit returns the lowest limit that does not belong to a client. The network always is one.
func firstClusterLimit(limits []sizing.Limit) *sizing.Limit {
	return &limits[slices.IndexFunc(limits, func(l sizing.Limit) bool { return !l.IsOfClient() })]
}

// formatCapacityAt formats the load at which a limit is reached.
func (c *Cluster) formatCapacityAt(l *sizing.Limit) string {
	bytes := float64(c.PlanningRequest.Demand.PeakIngress) * l.Traffic
	if l.IsEstimate {
		return "about " + format.ByteRate(format.RoundSignificant(bytes, 2), 2)
	}
	return format.ByteRate(bytes, 3)
}

// tightestUsage returns the usage with the least headroom, outside of recovery.
func (c *Cluster) tightestUsage() sizing.ResourceUsage {
	return sizing.UsageClosestToLimit(
		slices.DeleteFunc(slices.Clone(c.assess().Usages), func(u sizing.ResourceUsage) bool {
			return u.State.IsRecovery() || u.Resource == sizing.PartitionCount
		}),
	)
}

// isOverloadedByFailure reports whether the failure that the cluster must tolerate saturates a resource.
func isOverloadedByFailure(u *sizing.ResourceUsage) bool {
	return u.State != sizing.Healthy && u.Utilization() > 1
}

// setVerdict reports the capacity, which is the load at the first limit, and then the headroom.
func (c *Cluster) setVerdict(a *Answer) {
	limits := c.assess().Limits
	growth := c.PlanningRequest.MonthlyGrowth
	u := c.tightestUsage()
	first := &limits[0]
	brokers := describeBrokers(c.brokerCount(), c.hardware().Name)
	capacity := c.formatCapacityAt(first) + ", limited by " + first.Name
	subject := brokers
	isHardware := (first.Kind == sizing.BrokerResource && first.Resource != sizing.Uploads) ||
		first.Kind == sizing.ProviderQuota
	if !isHardware {
		subject = "The cluster"
	}
	a.Details = "The load is " + formatLoad(c.PlanningRequest.Demand.PeakIngress, 1) + "."
	switch {
	case first.Traffic < 1:
		a.Verdict = result.Fail
		a.Headline = subject + " can carry only " + capacity + "."
		if first.IsDiskSpace() {
			a.Headline = "The disks are too small: " + brokers + " can store the records of only " +
				c.formatCapacityAt(first) + "."
		} else if isHardware {
			a.Headline = "The cluster is too small: " + a.Headline
		}
		a.Cause, a.Fix = c.explainLimit(first)
		if first.IsOfClient() && u.FractionOfAllowedLoad() > 1 {
			a.Details += " " + c.describeHeadroom(&u)
		}
	case isOverloadedByFailure(&u):
		a.Verdict = result.Fail
		a.Headline = fmt.Sprintf("%s can carry %s, but not the current load with %s.",
			subject, c.formatCapacityAt(first), u.State.Label())
		a.Cause, a.Fix = format.Sentence(describeBottleneck(&u)+" would be at "+format.WholePercent(u.Utilization())),
			c.describeFixFor(&u)
	default:
		a.Verdict = result.Pass
		a.Headline = subject + " can carry " + capacity + "."
		a.Details += fmt.Sprintf(" If it grows by %s per month, the capacity lasts %s. %s",
			format.Percent(growth), formatTimeToGrow(first.Traffic, growth), c.describeHeadroom(&u))
		if u.FractionOfAllowedLoad() > 1 {
			a.Fix = c.describeFixFor(&u)
		}
		if _, warning := describeToleratedFailure(c.Spec, c.PlanningRequest.Demand.ToleratedFailure); warning != "" {
			a.Details += " " + warning[:len(warning)-1]
		}
	}
	a.Details += c.describeOtherConcerns(a.Verdict)
}

// describeHeadroom compares the tightest usage with its recommended maximum.
func (c *Cluster) describeHeadroom(u *sizing.ResourceUsage) string {
	text := format.Capitalize(describeBottleneck(u)) + " is at " + format.WholePercent(u.Utilization())
	n := c.brokerCount()
	if u.Resource == sizing.DiskSpace {
		text = "The disks are " + format.WholePercent(u.Utilization()) + " full"
		if c.PlanningRequest.Demand.NeedsRoomForLostBroker(c.BrokerCapacity, n) {
			text = fmt.Sprintf("The disks are %s full, or %s with the replicas of a lost broker",
				format.WholePercent(u.Utilization()*float64(n-1)/float64(n)), format.WholePercent(u.Utilization()))
		}
	}
	most := " (at most " + format.WholePercent(u.MaxUtilization) + ")"
	if u.FractionOfAllowedLoad() > 1 {
		return text + ", which is less headroom than recommended" + most + "."
	}
	text += ", which leaves the recommended headroom" + most
	clause, _ := describeToleratedFailure(c.Spec, c.PlanningRequest.Demand.ToleratedFailure)
	if u.State == sizing.Healthy && u.Resource != sizing.DiskSpace {
		text += clause
	}
	return text + "."
}

// describeOtherConcerns returns sentences on recovery, replica counts, a single producer and an
// unknown disk size, or "".
func (c *Cluster) describeOtherConcerns(verdict result.Verdict) (text string) {
	usages := c.assess().Usages
	first := sizing.FirstToReachLimit(usages)
	if verdict == result.Pass && first.State.IsRecovery() && first.FractionOfAllowedLoad() > 1 {
		text += " At this load, " + first.State.Label() + " takes longer than its target."
	}
	if replicas := replicaUsage(usages); replicas.FractionOfAllowedLoad() > 1 {
		text += " " + describeExcessReplicas(replicas.Load, replicas.Capacity)
	}
	text += render.PrefixIfAny(" ", c.describeSingleInstance(c.assess().Limits[0].Traffic))
	if c.hasUnknownDiskSize() {
		text += " " + unknownDiskSizeNote
	}
	return text
}

func describeExcessReplicas(mean, recommended float64) string {
	return fmt.Sprintf("Each broker has %.0f replicas, more than the recommended %.0f.", mean, recommended)
}

// describeSingleInstance returns a sentence on a placeholder instance that cannot send a multiple
// of its traffic, or "".
func (c *Cluster) describeSingleInstance(traffic float64) string {
	c.assess()
	i := slices.IndexFunc(c.allLimits, c.isOfPlaceholderInstance)
	if i >= 0 && c.allLimits[i].Traffic < traffic && c.LoadAssumption == "" {
		return fmt.Sprintf("Producer %s needs more than one instance above a total load of %s.",
			c.allLimits[i].Producer, c.formatCapacityAt(&c.allLimits[i]))
	}
	return ""
}

func (c *Cluster) hasUnknownDiskSize() bool {
	return c.BrokerCapacity.DiskSize == 0 && !c.BrokerCapacity.HasManagedStorage
}

// describeFixFor returns the change that gives a resource its recommended headroom.
func (c *Cluster) describeFixFor(u *sizing.ResourceUsage) string {
	n := c.brokerCount()
	switch {
	case u.Resource == sizing.DiskSpace: // Adding brokers is the most expensive way to get disk space.
		size := max(c.assess().RequiredDiskSize, u.Load/sizing.MaxDiskUsage(c.Spec))
		return fmt.Sprintf("Enlarge each broker's disk from %s to %s, which leaves 10 %% for growth.",
			format.DiskSize(u.Capacity), format.DiskSize(spareFactor*size))
	case u.Resource == sizing.Uploads: // A setting is cheaper than more brokers.
		uploads := tiered.SteadyUploads(c.Spec, 0)
		limit, setting := uploads.BrokerLimit()
		value := 1e6 * math.Ceil(limit*u.FractionOfAllowedLoad()/1e6)
		if setting == tiered.CopierThreadsSetting {
			value = math.Ceil(float64(c.Spec.Clusters[0].Config.Tiered.CopierThreads) * u.FractionOfAllowedLoad())
		}
		return fmt.Sprintf("Raise %s to at least %.0f.", setting, value)
	case u.FractionOfAllowedLoad() <= 1:
		return "Spread the load evenly over the brokers, with more partitions or other keys. " +
			"An average broker has enough capacity."
	}
	return "Add " + format.Count(sizing.MissingBrokers(u.Load*float64(n), u.Capacity, u.MaxUtilization, n), "broker") +
		"."
}

// explainLimit returns sentences on why the load exceeds a limit, and on what raises it.
func (c *Cluster) explainLimit(l *sizing.Limit) (cause, fix string) {
	switch l.Kind {
	case sizing.BrokerResource, sizing.ProviderQuota:
		if usages := usagesOutsideRecovery(c.assess().Usages, l.Resource); len(usages) > 0 {
			fix = c.describeFixFor(new(sizing.UsageClosestToLimit(usages)))
		}
		if !l.IsDiskSpace() {
			return l.Evidence + " The load needs " + format.WholePercent(l.Used) + " of that.", fix
		}
	case sizing.GroupMembers:
		fix = "Add consumers to group " + l.Group + "."
	case sizing.GroupPartitions:
		fix = "Add partitions to topic " + l.Topic + ", and consumers to group " + l.Group + "."
	case sizing.RecordLocks:
		fix = "Add partitions to topic " + l.Topic + ", or raise share.partition.max.record.locks."
	case sizing.HotPartition:
		fix = "Choose keys that spread more evenly, or process each partition with several threads."
	case sizing.PartitionQuota, sizing.PartitionUploads:
		fix = "Give topic " + l.Topic + " at least " + format.Significant(spareFactor*l.Used, 2) +
			" times as many partitions, and spread the records evenly."
	case sizing.ClientQuota:
		fix = "Raise that quota."
	case sizing.ReplicaFetchers, sizing.ClientConnections:
		fix = describeConnectionFix(c.Spec, l)
	case sizing.LogCleaner:
		reason := compaction.Limits(c.Spec, 0)[0]
		return "The log cleaner cannot keep up, because " + reason.Reason +
			". Compacted topics therefore need more disk space than shown.", format.Sentence(reason.Fix)
	}
	return l.Evidence, fix
}

// describeConnectionFix suggests larger socket buffers if they are too small, and otherwise more connections.
func describeConnectionFix(spec *scenario.Spec, limit *sizing.Limit) string {
	for _, l := range spec.ConnectionLoads() {
		isSubject := (l.IsReplication() && !limit.IsOfClient()) ||
			(l.Producer != nil && l.Producer.Name == limit.Producer) || (l.Group != nil && l.Group.Name == limit.Group)
		settings := spec.DescribeAutotuning(&l)
		if isSubject && settings != "" && l.Utilization() > scenario.SaturatedConnectionUtilization {
			return "Set " + settings + "."
		}
	}
	switch {
	case limit.Producer != "":
		return "Raise the instances or the batch.size of producer " + limit.Producer + "."
	case limit.Group != "":
		return "Spread the load over more partitions and consumers."
	}
	return "Raise num.replica.fetchers, and spread the load over more partitions."
}

func (c *Cluster) limitsSection(title string) render.Section {
	const maxRows = 6
	s := render.NewSection(title)
	s.AddRows([]string{"", "total load"})
	limits := c.assess().Limits
	for i := range limits {
		if l := &limits[i]; i < maxRows || l == firstClusterLimit(limits) {
			s.AddRows([]string{l.Name, c.formatCapacityAt(l)})
		}
	}
	s.AddNotef("Each limit is that of the busiest broker or consumer in a healthy cluster, without headroom.")
	return s
}

// hardwareGuess returns nil unless the bottleneck is a resource that the scenario omits, and the load
// exceeds its limit.
func hardwareGuess(spec *scenario.Spec, bottleneck *sizing.ResourceUsage) *result.HardwareGuess {
	resource := bottleneck.Resource.HardwareName()
	if bottleneck.FractionOfAllowedLoad() <= 1 || !spec.Clusters[0].Brokers[0].Omitted.Has(resource) {
		return nil
	}
	return sizing.NewHardwareGuess(spec, 0, resource, 1)
}

// explainSharedMachine corrects a verdict whose bottleneck is a machine that all brokers share.
func (c *Cluster) explainSharedMachine(a *Answer, spec *scenario.Spec, usages []sizing.ResourceUsage) {
	u := sizing.FirstToExceedMaxUtilization(usages)
	if !c.BrokerCapacity.IsShared(u.Resource) {
		return
	}
	a.HardwareGuess = hardwareGuess(spec, &u)
	switch {
	case a.HardwareGuess != nil:
		a.Verdict = result.Inconclusive
		a.Fix = ""
	case u.FractionOfAllowedLoad() > 1:
		a.Fix = "All brokers share one machine, so more brokers do not help. " +
			"Run `kafkasim plan` to find an instance type."
	case spec.Clusters[0].Brokers[0].Omitted.Has(u.Resource.HardwareName()):
		a.Details += " The scenario names no instance type, so all brokers share one machine; " +
			"name yours in cluster.hardware."
	default:
		a.Details += " All brokers share one machine."
	}
}

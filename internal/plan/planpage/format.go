package planpage

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// formatLoad formats a multiple of a rate with three significant digits. Two would hide the
// difference between a load and a capacity that is slightly higher.
func formatLoad(rate unit.ByteRate, factor float64) string {
	return format.ByteRate(float64(rate)*factor, 3)
}

// formatTimeToGrow formats how long a load takes to grow by a factor above 1.
func formatTimeToGrow(factor, monthlyGrowth float64) string {
	switch months := sizing.MonthsToGrowByFactor(factor, monthlyGrowth); {
	case months < 0.95:
		return "less than a month"
	case months <= 24:
		return format.Count(int(math.Round(months)), "month")
	case months <= 120:
		return format.Count(int(math.Round(months/12)), "year")
	}
	return "over 10 years"
}

func (p *Planner) formatPrice(price float64) string {
	return format.Money(price, p.InstanceCatalogue.Currency)
}

// describeBrokers describes a number of brokers, as in "9 m7g.xlarge brokers".
func describeBrokers(n int, hardware string) string {
	if profile, isModified := strings.CutSuffix(hardware, scenario.CustomizedHardwareSuffix); isModified {
		return format.Count(n, "broker") + " (based on " + profile + ")"
	}
	return format.Count(n, hardware+" broker")
}

// describeCluster describes a planned cluster, as in "9 m7g.xlarge with 8 TB of gp3 each".
func describeCluster(p *sizing.Plan) string {
	if p.Disk.Volume == nil {
		return fmt.Sprintf("%d %s brokers", p.Brokers, p.Machine.Name)
	}
	return fmt.Sprintf("%d %s brokers with %s each", p.Brokers, p.Machine.Name, describeDisk(p.Disk))
}

// describeDisk describes the storage of a broker, as in "8 TB of gp3".
func describeDisk(d sizing.Disk) string {
	if d.IsManaged() {
		return d.String()
	}
	if d.Volume == nil {
		return format.DiskSize(float64(d.Size)) + " local"
	}
	return format.DiskSize(float64(d.Size)) + " of " + d.Volume.Name
}

// describeToleratedFailure returns a clause such as ", even with a zone down". If a topic of the scenario
// has too few replicas to accept writes during that failure, it returns a warning sentence instead. Both
// are empty if the cluster need not survive a failure. The spec may be nil.
func describeToleratedFailure(spec *scenario.Spec, s sizing.ClusterState) (clause, warning string) {
	if s == sizing.Healthy {
		return "", ""
	}
	var topics []string
	for i := 0; spec != nil && i < len(spec.Producers); i++ {
		p := &spec.Producers[i]
		for _, index := range p.TopicIndexes() {
			t := &spec.Topics[index]
			if t.ReplicationFactor == 1 || (t.NeedsAllReplicasForMinISR() && p.Config.Acks == scenario.AcksAll) {
				topics = lists.AppendNew(topics, t.Name)
			}
		}
	}
	if len(topics) > 0 {
		return "", "With " + s.Label() + ", writes to " + format.Names("topic", topics) +
			" stop. To prevent that, raise the replication factor above min.insync.replicas. "
	}
	return ", even with " + s.Label(), ""
}

// describeBottleneck names a resource and the cluster state in which it limits capacity.
func describeBottleneck(u *sizing.ResourceUsage) string {
	switch u.State {
	case sizing.Rereplicating:
		return u.Resource.Label() + " during re-replication"
	case sizing.CatchingUp:
		return u.Resource.Label() + " during consumer catch-up"
	case sizing.BrokerLost, sizing.ZoneLost:
		return u.Resource.Label() + " with " + u.State.Label()
	case sizing.Healthy:
	}
	return u.Resource.Label()
}

func describeReassignment(m sizing.ReassignmentEstimate) string {
	return fmt.Sprintf("%s at peak load, with a throttle of %s", format.RoundedDuration(m.Duration), formatThrottle(m))
}

// formatThrottle keeps three digits, because users copy the throttle into their configuration.
func formatThrottle(m sizing.ReassignmentEstimate) string {
	return formatLoad(m.ReplicationThrottle, 1)
}

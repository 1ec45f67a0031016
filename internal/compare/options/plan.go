package options

import (
	"cmp"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// ConsumerPrice returns the monthly price in USD of consumers that run for the given hours in each run of a scenario.
func ConsumerPrice(spec *scenario.Spec, consumerHours float64) float64 {
	hourly := sizing.ProviderCatalogue(plan.ProviderOf(spec)).ConsumerHourlyPrice()
	return consumerHours / spec.Duration.Hours() * sizing.MonthlyPrice(hourly)
}

// addBill adds the bill that `kafkasim plan --cluster` calculates, and the consumers. today may be nil.
func (r *Row) addBill(today *scenario.Spec) {
	r.USDPerMonth = result.UnknownFigure()
	r.clusterPrice = math.NaN()
	for _, run := range r.runs() { // Each cluster of an option has all groups.
		r.ConsumerHours = max(r.ConsumerHours, run.Set.MeanOrZero(metricname.ConsumersTime)/3600)
	}
	if r.Spec == nil {
		return
	}

	for i := range r.Spec.Groups {
		r.billedHours += r.billedHoursOf(&r.Spec.Groups[i])
	}
	r.ConsumerHours = cmp.Or(r.ConsumerHours, r.billedHours)

	r.clusterPrice = 0
	for _, run := range r.runs() {
		r.clusterPrice += clusterPriceOf(run.Spec)
	}
	if r.dropsInstanceType(today) {
		r.clusterPrice = math.NaN()
	}
	r.USDPerMonth = result.Figure(math.Round(r.clusterPrice + ConsumerPrice(r.Spec, r.billedHours)))
}

// dropsInstanceType reports whether only today's brokers have a list price. The option would be priced as the cheapest
// type that carries its load, which is no saving.
func (r *Row) dropsInstanceType(today *scenario.Spec) bool {
	return today != nil && r.Spec != nil && hasListPrice(today) && !hasListPrice(r.Spec)
}

func hasListPrice(spec *scenario.Spec) bool {
	return sizing.ProviderOf(spec.Clusters[0].Brokers[0].Hardware) != ""
}

// addCapacity adds the capacity that `kafkasim plan --cluster` calculates, and the move from today's cluster.
func (r *Row) addCapacity(today *scenario.Spec) {
	if r.Spec == nil {
		return
	}

	r.capacity = plan.CapacityOf(r.Spec)
	for _, run := range r.MoreRuns {
		r.capacity = r.capacity.Lowest(plan.CapacityOf(run.Spec))
	}
	if r.capacity != nil && r.capacity.Zone == planpage.Survives && len(r.MoreRuns) == 0 {
		r.behindWithoutZone = r.groupsBehindWithoutZone()
	}
	if today != nil && today != r.Spec && len(r.MoreRuns) == 0 {
		r.move = plan.MoveBetween(today, r.Spec)
	}
}

// billedHoursOf prices a group without an autoscaler by its size, because its simulated hours include the time after the
// load in which it catches up. A year has only the initial size.
func (r *Row) billedHoursOf(g *scenario.Group) (hours float64) {
	for _, run := range r.runs() {
		m, found := run.Set.Metric(metricname.ConsumersTime + metricname.OfGroup(g.Name))
		if g.Autoscaler == nil || !found || math.IsNaN(m.Mean) {
			return float64(g.InitialPodCount()) * r.Spec.Duration.Hours()
		}
		hours = max(hours, m.Mean/3600)
	}
	return hours
}

// clusterPriceOf returns NaN if a cluster has no price.
func clusterPriceOf(spec *scenario.Spec) (price float64) {
	if len(spec.Clusters) == 1 {
		price = plan.MonthlyPrice(spec)
	}
	if price > 0 {
		return price
	}

	for i := range spec.Clusters {
		price += nanIfZero(sizing.ScenarioClusterPrice(spec, i))
	}
	return price
}

func nanIfZero(x float64) float64 {
	if x == 0 {
		return math.NaN()
	}
	return x
}

func (r *Row) brokerCount() (n int) {
	for _, run := range r.runs() {
		for i := 0; run.Spec != nil && i < len(run.Spec.Clusters); i++ {
			n += len(run.Spec.Clusters[i].Brokers)
		}
	}
	return n
}

// survivalCell returns whether the brokers survive a failure, or the reason why not.
func survivalCell(s planpage.Survival) Cell {
	return map[planpage.Survival]Cell{
		planpage.UnknownSurvival:  {Value: math.NaN()},
		planpage.StopsWrites:      {Text: "no: writes stop"},
		planpage.FillsDisks:       {Text: "no: disks full"},
		planpage.OverloadsBrokers: {Text: "no: overloaded"},
		planpage.Survives:         {Value: 1, Text: "yes"},
	}[s]
}

// groupsBehindWithoutZone returns the groups that cannot keep up with the peak without the pods of one zone. That
// includes those that cannot keep up with all their pods.
func (r *Row) groupsBehindWithoutZone() (names []string) {
	reduced := *r.Spec
	reduced.Groups = slices.Clone(r.Spec.Groups)
	reduced.ApplyDefaultZones()
	for i := range reduced.Groups {
		if g := &reduced.Groups[i]; len(g.Zones) > 1 && g.MaxPods() > 1 {
			g.Members = g.MaxPods() * (len(g.Zones) - 1) / len(g.Zones) * g.ConsumersPerPod()
			g.Autoscaler = nil
		}
	}

	for i, g := range sizing.FindKnownLoad(&reduced).Groups {
		if g.Limit.Used > 1 {
			names = append(names, reduced.Groups[i].Name)
		}
	}
	return names
}

// describeSteps returns the steps from today's cluster to that of a row, or "" if only the configuration of
// brokers, topics or consumers changes.
func (r *Row) describeSteps(today *scenario.Spec) string {
	if today == nil || r.Spec == nil || len(r.MoreRuns) > 0 {
		return ""
	}

	var retype []string
	if name := brokerTypeOf(r.Spec); name != brokerTypeOf(today) {
		retype = []string{"change the brokers to " + name + ", one at a time"}
	}

	steps := describeUpgrades(today, r.Spec)
	switch m := r.move; {
	case m == nil:
		steps = append(steps, retype...)
	case m.NeedsNewCluster:
		steps = append(steps, "the provider cannot remove brokers, so create a new cluster and mirror the topics to it")
	case m.IsOnNewHardware:
		steps = slices.Concat(steps, retype, describeMove(m))
	default:
		steps = slices.Concat(steps, describeMove(m), retype)
	}

	for i := range today.Topics {
		was := &today.Topics[i]
		hasFewer := func(is scenario.Topic) bool { return is.Name == was.Name && is.Partitions < was.Partitions }
		if slices.ContainsFunc(r.Spec.Topics, hasFewer) {
			steps = append(steps, "migrate "+was.Name+" to a new topic, because Kafka cannot remove partitions")
		}
	}
	changes := slices.Concat(describeProducerChanges(today, r.Spec), describeGroupChanges(today, r.Spec))
	if len(changes) > 0 {
		const maxListed = 4
		steps = append(steps, format.List(format.Abbreviate(changes, maxListed, maxListed-1)))
	}

	if len(steps) == 0 {
		return ""
	}
	return format.Sentence(strings.Join(steps, ". Then "))
}

// describeProducerChanges returns a clause for each producer that gets another client or other settings.
func describeProducerChanges(before, after *scenario.Spec) (clauses []string) {
	settingsOf := func(p *scenario.Producer) map[string]string {
		values := map[string]string{}
		for _, s := range slices.Concat(p.Settings, p.OtherSettings) {
			if s.DefaultSource == "" { // Defaults follow the cluster's version.
				values[s.Name] = s.Value
			}
		}
		return values
	}

	for i := range after.Producers {
		is := &after.Producers[i]
		was := lists.FindRef(before.Producers, func(p scenario.Producer) bool { return p.Name == is.Name })
		if was != nil && (was.Client != is.Client || !maps.Equal(settingsOf(was), settingsOf(is))) {
			clauses = append(clauses, "reconfigure producer "+is.Name)
		}
	}
	return clauses
}

// describeGroupChanges returns a clause for each group that gets another size or autoscaler.
func describeGroupChanges(before, after *scenario.Spec) (clauses []string) {
	for i := range after.Groups {
		k := before.GroupIndex(after.Groups[i].Name)
		if k < 0 {
			continue
		}

		switch was, is := &before.Groups[k], &after.Groups[i]; {
		case !reflect.DeepEqual(was.Autoscaler, is.Autoscaler):
			clauses = append(clauses, "change the autoscaling of "+is.Name)
		case is.Autoscaler == nil && was.InitialPodCount() != is.InitialPodCount():
			clauses = append(clauses, "scale "+is.Name+" from "+format.Int(was.InitialPodCount())+" to "+
				format.Count(is.InitialPodCount(), "pod"))
		}
	}
	return clauses
}

func brokerTypeOf(spec *scenario.Spec) string {
	return strings.TrimSuffix(spec.Clusters[0].Brokers[0].Hardware.Name, scenario.CustomizedHardwareSuffix)
}

// describeMove returns a clause for each step to another number of brokers or replicas.
func describeMove(m *planpage.Move) (steps []string) {
	move := "move " + format.ApproximateQuantity(m.Bytes, "bytes")
	switch {
	case m.Bytes == 0:
		move = "reassign the partitions, which moves no data"
	case m.Duration == scenario.Forever:
		move += ", for which the peak traffic leaves no bandwidth"
	case m.Duration > 0:
		move += ", which takes " + format.RoundedDuration(m.Duration) + " at a throttle of " +
			format.ByteRate(float64(m.ReplicationThrottle), 3) + " per broker"
	}

	if m.LargerDisk > 0 {
		steps = append(steps, "enlarge the disks to "+format.ExactBinaryBytes(m.LargerDisk))
	}
	switch {
	case m.AddedBrokers > 0:
		return append(steps, "add "+format.Count(m.AddedBrokers, "broker")+" and "+move)
	case m.AddedBrokers == 0:
		return append(steps, "add the replicas and "+move)
	}
	return append(steps, move, "remove the "+format.Count(-m.AddedBrokers, "empty broker"))
}

package tune

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/study/fixes"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// The indexes of a setting's values.
const (
	minimum = iota // pods
	maximum        // pods
	target         // in the unit of the metric
	window         // seconds of scale-down stabilization
	even           // 1 if KEDA scales only to divisors of the partition count
	parameterCount
)

// The autoscalers and metrics that the search can switch to.
const (
	keda, hpa, fixed     = "keda", "hpa", "fixed"
	onLag, onRate, onCPU = "lag", "records_per_second", "cpu"
)

// A kind is one way to size the group.
type kind struct {
	autoscaler, metric string
	isTodays           bool                      // if true, its settings keep the other keys of the file's autoscaler
	ladders            [parameterCount][]float64 // the values to try, in ascending order; empty if there is no choice
}

// A setting is one configuration of the group.
type setting struct {
	kind   *kind
	values [parameterCount]float64
}

// moved returns the setting with one value some steps further up its ladder, or at its end. The ladder must not be empty.
func (x setting) moved(parameter, steps int) setting {
	ladder := x.kind.ladders[parameter]
	at, isOnRung := slices.BinarySearch(ladder, x.values[parameter])
	if !isOnRung && steps > 0 {
		at--
	}
	x.values[parameter] = ladder[max(0, min(at+steps, len(ladder)-1))]
	return x
}

// name returns the name of the kind's row in a comparison.
func (k *kind) name() string {
	switch {
	case k.autoscaler == fixed:
		return "fixed-size"
	case k.metric == onRate:
		return "rate-based"
	case k.metric == onCPU:
		return "CPU-based"
	}
	return strings.ReplaceAll(k.metric, "_", "-") + "-based"
}

func (k *kind) definition() autoscale.Kind {
	definition, _ := autoscale.FindKind(k.autoscaler)
	return definition
}

// targetsRate reports whether the target is in records per second.
func (k *kind) targetsRate() bool { return k.definition().TargetUnit(k.metric) == "/s" }

func (k *kind) scalesOnLag() bool { return strings.Contains(k.metric, onLag) }

func (k *kind) hasKafkaTrigger() bool { return k.autoscaler == keda && k.metric == onLag }

// assumesCPUTime reports whether a kind needs the processing time to be CPU time, which today's file does not confirm.
func (k *kind) assumesCPUTime() bool { return k.metric == onCPU && !k.isTodays }

func (k *kind) usesHPA() bool { return k.definition().UsesHPA }

// A space holds what is needed to list and apply the settings of a group.
type space struct {
	spec  *scenario.Spec
	group *scenario.Group
	today setting
}

func newSpace(spec *scenario.Spec, g *scenario.Group) *space {
	pods := float64(g.InitialPodCount())
	s := &space{spec: spec, group: g}
	s.today = setting{&kind{autoscaler: fixed, isTodays: true}, [parameterCount]float64{minimum: pods, maximum: pods}}

	a := g.Autoscaler
	if a == nil {
		return s
	}
	s.today.kind.autoscaler = a.Kind
	s.today.kind.metric = a.Metric
	s.today.values = [parameterCount]float64{
		minimum: float64(a.Min), maximum: float64(a.Max), target: fixes.AutoscalerTarget(g),
		window: autoscale.DownscaleStabilizationWindow.Seconds(),
	}
	if a.Behavior != nil {
		s.today.values[window] = a.Behavior.Down.Window.Seconds()
	}
	if a.Flags[evenKey] {
		s.today.values[even] = 1
	}
	return s
}

// mostPods returns the largest size that is worth trying.
func (s *space) mostPods() int {
	const growthOfShareGroup = 4 // Its consumers are not limited by the partitions.
	g := s.group
	if g.IsShareGroup() {
		return min(growthOfShareGroup*g.MaxPods(), s.spec.Clusters[g.Cluster].Config.Share.MaxSize/g.ConsumersPerPod())
	}
	return s.podsForPartitions() + s.spec.SparePods(g)
}

// podsForPartitions returns the largest size at which each consumer gets a partition.
func (s *space) podsForPartitions() int {
	g := s.group
	if g.Config.Assignor == scenario.RangeAssignor { // It starts each topic at the first consumer.
		return g.PodCountForConsumers(slices.Max(lists.Map(g.Topics, s.spec.FinalPartitionCount)))
	}
	return g.PodCountForConsumers(lists.Sum(g.Topics, s.spec.FinalPartitionCount))
}

// threads returns how many records a pod processes at once.
func (s *space) threads() int { return max(1, s.group.Processing.Threads) * s.group.ConsumersPerPod() }

// autoscaledKinds returns today's autoscaler, and one for each other metric. needed is the smallest fixed size that meets
// the objectives, and delay the seconds of lag that they allow.
func (s *space) autoscaledKinds(needed int, delay float64) (kinds []*kind) {
	if today := s.today.kind; today.metric != "" && !(today.hasKafkaTrigger() && s.group.IsShareGroup()) {
		kinds = append(kinds, today)
	}
	for _, metric := range []string{onLag, onRate, onCPU} {
		k := s.kindFor(metric)
		isKnown := slices.ContainsFunc(kinds, func(other *kind) bool { return other.metric == k.metric })
		if !isKnown && s.group.Processing.TotalTimePerRecord() > 0 {
			kinds = append(kinds, k)
		}
	}

	for _, k := range kinds {
		most := s.mostPods()
		if !s.group.IsShareGroup() { // A pod without a partition is a last resort.
			most = max(needed, s.podsForPartitions())
		}
		if k.hasKafkaTrigger() { // It requests no pod without a partition.
			most = s.podsForPartitions()
			k.ladders[even] = []float64{0, 1}
		}
		k.ladders[minimum] = integers(min(1, int(s.today.values[minimum])), min(needed, most))
		k.ladders[maximum] = integers(min(needed, most), min(2*needed, most))
		k.ladders[target] = s.targets(k, delay)
		if k.usesHPA() {
			k.ladders[window] = []float64{60, 120, 300, 600, 900, 1800, 3600} // Kubernetes allows at most an hour.
		}
	}
	return kinds
}

// kindFor returns a kind that scales on a metric, on today's platform if that supports the metric.
func (s *space) kindFor(metric string) *kind {
	if metric == onLag && s.group.IsShareGroup() { // KEDA's Kafka trigger does not see a share group.
		metric = "total_lag"
	}

	switch today := s.today.kind.autoscaler; {
	case today == "target_tracking", today == hpa:
		return &kind{autoscaler: today, metric: metric}
	case metric == onCPU: // KEDA with only a CPU trigger is a plain HPA.
		return &kind{autoscaler: hpa, metric: metric}
	}
	return &kind{autoscaler: keda, metric: metric}
}

// targets returns the targets to try. They follow from the records per second that one pod can process.
func (s *space) targets(k *kind, delay float64) []float64 {
	const (
		leastLoad, mostLoad, loadStep = 0.2, 0.92, 1.04 // Above it, the HPA's tolerance of 10 % prevents scaling up.
		leastBacklog, backlogStep     = 0.5, 1.2        // seconds of a pod's work; uncommitted records alone exceed it
	)
	processing := &s.group.Processing
	if processing.TotalTimePerRecord() == 0 || (k.isTodays && s.today.values[target] == 0) {
		return nil
	}

	capacity := float64(s.threads()) / processing.TotalTimePerRecord().Seconds()
	switch {
	case k.metric == "lag_time":
		return geometric(leastBacklog, delay, backlogStep)
	case k.scalesOnLag():
		return geometric(max(1, leastBacklog*capacity), max(1, delay*capacity), backlogStep)
	case k.metric == onCPU && k.isTodays:
		capacity = s.group.MaxCPUMetric()
	case k.metric == onCPU:
		capacity = float64(processing.Time) / float64(processing.TotalTimePerRecord())
	case !k.targetsRate(): // Flink's target is a utilization.
		capacity = 1
	}
	return geometric(leastLoad*capacity, mostLoad*capacity, loadStep)
}

func integers(from, to int) (all []float64) {
	for n := from; n <= to; n++ {
		all = append(all, float64(n))
	}
	return all
}

// geometric returns values that grow by a factor. They have two digits, as a person would write them.
func geometric(from, to, factor float64) (all []float64) {
	for v := from; v > 0 && v <= to; v *= factor {
		all = append(all, format.RoundSignificant(v, 2))
	}
	return slices.Compact(all)
}

const evenKey = "ensure_even_distribution_of_partitions"

// A field is a key of an autoscaler, with its value as a scenario writes it.
type field struct{ key, value string }

// fields returns the keys that a setting gives its autoscaler, by parameter. A key that does not apply is "".
func (x setting) fields() (all [parameterCount]field) {
	all[minimum] = field{"min", format.Decimal(x.values[minimum])}
	all[maximum] = field{"max", format.Decimal(x.values[maximum])}

	if info := x.kind.definition(); info.TargetConfigKey != "" {
		number := format.DecimalToSixPlaces(x.values[target])
		all[target] = field{info.TargetConfigKey, number + info.TargetUnit(x.kind.metric)}
	}
	if x.kind.usesHPA() {
		all[window] = field{"scale_down_stabilization_window", format.Decimal(x.values[window]) + "s"}
	}
	if x.kind.hasKafkaTrigger() {
		all[even] = field{evenKey, fmt.Sprint(x.values[even] == 1)}
	}
	return all
}

// overrides returns the changes that give the group a setting.
func (s *space) overrides(x setting) (all []scenario.Override) {
	g := s.group
	set := func(key, value string) {
		all = append(all, scenario.Override{Path: "consumers." + g.Name + "." + key, Value: value})
	}

	switch {
	case x == s.today:
	case x.kind.autoscaler == fixed && g.Autoscaler == nil:
		set("members", fmt.Sprint(g.MembersKeyValueForPods(int(x.values[minimum]))))
	case x.kind.isTodays:
		for i, f := range x.fields() {
			switch {
			case x.values[i] == s.today.values[i] || f.key == "":
			case i == target:
				all = append(all, fixes.SetAutoscalerTarget(s.spec, g, x.values[i])...)
			default:
				set("autoscaler."+f.key, f.value)
			}
		}
	default:
		set("autoscaler", s.writeAutoscaler(x))
		if g.Autoscaler != nil && g.Startup > 0 && s.losesStartup() {
			set("startup", format.ExactDuration(g.Startup))
		}
	}
	return all
}

// losesStartup reports whether the startup time is a key of today's autoscaler, rather than of the group.
func (s *space) losesStartup() bool {
	replace := scenario.Override{
		Path:  "consumers." + s.group.Name + ".autoscaler",
		Value: "{kind: fixed, min: 1, max: 1}",
	}
	changed := fixes.ApplyIfDeployable(s.spec, []scenario.Override{replace})
	return changed == nil || changed.Groups[changed.GroupIndex(s.group.Name)].Startup == 0
}

// writeAutoscaler returns the YAML of an autoscaler that replaces today's. It keeps the timing of today's metrics.
func (s *space) writeAutoscaler(x setting) string {
	entries := []string{"kind: " + x.kind.autoscaler}
	if x.kind.metric != "" {
		entries = append(entries, "metric: "+x.kind.metric)
	}
	for _, f := range x.fields() {
		if f.key != "" {
			entries = append(entries, f.key+": "+f.value)
		}
	}

	if x.kind.metric == onCPU && x.kind.usesHPA() {
		entries = append(entries, fmt.Sprint("requests: ", s.threads()))
	}
	if a := s.group.Autoscaler; a != nil && x.kind.metric != "" {
		const defaultInterval = 15 * time.Second
		if a.Interval != defaultInterval {
			entries = append(entries, "interval: "+format.ExactDuration(a.Interval))
		}
		if a.MetricDelay > 0 {
			entries = append(entries, "metric_delay: "+format.ExactDuration(a.MetricDelay))
		}
	}
	return "{" + strings.Join(entries, ", ") + "}"
}

package parse

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// autoscaler resolves an autoscaler: defaults, and what goes with what.
func (s *resolver) autoscaler(f *fileAutoscaler) *autoscale.Config {
	a := &autoscale.Config{
		Kind: f.kind.is, Interval: f.interval.or(15 * time.Second),
		MetricDelay: f.metricDelay.is, Startup: f.startup.is,
		Parameters: make(map[string]float64), Flags: make(map[string]bool), Words: make(map[string]string),
	}
	if f.from.known && s.read == nil {
		s.unsupported(f.from.node, "an autoscaler from a file where files cannot be read; write what it says")
		a.Kind, a.Min, a.Max = "fixed", 1, maxClients
		return a
	}
	if !f.kind.known {
		a.Max = maxClients // whatever members are given, they are not to blame
		return a
	}
	if a.Kind == "schedule" {
		s.schedule(a, f)
	} else {
		s.autoscalerBounds(a, f)
	}
	s.autoscalerMetric(a, f)
	for i := range f.of.Keys {
		s.autoscalerKey(a, &f.of.Keys[i], &f.values[i])
	}
	a.Behavior, a.Also = s.behavior(a, f), s.also(f)
	s.autoscalerConflicts(a, f)
	return a
}

func (s *resolver) autoscalerKey(a *autoscale.Config, k *autoscale.Key, given *value[scaled]) {
	var otherwise scaled
	if k.Standard != "" {
		otherwise, _ = parseKey(k, k.Standard, a.Metric) // the tables' own defaults parse: a test sees to it
	}
	v := given.or(otherwise)
	switch {
	case k.Later && (!given.known || v == otherwise && a.DividesUnasked()):
	case k.Name == "target":
		a.Target = v.number
		if given.known && v.number <= 0 {
			s.problem(given.node.at, "target: it is 0; write what one member is to have, above 0")
		}
	case k.Unit == autoscale.Flag:
		a.Flags[k.Name] = v.word == "true"
	case k.Unit == autoscale.Word:
		a.Words[k.Name] = v.word
	default:
		a.Parameters[k.Name] = v.number
	}
}

// autoscalerConflicts finds parameters that do not go together.
func (s *resolver) autoscalerConflicts(a *autoscale.Config, f *fileAutoscaler) {
	// pkg/scalers/kafka_scaler.go, parseKafkaMetadata
	if a.Flags["limit_to_partitions_with_lag"] {
		for _, other := range []string{"allow_idle_consumers", "ensure_even_distribution_of_partitions"} {
			if a.Flags[other] {
				s.problem(f.at(other), "%s: KEDA refuses it together with limit_to_partitions_with_lag; keep one", other)
			}
		}
	}
	if idle, given := a.Parameters["idle_replica_count"]; given && int(idle) >= a.Min {
		s.problem(f.at("idle_replica_count"), "idle_replica_count: %v is not less than the min of %d, so that it would never count; write a larger min, or remove it", idle, a.Min)
	}
}

func (s *resolver) autoscalerBounds(a *autoscale.Config, f *fileAutoscaler) {
	least := 1
	if f.of.Sleeps {
		least = 0
	}
	a.Min, a.Max = f.min.or(least), f.max.or(f.of.Most)
	if a.Kind == "fixed" {
		a.Max = f.max.or(a.Min)
	}
	if !f.max.given() && a.Max == 0 {
		s.problem(f.node.at, "max is missing in an autoscaler of kind %s; add the most members that it may have, as in max: 12", a.Kind)
		return
	}
	if f.min.known && a.Max > 0 && a.Min > a.Max {
		s.problem(f.min.node.at, "min: %d is more than the max of %d", a.Min, a.Max)
	}
	if f.min.known && a.Min == 0 && !f.of.Sleeps {
		s.problem(f.min.node.at, "min: 0 members would never grow; only keda starts from none, so write at least 1")
	}
}

func (s *resolver) autoscalerMetric(a *autoscale.Config, f *fileAutoscaler) {
	metrics := f.of.Metrics
	a.Metric = f.metric.is
	switch {
	case f.metric.known && len(metrics) == 0:
		s.problem(f.metric.node.at, "metric: an autoscaler of kind %s follows none; remove it", a.Kind)
	case f.metric.known:
		if !slices.Contains(metrics, a.Metric) {
			s.problem(f.metric.node.at, "metric: an autoscaler of kind %s follows %s; write that", a.Kind, strings.Join(metrics, ", "))
		}
	case f.metric.given():
	case f.of.Usual != "":
		a.Metric = f.of.Usual
	case metrics != nil:
		s.problem(f.node.at, "metric is missing in an autoscaler of kind %s; add one of %s", a.Kind, strings.Join(metrics, ", "))
	}
}

// also resolves the further metrics.
func (s *resolver) also(f *fileAutoscaler) (all []autoscale.Followed) {
	for i := range f.also.is {
		x := &f.also.is[i].is
		if !x.metric.known || !x.target.known {
			continue
		}
		target, err := parseInMetric(x.target.is, x.metric.is)
		switch {
		case err != nil:
			s.problem(x.target.node.at, "target: %s %v", quantity.Quote(x.target.is), err)
		case target <= 0:
			s.problem(x.target.node.at, "target: it is 0; write one above 0")
		}
		all = append(all, autoscale.Followed{Metric: x.metric.is, Type: x.kind.is, Target: target})
	}
	return all
}

// behavior is the block of an autoscaler: as Kubernetes writes it, or in parameters of its own;
// nil where the file says nothing of it.
func (s *resolver) behavior(a *autoscale.Config, f *fileAutoscaler) *autoscale.Behavior {
	if !f.of.Pods {
		return nil
	}
	own := f.behaviorKey()
	switch {
	case !f.behavior.given() && own == nil:
		return nil
	case f.behavior.given() && own != nil:
		s.problem(own.at, "behavior says how members are added and removed, and so does this; keep one of them")
		return nil
	}
	b := autoscale.OrdinaryBehavior(a.Parameters["tolerance"])
	if own != nil {
		f.ownRules(&b.Up, a, "scale_up_")
		f.ownRules(&b.Down, a, "scale_down_")
	} else {
		f.behavior.is.up.is.fill(&b.Up)
		f.behavior.is.down.is.fill(&b.Down)
	}
	for _, p := range f.of.Keys { // the block has them now, however it was written
		if p.OfBehavior() {
			delete(a.Parameters, p.Name)
			delete(a.Words, p.Name)
		}
	}
	return &b
}

// behaviorKey is the first parameter that only a behavior block has; nil without one.
func (f *fileAutoscaler) behaviorKey() *node {
	for i, p := range f.of.Keys {
		if f.values[i].given() && p.OfBehavior() {
			return f.values[i].node
		}
	}
	return nil
}

// ownRules are those that parameters give. One of members and share that is given stands alone.
func (f *fileAutoscaler) ownRules(r *autoscale.ScalingRules, a *autoscale.Config, prefix string) {
	r.Window = time.Duration(a.Parameters[prefix+"stabilization_window"] * float64(time.Second))
	r.Select = map[string]autoscale.Selection{"max": autoscale.MostChange, "min": autoscale.LeastChange, "disabled": autoscale.NoChange}[a.Words[prefix+"select_policy"]]
	members, share := int(a.Parameters[prefix+"pods"]), a.Parameters[prefix+"percent"]
	switch countsGiven, shareGiven := f.gives(prefix+"pods"), f.gives(prefix+"percent"); {
	case countsGiven && !shareGiven && members > 0:
		share = 0
	case shareGiven && !countsGiven && share > 0:
		members = 0
	}
	period := time.Duration(a.Parameters[prefix+"period"] * float64(time.Second))
	r.Policies = nil
	if members > 0 {
		r.Policies = append(r.Policies, autoscale.ScalingPolicy{Members: members, Period: period})
	}
	if share > 0 {
		r.Policies = append(r.Policies, autoscale.ScalingPolicy{Share: share, Period: period})
	}
	if len(r.Policies) == 0 {
		r.Select = autoscale.NoChange
	}
}

func (f *fileAutoscaler) gives(name string) bool {
	i := slices.IndexFunc(f.of.Keys, func(p autoscale.Key) bool { return p.Name == name })
	return i >= 0 && f.values[i].known
}

// schedule resolves the steps of a day, and finds the fewest and the most members in it.
func (s *resolver) schedule(a *autoscale.Config, f *fileAutoscaler) {
	for _, own := range []*value[int]{&f.min, &f.max} {
		if own.given() {
			s.problem(own.node.at, "the steps of a schedule say how many members there are, and nothing else does; remove it")
		}
	}
	if len(f.steps.is) == 0 {
		s.problem(f.node.at, "steps is missing in an autoscaler of kind schedule; add some, as in steps: [{at: 6 h, members: 200}, {at: 22 h, members: 50}]")
		return
	}
	for i := range f.steps.is {
		step := &f.steps.is[i].is
		if !step.at.known || !step.members.known {
			continue
		}
		if step.at.is >= scenario.Day {
			s.problem(step.at.node.at, "at: %s is not a time of the day; write one below 24 h, as each day is like the other", quantity.FormatDuration(step.at.is))
		}
		if n := len(a.Steps); n > 0 && step.at.is <= a.Steps[n-1].At {
			s.problem(step.at.node.at, "at: %s is not after the %s of the step before it; put them in order", quantity.FormatDuration(step.at.is), quantity.FormatDuration(a.Steps[n-1].At))
		}
		a.Steps = append(a.Steps, autoscale.MembersAt{At: step.at.is, Members: step.members.is})
		if a.Min == 0 || step.members.is < a.Min {
			a.Min = step.members.is
		}
		a.Max = max(a.Max, step.members.is)
	}
}

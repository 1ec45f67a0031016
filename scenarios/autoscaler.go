package scenarios

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
)

// fileAutoscaler is an autoscaler as written. Which parameters it takes depends
// on its kind.
type fileAutoscaler struct {
	kind                           value[string]
	min, max                       value[int]
	interval, metricDelay, startup value[time.Duration]
	metric                         value[string]
	of                             autoscale.Kind
	values                         []value[scaled] // by key of the kind
	from                           value[string]   // a file that says the rest
	notes                          []note          // what that says and the model does not know
	topic                          string          // whose lag it counts; "": all that the group reads
	behavior                       value[fileBehavior]
	steps                          value[[]value[fileMembersAt]]
	also                           value[[]value[fileFollowed]]
	node                           *node
}

func autoscalerNames() []string {
	var names []string
	for _, k := range autoscale.Kinds() {
		names = append(names, k.Name)
	}
	return names
}

// commonAutoscaler are the fields that every kind has.
func commonAutoscaler(f *fileAutoscaler) []field {
	kinds := make([]word[string], 0, 8)
	for _, name := range autoscalerNames() {
		kinds = append(kinds, word[string]{name, name})
	}
	return []field{
		{
			"from", "a file that says how to scale: a ScaledObject of KEDA, a HorizontalPodAutoscaler, a target tracking policy of AWS; keys beside it come before those of the file", false,
			textForm(&f.from),
		},
		{"kind", "one of " + strings.Join(autoscalerNames(), ", "), !f.from.given(), wordForm(&f.kind, kinds...)},
		{"min", "the fewest members, or pods if the group has a concurrency; 1, for keda 0", false, wholeForm(&f.min, 0, maxClients)},
		{"max", "the most members, or pods; for keda 100", false, wholeForm(&f.max, 1, maxClients)},
		{"interval", "how often it decides; 15 s", false, durationForm(&f.interval, time.Millisecond)},
		{"metric", "what it follows: lag, of a member (for keda and hpa of the group), total_lag of the group, max_lag of its worst partition, average_lag of one, lag_time, or what a member does: records_per_second, cpu; keda: lag", false, metricForm(&f.metric)},
		{"metric_delay", "how old the metric is when it is seen; 0 s", false, durationForm(&f.metricDelay, 0)},
		{"startup", "until a new member joins; 0 s", false, durationForm(&f.startup, 0)},
	}
}

// autoscalerForm reads the kind first, as it says which other keys there are.
func autoscalerForm(dst *value[fileAutoscaler]) form {
	return form{
		schema: autoscalerSchema,
		read: func(r *reader, what string, n *node) {
			f := &dst.is
			if from := n.get("from"); from != nil {
				n = r.withFile(f, n, from)
			}
			if n.kind == mapNode {
				kind := n.get("kind")
				if kind != nil {
					f.of, _ = autoscale.Find(kind.text)
				}
				f.values = make([]value[scaled], len(f.of.Keys))
				n = r.ownNames(n, f.of.Keys)
			}
			f.node = n
			mapForm(dst, autoscalerShape).read(r, what, n)
		},
	}
}

func autoscalerShape(f *fileAutoscaler) shape {
	s := shape{"an autoscaler", commonAutoscaler(f)}
	if f.node != nil {
		if kind := f.node.get("kind"); kind != nil && kind.kind == scalarNode {
			s.name += " of kind " + kind.text
			s.fields = append(s.fields, specialFields(f, f.of.Pods, kind.text == "schedule")...)
		}
	}
	for i, p := range f.of.Keys {
		s.fields = append(s.fields, field{p.Name, p.Doc, p.Required(), parameterForm(&f.values[i], &p, f.node)})
	}
	return s
}

// specialFields are the keys of some kinds that have more than one value.
func specialFields(f *fileAutoscaler, pods, steps bool) (fields []field) {
	if pods {
		fields = append(fields, field{
			"behavior", "how fast members are added and removed, as a HorizontalPodAutoscaler has it; without one the rules are others than those of an empty one", false,
			mapForm(&f.behavior, behaviorShape),
		}, field{
			"also", "further metrics, as in [{metric: cpu, target: 70 %}]: the one counts that asks for most members", false,
			listForm(&f.also, maxEntries, func(m *value[fileFollowed]) form { return mapForm(m, followedShape) }),
		})
	}
	if steps {
		fields = append(fields, field{
			"steps", "members by the time of the day, as in [{at: 6 h, members: 200}, {at: 22 h, members: 50}]", false,
			listForm(&f.steps, maxEntries, func(m *value[fileMembersAt]) form { return mapForm(m, membersAtShape) }),
		})
	}
	return fields
}

// parameterForm reads a parameter; one with the metric's unit finds the metric
// in the autoscaler's own node.
func parameterForm(dst *value[scaled], k *autoscale.Key, of *node) form {
	return scalar(dst, func(text string) (scaled, error) {
		metric := ""
		if m := of.get("metric"); m != nil {
			metric = m.text
		}
		return parseKey(k, text, metric)
	}, func() *schema { return &schema{Types: []string{"string", "number", "boolean"}} })
}

func autoscalerSchema() *schema {
	var f fileAutoscaler
	s := shape{"an autoscaler", append(commonAutoscaler(&f), specialFields(&f, true, true)...)}.schema()
	for _, kind := range autoscale.Kinds() {
		for _, p := range kind.Keys {
			doc := kind.Name + ": " + p.Doc
			if other := s.Properties[p.Name]; other != nil {
				doc = besideOthers(kind.Name, p.Doc, other.Description)
			}
			for _, name := range []string{p.Name, camel(p.Name)} {
				s.Properties[name] = &schema{Types: []string{"string", "number", "boolean"}, Description: doc}
			}
		}
	}
	s.Properties["minReplicaCount"], s.Properties["minReplicas"] = s.Properties["min"], s.Properties["min"]
	s.Properties["maxReplicaCount"], s.Properties["maxReplicas"] = s.Properties["max"], s.Properties["max"]
	return s
}

// besideOthers adds what a kind means by a parameter to what others do, as in "threshold, clutch: after any
// change; 300 s. pid: after any change; 0 s".
func besideOthers(kind, doc, others string) string {
	if before, same := strings.CutSuffix(others, ": "+doc); same {
		return before + ", " + kind + ": " + doc
	}
	return others + ". " + kind + ": " + doc
}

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

// at is where a parameter stands, or the autoscaler.
func (f *fileAutoscaler) at(name string) place {
	if n := f.node.get(name); n != nil {
		return n.at
	}
	return f.node.at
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

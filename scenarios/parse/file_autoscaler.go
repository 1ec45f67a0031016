package parse

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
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

// at is where a parameter stands, or the autoscaler.
func (f *fileAutoscaler) at(name string) place {
	if n := f.node.get(name); n != nil {
		return n.at
	}
	return f.node.at
}

// fileFollowed is a further metric of a HorizontalPodAutoscaler.
type fileFollowed struct {
	metric, target, kind value[string]
}

func followedShape(f *fileFollowed) shape {
	return shape{"a further metric", []field{
		{"metric", "what it follows too", true, metricForm(&f.metric)},
		{"target", "with the metric's unit", true, textForm(&f.target)},
		{"metric_type", "as that of the first metric", false, wordForm(&f.kind, word[string]{"average_value", "average_value"}, word[string]{"value", "value"})},
	}}
}

func metricForm(dst *value[string]) form {
	var words []word[string]
	for _, name := range autoscale.SignalNames() {
		words = append(words, word[string]{name, name})
	}
	return wordForm(dst, words...)
}

// scaled is the value of a parameter: a number in base units, or a word.
type scaled struct {
	number float64
	word   string
}

// parseKey reads the value of an autoscaler's key.
func parseKey(k *autoscale.Key, text, metric string) (scaled, error) {
	var v float64
	var err error
	switch k.Unit {
	case autoscale.Plain:
		v, err = quantity.DecodeNumber(text)
	case autoscale.Quantity:
		v, err = parseQuantity(text)
	case autoscale.Tolerance:
		v, err = parseTolerance(text)
	case autoscale.Whole, autoscale.Positive:
		v, err = quantity.DecodeNumber(text)
		if err == nil && (v != float64(int32(v))) {
			err = errors.New("is not a whole number; write one such as 3")
		}
	case autoscale.Share:
		v, err = quantity.DecodeRatio(text)
	case autoscale.Time, autoscale.Span:
		var d time.Duration
		d, err = quantity.DecodeDuration(text)
		v = d.Seconds()
		if err == nil && k.Unit == autoscale.Span && d < time.Millisecond {
			err = errors.New("is too short; the least is 1 ms")
		}
	case autoscale.InMetric, autoscale.AboveZero:
		v, err = parseInMetric(text, metric)
	case autoscale.Flag:
		if text == "true" || text == "false" {
			return scaled{word: text}, nil
		}
		err = errors.New("is not a flag; write true or false")
	case autoscale.Word:
		if slices.Contains(k.Words, text) {
			return scaled{word: text}, nil
		}
		err = fmt.Errorf("is not known; write one of %s", strings.Join(k.Words, ", "))
	}
	if err == nil && (v < 0 || v > 1e15) {
		err = errors.New("is out of range; write a number from 0 to 10^15")
	}
	if err == nil && v == 0 && (k.Unit == autoscale.AboveZero || k.Unit == autoscale.Positive || k.Unit == autoscale.Quantity) {
		err = errors.New("is nothing; write a number above 0")
	}
	return scaled{number: v}, err
}

// parseInMetric reads a value of one of the autoscalers' metrics: records, a
// time in s, records per second, or a share.
func parseInMetric(text, metric string) (float64, error) {
	switch metric {
	case "lag_time":
		d, err := quantity.DecodeDuration(text)
		return d.Seconds(), err
	case "records_per_second":
		return quantity.DecodeRate(text)
	case "cpu":
		return quantity.DecodeRatio(text)
	default:
		return parseQuantity(strings.TrimSuffix(text, " records"))
	}
}

type fileMembersAt struct {
	at      value[time.Duration]
	members value[int]
}

func membersAtShape(f *fileMembersAt) shape {
	return shape{"a step of a schedule", []field{
		{"at", "the time of the day, as in 6 h", true, durationForm(&f.at, 0)},
		{"members", "how many members there are from then on", true, wholeForm(&f.members, 1, maxClients)},
	}}
}

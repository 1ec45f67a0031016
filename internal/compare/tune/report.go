package tune

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare/comparepage"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/study/fixes"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// A Result compares today's setting with the best of each kind.
type Result struct {
	*options.Table

	Tune Outcome `json:"tune"`
}

// An Outcome holds what a search adds to its table.
type Outcome struct {
	Group string `json:"group"`
	// Best is the row that has passed all checks. The table recommends it, unless it has another drawback.
	Best    *int            `json:"best"`
	Object  string          `json:"object,omitempty"` // such as ScaledObject
	Changes []Change        `json:"changes"`          // of that object
	Tried   []options.Trial `json:"tried"`

	action         string // what to do besides changing the fields, or ""
	hasSmallSaving bool   // whether today's setting is the best, although a passing one costs slightly less
	hasSparePod    bool   // whether the best maximum is one pod more than the partitions keep busy
}

// A Change is a field of a manifest with its values. From is "" if the object is new.
type Change struct {
	Field string `json:"field"`
	From  string `json:"from,omitempty"`
	To    string `json:"to"`

	unit string // "" if the field's name makes it clear
}

// report judges the best setting of each kind, and builds their table. best is nil if none was confirmed.
func (s *search) report(ctx context.Context, best *trial) (*Result, error) {
	rows := s.chooseRows(progress.Silence(ctx), best)
	tried := lists.Map(s.trials, func(t *trial) options.Trial {
		return options.Trial{Overrides: s.flags(t), ConsumerHours: t.ownHours, PeakLag: t.peakLag, Passes: s.passes(t)}
	})
	in := options.Input{Today: s.spec, Search: &options.Search{
		Group: s.group.Name, Tried: tried, OtherTopics: unaffectedTopics(s.spec, s.group),
	}}
	outcome := Outcome{Group: s.group.Name, Changes: []Change{}, Tried: tried}

	// Without windows, the other rows keep the margins of the flow model.
	skip := study.Steps{study.Windows: hasExpensiveWindows(cmp.Or(best, rows[0]).judged)}

	maxRuns := freshRuns
	if s.checks.Model.Plane != s.options.Model.Plane { // The batch model is slow.
		maxRuns = 1
	}

	for i, t := range rows {
		if t.judged == nil && t.spec.Replications > maxRuns { // The row only illustrates its kind.
			t.spec = t.spec.WithRuns(maxRuns)
		}
		if s.judgeWhole(progress.Merge(ctx, 1/float64(len(rows))), t, skip); s.err != nil {
			return nil, s.err
		}
		o := options.Option{
			Spec: t.spec, Set: t.judged, Name: "today", Overrides: s.flags(t), IsPreferred: t == best,
			Objection: s.objectionTo(t, best),
		}
		if i > 0 {
			o.Name = t.kind.name()
			in.Notes = append(in.Notes, o.Name+": "+describeChanges(s.changes(t))+".")
		}
		in.Options = append(in.Options, o)
	}

	if best != nil {
		in.Search.Unrelated = s.unrelatedObjectives()
		outcome.hasSmallSaving = best == rows[0] && s.hasSlightlyCheaper(best)
		outcome.Best = new(slices.Index(rows, best))
		outcome.Changes = s.changes(best)
		outcome.Object, outcome.action = s.describeObject(best.setting)
		outcome.hasSparePod = !s.group.IsShareGroup() && s.mostPods() > s.podsForPartitions() &&
			int(best.values[maximum]) == s.mostPods()
	}
	return &Result{newTable(in), outcome}, nil
}

// newTable returns a table that recommends only today's setting or the confirmed one.
func newTable(in options.Input) *options.Table {
	t := options.NewTable(in)
	if t.Recommended == nil || *t.Recommended == 0 || t.Rows[*t.Recommended].IsPreferred {
		return t
	}
	in.Options[*t.Recommended].Objection = isUnchecked
	return newTable(in)
}

// unrelatedObjectives returns the objectives that verdictsOnGroup leaves out.
func (s *search) unrelatedObjectives() []string {
	expressionOf := func(o result.ObjectiveResult) string { return o.Expression }
	related := lists.Map(s.verdictsOnGroup(s.todaysSet), expressionOf)
	return lists.Filter(lists.Map(s.todaysSet.Objectives, expressionOf), func(expression string) bool {
		return !slices.Contains(related, expression)
	})
}

// hasSlightlyCheaper reports whether a passing trial costs less than another, but too little less to be preferred.
func (s *search) hasSlightlyCheaper(than *trial) bool {
	return slices.ContainsFunc(s.trials, func(t *trial) bool {
		return t.hours < than.hours && than.hours <= t.hours*nearlyEqual && s.passes(t)
	})
}

// chooseRows returns today's trial, and for each kind the best that passes or else the closest.
func (s *search) chooseRows(ctx context.Context, best *trial) []*trial {
	rows := []*trial{s.bySetting[s.today]}
	for _, k := range s.kinds {
		if best != nil && best.kind == k {
			rows = lists.AppendNew(rows, best)
		} else if t := cmp.Or(s.screen(ctx, s.trialsOf(k), screeningRuns/2), s.closest(s.trialsOf(k))); t != nil {
			rows = lists.AppendNew(rows, t)
		}
	}
	return rows
}

func (s *search) flags(t *trial) []string {
	return append([]string{}, lists.Map(s.overridesOf(t), scenario.Override.String)...)
}

// objectionTo returns why a row cannot be recommended, unless its verdicts show that.
func (s *search) objectionTo(t, best *trial) string {
	verdicts := s.verdictsOnGroup(t.judged)
	isFailed := func(o result.ObjectiveResult) bool { return o.Verdict == result.Fail }
	lacksRuns := func(o result.ObjectiveResult) bool { return o.Needs > 0 }
	switch {
	case t == best, slices.ContainsFunc(verdicts, isFailed):
		return ""
	case t.objection != "":
		return t.objection
	case slices.ContainsFunc(t.heavy, func(usage float64) bool { return usage > 1 }):
		return failsWithMoreTraffic
	case best == nil, !s.passes(t):
		return isUnconfirmed
	case slices.ContainsFunc(verdicts, isUnmet) && t.judged.BatchCheck == nil && best.judged.BatchCheck != nil,
		slices.ContainsFunc(verdicts, lacksRuns) && t.judged.Replications < best.judged.Replications:
		return isUnchecked
	}
	return ""
}

// changes returns the fields in which a setting differs from today's, or all that it has if it is of another kind.
func (s *search) changes(t *trial) []Change {
	x := t.setting
	all := []Change{}
	for i, f := range x.fields() {
		c := Change{}
		c.Field, c.To = x.manifestField(i)
		if i == target && x.kind.targetsRate() {
			c.unit = "records/s per pod"
		}
		if x.kind.isTodays {
			_, c.From = s.today.manifestField(i)
		}
		if f.key != "" && c.From != c.To && (x.kind.autoscaler != fixed || i == minimum) {
			all = append(all, c)
		}
	}

	if t.tolerance != "" {
		all = append(all, Change{Field: "scaleUp.tolerance", To: t.tolerance},
			Change{Field: "scaleDown.tolerance", To: t.tolerance})
	}
	return all
}

// manifestField returns the name and the value of a parameter in Kubernetes, or else in a scenario.
func (x setting) manifestField(parameter int) (name, value string) {
	f := x.fields()[parameter]
	number := format.DecimalToSixPlaces(x.values[parameter])
	switch k := x.kind; {
	case k.autoscaler == fixed:
		return "replicas", number
	case !k.usesHPA():
		return f.key, f.value
	case parameter == even:
		return "ensureEvenDistributionOfPartitions", f.value
	case parameter != target:
		return fixes.ManifestKeyName(k.autoscaler, f.key), number
	case k.hasKafkaTrigger():
		return "lagThreshold", number
	case k.autoscaler == keda:
		return "threshold", number
	case k.metric == onCPU:
		return "averageUtilization", format.DecimalToSixPlaces(100 * x.values[target])
	}
	return "target", number // Its field depends on the metric's type.
}

// describeObject returns the object that has the fields of a setting, and how it replaces today's autoscaler.
func (s *search) describeObject(x setting) (object, action string) {
	k := x.kind
	object = cmp.Or(
		map[string]string{keda: "ScaledObject", hpa: "HPA", fixed: "Deployment"}[k.autoscaler],
		"Autoscaler",
	)
	if k.autoscaler == fixed && s.group.Pods.Kind == scenario.StatefulSet {
		object = "StatefulSet"
	}

	switch {
	case k.isTodays:
		return object, ""
	case k.autoscaler == fixed:
		return object, "remove the autoscaler"
	case k.hasKafkaTrigger():
		return object, "a new one with a Kafka trigger"
	case k.metric == onCPU:
		return object, "a new one on CPU, with a request of " + format.Count(s.threads(), "core") +
			" per pod. That works only if the processing time is CPU time"
	case k.metric == onRate:
		return object, "a new one on the records per second that each pod processes"
	}
	return object, "a new one on the group's lag, from an exporter"
}

func (c Change) String() string {
	to := c.To
	if c.unit != "" {
		to += " (" + c.unit + ")"
	}
	if c.From == "" {
		return c.Field + ": " + to
	}
	return c.Field + ": " + c.From + " → " + to
}

func describeChanges(changes []Change) string {
	return strings.Join(lists.Map(changes, Change.String), ", ")
}

// Report returns the page of the table, with the fields to change and the checks that they have passed.
func (r *Result) Report() *render.Document {
	d := comparepage.Report(r.Table)
	d.Title = r.Scenario + ": tuning " + r.Tune.Group
	tried := format.Count(len(r.Tune.Tried), "setting")
	if r.Tune.Best == nil {
		d.Verdict.Headline = "No setting reliably meets the objectives with room for 10 % more traffic."
		d.AddLeadLine("Tried", tried+". The table has the closest of each kind. For the cause and for other fixes, "+
			"such as more partitions, use kafkasim run with --traffic 1.1.")
		return d
	}

	best := &r.Rows[*r.Tune.Best]
	if r.Recommended != nil && *r.Recommended != *r.Tune.Best { // Today's setting is better in another respect.
		d.AddLeadLine("Tried", tried+". Only "+best.Name+" was confirmed with 10 % more traffic and other seeds.")
		return d
	}

	var lines render.SummaryList
	add := func(label, text string) { lines = append(lines, render.SummaryLine{Label: label, Text: text}) }
	if r.Recommended == nil {
		add("Best", best.Name+", which meets the objectives as far as they depend on "+r.Tune.Group+".")
		lines = append(lines, best.FlagLines()...)
	}
	if r.Tune.action != "" {
		add(r.Tune.Object, r.Tune.action)
	}
	for _, c := range r.Tune.Changes {
		add(r.Tune.Object, c.String())
	}
	if r.Tune.hasSparePod {
		add("Spare pod", "The last pod gets no partition. Keep it: it takes over while another one restarts.")
	}
	tried += ". The best also passes with 10 % more traffic, and with " + format.Count(freshSeeds, "other seed") + "."
	if r.Tune.hasSmallSaving {
		tried += " Another is cheaper, but by less than " + format.WholePercent(nearlyEqual-1) + "."
	}
	add("Tried", tried)

	summary := r.Summary()
	afterFlags := 0
	for i, l := range summary {
		if l.Label == render.SuggestedFlagLabel {
			afterFlags = i + 1
		}
	}
	d.Lead[0] = slices.Insert(summary, afterFlags, lines...)
	return d
}

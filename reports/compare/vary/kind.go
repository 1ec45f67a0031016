package vary

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Kind says what a scenario is to have instead of its autoscaler if only the kind is varied: what
// both kinds know stays, the rest is the new kind's default. changes are PATH=VALUE; note says in
// words what became of it. Without changes the value is to be taken as it is: the key is no kind,
// or the scenario has that kind already.
func Kind(spec *scenario.Spec, key, kind string) (changes []string, note string) {
	group, is := strings.CutSuffix(key, ".autoscaler.kind")
	name, in := strings.CutPrefix(group, "consumers.")
	i := slices.IndexFunc(spec.Groups, func(g scenario.Group) bool {
		same, _ := path.Match(name, g.Name) // a group with a count is called by its pattern
		return same
	})
	if number, err := strconv.Atoi(name); err == nil && i < 0 && number < len(spec.Groups) {
		i = number
	}
	if !is || !in || i < 0 {
		return nil, ""
	}
	g := &spec.Groups[i]
	was := g.Autoscaler
	if was == nil {
		was = &autoscale.Config{Kind: "fixed", Min: 1, Max: max(1, partitions(spec, g)/g.PerPod()), Interval: usualInterval}
	} else if was.Kind == kind {
		return nil, ""
	}
	o := other{was: was, speed: speed(g)}
	o.kind, _ = autoscale.Find(kind)
	if g.Startup > 0 { // the group's own, wherever the scenario has it
		changes = []string{group + ".startup=" + written(g.Startup.Seconds(), "lag_time")}
	}
	if kind == "fixed" {
		most := was.Max
		if g.Autoscaler == nil {
			most = g.Pods()
		}
		o.add("min", strconv.Itoa(most))
		o.why = "as many members as there may be at the peak"
		changes = append(changes, fmt.Sprintf("%s.members=%d", group, g.MembersValue(most)))
	} else if kind != "schedule" { // which nothing but its steps describes
		o.common()
		o.follow()
	}
	value := "{" + strings.Join(append([]string{"kind: " + kind}, o.keys...), ", ") + "}"
	note = kind + " runs as " + value
	if o.why != "" {
		note += ": " + o.why
	}
	return append(changes, group+".autoscaler="+value), note + "."
}

// usualInterval is how often an autoscaler decides that does not say it.
const usualInterval = 15 * time.Second

// partitions is how many members can have work.
func partitions(spec *scenario.Spec, g *scenario.Group) int {
	n := 0
	for _, t := range g.Topics {
		n += spec.Topics[t].Partitions
	}
	return n
}

// speed is how many records a second a pod can process; 0: any number.
func speed(g *scenario.Group) float64 {
	if g.Processing.Takes() <= 0 {
		return 0
	}
	return float64(g.Processing.Threads*g.PerPod()) / g.Processing.Takes().Seconds()
}

// other is an autoscaler of another kind in the making.
type other struct {
	kind  autoscale.Kind
	was   *autoscale.Config
	speed float64
	keys  []string // and values, as a file has them
	why   string
}

func (o *other) add(key, value string) { o.keys = append(o.keys, key+": "+value) }

// common adds what all kinds know, where it is not the default.
func (o *other) common() {
	least := o.was.Min
	if !o.kind.Sleeps { // it never starts from none
		least = max(least, 1)
	}
	o.add("min", strconv.Itoa(least))
	o.add("max", strconv.Itoa(o.was.Max))
	for _, t := range []struct {
		key          string
		is, standard time.Duration
	}{{"interval", o.was.Interval, usualInterval}, {"metric_delay", o.was.MetricDelay, 0}} {
		if t.is != t.standard {
			o.add(t.key, written(t.is.Seconds(), "lag_time"))
		}
	}
}

// follow adds what a member is to have. What the scenario says of it holds for the new kind, if
// that can follow the same metric.
func (o *other) follow() {
	metric, target := followed(o.was)
	key := slices.IndexFunc(o.kind.Keys, func(k autoscale.Key) bool { return k.Name == o.kind.Target })
	switch {
	case key < 0: // it finds out by itself
	case o.kind.Usual != "" && metric == o.kind.Usual:
		o.add(o.kind.Target, written(target, metric))
	case o.kind.Usual != "":
		o.why = fmt.Sprintf("its own %s is %s", o.kind.Target, o.kind.Keys[key].Standard)
	default:
		if target == 0 {
			metric, target = "records_per_second", usualLoad*o.speed
			if target == 0 {
				return // the language says what is missing
			}
			o.why = fmt.Sprintf("its target is %v %% of what a member can process", 100*usualLoad)
		}
		o.add("metric", metric)
		o.add(o.kind.Target, written(target, metric))
		if o.kind.Name == "threshold" { // half of it, so that the last one of two is not beyond it when the other one goes
			o.add("scale_down_below", written(target/2, metric))
		}
	}
}

// usualLoad is which share of its time a member is to work: what Flink's autoscaler aims at
// (job.autoscaler.utilization.target).
const usualLoad = 0.7

// followed is the metric of an autoscaler, and what a member is to have of it; 0: it does not say.
func followed(a *autoscale.Config) (metric string, target float64) {
	key, target := a.Wanted()
	if key == "target" && a.Metric == "cpu" { // of what its pod requests
		target /= a.BusyShows()
	}
	return a.Metric, target
}

// written is a value of a metric as a file has it.
func written(value float64, metric string) string {
	number := func(v float64) string { return strconv.FormatFloat(v, 'g', 6, 64) }
	switch metric {
	case "lag_time":
		return number(value) + " s"
	case "records_per_second":
		return number(value) + "/s"
	case "cpu":
		return number(100*value) + " %"
	}
	return number(value)
}

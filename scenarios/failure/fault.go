package failure

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Time is a start time or duration in scenario syntax, such as "10 min". It keeps its unit,
// because users read the faults in generated files and commands.
type Time string

// WholeSeconds returns d rounded to seconds.
func WholeSeconds(d time.Duration) Time {
	return Time(fmt.Sprintf("%d s", d.Round(time.Second)/time.Second))
}

// Seconds returns d in seconds.
func Seconds(d time.Duration) Time { return Time(fmt.Sprintf("%g s", d.Seconds())) }

// Minutes returns d in minutes.
func Minutes(d time.Duration) Time { return Time(fmt.Sprintf("%g min", d.Minutes())) }

// Hours returns d in hours.
func Hours(d time.Duration) Time { return Time(fmt.Sprintf("%g h", d.Hours())) }

// A Period is the start and length of a fault. Without a Duration, the default of its kind applies.
type Period struct{ At, Duration Time }

// A Fault is one entry of a scenario's faults list.
type Fault struct {
	Cluster string // name of the affected cluster; "" for the default

	period    Period
	kind      scenario.FaultKind
	selection string // the target or between key, with its value
	pause     Time
}

// New returns a fault of any kind that has a target, such as "broker 2".
func New(kind scenario.FaultKind, target string, p Period) Fault {
	return Fault{period: p, kind: kind, selection: "target: " + writer.Text(target)}
}

// Of returns the entry for a scheduled fault of a scenario that has a duration, a target or two sides, and no other keys.
func Of(spec *scenario.Spec, f *scenario.Fault) Fault {
	entry := New(f.Kind, spec.DescribeTarget(&f.Target), Period{Seconds(f.At), Seconds(f.Duration)})
	entry.Cluster = spec.Clusters[f.Target.Cluster].Name
	if len(f.Between[0]) > 0 {
		entry.selection = "between: " + writer.FlowList(f.Between[:], func(side []scenario.Target) string {
			return writer.FlowList(side, func(t scenario.Target) string { return writer.Text(spec.DescribeTarget(&t)) })
		})
	}
	return entry
}

// String returns the fault as a YAML map on one line.
func (f Fault) String() string {
	text := fmt.Sprintf("{at: %s, kind: %s, %s", f.period.At, f.kind, f.selection)
	if f.period.Duration != "" {
		text += ", duration: " + string(f.period.Duration)
	}
	if f.pause != "" {
		text += ", pause: " + string(f.pause)
	}
	if f.Cluster != "" {
		text += ", cluster: " + writer.Text(f.Cluster)
	}
	return text + "}"
}

// List returns the value of a scenario's faults key, on one line.
func List(faults ...Fault) string { return writer.FlowList(faults, Fault.String) }

package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// introduceSample separates the figures of the run from those of a sampled incident that began at the
// given time of the run. The title gets the run's figure, and the sample's moves to the timeline.
func (rd *runDiagnoser) introduceSample(e *Explanation, start time.Duration) {
	var triggers []string
	if e.startsWithFullDisk() {
		triggers = append(triggers, "a disk was full")
	}
	for _, f := range rd.brokerFaults() {
		if f.Process == nil && f.At == start {
			triggers = append(triggers, describeFault(rd.spec, f))
		}
	}
	when := formatTimeInRun(rd.spec, start)
	if len(triggers) > 0 {
		when += " (" + format.List(triggers) + ")"
	}
	e.timelineIntro = fmt.Sprintf("The timeline is a sample of the incident at %s, simulated on a small copy of the cluster. "+
		"The copy has its own brokers, partitions and clock, so its names and times differ from those in your scenario. "+
		"Faults marked as stand-ins reproduce the effect of your faults, and may be shorter or of another kind. %s", when, e.Title)
	e.IsSampledIncident, e.Title = true, rd.titleForMetric(e.Metric)
}

// startsWithFullDisk reports whether the first fault in the explanation's event log stands in for a
// full disk.
func (e *Explanation) startsWithFullDisk() bool {
	return e.eventLog != nil && slices.ContainsFunc(e.eventLog.DiskFullEvents, func(full eventlog.DiskFullEvent) bool { return full.At == e.eventLog.Faults[0].At })
}

// runNoun returns the word for what the event log covers: "run" or "sample".
func (ex *explainer) runNoun() string {
	if ex.IsSample {
		return "sample"
	}
	return "run"
}

// removeFaultOverrides removes the --set flags of fixes that change a fault. In a sample they refer to
// a stand-in, and would change the wrong fault of the user's scenario.
func (ex *explainer) removeFaultOverrides() {
	for i := range ex.explanation.Fixes {
		fix := &ex.explanation.Fixes[i]
		if slices.ContainsFunc(fix.Overrides, func(o scenario.Override) bool { return strings.HasPrefix(o.Path, "faults.") }) {
			fix.Overrides = nil
		}
	}
}

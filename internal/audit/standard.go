package audit

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/standard"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// An Outcome is what one failure does to the whole setup, as a mean per run for records and as a
// maximum for times.
type Outcome struct {
	Failure      string   `json:"failure"`
	LostRecords  float64  `json:"lost_records"` // records that were lost although no send failed
	FailedSends  float64  `json:"failed_sends"` // records that a producer reported as failed
	StallSeconds float64  `json:"stall_seconds"`
	LagSeconds   float64  `json:"lag_seconds"`
	Alerts       []string `json:"alerts,omitempty"` // the user's alert rules that fired
	HasRules     bool     `json:"-"`
	// IsBrief reports that a brief report shows the outcome. IsLagKnown reports that the lag does not rest on assumed
	// traffic or consumers.
	IsBrief    bool `json:"-"`
	IsLagKnown bool `json:"-"`
}

// outcomeOf summarizes a result, and multiplies its record counts by scale.
func outcomeOf(set *result.Set, scale float64) Outcome {
	mean := func(names ...string) (sum float64) {
		for _, name := range names {
			sum += scale * set.MeanOrZero(name)
		}
		return sum
	}
	o := Outcome{
		LostRecords:  mean(lossMetrics...),
		FailedSends:  mean(result.FailedSendMetricNames...),
		StallSeconds: highest(set, metricname.ProduceStall), LagSeconds: highest(set, metricname.LagTime),
		HasRules: len(set.Alerts) > 0,
	}
	for i := range set.Alerts {
		if a := &set.Alerts[i]; a.Fired > 0 && !slices.Contains(o.Alerts, a.Rule) {
			o.Alerts = append(o.Alerts, a.Rule)
		}
	}
	return o
}

// highest returns the highest value of a metric in any run, rounded for the JSON output.
func highest(set *result.Set, name string) float64 {
	return format.RoundSignificant(set.MaxOrZero(name), 4)
}

// describe returns the loss and the stall as a clause.
func (o *Outcome) describe() string {
	count := func(n float64, singular, plural string) string {
		if n < 1.5 {
			return "about 1 " + singular
		}
		return "about " + format.RoundedCount(math.Round(format.RoundSignificant(n, 2))) + " " + plural
	}
	var clauses []string
	switch {
	case o.LostRecords > 0:
		clauses = append(
			clauses,
			count(o.LostRecords, "record is lost without an error", "records are lost without an error"),
		)
	case o.FailedSends > 0:
		clauses = append(clauses, "no record is lost without an error")
	default:
		clauses = append(clauses, "nothing is lost")
	}
	if o.FailedSends > 0 {
		clauses = append(clauses, count(o.FailedSends, "send fails", "sends fail"))
	}
	if o.StallSeconds >= 1 {
		clauses = append(clauses, "writes stall for up to "+format.RoundedSeconds(o.StallSeconds))
	}
	return format.List(clauses)
}

// maxTableSize is the number of topics and clients up to which the whole setup is simulated.
const maxTableSize = 200

// maxTablePartitions is the same limit for partitions.
const maxTablePartitions = 10_000

// runOrdinaryFailures simulates the whole setup with the ordinary failures. isOpen reports that they can change the
// verdict. Unless wantsAll is set, it runs only those that a brief report shows.
func (l *laboratory) runOrdinaryFailures(ctx context.Context, isOpen, wantsAll bool) {
	r := l.report
	setup := l.setup
	isBrief := func(name string) bool { return setup.isGrounded(name) && (isOpen || !setup.IsTrafficAssumed) }
	if !wantsAll && !isBrief(standard.BrokerCrash) {
		return
	}
	cases, scale := l.ordinaryCases(isBrief(standard.BrokerCrash))
	cases = slices.DeleteFunc(cases, func(c standard.FaultCase) bool { return !wantsAll && !isBrief(c.Name) })
	var runs []run
	for _, c := range cases {
		runs = append(runs, run{what: "simulating the ordinary failures", spec: c.Spec})
	}
	l.sims.runAll(ctx, runs)
	for i, c := range cases {
		if err := runs[i].err; err != nil {
			r.addFailedCase(fmt.Sprintf("The failure %q", c.Description), summarize(err), isBrief(c.Name))
			continue
		}
		o := outcomeOf(runs[i].set, scale)
		o.Failure = c.Description
		o.IsBrief = isBrief(c.Name)
		o.IsLagKnown = setup.isGrounded(standard.ConsumerCrash)
		r.Failures = append(r.Failures, o)
		if o.IsBrief {
			r.addUnexplainedLoss(&o, setup)
		}
		if c.Name == standard.BrokerCrash {
			r.Assumptions = append(r.Assumptions, describeTable(c.Spec, scale))
			r.noteBlindAlerts(runs[i].set)
		}
	}
}

// isGrounded reports whether the outcome of an ordinary failure follows from the user's input, and not only from
// assumptions. Overrides may define what the files lack.
func (s *Setup) isGrounded(failure string) bool {
	switch {
	case len(s.Spec.Overrides) > 0:
		return true
	case s.isClusterAssumed:
		return false
	case failure == standard.ConsumerCrash:
		return !s.IsTrafficAssumed && !s.areGroupsAssumed
	}
	return failure != standard.Burst || !s.IsTrafficAssumed
}

// ordinaryCases returns the scenarios of the ordinary failures, and reports those that cannot be
// simulated. Like a trial, they run at a lower rate if the traffic is only assumed. Their record
// counts must be multiplied by scale.
func (l *laboratory) ordinaryCases(isDecisive bool) (cases []standard.FaultCase, scale float64) {
	r := l.report
	spec := l.setup.Spec
	if len(spec.Topics)+len(spec.Producers)+len(spec.Groups) > maxTableSize ||
		spec.TotalPartitions() > maxTablePartitions {
		r.Notes = append(r.Notes,
			"the ordinary failures were not simulated with all partitions and clients, because there are too many; "+
				"save the scenario with --write, and run `kafkasim check FILE --faults standard`")
		return nil, 1
	}
	overrides := []scenario.Override{
		{Path: "replications", Value: "2"}, {Path: spec.Clusters[0].OverridePath() + ".logs", Value: "empty"},
	}
	scale = 1
	if l.setup.IsTrafficAssumed && len(spec.Overrides) == 0 {
		scale = draft.AssumedRate / maxTrialRate
		for i := range spec.Producers {
			p := &spec.Producers[i]
			overrides = append(overrides, scenario.Override{
				Path: "producers." + p.Name + ".rate", Value: fmt.Sprintf("%f/s", p.Rate.PeakWithoutBursts()/scale),
			})
		}
	}
	spec, err := l.setup.withOverrides(overrides...)
	if err != nil {
		r.addFailedCase("The ordinary failures", err.Error(), isDecisive)
		return nil, 1
	}
	cases, skipped := standard.OrdinaryCasesFor(spec, l.setup.ReadFile)
	if len(cases) == 0 && len(skipped) > 0 {
		r.addFailedCase("The ordinary failures", skipped[0].Reason, isDecisive)
		return nil, 1
	}
	for _, c := range skipped {
		r.Notes = append(r.Notes, fmt.Sprintf("%q was not simulated, because %s", c.Description, c.Reason))
	}
	return cases, scale
}

// describeTable returns the assumptions of the table of failures, given its scenario of a broker crash.
func describeTable(crash *scenario.Spec, scale float64) string {
	text := "In the table, a failed broker or zone is back after " +
		format.RoundedSeconds(crash.Faults[0].Duration.Seconds()) +
		". A longer outage can cause longer stalls and more alerts."
	if scale > 1 {
		text += fmt.Sprintf(" The table is simulated at %d records/s, and its record counts are scaled.", maxTrialRate)
	}
	return text
}

// addFailedCase reports an ordinary failure that cannot be simulated. It is only a note unless the
// verdict depends on it.
func (r *Report) addFailedCase(subject, reason string, isDecisive bool) {
	if isDecisive {
		r.addUnsimulated(subject, reason)
	} else {
		r.Notes = append(r.Notes, subject+" could not be simulated ("+reason+").")
	}
}

// addUnsimulated reports a simulation that failed. It might have shown a loss that no rule predicts.
func (r *Report) addUnsimulated(subject, reason string) {
	r.Undecided = append(r.Undecided, subject+" could not be simulated ("+reason+").")
}

// addUnexplainedLoss adds a finding for a loss that none of the rules predicts.
func (r *Report) addUnexplainedLoss(o *Outcome, setup *Setup) {
	if o.LostRecords == 0 || r.Count(Critical) > 0 || len(r.Undecided) > 0 {
		return
	}
	r.addClusterFinding(setup, Finding{
		Severity:  Critical,
		Rule:      "simulated-loss",
		statement: "An ordinary failure loses acknowledged records",
		Evidence:  fmt.Sprintf("With this failure (%s), %s.", strings.ToLower(o.Failure), o.describe()),
		Fix: "Save the scenario with --write, and run `kafkasim check FILE --faults standard` on it to find " +
			"the cause.",
	})
}

// addClusterFinding adds a finding that a simulation of the whole setup has revealed.
func (r *Report) addClusterFinding(setup *Setup, f Finding) {
	f.Title = f.title()
	f.File = setup.ClusterLocation.File
	f.Line = setup.ClusterLocation.Line
	f.Subjects = []string{}
	r.Findings = append(r.Findings, f)
}

// noteBlindAlerts reports the rules whose series the simulation does not have.
func (r *Report) noteBlindAlerts(set *result.Set) {
	for i := range set.Alerts {
		if set.Alerts[i].Blind {
			r.Notes = append(r.Notes,
				"the alert "+set.Alerts[i].Rule+" cannot fire, because its metrics are not simulated")
		}
	}
}

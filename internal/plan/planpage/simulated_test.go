package planpage

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/internal/plan/ceiling"
	"github.com/kafkasim/kafkasim/internal/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// simulate lets the planner simulate its plans, and lists those that it tried. No model runs: the argument
// stalls=(PLAN:SECONDS, …) gives the longest write stall of each plan, as in 6-small:2.5.
func simulate(t *testing.T, d *datadriven.TestData, p *Planner) (tried []string) {
	t.Helper()
	if p.BestPlan() == nil {
		return nil
	}
	stalls, _ := d.Arg("stalls")
	errTimeout := errors.New("out of time")
	outcomes, err := p.SimulatePlans(func(spec *scenario.Spec) (proof.Simulation, error) {
		for _, entry := range stalls.Vals {
			var seconds float64
			if _, err := fmt.Sscanf(entry, strings.ReplaceAll(spec.Name, " ", "-")+":%g", &seconds); err == nil {
				tried = append(tried, spec.Name)
				return proof.Simulation{Results: resultWithStall(t, d, spec, seconds)}, nil
			}
		}
		return proof.Simulation{}, errTimeout
	})
	if errors.Is(err, errTimeout) {
		p.NotSimulatedReason = "not all plans were simulated"
	} else if err != nil {
		d.Fatalf(t, "%v", err)
	}
	if len(outcomes) > 0 {
		p.ApplySimulationOutcomes(outcomes)
	}
	return tried
}

// resultWithStall returns equal runs in which all consumers run throughout, with evaluated objectives.
func resultWithStall(t *testing.T, d *datadriven.TestData, spec *scenario.Spec, seconds float64) *result.Set {
	t.Helper()
	runs := 6
	consumers := 0
	d.MaybeScanArgs(t, "runs", &runs)
	for i := range spec.Groups {
		consumers += spec.Groups[i].InitialPodCount()
	}
	run := resulttest.NewRunBuilder().WithRecordCount("records.delivered", 1000).WithRecordCount("records.acked", 1000).
		WithValue("produce.stall", seconds).WithValue("consumers.time", float64(consumers)*spec.Duration.Seconds())
	set := resulttest.NewResultSet(t, result.Header{Origin: result.Simulated},
		slices.Repeat([]*resulttest.RunBuilder{run}, runs)...)
	objectives.Evaluate(set, spec)
	return set
}

// reportPlans returns the report on the best of the catalogues, which compares them if there are several.
func (s *script) reportPlans(t *testing.T, d *datadriven.TestData, catalogues ...*sizing.Catalogue) string {
	t.Helper()
	var planners []*Planner
	var tried []string
	for _, c := range catalogues {
		p := s.planner(t, d, c)
		if d.HasArg("stalls") {
			tried = append(tried, simulate(t, d, p)...)
		}
		planners = append(planners, p)
	}
	slices.SortStableFunc(planners, (*Planner).CompareRank)
	if len(planners) > 1 {
		planners[0].Providers = planners
	}
	report := formatReport(planners[0].Report(), d)
	if len(tried) > 0 {
		report = "simulated: " + strings.Join(tried, ", ") + "\n" + report
	}
	return report
}

// reportCeiling returns the report on a search whose outcome the arguments give, and its JSON fields.
func (s *script) reportCeiling(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	c := s.cluster(t, d, d.Input)
	search := ceiling.Search{Spec: c.Spec, Demand: &c.PlanningRequest.Demand, Capacity: c.BrokerCapacity}
	search.Simulate = func(*scenario.Spec, string) (*result.Set, error) { return nil, errors.New("stopped") }
	found, _ := search.Run() // A stopped search still has the calculated limits.
	d.ScanArgs(t, "passed", &found.Factor)
	d.MaybeScanArgs(t, "failed", &found.FailedFactor)
	found.IsFound, found.UsesFlowModel = !d.HasArg("stopped"), d.HasArg("flow")
	found.Limit = ceiling.Limit{Name: "CPU", Evidence: "The brokers' CPU is saturated."}
	var observed float64
	if d.MaybeScanArgs(t, "observed", &observed) {
		found.Objectives = ceiling.Objectives{AreFromFlowModel: found.UsesFlowModel, Results: []result.ObjectiveResult{
			{Expression: c.Spec.Objectives[0].Expression, Verdict: result.Pass, Observed: observed, Unit: "s"},
		}}
	}
	r, j := c.ReportOnCeiling(found)
	x := j.Ceiling
	return formatReport(r, d) +
		fmt.Sprintf("JSON: %.0f bytes/s, %.0f records/s, limited by %s, lower bound %t, %d caveats\n",
			x.BytesPerSecond, x.RecordsPerSecond, x.LimitedBy, x.IsLowerBound, len(x.Caveats))
}

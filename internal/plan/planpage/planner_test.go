package planpage

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// TestScripts runs the files in testdata. The commands scenario and catalogue read their input as
// such a file; `catalogue provider=NAME` selects a built-in one. The other commands print a report.
// Their input holds --set values, one on each line:
//
//	cluster          the capacity of the scenario's cluster, and its bill if there is a catalogue
//	add              whether that cluster can carry the scenario with the --set values
//	plan [safety]    the cheapest cluster
//	providers        the comparison of all catalogues so far
//	ceiling          the outcome of a search: passed=FACTOR [failed=FACTOR] [observed=SECONDS] [stopped] [flow]
//
// With stalls=(…) [runs=N], plan and providers use made-up simulation results; see simulate.
// The argument show=(TITLE, …) selects the sections to print, by the start of their titles.
// survive=broker or survive=nothing replaces the zone outage that the cluster must tolerate.
func TestScripts(t *testing.T) {
	t.Parallel()
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		t.Helper()
		if filepath.Ext(path) == ".txtar" { // These are the golden messages of other tests.
			return
		}
		t.Parallel()
		var s script
		datadriven.RunTest(t, path, s.run)
	})
}

type script struct {
	source     []byte
	catalogue  *sizing.Catalogue // the latest one
	catalogues []*sizing.Catalogue
}

func (s *script) run(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	switch d.Cmd {
	case "scenario":
		s.source = []byte(d.Input)
		return ""
	case "catalogue":
		s.catalogue = readCatalogue(t, d)
		s.catalogues = append(s.catalogues, s.catalogue)
		return ""
	case "cluster":
		c := s.cluster(t, d, d.Input)
		if s.catalogue != nil {
			c.Bill = NewBill(s.catalogue, c.Spec, c.PlanningRequest, c.BrokerCapacity.DiskSize)
		}
		return formatReport(c.Report(), d)
	case "add":
		after := s.cluster(t, d, d.Input)
		r, _ := s.cluster(t, d, "").ReportOnAddedLoad("more.yaml", after.Spec, after.PlanningRequest)
		return formatReport(r, d)
	case "plan":
		return s.reportPlans(t, d, s.catalogue)
	case "providers":
		return s.reportPlans(t, d, s.catalogues...)
	case "ceiling":
		return s.reportCeiling(t, d)
	}
	d.Fatalf(t, "unknown command %s", d.Cmd)
	return ""
}

func readCatalogue(t *testing.T, d *datadriven.TestData) *sizing.Catalogue {
	t.Helper()
	var provider string
	if d.MaybeScanArgs(t, "provider", &provider) {
		return sizing.ProviderCatalogue(provider)
	}
	c, err := sizing.ParseCatalogue([]byte(d.Input))
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	return c
}

func parseScenario(source []byte, overrides ...scenario.Override) (*scenario.Spec, error) {
	spec, problems := parse.Scenario("test.yaml", source, parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		return nil, errors.New(parse.RenderProblems(source, problems))
	}
	return spec, nil
}

// cluster returns the scenario's cluster with the overrides in set, under the defaults of `kafkasim plan`.
func (s *script) cluster(t *testing.T, d *datadriven.TestData, set string) *Cluster {
	t.Helper()
	var overrides []scenario.Override
	for line := range strings.Lines(set) {
		o, err := parse.OverrideFlag(strings.TrimSpace(line))
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		overrides = append(overrides, o)
	}
	spec, err := parseScenario(s.source, overrides...)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	survive := "zone"
	d.MaybeScanArgs(t, "survive", &survive)
	failures := map[string]sizing.ClusterState{
		"nothing": sizing.Healthy,
		"broker":  sizing.BrokerLost,
		"zone":    sizing.ZoneLost,
	}
	request := &sizing.Request{LowLoadFactor: 1, HighLoadFactor: 1, MonthlyGrowth: 0.05, Demand: sizing.Demand{
		RecordSize:              unit.KiB,
		Zones:                   3,
		ToleratedFailure:        failures[survive],
		ConsumerThroughput:      10e6,
		ToleratedConsumerOutage: 10 * time.Minute,
		MaxCatchUpTime:          30 * time.Minute,
		MaxRereplicationTime:    48 * time.Hour,
	}}
	if err := request.Demand.SetLoadFromScenario(spec); err != nil {
		d.Fatalf(t, "%v", err)
	}
	request.Demand.SetZoneCountFromCluster(&spec.Clusters[0])
	hardware := spec.Clusters[0].Brokers[0].Hardware
	broker := sizing.CapacityOf(hardware)
	broker.DiskSize = hardware.Disk
	if s.catalogue != nil {
		s.catalogue.ApplyPublishedLimits(&broker, hardware)
	}
	return &Cluster{Spec: spec, PlanningRequest: request, BrokerCapacity: &broker, ScenarioSource: s.source}
}

func (s *script) planner(t *testing.T, d *datadriven.TestData, catalogue *sizing.Catalogue) *Planner {
	t.Helper()
	c := s.cluster(t, d, d.Input)
	p := &Planner{
		InstanceCatalogue: catalogue,
		Request:           c.PlanningRequest,
		Recommendation:    catalogue.Recommend(c.PlanningRequest),
		Spec:              c.Spec,
		ScenarioSource:    s.source,
		ParseScenario:     parseScenario,
		OutputPath:        PlaceholderOutputPath,
	}
	if d.HasArg("safety") {
		if err := p.PlanSafetyOptions(true); err != nil {
			d.Fatalf(t, "%v", err)
		}
	}
	return p
}

// formatReport returns the verdict and the lead of a report, and the sections that the argument "show" names.
func formatReport(r *Report, d *datadriven.TestData) string {
	var text strings.Builder
	if err := r.WriteTerminal(&text, render.TerminalOptions{Width: 200, ShowAllTables: true}); err != nil {
		return err.Error()
	}
	titles, _ := d.Arg("show")
	sections := strings.Split(strings.TrimSpace(text.String()), "\n\n")
	shown := fmt.Sprintf("%s: %s\n", r.Answer.Verdict, sections[0])
	for _, s := range sections[1:] {
		switch {
		case strings.HasPrefix(s, " "): // The lead has no title.
			shown += s + "\n"
		case slices.ContainsFunc(titles.Vals, func(title string) bool { return strings.HasPrefix(s, title) }):
			shown += "== " + s + "\n"
		}
	}
	return shown
}

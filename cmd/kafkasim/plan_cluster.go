package main

import (
	"context"
	"errors"
	"time"

	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/plan/ceiling"
	"github.com/kafkasim/kafkasim/internal/plan/peak"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// reportClusterCapacity implements `kafkasim plan --cluster`: it reports how much load the
// scenario's existing cluster can handle.
func (s *session) reportClusterCapacity(ctx context.Context, o *planOptions) error {
	traffic, err := o.traffic.parse()
	if err != nil {
		return err
	}
	w, text, err := s.readPlanWorkload(o.existingClusterScenario, o)
	if err != nil {
		return err
	}
	if traffic != nil && w.Spec.Traffic != nil {
		return usageErrorf("--traffic needs a scenario with today's traffic; remove its traffic key")
	}

	catalogues, err := s.loadCatalogues(o, plan.ProviderOf(w.Spec))
	if err != nil {
		return err
	}
	if traffic != nil && len(o.providers) > 0 {
		catalogues = plan.WithOwnCatalogueFirst(catalogues, w.Spec.Clusters[0].Brokers[0].Hardware)
	}
	cluster, err := plan.NewExistingCluster(w, catalogues)
	if err != nil {
		return usageError(err)
	}
	if err := s.reserveOutputs(o.formatPaths, o.report); err != nil {
		return err
	}

	if o.addedWorkloadPath != "" {
		return s.reportAddedWorkload(cluster, text, o)
	}
	cluster.AddBill()
	if o.load.FindsCeiling {
		return s.reportCeiling(ctx, cluster.Cluster, o)
	}
	if traffic == nil {
		return s.reportTodaysCapacity(cluster.SearchToday(), cluster.Cluster, o)
	}

	search, err := cluster.SearchAtPeak(*traffic)
	if err != nil {
		return err
	}
	page := &planpage.PeakPage{Cluster: cluster.Cluster, RunCommand: o.peakRunCommand(w.Overrides)}
	return s.reportPeak(ctx, search, page, o)
}

// reportTodaysCapacity writes the report on a cluster. Only its JSON needs the search for changes.
func (s *session) reportTodaysCapacity(
	search *peak.Search,
	cluster *planpage.Cluster,
	o *planOptions,
) error {
	if o.jsonPath == "" {
		return s.writeCapacityReport(o, cluster.Report(), nil)
	}
	answer, err := search.Run()
	if err != nil {
		return err
	}
	report := cluster.Report()
	page := planpage.PeakPage{Cluster: cluster, Answer: answer, HardwareGuess: report.HardwareGuess}
	return s.writeCapacityReport(o, report, page.JSON())
}

// defaultCeilingMaxTime replaces the default of --max-time with --ceiling.
const defaultCeilingMaxTime = 29 * time.Second

// reportCeiling implements `kafkasim plan --cluster FILE --ceiling`.
func (s *session) reportCeiling(
	ctx context.Context,
	cluster *planpage.Cluster,
	o *planOptions,
) error {
	if err := ceiling.CheckSupported(cluster.Spec); err != nil {
		return usageError(err)
	}
	found, status, err := s.planRunner(o).FindCeiling(ctx, cluster)
	if err != nil {
		return err
	}
	s.files.setResultPartial(status.Outcome == plan.Interrupted)
	report, jsonValue := cluster.ReportOnCeiling(found)
	return errors.Join(s.writeCapacityReport(o, report, jsonValue), planExitError(status))
}

// reportPeak implements `kafkasim plan --cluster FILE --traffic FACTOR`.
func (s *session) reportPeak(
	ctx context.Context,
	search *peak.Search,
	page *planpage.PeakPage,
	o *planOptions,
) error {
	status, err := s.planRunner(o).AnswerPeak(ctx, search, page)
	if err != nil {
		return err
	}
	s.files.setResultPartial(status.Outcome == plan.Interrupted)
	return errors.Join(s.writeCapacityReport(o, page.Report(), page.JSON()), planExitError(status))
}

// peakRunCommand returns the command that simulates today's cluster at the requested traffic.
func (o *planOptions) peakRunCommand(overrides []scenario.Override) string {
	words := []string{"kafkasim", "run", o.existingClusterScenario, "--traffic", o.traffic.factor}
	if o.traffic.duration != "" {
		words = append(words, "--for", o.traffic.duration)
	}
	for _, override := range overrides {
		words = append(words, "--set", override.String())
	}
	return shellCommand(words)
}

// reportAddedWorkload reports whether the scenario's cluster can also handle the topics and clients
// in the --add file. If it cannot, the returned error carries exitObjectiveFailed.
func (s *session) reportAddedWorkload(
	cluster *plan.ExistingCluster, base scenarioText, o *planOptions,
) error {
	name := o.addedWorkloadPath
	source, err := s.readInput(name, maxInputBytes)
	if err != nil {
		return usageErrorf("--add: %w", err)
	}
	combined, err := cluster.WithAddedLoad(source, func(added []byte) plan.ParseFunc {
		return s.parserWithAddedWorkload(base, &scenario.File{Name: name, Text: string(added)})
	})
	if err != nil {
		return s.reportPlanError(err)
	}
	report, fit := cluster.ReportOnAddedLoad(name, combined.Spec, combined.PlanningRequest)
	err = s.writeCapacityReport(o, report, fit)
	if err == nil && report.Answer.Verdict == result.Inconclusive {
		return silentExitError(exitInconclusive)
	}
	if err == nil && !fit.Fits {
		return silentExitError(exitObjectiveFailed)
	}
	return err
}

// parserWithAddedWorkload returns a parser for versions of the base scenario, merged with the topics and clients in the
// added file. Referenced files are looked up next to the scenario first, then next to the added file.
func (s *session) parserWithAddedWorkload(base scenarioText, added *scenario.File) plan.ParseFunc {
	readFile := func(file string) ([]byte, error) {
		if base.readFile != nil {
			if found, err := base.readFile(file); err == nil {
				return found, nil
			}
		}
		return s.relativeFileReader(added.Name)(file)
	}
	return func(text []byte, overrides []scenario.Override) (*scenario.Spec, []scenario.Problem) {
		return parse.Scenario(base.name, text, parse.Options{Overrides: overrides, Added: added, ReadFile: readFile})
	}
}

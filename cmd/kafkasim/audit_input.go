package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/kafkasim/kafkasim/harness/describe"
	"github.com/kafkasim/kafkasim/internal/formats/configfile"
	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/scanner/environment"
	"github.com/kafkasim/kafkasim/reports/audit"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// auditScenarioName is the name of the generated scenario in messages.
const auditScenarioName = "audit"

func (s *session) auditInputFromFiles(
	ctx context.Context,
	paths []string,
	o *auditOptions,
	overrides []scenario.Override,
) (*auditInput, error) {
	project, err := s.loadProject(ctx, paths, &o.files, overrides)
	if err != nil {
		return nil, err
	}
	project.IsBrief = s.isAuditBrief(o)
	in := &auditInput{run: project.Run, paths: project.paths}
	in.writePatch = func(r *audit.Report, out *outputFile) error { return s.writePatch(ctx, project, r, out) }
	if first := project.Targets[0]; first.Err == nil && first.Kind == environment.Production {
		in.setup = first.Setup
		in.isMSK = first.Draft.Cluster.Format == inventory.FormatMSK
	}
	if o.scenarioPath != "" {
		if err := checkHasScenario(project.Targets[0]); err != nil {
			return nil, project.paths.inError(err)
		}
		d, err := project.Generate(project.Targets[0], project.paths.referenceFrom(o.scenarioPath))
		if err != nil {
			return nil, err
		}
		in.text = project.paths.inComments(d.Text)
		if len(project.Targets) > 1 && !o.quiet {
			s.logWrapped("", fmt.Sprintf("%s will have the scenario of the environment %s.",
				o.scenarioPath, project.Targets[0].Name))
		}
	}
	return in, nil
}

func (s *session) auditInputFromCluster(
	ctx context.Context,
	o *auditOptions,
	overrides []scenario.Override,
) (*auditInput, error) {
	if err := o.live.validate(); err != nil {
		return nil, usageError(err)
	}
	givenRate, err := o.files.recordsPerSecond()
	if err != nil {
		return nil, err
	}
	history, err := s.newMetricHistoryQuery(&o.live, cmp.Or(o.scenarioPath, auditScenarioName))
	if err != nil {
		return nil, err
	}
	cluster, err := s.fetchCluster(ctx, &o.live, history)
	if err != nil {
		return nil, err
	}
	text, err := cluster.ScenarioYAML()
	if err != nil {
		return nil, err
	}
	in := &auditInput{}
	assumptions := []string{
		"Kafka does not show the settings of producers, so they are assumed to use acks=all. To check them, " +
			"audit the applications' files.",
	}
	in.setup = &audit.Setup{
		Address:  o.live.brokerAddress,
		Notes:    liveClusterNotes(cluster),
		ReadFile: func(string) ([]byte, error) { return cluster.HistoryCSV(), nil },
	}
	if count := bytes.Count(text, []byte(describe.RatePlaceholder)); count > 0 {
		rate := cmp.Or(givenRate, draft.AssumedRate)
		in.setup.IsTrafficAssumed = givenRate == 0
		text = bytes.ReplaceAll(text, []byte(describe.RatePlaceholder),
			fmt.Appendf(nil, "rate: %.2f/s", max(0.01, rate/float64(count))))
		assumptions = append(
			assumptions, fmt.Sprintf("The traffic is assumed to be %s records/s, divided equally among the topics. "+
				"Set it with --rate, or measure it with --look or --prometheus.", format.RoundedCount(rate)),
		)
	}
	in.text = text
	if in.setup.Spec, err = audit.ParseScenario(text, overrides, in.setup.ReadFile); err != nil {
		return nil, withAuditExitCode(err)
	}
	spec := in.setup.Spec
	for _, w := range spec.Caveats() {
		in.setup.Notes = append(in.setup.Notes, inventory.Note{Text: w.Text, Kind: w.Kind})
	}
	in.run = func(ctx context.Context, simulate audit.Simulator) (*audit.Report, error) {
		r, err := audit.Run(ctx, in.setup, simulate)
		if err == nil {
			r.Summary = draft.DescribeCluster(spec, false) + ", " + format.Count(len(spec.Topics), "topic") + ", " +
				format.Count(len(spec.Groups), "consumer group")
			r.Assumptions = append(r.Assumptions, assumptions...)
		}
		return r, err
	}
	if history != nil && o.scenarioPath != "" {
		err = s.writeFile(history.csvPath, func(w io.Writer) error {
			_, err := w.Write(cluster.HistoryCSV())
			return err
		})
	}
	return in, err
}

// liveClusterNotes returns what could not be read or simulated. Unreadable settings may hide a finding.
func liveClusterNotes(c *describe.Cluster) (notes []inventory.Note) {
	at := configfile.Location{File: c.BootstrapAddress}
	for _, p := range c.FetchProblems {
		notes = append(notes, inventory.Note{
			Location: at, Text: "could not read " + p.Text, AffectsDurability: p.IsAboutSettings, IsUnread: true,
		})
	}
	for _, text := range slices.Concat(c.Omissions(), c.MetricHistoryWarnings) {
		notes = append(notes, inventory.Note{Location: at, Text: text})
	}
	return notes
}

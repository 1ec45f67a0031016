package main

import (
	"cmp"
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/internal/scanner/environment"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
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
	in := &auditInput{run: project.Run}
	in.writePatch = func(r *audit.Report) error { return s.writePatch(ctx, project, r, o.patchPath) }
	if first := project.Targets[0]; first.Err == nil && first.Kind == environment.Production {
		in.setup = first.Setup
		in.isMSK = first.Draft.Cluster.Format == inventory.FormatMSK
	}
	if o.scenarioPath != "" {
		if err := project.checkHasScenario(project.Targets[0]); err != nil {
			return nil, err
		}
		d, err := project.Generate(project.Targets[0], project.referenceFrom(o.scenarioPath))
		if err != nil {
			return nil, err
		}
		in.text = d.Text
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
	live, err := cluster.NewAudit(o.live.brokerAddress, givenRate, overrides)
	if err != nil {
		return nil, withAuditExitCode(err)
	}

	in := &auditInput{run: live.Run, setup: live.Setup, text: live.Text}
	if history != nil && o.scenarioPath != "" {
		err = s.writeBytes(history.csvPath, cluster.HistoryCSV())
	}
	return in, err
}

package main

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/planning"
	"github.com/kafkasim/kafkasim/models/plan/ceiling"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// defaultCeilingMaxTime replaces the default of --max-time with --ceiling.
const defaultCeilingMaxTime = 29 * time.Second

// reportCeiling implements `kafkasim plan --cluster FILE --ceiling`.
func (s *session) reportCeiling(
	ctx context.Context,
	text scenarioText,
	cluster *capacity.Cluster,
	out map[string]*outputFile,
	o *planOptions,
) error {
	if err := ceiling.CheckSupported(cluster.Spec); err != nil {
		return usageError(err)
	}
	found, status, err := s.planRunner(o).FindCeiling(ctx, cluster, text.parseWithOverrides)
	if err != nil {
		return err
	}
	s.files.setResultPartial(status.Outcome == planning.Interrupted)
	report, jsonValue := cluster.ReportOnCeiling(found)
	return errors.Join(s.writeCapacityReport(o, out, report, jsonValue), planExitError(status))
}

// addObjectives adds the objectives of --objective to those of the scenario.
func (w *planWorkload) addObjectives(s *session, added []string) error {
	var quoted []string
	for i := range w.spec.Objectives {
		quoted = append(quoted, strconv.Quote(w.spec.Objectives[i].Expression))
	}
	for _, expression := range added {
		quoted = append(quoted, strconv.Quote(expression))
	}
	w.scenarioText.overrides = append(w.scenarioText.overrides, scenario.Override{
		Path: "objectives", Value: "[" + strings.Join(quoted, ", ") + "]",
	})
	return w.parse(s)
}

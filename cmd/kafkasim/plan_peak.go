package main

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/plan/peak"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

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

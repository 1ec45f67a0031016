package verifypage

import (
	"fmt"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/sim/format"
)

// shortestPlottedSeconds replaces smaller values, because a logarithmic axis has no 0.
const shortestPlottedSeconds = 0.1

// DefaultAnswerFigure plots the default answer's losses, stalls and lags against real Kafka. It returns nil unless s is
// a series of the loaded suite.
func DefaultAnswerFigure(s *verify.Series) *plot.Figure {
	if s == nil {
		return nil
	}

	var points []plot.CalibrationPoint
	for i := range s.Loaded {
		r := &s.Loaded[i]
		for k := range r.Values {
			if v := &r.Values[k]; max(v.Measured, v.Answer) > 0 {
				points = append(points, plot.CalibrationPoint{
					Category: v.Group,
					Measured: max(shortestPlottedSeconds, r.InSeconds(v, v.Measured)),
					Fitted:   max(shortestPlottedSeconds, r.InSeconds(v, v.Answer)),
				})
			}
		}
	}

	return plot.AgreementChart{
		Name:     "default-answer",
		Title:    "Predicted against real Kafka, in " + format.Count(len(s.Loaded), "run") + " under load",
		Subtitle: "Below the band is optimistic. Records count as seconds of traffic. The axes start at 100 ms.",
		Unit:     "s", XLabel: "real Kafka", YLabel: "predicted",
		BandFactor: verify.CloseFactor, BandLabel: fmt.Sprint("within a factor of ", verify.CloseFactor),
	}.Figure(points)
}

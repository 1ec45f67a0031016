package calibrate

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
)

// Plot returns a plot of the profile's predicted latencies against the measured ones, or nil if
// there are no measurements.
func (p *Profile) Plot() *plot.Figure {
	var pairs []plot.CalibrationPoint
	for _, s := range latencyStatisticNames {
		for i := range p.MetricComparisons {
			q := &p.MetricComparisons[i]
			if q.Statistic != s || q.Metric == coresInUseMetric {
				continue
			}
			kind, _, _ := strings.Cut(q.Metric, "{")
			pairs = append(pairs, plot.CalibrationPoint{
				Category:  kind + " " + q.Statistic,
				Measured:  q.Measured,
				Fitted:    q.FittedPrediction,
				LogStdErr: q.LogStdError,
			})
		}
	}
	m := &p.Provenance.Machine
	subtitle := fmt.Sprintf("%s, %d cores, %s; kafkasim %s",
		m.CPUModel, m.Cores, p.Provenance.Date, p.Provenance.ProgramVersion)
	return plot.AgreementChart{
		Name:     "fitted",
		Title:    "Latencies of a healthy cluster: measured, and simulated with the fitted profile",
		Subtitle: strings.TrimPrefix(subtitle, ", "),
		Unit:     "s", XLabel: "measured", YLabel: "fitted", BandFactor: 1.1, BandLabel: "within 10 %",
	}.Figure(pairs)
}

package plot_test

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/sim/rng"
)

func TestNoFigureWithoutPlottableData(t *testing.T) {
	t.Parallel()
	f := plot.AgreementChart{Unit: "s", BandFactor: 1.1}.Figure([]plot.CalibrationPoint{
		{Measured: 0, Fitted: 1}, {Measured: math.NaN(), Fitted: 1},
	})
	if f != nil {
		t.Error("a scatter of nothing")
	}
}

func TestFittedVsMeasuredHasAxesAndLegend(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	stream := rng.New(3, "fitted", "")
	var pairs []plot.CalibrationPoint
	for g := range 7 {
		for range 5 {
			m := 0.001 * math.Exp(2*stream.Norm())
			pairs = append(pairs, plot.CalibrationPoint{
				Category:  fmt.Sprintf("delivery.latency of group %d", g),
				Measured:  m,
				Fitted:    m * math.Exp(0.05*stream.Norm()),
				LogStdErr: 0.05,
			})
		}
	}
	f := plot.AgreementChart{
		Name: "fitted", Title: "Latencies of a healthy cluster", Subtitle: "a machine",
		Unit: "s", XLabel: "measured", YLabel: "fitted", BandFactor: 1.1, BandLabel: "within 10 %",
	}.Figure(pairs)
	svg := pagetest.CheckValidImages(t, f)
	pagetest.CheckContains(t, svg, "delivery.latency of group 6", "1 ms")
	messages.Check(t, "labels", pagetest.WordLabels(svg))
}

func TestWriteErrorsAreReturned(t *testing.T) {
	t.Parallel()
	f := plot.AgreementChart{Unit: "s", BandFactor: 1.1}.Figure([]plot.CalibrationPoint{{Measured: 1, Fitted: 1}})
	if err := f.WriteSVG(pagetest.FailingWriter{}); !errors.Is(err, pagetest.ErrDiskFull) {
		t.Errorf("SVG: %v", err)
	}
	if err := f.WritePNG(pagetest.FailingWriter{}); !errors.Is(err, pagetest.ErrDiskFull) {
		t.Errorf("PNG: %v", err)
	}
}

package result

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// minSlowWrite is the produce latency from which its peak is explained although no record is lost.
const minSlowWrite = time.Second

// ExplainSlowWrites returns the wait behind the peak latency of each producer that drops or expires records, or whose
// writes take seconds. It leaves out the peaks that objectives request. explain returns the longest wait that the model
// has measured for the producer with the given index. That wait is ignored unless it accounts for the figure.
func ExplainSlowWrites(
	spec *scenario.Spec,
	observations []Observation,
	explain func(producer int, metric string, figure float64) (wait.Wait, bool),
) (waits []wait.Wait) {
	const tolerance = 0.03
	isRequested := map[string]bool{}
	for _, r := range wait.Requests(spec, metricname.ProduceLatency) {
		isRequested[r.Metric] = slices.Contains(r.Statistics, wait.Max)
	}
	peaks := slowPeaksByLabel(observations)
	for i := 0; i < len(spec.Producers) && len(peaks) > 0 && !isRequested[metricname.ProduceLatency]; i++ {
		label := metricname.OfProducer(spec.Producers[i].Name)
		metric := metricname.ProduceLatency + label
		figure := peaks[label].Seconds()
		if figure == 0 || isRequested[metric] {
			continue
		}
		if w, found := explain(i, metric, figure); found && math.Abs(w.Parts.Total()-figure) <= tolerance*figure {
			waits = append(waits, w)
		}
	}
	return waits
}

// slowPeaksByLabel returns the peak produce latencies that are long, or whose records were also dropped or expired.
func slowPeaksByLabel(observations []Observation) map[string]time.Duration {
	hasLoss := map[string]bool{}
	peaks := map[string]time.Duration{}
	for i := range observations {
		if o := &observations[i]; o.Value > 0 {
			base, _, _ := strings.Cut(o.Name, "{")
			if base == metricname.RecordsLostBuffer || base == metricname.RecordsLostExpired {
				hasLoss[o.Name[len(base):]] = true
			}
		}
	}
	for i := range observations {
		o := &observations[i]
		if label, found := strings.CutPrefix(o.Name, metricname.ProduceLatency); found && o.Observed {
			if peak := time.Duration(o.Distribution.Max()); peak >= minSlowWrite || hasLoss[label] {
				peaks[label] = peak
			}
		}
	}
	return peaks
}

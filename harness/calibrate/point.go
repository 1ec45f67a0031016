package calibrate

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Point compares the measured value of one statistic at one operating point with the values that
// the profiles predict.
type Point struct {
	Scenario  string  `json:"scenario"`
	Metric    string  `json:"metric"`    // metric name with labels, such as produce.latency{producer=light-all}
	Statistic string  `json:"statistic"` // "p50", "mean", "p90" or "p99"
	Measured  float64 `json:"measured"`  // in seconds, or in cores for coresInUseMetric
	Initial   float64 `json:"before"`    // predicted by the profile that the fit started from
	Fitted    float64 `json:"fitted"`
	// StdError is the sampling uncertainty of Measured, as the standard error of its logarithm.
	StdError float64 `json:"error"`
}

// Residual returns the relative error of the fitted profile's prediction. A value of -0.1 means
// that the prediction is 10% below the measurement.
func (p *Point) Residual() float64 { return p.Fitted/p.Measured - 1 }

// formatValue formats v for display in the unit of the point's metric.
func (p *Point) formatValue(v float64) string {
	if p.Metric == coresInUseMetric {
		return fmt.Sprintf("%.3g cores", v)
	}
	return formatNanoseconds(1e9 * v)
}

// A fitTarget is one statistic of a scenario's result that the fit compares between measurement and
// simulation.
type fitTarget struct {
	metric, statistic string
	// modelError is the estimated systematic error of the model against a real cluster, as the
	// standard deviation of the logarithm. It is larger for tail latencies, which depend on effects
	// that are not modeled, such as other processes and CPU scheduling. It keeps the most precisely
	// measured targets from dominating the fit.
	modelError float64
	// weight discounts correlated targets. The four statistics of one distribution move together,
	// so they count as two targets.
	weight float64
	value  func(set *result.Set) float64 // returns NaN if the set lacks the metric
	// scatter returns the standard deviation of the target's logarithm across replications, or NaN
	// if it is unknown.
	scatter func(set *result.Set) float64
}

// coresInUseMetric names the target that distinguishes CPU work from waiting: the mean number of
// cores that all brokers together use during the load. Latencies alone cannot separate a machine
// with expensive requests from one with long delays.
const coresInUseMetric = "processors in use"

// fitTargets returns the statistics of a scenario that the fit compares: the produce latency of
// every producer, the delivery latency of every consumed topic, and the brokers' CPU usage.
func fitTargets(spec *scenario.Spec) []fitTarget {
	var all []fitTarget
	for i := range spec.Producers {
		all = append(all, distributionTargets("produce.latency{producer="+spec.Producers[i].Name+"}")...)
	}
	for t := range spec.Topics {
		if slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return slices.Contains(g.Topics, t) }) {
			all = append(all, distributionTargets("delivery.latency{topic="+spec.Topics[t].Name+"}")...)
		}
	}
	return append(all, fitTarget{
		metric: coresInUseMetric, statistic: "mean", modelError: 0.1, weight: 1,
		value:   func(set *result.Set) float64 { return coresInUse(spec, set) },
		scatter: func(*result.Set) float64 { return 0.02 }, // small, because it is a mean over all requests of a run
	})
}

// statisticNames returns the statistics of a latency distribution that are compared, in display
// order.
func statisticNames() []string { return []string{"p50", "mean", "p90", "p99"} }

func distributionTargets(metric string) []fitTarget {
	quantile := func(p float64) func(*result.Set) float64 {
		return func(set *result.Set) float64 {
			if m, found := set.Metric(metric); found {
				for _, q := range m.Quantiles {
					if q.P == p {
						return q.Value
					}
				}
			}
			return math.NaN()
		}
	}
	mean := func(set *result.Set) float64 {
		if m, found := set.Metric(metric); found {
			return m.Mean
		}
		return math.NaN()
	}
	scatterOf := func(name string) func(*result.Set) float64 {
		return func(set *result.Set) float64 {
			if m, found := set.Metric(metric); found {
				return logStdDev(m.Column(name))
			}
			return math.NaN()
		}
	}
	// A result.Set keeps only three statistics per replication. The scatter of the 90th percentile
	// is taken to lie between those of the median and the 99th percentile.
	p90Scatter := func(set *result.Set) float64 { return math.Sqrt(scatterOf("p50")(set) * scatterOf("p99")(set)) }
	kinds := statisticNames()
	return []fitTarget{
		{metric, kinds[0], 0.05, 0.5, quantile(0.5), scatterOf("p50")},
		{metric, kinds[1], 0.08, 0.5, mean, scatterOf("mean")},
		{metric, kinds[2], 0.08, 0.5, quantile(0.9), p90Scatter},
		{metric, kinds[3], 0.15, 0.5, quantile(0.99), scatterOf("p99")},
	}
}

// coresInUse returns the mean number of cores that a scenario's brokers used under load on the
// hardware of spec, or NaN if the set lacks the metrics. Measured results report each broker's own
// share of the cores, while a simulated shared machine reports one utilization for all its brokers.
func coresInUse(spec *scenario.Spec, set *result.Set) float64 {
	brokers := spec.Clusters[0].Brokers
	utilization := func(label string) float64 {
		if m, found := set.Metric("broker.utilization" + label); found {
			return m.Mean
		}
		return math.NaN()
	}
	h := brokers[0].Hardware
	if set.Origin != result.Measured && h.CPUShared {
		return utilization("{resource=cpu}") * float64(h.Cores)
	}
	sum := 0.0
	for i := range brokers {
		sum += utilization("{broker="+strconv.Itoa(brokers[i].ID)+"}") * float64(brokers[i].Hardware.Cores)
	}
	return sum
}

// logTargetsOf returns the logarithm of every fit target in a result set, with NaN for targets that
// were not observed.
func logTargetsOf(spec *scenario.Spec, set *result.Set) []float64 {
	var all []float64
	for _, f := range fitTargets(spec) {
		v := f.value(set)
		if !(v > 0) {
			v = math.NaN()
		}
		all = append(all, math.Log(v))
	}
	return all
}

// logStdDev returns the standard deviation of the logarithms of values, or NaN if fewer than two
// are positive.
func logStdDev(values []float64) float64 {
	var x []float64
	for _, v := range result.DropNaN(values) {
		if v > 0 {
			x = append(x, math.Log(v))
		}
	}
	if len(x) < 2 {
		return math.NaN()
	}
	_, sd := meanAndStdDev(x)
	return sd
}

// meanAndStdDev returns the mean and the sample standard deviation of two or more values.
func meanAndStdDev(x []float64) (mean, sd float64) {
	for _, v := range x {
		mean += v / float64(len(x))
	}
	for _, v := range x {
		sd += (v - mean) * (v - mean) / float64(len(x)-1)
	}
	return mean, math.Sqrt(sd)
}

// checkHealthy returns an error if the scenario has faults or if a failure occurred during its
// measurement. Such data must not be used to fit a profile.
func checkHealthy(spec *scenario.Spec, set *result.Set) error {
	if len(spec.Faults) > 0 {
		return fmt.Errorf("scenario %s has faults; a profile is fitted to healthy runs only", spec.Name)
	}
	if set.Replications == 0 {
		return fmt.Errorf("nothing was measured of %s", spec.Name)
	}
	var failures []string
	for _, name := range []string{"fencings", "elections.clean", "elections.unclean", "isr.shrinks", "records.lost.acked", "records.lost.expired"} {
		if m, found := set.Metric(name); found && m.Mean > 0 {
			failures = append(failures, fmt.Sprintf("%s %g", name, m.Mean*float64(len(result.DropNaN(m.Column("value"))))))
		}
	}
	if len(failures) > 0 {
		return errors.New("the cluster was not healthy while " + spec.Name + " was measured (" + strings.Join(failures, ", ") +
			"); nothing is fitted to that: leave the machine to the calibration and repeat it")
	}
	return nil
}

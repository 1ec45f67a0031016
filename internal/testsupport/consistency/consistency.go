// Package consistency checks that a result agrees with itself. The checks need no further simulation, so tests apply
// them to the results that they already have.
package consistency

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Check returns the contradictions in a result and in the year beside it, or nil.
func Check(set *result.Set) error {
	if set == nil {
		return nil
	}
	return errors.Join(checkSigns(set), checkIntervals(set), checkLatencyCoversLag(set), Check(set.Yearly))
}

// roundingError is the error of a sum or a difference, relative to the larger of its value and 1.
const roundingError = 1e-6

func checkSigns(set *result.Set) error {
	var errs []error
	check := func(name string, values []float64) {
		if i := slices.IndexFunc(values, func(v float64) bool { return v < -roundingError }); i >= 0 {
			errs = append(errs, fmt.Errorf("%s is negative: %g", name, values[i]))
		}
	}
	for i := range set.Metrics {
		m := &set.Metrics[i]
		check(m.Name, []float64{m.Mean, m.CI95.Low})
		check(m.Name, m.PerRunValues("value"))
	}
	for i := range set.Series {
		check("the series "+set.Series[i].Name, set.Series[i].Min)
	}
	return errors.Join(errs...)
}

// checkIntervals checks that each confidence interval contains its estimate.
func checkIntervals(set *result.Set) error {
	var errs []error
	check := func(name string, value float64, i result.Interval) {
		if slack := roundingError * max(1, value); value < i.Low-slack || value > i.High+slack {
			errs = append(errs, fmt.Errorf("%s: %g is outside its interval %v", name, value, i))
		}
	}
	for i := range set.Metrics {
		check(set.Metrics[i].Name, set.Metrics[i].Mean, set.Metrics[i].CI95)
	}
	for i := range set.Objectives {
		check(set.Objectives[i].Expression, set.Objectives[i].Observed, set.Objectives[i].CI95)
	}
	return errors.Join(errs...)
}

// checkLatencyCoversLag checks that a group's longest delivery latency is at least its peak lag in every run, if the
// groups have processed their backlogs.
func checkLatencyCoversLag(set *result.Set) error {
	set = set.WithoutWindows() // It compares single runs.
	unread := set.MeanOrZero(metricname.RecordsInFlightAtEnd) + set.MeanOrZero(metricname.RecordsLostSkipped) +
		set.MeanOrZero(metricname.RecordsLostRetention) + set.MeanOrZero(metricname.RecordsSuperseded)
	// The records of the warm-up can lag, but have no latency.
	failsInWarmup := slices.ContainsFunc(set.About.Faults, func(f result.Fault) bool { return f.At < set.About.Warmup })
	if unread > 0 || failsInWarmup || diag.Index(set.Warnings, diag.LagNotDrained) >= 0 {
		return nil
	}
	for _, lag := range set.LabelledMetrics(metricname.LagTime) {
		_, label := result.SplitMetricName(lag.Name)
		latency, found := set.Metric(metricname.DeliveryLatency + label)
		if !found {
			return fmt.Errorf("%s has no delivery latency beside it", lag.Name)
		}
		peaks := lag.PerRunValues("max")
		for run, longest := range latency.PerRunValues("max") {
			if run < len(peaks) && longest < peaks[run] {
				return fmt.Errorf("%s peaks at %g s in run %d, but no record takes more than %g s",
					lag.Name, peaks[run], run+1, longest)
			}
		}
	}
	return nil
}

var (
	statedGroupSizes   = regex.Lazy(`\bmembers  .*\n.*  (\d+) to (\d+)  `)
	mentionedGroupSize = regex.Lazy(`(?:but|down\s+to|stays\s+at)\s+(\d+)\s+(?:consumers?\s+can\s+handle|members?\b)`)
)

// CheckGroupSizes checks that each range of members in the text of a report contains every size that the text
// mentions. It checks only results with one group.
func CheckGroupSizes(set *result.Set, text string) error {
	if len(set.LabelledMetrics(metricname.ConsumersMembers)) != 1 {
		return nil
	}
	number := func(digits string) int {
		n, _ := strconv.Atoi(digits) // The patterns match only digits.
		return n
	}
	for _, stated := range statedGroupSizes().FindAllStringSubmatch(text, -1) {
		for _, mention := range mentionedGroupSize().FindAllStringSubmatch(text, -1) {
			if size := number(mention[1]); size < number(stated[1]) || size > number(stated[2]) {
				return fmt.Errorf("the report states %q, but also %q", stated[0], mention[0])
			}
		}
	}
	return nil
}

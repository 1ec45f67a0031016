package compare

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// describeMethodology records, in sentences, whether the results were paired and which test was
// used.
func (c *Comparison) describeMethodology(p *resultPair) {
	addf := func(text string, args ...any) { c.Methodology = append(c.Methodology, fmt.Sprintf(text, args...)) }
	a, b := p.a, p.b
	test := "Mann-Whitney test"
	switch {
	case p.hasPairedReplications:
		test = "Wilcoxon signed-rank test"
		draws := "use the same random numbers"
		if a.Plane != b.Plane || a.Version != b.Version {
			draws = "have the same seed"
		}
		addf("Paired: corresponding runs of A and B %s (seed %d) and are compared with each other.", draws, a.Seed)
	case a.Origin != result.Simulated || b.Origin != result.Simulated:
		addf("Not paired: measured runs have no seed.")
	case a.Seed != b.Seed:
		addf("Not paired: the seeds differ (%d and %d). Use the same seed and number of runs for a more "+
			"sensitive comparison.", a.Seed, b.Seed)
	default:
		addf("Not paired: the numbers of runs differ (%d and %d). Use the same number for a more sensitive comparison.",
			a.Replications, b.Replications)
	}
	if c.IsSameRun {
		addf("A and B are the same run.")
	}

	if c.TestedRowCount == 0 {
		addf("No row differs, so no significance test was needed.")
		return
	}
	addf("%s; p is adjusted for %s (Holm); ~ marks a difference that is not significant at %s.",
		test, format.Count(c.TestedRowCount, "tested row"), format.Percent(c.SignificanceLevel))
}

// DescribeDifferentMethods returns warnings if two results differ in their origin, model, version or duration.
func DescribeDifferentMethods(a, b *result.Set, nameA, nameB string) (warnings []string) {
	warnf := func(format string, args ...any) { warnings = append(warnings, fmt.Sprintf(format, args...)) }
	if a.Origin != b.Origin {
		warnf("%s was %s and %s was %s; use `kafkasim verify` to check a prediction against a measurement",
			nameA, a.Origin, nameB, b.Origin)
	}
	if a.Plane != b.Plane && a.Origin == b.Origin {
		warnf("%s and %s were %s by different methods, which may account for some of the difference",
			nameA, nameB, a.Origin)
	}
	if a.Version != b.Version {
		warnf("%s was created by kafkasim %s and %s by %s, which may account for some of the difference",
			nameA, cmp.Or(a.Version, "(unknown version)"), nameB, cmp.Or(b.Version, "(unknown version)"))
	}
	if inA, inB := a.About.Duration, b.About.Duration; inA > 0 && inB > 0 && inA != inB {
		warnf("%s covers %s of load and %s %s, so their counts and total times are not comparable",
			nameA, format.Duration(inA), nameB, format.Duration(inB))
	}
	return warnings
}

// addWarnings adds the caveats needed to interpret the rows, such as different loads.
func (c *Comparison) addWarnings(p *resultPair, rows []*rowWithSamples) {
	warnf := func(format string, args ...any) { c.Warnings = append(c.Warnings, fmt.Sprintf(format, args...)) }
	a, b := p.a, p.b
	x, y := a.MeanOrZero(metricname.RecordsGenerated), b.MeanOrZero(metricname.RecordsGenerated)
	onlyOneProduces := (x == 0) != (y == 0)
	switch {
	case x == 0 && onlyOneProduces:
		warnf("A writes nothing to Kafka, so only B has Kafka metrics")
	case onlyOneProduces:
		warnf("B writes nothing to Kafka, so only A has Kafka metrics")
	case math.Abs(x-y) > 0.01*max(x, y):
		warnf("A produced %s records per run and B %s, which affects record counts and every metric that depends on "+
			"the load",
			format.Number(x), format.Number(y))
	}
	for i, set := range []*result.Set{a, b} {
		if set.Partial {
			warnf("%c is incomplete: it was stopped after %s", "AB"[i], format.Count(set.Replications, "run"))
		}
	}
	if c.RunsNeeded > 0 {
		warnf("%s", c.TooFewRunsWarning())
	}
	for _, absent := range c.SkippedMetrics {
		_, labels := result.SplitMetricName(absent.Metric)
		if !onlyOneProduces && labels == "" && absent.isObservedByOne {
			warnf("%s was %s", absent.Metric, absent.Reason)
		}
	}
	for _, metric := range c.UnlikeMetrics {
		if metric == result.BaseName(metric) {
			warnf("%s was not compared, because %s", metric, UnlikeReason)
		}
	}
	warnOfMissingObservations(p, rows, warnf)
}

// computeRunsNeeded returns the number of replications from which a row can be significant, or 0 if
// there are enough.
func (c *Comparison) computeRunsNeeded(p *resultPair, rows []*rowWithSamples) int {
	canBeSignificant := func(r *rowWithSamples) bool {
		return r.hasSignificanceTest && r.minAttainablePValue*float64(c.TestedRowCount) <= c.SignificanceLevel
	}
	if c.TestedRowCount == 0 || slices.ContainsFunc(rows, canBeSignificant) {
		return 0
	}

	runsNeeded := 1
	for p.minPValueFor(runsNeeded)*float64(c.TestedRowCount) > c.SignificanceLevel {
		runsNeeded++
	}
	return runsNeeded
}

// TooFewRunsWarning returns the warning that the comparison has if RunsNeeded is not 0.
func (c *Comparison) TooFewRunsWarning() string {
	return fmt.Sprintf("no difference can be confirmed with only %s; use --runs %d or more",
		format.Count(min(c.A.Replications, c.B.Replications), "run"), c.RunsNeeded)
}

func (p *resultPair) minPValueFor(n int) float64 {
	if p.hasPairedReplications {
		return stats.MinSignedRankP(n)
	}
	return stats.MinMannWhitneyP(n, n)
}

// warnOfMissingObservations warns if the two results observed a metric in different fractions of
// their replications. Replications without a value are excluded from the comparison, although they
// may be the worst ones.
func warnOfMissingObservations(p *resultPair, rows []*rowWithSamples, warnf func(string, ...any)) {
	seen := map[string]bool{}
	for _, r := range rows {
		a := len(result.DropNaN(r.valuesA))
		b := len(result.DropNaN(r.valuesB))
		_, labels := result.SplitMetricName(r.Metric)
		if seen[r.Metric] || labels != "" || a*p.b.Replications == b*p.a.Replications {
			continue
		}
		seen[r.Metric] = true
		warnf("%s had a value in %d of %d runs of A and in %d of %d of B; the other runs are excluded",
			r.Metric, a, p.a.Replications, b, p.b.Replications)
	}
}

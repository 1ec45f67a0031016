package verify

import (
	"bytes"
	"math"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// TestIntervalsCoverOneFurtherValue checks that an interval covers a fraction 1 − 2⌊0.025
// (N+1)⌋/(N+1) of further values, for both a normal and a highly skewed distribution. The tolerance
// is four standard errors.
func TestIntervalsCoverOneFurtherValue(t *testing.T) {
	t.Parallel()
	trials := effort.ByTestMode(2_000, 20_000, 20_000)
	for name, dist := range map[string]func(*rng.Stream) float64{
		"normal":    (*rng.Stream).Norm,
		"lognormal": func(s *rng.Stream) float64 { return math.Exp(3 * s.Norm()) },
	} {
		stream := rng.New(7, "intervals", name)
		for n, want := range map[int]float64{39: 0.95, 100: 1 - 4./101, 199: 0.95} {
			covered := 0
			for range trials {
				r := row{predictedBySet: [][]float64{make([]float64, n)}, sortedPredicted: make([]float64, n), Row: Row{Observed: n}}
				for i := range r.sortedPredicted {
					r.sortedPredicted[i] = dist(&stream)
				}
				slices.Sort(r.sortedPredicted)
				r.computeInterval()
				if v := dist(&stream); float64(r.Low) <= v && v <= float64(r.High) {
					covered++
				}
				if math.Abs(float64(r.GuaranteedCoverage)-want) > 1e-12 {
					t.Fatalf("%d replications promise %v, want %v", n, r.GuaranteedCoverage, want)
				}
			}
			if got := float64(covered) / float64(trials); math.Abs(got-want) > 4*math.Sqrt(want*(1-want)/float64(trials)) {
				t.Errorf("%s, %d replications: %.4f covered, want %.4f", name, n, got, want)
			}
		}
	}
}

// TestIntervalsUseEffectiveSampleSize uses predictions that vary only between profile draws, so 400
// replications on 50 draws have an effective size of 50. The interval must cover a further machine
// in at least 95 % of 4,000 trials, minus four standard errors of 0.35 %.
func TestIntervalsUseEffectiveSampleSize(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	stream := rng.New(7, "intervals", "draws")
	const trials, draws, replicationsPerDraw = 4000, 50, 8
	covered := 0
	for range trials {
		r := row{}
		for range draws {
			r.predictedBySet = append(r.predictedBySet, slices.Repeat([]float64{stream.Norm()}, replicationsPerDraw))
		}
		r.sortedPredicted = slices.Concat(r.predictedBySet...)
		slices.Sort(r.sortedPredicted)
		r.Observed = len(r.sortedPredicted)
		r.intraclassCorr = intraclassCorrelation(r.midRanks())
		r.computeInterval()
		if v := stream.Norm(); float64(r.Low) <= v && v <= float64(r.High) {
			covered++
		}
		if math.Abs(r.effectiveSampleSize()-draws) > 1e-6 {
			t.Fatalf("%d draws of %d are worth %v", draws, replicationsPerDraw, r.effectiveSampleSize())
		}
	}
	if got := float64(covered) / trials; got < 0.95-0.014 {
		t.Errorf("%.4f covered", got)
	}
}

func TestIntraclassCorrelation(t *testing.T) {
	t.Parallel()
	stream := rng.New(7, "intraclass", "")
	makeGroups := func(between, within float64) [][]float64 {
		groups := make([][]float64, 200)
		for g := range groups {
			shared := between * stream.Norm()
			for range 20 {
				groups[g] = append(groups[g], shared+within*stream.Norm())
			}
		}
		return groups
	}
	for _, c := range []struct{ between, within, want float64 }{{0, 1, 0}, {1, 1, 0.5}, {2, 1, 0.8}, {1, 0, 1}} {
		// The standard error is about 0.03 for 200 groups of 20; allow four standard errors.
		if got := intraclassCorrelation(makeGroups(c.between, c.within)); math.Abs(got-c.want) > 0.12 {
			t.Errorf("intraclass of %v between and %v within = %.3f, want %v", c.between, c.within, got, c.want)
		}
	}
	if got := intraclassCorrelation([][]float64{{1, 2, 3}}); got != 0 {
		t.Errorf("of one group: %v", got)
	}
	if got := intraclassCorrelation([][]float64{{5, 5}, {5, 5}, nil}); got != 0 {
		t.Errorf("of equal values: %v", got)
	}
}

// TestNullDistributionHasFivePercentMissRate checks that the mean excess over 5 % misses is 0, even
// for nearly constant values, and that perfectly correlated rows miss together, which increases the
// variance.
func TestNullDistributionHasFivePercentMissRate(t *testing.T) {
	t.Parallel()
	shared := rampColumn(1, 200)[0]
	rare := slices.Repeat([]float64{0}, 200)
	rare[17] = 3
	values := map[string][][]float64{"produce.stall": {shared}, "records.phantom": {rare}, "lag.drain": {shared}, "leaderless.time": {shared}}
	for _, distinct := range []string{"lag.drain", "leaderless.time"} {
		values[distinct] = [][]float64{slices.Clone(shared)}
		values[distinct][0][3]++ // otherwise the row is a duplicate and is not counted
	}
	values["leaderless.time"][0][4]++
	in := Input{
		Predicted: []*result.Set{newSetFromSamples(t, result.Simulated, 1, 200, values)},
		Measured: newSetFromSamples(t, result.Measured, 1, 3, map[string][][]float64{
			"produce.stall": {{1, 2, 3}}, "records.phantom": {{0, 0, 0}}, "lag.drain": {{1, 2, 3}}, "leaderless.time": {{1, 2, 3}},
		}),
	}
	s := newComparedScenario(&in, 20_000)
	if n := len(countedRows([]*comparedScenario{s}, anyRow)); n != 4 {
		t.Fatalf("%d rows count, want 4", n)
	}
	mean, squares := 0.0, 0.0
	for _, e := range s.missDist.excessMisses {
		mean += e / float64(len(s.missDist.excessMisses))
		squares += e * e / float64(len(s.missDist.excessMisses))
	}
	// With three rows that miss together, one independent row and three repetitions, the variance
	// is 3 × (9 + 1) × 0.0475 = 1.4. The mean of 20,000 resamples has a variance of 7e-5, so four
	// standard errors are 0.034.
	if math.Abs(mean) > 0.034 {
		t.Errorf("the mean excess is %.4f, want 0", mean)
	}
	if want := 3 * (9 + 1) * 0.0475; math.Abs(squares-want) > 0.15*want {
		t.Errorf("the variance is %.3f, want %.3f", squares, want)
	}
}

func TestMinCoveredAgreesWithPValue(t *testing.T) {
	t.Parallel()
	stream := rng.New(3, "null", "")
	dist := newNullDistribution(0.05, 2000)
	for i := range dist.excessMisses {
		for range 200 {
			dist.excessMisses[i] -= 0.05
			if stream.Float64() < 0.05 {
				dist.excessMisses[i]++
			}
		}
	}
	minCovered := dist.minCovered(200, 0.05)
	if p := dist.pValue(200, 200-minCovered); p <= 0.05 {
		t.Errorf("%d covered have P %.4f and should pass", minCovered, p)
	}
	if p := dist.pValue(200, 200-minCovered+1); p > 0.05 {
		t.Errorf("%d covered have P %.4f and should fail", minCovered-1, p)
	}
	// Independent values follow the binomial distribution: P(Bin(200, 0.05) ≥ 16) = 0.044, and
	// P(Bin(200, 0.05) ≥ 15) = 0.078.
	if minCovered != 200-15 {
		t.Errorf("at least %d must be covered, want 185", minCovered)
	}
	if minCovered := dist.minCovered(3, 0.0001); minCovered != 0 {
		t.Errorf("of 3 values at least %d, though no number of misses is that unlikely", minCovered)
	}
}

func TestRelativeErrors(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		predicted, measured float64
		unit                string
		want                float64
	}{
		{9, 10, "s", 0.1},
		{11, 10, "records", 0.1},
		{0, 0, "s", 0},
		{0.010, 0, "s", 0.2}, // relative to 50 ms
		{3, 0, "records", 3}, // absolute error in records
		{0, 4, "", 1},
	} {
		if got := relativeError(c.predicted, c.measured, c.unit); math.Abs(got-c.want) > 1e-12 {
			t.Errorf("of %v predicted and %v %s measured: %v, want %v", c.predicted, c.measured, c.unit, got, c.want)
		}
	}
}

// TestIntervalScores checks that missing by a fortieth of the interval's width costs as much as
// doubling the width.
func TestIntervalScores(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ low, high, v, want float64 }{
		{1, 3, 2, 2}, {1, 3, 3, 2}, {1, 3, 3.05, 4}, {1, 3, 0.95, 4}, {2, 2, 2, 0}, {2, 2, 3, 40},
	} {
		if got := intervalScore(c.low, c.high, c.v); math.Abs(got-c.want) > 1e-9 {
			t.Errorf("score of [%v, %v] at %v = %v, want %v", c.low, c.high, c.v, got, c.want)
		}
	}
}

// TestScoreRelativeToReferenceInterval checks that an exact prediction of a normal distribution has
// a mean score ratio near 1.19 (expected score over width, 4.67 σ / 3.92 σ) and a width ratio near
// 1. An interval three times as wide scores about 3.
func TestScoreRelativeToReferenceInterval(t *testing.T) {
	t.Parallel()
	stream := rng.New(5, "score", "")
	for _, widthFactor := range []float64{1, 3} {
		var scores, widths []float64
		for range 500 {
			r := row{Row: Row{Unit: "s", Low: result.Figure(100 - 1.96*20*widthFactor), High: result.Figure(100 + 1.96*20*widthFactor), Median: 100}}
			for range 10 {
				r.measured = append(r.measured, 100+20*stream.Norm())
			}
			r.computeScores()
			scores = append(scores, float64(r.Score/r.ReferenceScore))
			widths = append(widths, float64(r.WidthRatio))
		}
		if got := sum(scores) / 500; math.Abs(got-map[float64]float64{1: 1.2, 3: 3}[widthFactor]) > 0.15*widthFactor {
			t.Errorf("%v times as wide scores %.3f", widthFactor, got)
		}
		slices.Sort(widths)
		if got := stats.Median(widths); math.Abs(got-widthFactor) > 0.1*widthFactor {
			t.Errorf("%v times as wide has the width ratio %.3f", widthFactor, got)
		}
	}
}

// TestStdDevIsUnbiased uses normal samples of size 2 and 5. For size 2, the mean of 20,000
// estimates has a standard error of 0.6 %.
func TestStdDevIsUnbiased(t *testing.T) {
	t.Parallel()
	stream := rng.New(5, "deviation", "")
	for _, n := range []int{2, 5} {
		mean := 0.0
		values := make([]float64, n)
		for range 20_000 {
			for i := range values {
				values[i] = 7 + 3*stream.Norm()
			}
			mean += unbiasedStdDev(values) / 20_000
		}
		if math.Abs(mean-3) > 0.07 {
			t.Errorf("of %d values: %.3f, want 3", n, mean)
		}
	}
}

// TestProportionIntervals checks that the interval matches the binomial one after many trials, and
// stays wide after a few trials without a success.
func TestProportionIntervals(t *testing.T) {
	t.Parallel()
	low, high := proportionInterval(300_000, 1_000_000, 20)
	b := distuv.Binomial{N: 20, P: 0.3}
	wantLow, wantHigh := 0., 0.
	for b.CDF(wantLow) < 0.025 {
		wantLow++
	}
	for b.CDF(wantHigh) < 0.975 {
		wantHigh++
	}
	if low != wantLow/20 || high != wantHigh/20 {
		t.Errorf("%v to %v, want %v to %v", low, high, wantLow/20, wantHigh/20)
	}
	if low, high := proportionInterval(0, 400, 5); low != 0 || high != 0 {
		t.Errorf("0 of 400: %v to %v of 5", low, high)
	}
	if _, high := proportionInterval(0, 10, 5); high == 0 {
		t.Error("0 of 10 leaves nothing to 5 more")
	}
}

func TestJSONRoundTrip(t *testing.T) {
	t.Parallel()
	c := syntheticStudy{scenarios: 2, wrongScenarios: 1, repetitions: 2, profileDraws: 4, predicted: failoverGenerator(6), measured: failoverGenerator(9)}
	v := c.verify(t, 3)
	v.Version = "1.2.3"
	v.Calibration = &Calibration{Profile: "container", Source: "measured here", Draws: 4, Provenance: []string{"a line"}}
	v.Environment = &Environment{Kafka: []string{"4.3.1"}, Image: "kafkasim/kafka:4.3.1"}
	var first, second bytes.Buffer
	if err := v.WriteJSON(&first); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(first.String(), "NaN") || !strings.Contains(first.String(), `"verdict": "fail"`) {
		t.Error("the JSON has NaN in it, or lacks the verdict")
	}
	read, err := Read(bytes.NewReader(first.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	if err := read.WriteJSON(&second); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Error("writing what was read gives other bytes")
	}
	again := c.verify(t, 3)
	again.Version, again.Calibration, again.Environment = v.Version, v.Calibration, v.Environment
	second.Reset()
	if err := again.WriteJSON(&second); err != nil || !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Errorf("equal inputs give other bytes (%v)", err)
	}
	for _, bad := range []string{"", "{}", "[]", first.String() + "x", `{"verdict": "pass"}`} {
		if _, err := Read(strings.NewReader(bad)); err == nil {
			t.Errorf("%.20q was read", bad)
		}
	}
}

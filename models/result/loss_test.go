package result_test

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
)

// approxEqual reports whether two numbers agree to five digits, the precision of the hand-computed
// expected values. NaN equals NaN.
func approxEqual(got, want float64) bool {
	if math.IsNaN(want) {
		return math.IsNaN(got)
	}
	return math.Abs(got-want) <= 5e-6*math.Max(1, math.Abs(want)) || math.Abs(got-want) <= 5e-5*math.Abs(want)
}

func mustMetric(t *testing.T, s *result.Set, name string) *result.Metric {
	t.Helper()
	m, found := s.Metric(name)
	if !found {
		t.Fatalf("no metric %s", name)
	}
	return m
}

// runsWithLoss returns n runs of 40,000 acknowledged records each. Run i loses lost[i] of them and
// delivers the rest. Each run reports bound as loss.bound.acked, unless bound is NaN.
func runsWithLoss(n int, bound float64, lost ...float64) []*resulttest.RunBuilder {
	out := make([]*resulttest.RunBuilder, n)
	for i := range out {
		l := 0.0
		if i < len(lost) {
			l = lost[i]
		}
		out[i] = resulttest.NewRunBuilder().WithRecordCount("acked", 40000).WithRecordCount("delivered", 40000-
			l).WithRecordCount("lost.acked", l)
		if !math.IsNaN(bound) {
			out[i].WithValue("loss.bound.acked", bound)
		}
	}
	return out
}

// TestZeroLossGivesLowerBoundOnDurabilityNines checks the durability bound for runs that lose
// nothing. The expected values were computed by hand. For example, 20 runs without a loss give
// P(loss) ≤ 1 − 0.05^(1/20) = 0.139108.
func TestZeroLossGivesLowerBoundOnDurabilityNines(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name      string
		n         int
		bound     float64
		wantNines float64
		wantLost  float64 // upper confidence limit of the mean loss per replication
	}{
		// The expected lost fraction is at most P(loss) · bound / acked = 0.139108 · 1000/40000 = 0.00347770.
		{"a bound of 1000 records", 20, 1000, 2.458647, 139.108},
		{"no bound known: all may go", 20, math.NaN(), 0.856648, 5564.32},
		{"a bound of none counts as one record", 20, 0, 5.458647, 0.139108},
		{"a bound above what there is", 20, 1e9, 0.856648, 5564.32},
		// With one run, the lost fraction is at most P(loss) · bound / acked = 0.95 · 0.025.
		{"one replication", 1, 1000, 1.624337, 950},
		// With 200 loss-free runs, P(loss) is at most 1 − 0.05^(1/200) = 0.01486699.
		{"two hundred", 200, 1000, 3.429835, 14.86699},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runsWithLoss(c.n, c.bound)...)
			nines := mustMetric(t, s, "durability.acked.nines")
			if !nines.Bound || !(math.Abs(nines.Mean-c.wantNines) <= 2e-4) || nines.CI95.Low != nines.Mean ||
				!math.IsNaN(nines.CI95.High) {
				t.Errorf("nines = %v %v, bound %v; want the bound %v and no upper end",
					nines.Mean, nines.CI95, nines.Bound, c.wantNines)
			}
			for i, v := range nines.PerRunValues("value") {
				if !math.IsNaN(v) {
					t.Errorf("sample %d = %v, want none where nothing was lost", i, v)
				}
			}
			kept := mustMetric(t, s, "durability.acked")
			if kept.Mean != 1 || kept.CI95.High != 1 || !approxEqual(1-kept.CI95.Low, math.Pow(10, -nines.Mean)) {
				t.Errorf("durability = %v %v, want 1 down to what the nines say", kept.Mean, kept.CI95)
			}
			lost := mustMetric(t, s, "records.lost.acked")
			if lost.Mean != 0 || lost.CI95.Low != 0 || !approxEqual(lost.CI95.High, c.wantLost) {
				t.Errorf("lost = %v %v, want 0 up to %v", lost.Mean, lost.CI95, c.wantLost)
			}
		})
	}
}

// One of four runs loses 40 of its 40,000 records, so the lost fraction is 40/160000 = 0.00025. The
// runs deviate from the mean loss by 30, −10, −10 and −10 records, a standard error of 10.
// Student's t with 3 degrees of freedom is 3.18245, so the upper limit is (10+31.8245)/40000 =
// 0.00104561.
func TestDurabilityWithLossIsRatioOfTotals(t *testing.T) {
	t.Parallel()
	s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runsWithLoss(4, 1000, 0, 40)...)
	nines := mustMetric(t, s, "durability.acked.nines")
	if nines.Bound || !approxEqual(nines.Mean, 3.60206) || !approxEqual(nines.CI95.Low, 2.98063) ||
		!math.IsNaN(nines.CI95.High) {
		t.Errorf("nines = %v %v bound %v, want 3.60206 from 2.98063, open above", nines.Mean, nines.CI95, nines.Bound)
	}
	want := []float64{math.NaN(), 3, math.NaN(), math.NaN()}
	for i, v := range nines.PerRunValues("value") {
		if !approxEqual(v, want[i]) {
			t.Errorf("sample %d = %v, want %v", i, v, want[i])
		}
	}
	kept := mustMetric(t, s, "durability.acked")
	if !approxEqual(1-kept.Mean, 0.00025) || !approxEqual(1-kept.CI95.Low, 0.00104561) || kept.CI95.High != 1 {
		t.Errorf("durability = %v %v", kept.Mean, kept.CI95)
	}
	p := mustMetric(t, s, "loss.probability")
	// The Clopper-Pearson interval for 1 of 4 is 0.00631 to 0.80588.
	if p.Mean != 0.25 || !approxEqual(p.CI95.Low, 0.0063095) || !approxEqual(p.CI95.High, 0.805880) {
		t.Errorf("loss.probability = %v %v", p.Mean, p.CI95)
	}
}

func TestEndToEndDurabilityCountsAllLossesAndIgnoresLossBound(t *testing.T) {
	t.Parallel()
	run := func() *resulttest.RunBuilder {
		return resulttest.NewRunBuilder().WithRecordCount("acked", 900).WithRecordCount("delivered",
			900).WithValue("loss.bound.acked", 1)
	}
	withoutLoss := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), run(), run())
	// With two loss-free runs and no known worst-case loss, the lost fraction may be up to 1 −
	// 0.05^(1/2) = 0.776393.
	if m := mustMetric(t, withoutLoss, "durability.end_to_end.nines"); !m.Bound || !approxEqual(m.Mean, 0.109918) {
		t.Errorf("nines without a loss = %v, bound %v", m.Mean, m.Bound)
	}
	withLoss := resulttest.NewResultSet(t, resulttest.NewExampleHeader(),
		run().WithRecordCount("lost.buffer", 60).WithRecordCount("lost.expired", 40), run())
	if m := mustMetric(t, withLoss, "durability.end_to_end"); !approxEqual(m.Mean, 1-100.0/1900) {
		t.Errorf("durability.end_to_end = %v, want 1 − 100/1900", m.Mean)
	}
	if m := mustMetric(t, withLoss, "durability.acked"); m.Mean != 1 {
		t.Errorf("durability.acked = %v, want 1: nothing acknowledged was lost", m.Mean)
	}
}

func TestDurabilityIsDerivedPerTopic(t *testing.T) {
	t.Parallel()
	a := runsWithLoss(2, 1000)
	for i, r := range a {
		r.WithValue("records.acked{topic=t}", 20000).WithValue("records.lost.acked{topic=t}", float64(20*i))
		r.WithValue("records.acked{topic=u}", 20000).WithValue("records.lost.acked{topic=u}", 0)
	}
	s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), a...)
	if m := mustMetric(t, s, "durability.acked.nines{topic=t}"); m.Bound ||
		!approxEqual(m.Mean, -math.Log10(20.0/40000)) {
		t.Errorf("t: %v, bound %v", m.Mean, m.Bound)
	}
	// The worst-case loss of the whole run (1000 records) also applies to a single topic, so the
	// topic's lost fraction is at most 0.776393 · 1000/20000.
	if m := mustMetric(t, s, "durability.acked.nines{topic=u}"); !m.Bound || !approxEqual(m.Mean, 1.410948) {
		t.Errorf("u: %v, bound %v", m.Mean, m.Bound)
	}
	if _, found := s.Metric("durability.end_to_end{topic=t}"); found {
		t.Error("end to end was made up without the counts of every loss")
	}
}

func TestDurabilityHasNoDataWithoutAckedRecords(t *testing.T) {
	t.Parallel()
	s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(),
		resulttest.NewRunBuilder().WithRecordCount("delivered", 5), resulttest.NewRunBuilder())
	for _, name := range []string{"durability.acked", "durability.acked.nines", "loss.probability"} {
		if m := mustMetric(t, s, name); !math.IsNaN(m.Mean) || m.CI95.Known() || m.Bound {
			t.Errorf("%s = %v %v, want no data", name, m.Mean, m.CI95)
		}
	}
}

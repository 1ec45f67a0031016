package years

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Report is what the result is made of.
func (s *Study) Report() *result.Years {
	w := s.weight(s.table.column(s.table.at(lostAcked)))
	y := &result.Years{Span: float64(s.setup.spec.Duration) / float64(scenario.Year), Sets: s.sets, Effective: w.effective, Largest: w.largest}
	if l := s.latency; l != nil && l.Count() > 0 {
		y.Latency = result.YearLatency{Median: l.Quantile(0.5) / 1e9, P99: l.Quantile(0.99) / 1e9}
	}
	for i := range s.kinds {
		k := &s.kinds[i]
		for _, name := range result.LostNames() {
			q := s.table.column(s.table.at(name))
			e := s.costs(k, q)
			if k.often*e.high == 0 || e.mean == 0 && len(k.examples) > 0 && k.often*e.high < 1 { // nines are those of a record at least
				continue
			}
			if len(k.examples) == 0 && !q.acked {
				continue // its ceiling is told once
			}
			y.Parts = append(y.Parts, result.YearPart{
				Cause: k.what, Often: s.comes(k.what), Lost: strings.TrimPrefix(name, "records."),
				Records: k.often * e.mean, CI95: result.Interval{Low: k.often * max(0, e.low), High: k.often * e.high},
			})
		}
	}
	for _, name := range result.LostNames() {
		if lost := s.table.quietOf(name); lost > 0 {
			y.Parts = append(y.Parts, result.YearPart{Cause: "no failure: the load alone", Lost: strings.TrimPrefix(name, "records."), Records: lost, CI95: result.Interval{Low: lost, High: lost}})
		}
	}
	y.Parts = byCause(y.Parts)
	slices.SortStableFunc(y.Parts, func(a, b result.YearPart) int {
		return cmp.Or(cmp.Compare(b.Records, a.Records), cmp.Compare(b.CI95.High, a.CI95.High))
	})
	return y
}

// comes is how often a run has a cause, alone or with others.
func (s *Study) comes(cause string) float64 {
	often := 0.0
	for i := range s.kinds {
		if s.kinds[i].what == cause {
			often += s.kinds[i].often
		}
	}
	return often
}

// byCause adds up the parts that have one cause and one end: machines fail alone, and in pairs.
func byCause(parts []result.YearPart) []result.YearPart {
	var all []result.YearPart
	for _, p := range parts {
		i := slices.IndexFunc(all, func(o result.YearPart) bool { return o.Cause == p.Cause && o.Lost == p.Lost })
		if i < 0 {
			all = append(all, p)
			continue
		}
		o := &all[i]
		low := math.Hypot(o.Records-o.CI95.Low, p.Records-p.CI95.Low)
		high := math.Hypot(o.CI95.High-o.Records, p.CI95.High-p.Records)
		o.Records += p.Records
		o.CI95 = result.Interval{Low: max(0, o.Records-low), High: o.Records + high}
	}
	return all
}

// Case is the study's durability, under a name.
func (s *Study) Case(name string) result.YearCase {
	acked, all := s.table.column(s.table.at(lostAcked)), s.table.allLost("")
	some := s.often(acked)
	return result.YearCase{
		Name: name, Acked: s.nines(acked, s.table.quietOf("records.acked")), EndToEnd: s.nines(all, s.table.quietOf(generated)),
		AnyLoss: -math.Expm1(-some.mean), AnyLossCI95: result.Interval{Low: -math.Expm1(-max(0, some.low)), High: -math.Expm1(-some.high)},
	}
}

func (s *Study) nines(q quantity, all float64) result.YearNines {
	e := s.expected(q)
	return result.YearNines{Mean: nines(e.mean / all), CI95: result.Interval{Low: nines(max(e.high, 1) / all), High: nines(e.low / all)}}
}

// WithoutPeople is the study without what people do by mistake, against which no number of copies
// helps; nil where there is nothing of it.
func (s *Study) WithoutPeople() *Study {
	human := func(k kind) bool { return k.human }
	if !slices.ContainsFunc(s.kinds, human) {
		return nil
	}
	other := *s
	other.kinds = slices.DeleteFunc(slices.Clone(s.kinds), human)
	return &other
}

package impact

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
)

// A Tail is how many records of a partition wait at a random instant: acknowledged ones that its leader
// has alone, which its death costs, or written ones that a group has not read. It is mostly none.
type Tail struct {
	records []int64   // that it may be, ascending
	upTo    []float64 // the chance of so many or fewer, but of some
	times   float64   // how many times as often it is that many
}

// Draw is the number of records that a uniform draw from 0 to 1 stands for.
func (t *Tail) Draw(uniform float64) int64 {
	for i, chance := range t.upTo {
		if uniform < chance*t.times {
			return t.records[i]
		}
	}
	return 0
}

// None says whether it is none for sure.
func (t *Tail) None() bool { return len(t.upTo) == 0 }

// lawOf is how many records of a partition are at a stage at once, over all instants of quiet runs.
func lawOf(runs []quietRun, stage func(*batch.UnderWay) []batch.Stage) Tail {
	spent := map[int64]time.Duration{} // by number of records
	total := time.Duration(0)
	for i := range runs {
		for p := range runs[i].underWay {
			total += quietTime
			addStages(spent, stage(&runs[i].underWay[p]))
		}
	}
	t := Tail{times: 1}
	for n := range spent { // order: sorted below
		t.records = append(t.records, n)
	}
	slices.Sort(t.records)
	sum := time.Duration(0)
	for _, n := range t.records {
		sum += spent[n]
		t.upTo = append(t.upTo, float64(sum)/float64(total))
	}
	return t
}

// addStages adds for how long so many records of a partition were there at once.
func addStages(spent map[int64]time.Duration, stages []batch.Stage) {
	type change struct {
		at      time.Duration
		records int64
	}
	var changes []change
	for _, x := range stages {
		if x.Span.From >= settling && x.Span.To <= settling+quietTime {
			changes = append(changes, change{x.Span.From, x.Records}, change{x.Span.To, -x.Records})
		}
	}
	slices.SortFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	there := int64(0)
	for i, c := range changes {
		if there > 0 {
			spent[there] += c.at - changes[i-1].at
		}
		there += c.records
	}
}

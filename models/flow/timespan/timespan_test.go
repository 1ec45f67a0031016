package timespan

import (
	"slices"
	"testing"
)

func TestSetOperations(t *testing.T) {
	t.Parallel()
	a, b := []Span{{0, 10}, {20, 30}}, []Span{{2, 4}, {8, 20}, {25, 40}}
	for _, c := range []struct {
		name      string
		got, want []Span
	}{
		{"union of touching spans", Union(slices.Concat(a, b)), []Span{{0, 40}}},
		{"union of unsorted and empty spans", Union([]Span{{7, 9}, {5, 5}, {1, 3}}), []Span{{1, 3}, {7, 9}}},
		{"intersection", Intersect(a, b), []Span{{2, 4}, {8, 10}, {25, 30}}},
		{"difference", Subtract(a, b), []Span{{0, 2}, {4, 8}, {20, 25}}},
		{"difference from itself", Subtract(a, a), nil},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: got %d, want %d", c.name, c.got, c.want)
		}
	}
}

func TestSpanExcludesItsEnd(t *testing.T) {
	t.Parallel()
	s := Span{10, 20}
	if !s.Contains(10) || s.Contains(20) {
		t.Error("a span must contain its start, but not its end")
	}
	if s.Overlaps(Span{20, 30}) || !s.Overlaps(Span{19, 30}) {
		t.Error("spans must overlap only if they have time in common")
	}
	if got := s.FractionSince(15); got != 0.5 {
		t.Errorf("the fraction since the middle is %g, want 0.5", got)
	}
}

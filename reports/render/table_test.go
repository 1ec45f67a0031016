package render

import (
	"slices"
	"testing"
)

func TestLongRowNamesAreWrapped(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][]string{
		"":                                     {"  "},
		"peak lag of all < 2 min":              {"  peak lag of all <", "    2 min"},
		"peak lag < 2 min":                     {"  peak lag < 2 min"},
		"failed sends of shipments per year":   {"  failed sends of", "    shipments per", "    year"},
		"lag of a-group-with-a-very-long-name": {"  lag of", "    a-group-…ng-name"},
	} {
		row := TableRow{Name: name, IndentWidth: 2}
		if got := row.wrapName(20); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

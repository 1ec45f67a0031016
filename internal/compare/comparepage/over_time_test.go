package comparepage

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/compare/options"
)

func TestOnlyTheRecommendedOptionHasAGreenLine(t *testing.T) {
	t.Parallel()
	table := &options.Table{Rows: make([]options.Row, 9), TodayRow: new(0), Recommended: new(1)}
	for row := range table.Rows {
		if isGreen := styledLine(table, row).Colour == colourOf(recommended); isGreen != (row == 1) {
			t.Errorf("whether option %d is green: %v", row, isGreen)
		}
	}
}

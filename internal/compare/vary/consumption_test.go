package vary

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestThroughputIsShownForProtocolsAndClientsEvenIfEqual(t *testing.T) {
	runs := []VariantRun{runWithVerdicts("a"), runWithVerdicts("b")}
	for _, r := range runs {
		r.Spec.Groups = []scenario.Group{{}}
		r.Spec.Warmup = time.Second
		r.Spec.Duration = 3 * time.Second
		r.Set.Grid = result.Grid{Step: time.Second, Count: 5}
		r.Set.Series = []result.SeriesSummary{{Name: "records.delivered", Mean: []float64{0, 7, 100, 200, 9000}}}
	}
	for key, want := range map[string]bool{
		"consumers.g.protocol": true, "producers.p.client": true, "consumers.g.members": false,
	} {
		table := NewTable([]string{key}, runs, nil)
		k := slices.IndexFunc(table.Columns, func(c Column) bool { return c.Name == deliveryRateColumnName })
		if got := k >= 0 && table.IsColumnShown(k) && table.FormatCell(0, k) == "150"; got != want {
			t.Errorf("--vary %s shows the 150 records/s between the warm-up and the drain: %v", key, got)
		}
	}
}

func TestThroughputIsThatOfTheVariedGroup(t *testing.T) {
	runs := []VariantRun{runWithVerdicts("a"), runWithVerdicts("b")}
	for _, r := range runs {
		r.Spec.Groups = []scenario.Group{{Name: "etl"}, {Name: "g", Topics: []int{0}}}
		r.Spec.Topics = []scenario.Topic{{Name: "jobs", ReplicationFactor: 3}}
		r.Spec.Duration = 2 * time.Second
		r.Set.Grid = result.Grid{Step: time.Second, Count: 4}
		r.Set.Metrics = []result.Metric{{Name: "records.delivered{topic=jobs}", Mean: 1200}}
		r.Set.Series = []result.SeriesSummary{
			{Name: "lag.records{group=g}", Mean: []float64{0, 480, 960, 0}},
			{Name: "records.delivered", Mean: []float64{0, 9000, 9000, 0}},
		}
	}
	columns := selectColumns([]string{"consumers.g.protocol"}, runs)
	k := slices.IndexFunc(columns, func(c Column) bool { return c.Name == deliveryRateColumnName })
	if got := columns[k].valueOf(&runs[0]); got != (1200-960)/2 {
		t.Errorf("the throughput is %v records/s, want 120", got)
	}
}

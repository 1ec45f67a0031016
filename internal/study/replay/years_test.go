package replay

import (
	"reflect"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
)

func TestYearlyExplanationStartsWithLossThatFailsObjective(t *testing.T) {
	t.Parallel()
	set := &result.Set{
		Metrics: []result.Metric{{Name: "records.lost.acked", Mean: 10}, {Name: "records.lost.buffer", Mean: 20}},
	}
	for verdict, want := range map[result.Verdict][][]string{
		result.Fail: {{"records.lost.acked"}, explain.LossMetrics},
		result.Pass: {explain.LossMetrics},
	} {
		set.Objectives = []result.ObjectiveResult{{Metric: "durability.acked.nines", Verdict: verdict}}
		if got := withFailedObjectivesFirst(set, [][]string{explain.LossMetrics}); !reflect.DeepEqual(got, want) {
			t.Errorf("%v: got %v, want %v", verdict, got, want)
		}
	}
}

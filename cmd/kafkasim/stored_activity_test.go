package main

import (
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

func TestStoredResultAndPartKeepTheirActivity(t *testing.T) {
	t.Parallel()
	// The highest counts of the part's two runs.
	want := result.Activity{
		Rebalances:       result.GridCounts{1, 2, 3},
		UncleanElections: result.GridCounts{0, 4},
		UnderReplicated:  result.GridCounts{0, 5},
		Consumers:        result.GridCounts{6, 7, 8},
	}
	stored, err := result.Read(strings.NewReader(mustReadFile(t, factsTestdataDir+"activity-result.json")))
	if err != nil {
		t.Fatal(err)
	}
	for name, set := range map[string]*result.Set{"result": stored, "part": mergeStoredPart(t, "activity-part.json")} {
		if !reflect.DeepEqual(set.Activity, want) {
			t.Errorf("the %s has %+v, want %+v", name, set.Activity, want)
		}
	}
	checkRewritesEveryValue(t, "activity-result.json", stored.WriteJSON)
}

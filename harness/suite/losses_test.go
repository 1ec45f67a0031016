package suite

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func TestSequenceLosesRecordsAndItsControlDoesNot(t *testing.T) {
	t.Parallel()
	const uncleanElection = 2
	texts, err := Losses.DrawCase(t.Context(), 1, uncleanElection, checkVerifiable)
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range nonempty.List(t, Losses.Names(1, uncleanElection)) {
		spec, problems := parse.Scenario(name, []byte(texts[i]), parse.Options{})
		if len(problems) > 0 || spec.Name != name || len(spec.Faults) != 2 || checkVerifiable(spec) != nil {
			t.Fatalf("want two faults that can be measured: %v\n%s", problems, texts[i])
		}
		set, err := models.Rerun(t.Context(), spec, models.Options{Workers: 1}, trialRuns)
		if err != nil {
			t.Fatal(err)
		}
		if lost := set.MaxOrZero(metricname.RecordsLostAcked); (lost > 0) != (i == 0) {
			t.Errorf("%g records are lost in:\n%s", lost, texts[i])
		}
	}
}

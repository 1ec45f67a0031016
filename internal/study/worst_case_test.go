package study_test

import (
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models/worstcase"
)

// The faults also make sends fail, which is the largest loss within the run. A year of stored records is far more.
func TestCauseOfTheWorstLossIsThatOfItsStoredRecords(t *testing.T) {
	t.Parallel()
	for rate, want := range map[string]string{
		"20/s":    "a broker lost its disks, and no other in-sync replica had the records (replication factor 1)",
		"0.001/s": "every replica of a partition lost its disk",
	} {
		spec, err := kafkasim.Load("testdata/two-topics.yaml", "topics.clicks.replication_factor=1",
			"topics.clicks.config.retention.ms=31536000000", "producers.web.rate="+rate)
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := study.FindWorstCases(t.Context(), spec, worstcase.Options{Faults: 1, BudgetShare: 0.02})
		if err != nil {
			t.Fatal(err)
		}

		loss := outcome.Cases[0].Total
		if loss.Cause != want {
			t.Errorf("at %s, %q wipes %g records with the cause %q", rate, loss.Story, loss.OlderRecords, loss.Cause)
		}
		if other := loss.Other; other != nil && other.Cause == want {
			t.Errorf("at %s, %q has the cause of the wipe", rate, other.Story)
		}
	}
}

package ledger_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios"
)

// TestMetricNamesMatchBatchModel checks that an empty measured run has the same metrics and time
// series, in the same order, as a simulation of the scenario.
func TestMetricNamesMatchBatchModel(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"healthy-baseline", "consumer-crash-eager", "leader-crash-acks-1", "unclean-election-elr-on",
		"share-poison-records", "cloud-follower-fetching", "cloud-compaction", "cloud-tiered-storage", "keda-burst",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, found := scenarios.ByName(name)
			if !found {
				t.Fatal("there is no such scenario")
			}
			s := newRunFromYAML(t, string(e.Source))
			// Shorten the scenario, because the simulation time grows with the duration of the
			// load.
			s.observations.Spec.Duration = 2 * time.Second
			s.observations.Spec.Drain = time.Second
			s.observations.Spec.Faults = nil
			model, err := batch.New(s.observations.Spec)
			if err != nil {
				t.Fatal(err)
			}
			simulated, err := model.NewRunner().Run(t.Context(), 0)
			if err != nil {
				t.Fatal(err)
			}
			s.observations.TimeSeriesGrid = model.TimeSeriesGrid()
			s.observations.RunEndTime = runStartTime().Add(2 * time.Second)
			for p := range s.observations.Spec.Producers {
				s.addJournal(journal.RoleProducer, p, 0, 0).shutDown()
			}
			for g := range s.observations.Spec.Groups {
				for m := range s.observations.Spec.Groups[g].Members {
					s.addJournal(journal.RoleConsumer, g, m+1, 0).shutDown()
				}
			}
			measured := s.analyze()
			var want, got []string
			for _, o := range simulated.Observations {
				want = append(want, o.Name)
			}
			for _, o := range measured.Observations {
				got = append(got, o.Name)
			}
			for _, series := range simulated.Series {
				want = append(want, "series "+series.Name)
			}
			for i, series := range measured.Series {
				got = append(got, "series "+series.Name)
				// Allow a longer measured series, because the simulated run may end earlier.
				if minPoints := len(simulated.Series[i].Values); len(series.Values) < minPoints {
					t.Errorf("series %s has %d points, simulated %d", series.Name, len(series.Values), minPoints)
				}
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("simulated and measured:\n%s", diff)
			}
		})
	}
}

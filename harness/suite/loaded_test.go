//go:build !windows

package suite

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/smallcopy"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestLoadedScenariosAreBusyAndRunAtFullSize(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for number := 1; number <= LoadedCaseCount; number++ {
		text, err := drawLoaded(7, number, checkVerifiable)
		if err != nil {
			t.Fatal(err)
		}
		spec := mustParse(text)

		if small, err := smallcopy.NewIfNeeded(spec, checkVerifiable); small != nil || err != nil {
			t.Errorf("%s does not run as it is: %v", spec.Name, err)
		}
		if rate := spec.Producers[0].Rate.Peak + spec.Producers[1].Rate.Peak; !(rate >= 10_000 && rate <= 30_000) {
			t.Errorf("%s has %v records/s", spec.Name, rate)
		}
		if faults := spec.Duration - (loadedFaultAt+loadedRecovery)*time.Second; faults < 2*time.Minute ||
			faults > 4*time.Minute {
			t.Errorf("the faults of %s last %v", spec.Name, faults)
		}
		for i := range spec.Groups {
			g := &spec.Groups[i]
			busy := float64(spec.Producers[i].Rate.Peak) * g.Processing.Time.Seconds() / float64(g.Members)
			if !(busy > 0.595 && busy < 0.855) { // The time has three digits.
				t.Errorf("group %s of %s is busy for %.3f of the time", g.Name, spec.Name, busy)
			}
		}

		last := "quiet"
		for _, f := range spec.Faults {
			last = fmt.Sprint(f.Kind, f.Target.Kind == scenario.TargetGroupMember)
		}
		if last == "quiet" && spec.Producers[0].Keys.Count > 0 {
			t.Errorf("the quiet scenario %s has keys", spec.Name)
		}
		seen[fmt.Sprint(len(spec.Faults), last, HasCoarseWindows(number))] = true
		seen[fmt.Sprint(len(spec.Faults), last, " acks ", spec.Producers[0].Config.Acks)] = true
		seen[fmt.Sprint("autoscaler ", spec.Groups[0].Autoscaler != nil)] = true
		seen[fmt.Sprint("keys ", spec.Producers[0].Keys.Count > 0)] = true
	}

	// Each case has its own incident and windows, and its own incident and acks.
	if want := 2*LoadedCaseCount + 4; len(seen) != want {
		t.Errorf("the series has %d combinations, want %d: %v", len(seen), want, seen)
	}
}

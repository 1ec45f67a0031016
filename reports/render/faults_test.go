package render

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestFaultsThatMatterAreListedFirst(t *testing.T) {
	t.Parallel()
	set := &result.Set{Cause: &result.Cause{Without: &result.FiguresWithoutFaults{Scheduled: []int{3}}}}
	for _, name := range []string{"first", "second", "third", "decisive"} {
		set.About.Faults = append(set.About.Faults, result.Fault{At: time.Second, Until: result.NoEndTime, Words: name})
	}
	if text := summarizeFaults(set)[0].Text; !strings.HasPrefix(text, set.About.Faults[3].Describe()+" at") ||
		!strings.Contains(text, "first") {
		t.Errorf("the faults are listed as %q", text)
	}
}

func TestSkippedFaultIsNotListedAsHavingHappened(t *testing.T) {
	t.Parallel()
	set := new(result.Set)
	set.About.Faults = []result.Fault{{At: time.Second, Until: result.NoEndTime, Words: "broker crash: broker 1"}}
	set.Warnings = []diag.Warning{diag.FaultSkipped.Warning("fault 1 was skipped")}
	golden.NewMessages(t).Check(t, "skipped", summarizeFaults(set)[0].Text)
}

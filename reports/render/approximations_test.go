package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

func TestTerminalListsApproximatedMetrics(t *testing.T) {
	messages := golden.NewMessages(t)
	set := &result.Set{
		Objectives: []result.ObjectiveResult{
			{Expression: "max(lag.records{group=g}) < 10", Metric: "lag.records{group=g}"},
		},
	}
	set.Approximations = []result.Approximation{
		{Metrics: []string{"lag.records"}, Statistics: []string{"max"}, Bias: result.TooHigh, Reason: "First reason."},
		{Metrics: []string{"network.out"}, Reason: "Second reason."},
	}
	for name, full := range map[string]bool{"short": false, "full": true} {
		var out strings.Builder
		if err := WriteTerminal(&out, set, TerminalOptions{ShowAllTables: full}); err != nil {
			t.Fatal(err)
		}
		messages.Check(t, name, out.String())
	}
}

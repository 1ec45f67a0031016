package parse

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestRunStartTimeComesFromTraces(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const twoTraces = `
scenario: t
duration: 1 min
cluster: {brokers: 3}
topics: [{name: e, partitions: 3, replication_factor: 3}]
producers:
  - {name: a, topic: e, rate: {shape: trace, file: a.csv}, record_size: 100 B}
  - {name: b, topic: e, rate: {shape: trace, file: b.csv}, record_size: 100 B}
`
	for _, c := range []struct {
		a, b, startTime string
		caveat          diag.Kind
	}{
		{"0,1\n60,2\n", "0,1\n", "", ""},
		{"2026-03-31 14:30,1\n2026-03-31 14:45,1\n", "0,1\n", "2026-03-31T14:30:00", ""},
		{"0,1\n", "14:30,1\n", "14:30:00", ""},
		{"14:30,1\n", "14:31,1\n", "14:30:00", ""},
		{"14:30,1\n", "0:00,1\n", "14:30:00", "trace_starts_differ"},
		{"1774967400,1\n", "2026-03-31T16:30:00+02:00,1\n", "2026-03-31T14:30:00Z", ""},
		// No warning, because 16:30 without a time zone could be 14:30 UTC.
		{"1774967400,1\n", "16:30,1\n", "2026-03-31T14:30:00Z", ""},
	} {
		read := func(name string) ([]byte, error) {
			return []byte(map[string]string{"a.csv": c.a, "b.csv": c.b}[name]), nil
		}
		spec, problems := Scenario("t.yaml", []byte(twoTraces), Options{ReadFile: read})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if spec.StartClockTime() != c.startTime {
			t.Errorf("%q and %q begin at %q, want %q", c.a, c.b, spec.StartClockTime(), c.startTime)
		}
		checkWarning(t, messages, c.a+" and "+c.b, caveatsOf(spec), c.caveat)
	}
}

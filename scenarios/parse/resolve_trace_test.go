package parse

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestRejectsInvalidTraces(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, source := range []string{
		"",
		"time,rate\n",
		"time,rate\n0,\n",
		"5,1\n",
		"0,1\n1,2\n1,3\n",
		"0,1,2\n",
		"0,fast\n",
		"0,1\nsoon,1\n",
		"0,-1\n",
		"0,99999999999999\n",
		"0,1\n1e400,1\n",
		"0,1\n,2\n",
		strings.Repeat("x", importer.MaxTraceFileBytes+1),
	} {
		_, err := importer.ParseTrace([]byte(source), "", 100)
		checkError(t, messages, fmt.Sprintf("%.20q", source), err)
	}
}

// Each file has 100 records per second at the start, 1,234.5 after half an hour, and 0 after an
// hour.
func TestParsesCommonTraceFormats(t *testing.T) {
	t.Parallel()
	want := []scenario.RatePoint{{At: 0, Rate: 100}, {At: 30 * time.Minute, Rate: 1234.5}, {At: time.Hour, Rate: 0}}
	for name, source := range map[string]string{
		"seconds":                  "0,100\n1800,1234.5\n3600,0\n",
		"units in cells":           "0 s,100/s\n30 min,1.2345k/s\n1 h,0/s\n",
		"Grafana's thousands":      "time,rate\n0,100\n1800,1.2345 K\n3600,0\n",
		"a unit in a heading":      "minutes,k records/s\n0,0.1\n30,1.2345\n60,0\n",
		"bytes, of records of 100": "minutes,cpu,KB/s\n0,1,10\n30,2,123.45\n60,3,0\n",
	} {
		if got, err := importer.ParseTrace([]byte(source), "", 100); err != nil || !slices.Equal(got.Points, want) {
			t.Errorf("%s: %v, %v; want %v", name, got, err, want)
		}
	}
}

// One file with a column per region can supply the rates of two producers.
func TestColumnKeySelectsTraceColumn(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	read := func(string) ([]byte, error) { return []byte("time,EU,US\n0:00,100,200\n1:00,300,400\n"), nil }
	parse := func(rate string) (*scenario.Spec, []scenario.Problem) {
		return Scenario("test.yaml", []byte(strings.Replace(smallScenario, "rate: 10/s", "rate: "+rate, 1)),
			Options{ReadFile: read})
	}
	for column, want := range map[string]float64{"EU": 300, "us": 400} {
		s, problems := parse("{shape: trace, file: day.csv, column: " + column + "}")
		if len(problems) > 0 || s.Producers[0].Rate.PeakWithoutBursts() != want {
			t.Errorf("column %s: %v", column, problems)
		}
	}
	for _, rate := range []string{
		"{shape: trace, file: day.csv}",
		"{shape: trace, file: day.csv, column: ASIA}",
		"{shape: trace, points: [{at: 0 s, rate: 1/s}], column: EU}",
		"{shape: constant, rate: 1/s, column: EU}",
	} {
		_, problems := parse(rate)
		checkSingleProblem(t, messages, rate, problems)
	}
}

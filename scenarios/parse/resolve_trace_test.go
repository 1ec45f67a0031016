package parse

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestRejectsInvalidTraces(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]string{
		"":                                       "no rows",
		"time,rate\n":                            "no rows",
		"time,rate\n0,\n":                        "no numeric column",
		"5,1\n":                                  "line 1: the first point is at 5 s",
		"0,1\n1,2\n1,3\n":                        "line 3: the time 1 appears twice",
		"0,1,2\n":                                "2 value columns",
		"0,fast\n":                               `line 1: "fast" is not a number`,
		"0,1\nsoon,1\n":                          `line 2: "soon" is not a recognized time`,
		"0,-1\n":                                 "the rate -1/s is out of range",
		"0,99999999999999\n":                     "from 0 to 1G/s",
		"0,1\n1e400,1\n":                         "1e400",
		"0,1\n,2\n":                              "line 2: the time in column 1 is missing",
		strings.Repeat("x", maxTraceFileBytes+1): "the maximum for a trace is",
	} {
		if points, err := parseTrace([]byte(source), "", 100); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("parseTrace(%.20q) = %v, %v; want an error with %q", source, points, err, want)
		}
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
		if got, err := parseTrace([]byte(source), "", 100); err != nil || !slices.Equal(got.points, want) {
			t.Errorf("%s: %v, %v; want %v", name, got, err, want)
		}
	}
}

// One file with a column per region can supply the rates of two producers.
func TestColumnKeySelectsTraceColumn(t *testing.T) {
	t.Parallel()
	read := func(string) ([]byte, error) { return []byte("time,EU,US\n0:00,100,200\n1:00,300,400\n"), nil }
	parse := func(rate string) (*scenario.Spec, []scenario.Problem) {
		return Scenario("test.yaml", []byte(strings.Replace(smallScenario, "rate: 10/s", "rate: "+rate, 1)), Options{ReadFile: read})
	}
	for column, want := range map[string]float64{"EU": 100, "us": 200} {
		s, problems := parse("{shape: trace, file: day.csv, column: " + column + "}")
		if len(problems) > 0 || float64(s.Producers[0].Rate.Points[0].Rate) != want {
			t.Errorf("column %s: %v", column, problems)
		}
	}
	for rate, want := range map[string]string{
		"{shape: trace, file: day.csv}":                              `2 value columns: "EU", "US"; select one, such as column: "EU"`,
		"{shape: trace, file: day.csv, column: ASIA}":                `no column is named "ASIA"; the columns are "EU", "US"`,
		"{shape: trace, points: [{at: 0 s, rate: 1/s}], column: EU}": "column applies only together with file",
		"{shape: constant, rate: 1/s, column: EU}":                   "column applies only to shape: trace",
	} {
		if _, problems := parse(rate); len(problems) != 1 || !strings.Contains(problems[0].Message, want) {
			t.Errorf("%s: %v; want %q", rate, problems, want)
		}
	}
}

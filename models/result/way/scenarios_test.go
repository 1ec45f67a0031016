package way_test

import (
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// A testCase is one document of testdata/scenarios.yaml. Its first line holds the largest way, its metric, the
// models that have the mechanism, and the group or service if there is one.
type testCase struct {
	way, metric, where string
	models             []string
	source             string
}

func readCases(t *testing.T) (all []testCase) {
	t.Helper()
	text, err := os.ReadFile("testdata/scenarios.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for source := range strings.SplitSeq(string(text), "---\n") {
		header, _, _ := strings.Cut(source, "\n")
		words := append(strings.Fields(header), "")
		all = append(all, testCase{words[1], words[2], words[4], strings.Split(words[3], ","), source})
	}
	return all
}

func (c *testCase) parse(t *testing.T) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("way.yaml", []byte("scenario: way\n"+c.source), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func hasWays(metric string) bool {
	base, _ := result.SplitMetricName(metric)
	return slices.Contains(append(slices.Clip(result.LostRecordMetricNames), metricname.RecordsTruncated,
		metricname.RequestsFailed,
		metricname.RequestsDropped, metricname.RecordsDuplicatedProduced, metricname.RecordsDuplicatedConsumed), base)
}

func TestLargestWayIsThePlantedOne(t *testing.T) {
	for _, c := range effort.Sample(4, readCases(t)) {
		for _, model := range c.models {
			t.Run(c.way+"/"+model, func(t *testing.T) {
				t.Parallel()
				set, err := models.Simulate(t.Context(), c.parse(t), models.Options{
					Plane: model, Workers: 1, SamplesPerIncident: 2,
				})
				if err != nil {
					t.Fatal(err)
				}
				ways := set.Ways(c.metric)
				t.Logf("%+v", ways)
				if len(ways) == 0 || ways[0].Way.String() != c.way || ways[0].Where != c.where {
					t.Errorf("%s has the ways %+v, want %s at %q first", c.metric, ways, c.way, c.where)
				}
				checkSums(t, set)
			})
		}
	}
}

// checkSums checks that the ways of every count add up to it, with and without labels.
func checkSums(t *testing.T, set *result.Set) {
	t.Helper()
	for i := range set.Metrics {
		name := set.Metrics[i].Name
		sum := 0.0
		for _, w := range set.Ways(name) {
			sum += w.Records
			if w.Way == way.None || w.Run < 1 || !(w.At >= 0) {
				t.Errorf("%s has the incomplete way %+v", name, w)
			}
		}
		if want := set.MeanOrZero(name); hasWays(name) && !(math.Abs(sum-want) <= 1e-9*want) {
			t.Errorf("the ways of %s add up to %g, want %g", name, sum, want)
		}
	}
}

func TestEventLogHasTheCountedWays(t *testing.T) {
	for _, c := range readCases(t) {
		if !slices.Contains(c.models, modelname.Batch) || strings.HasPrefix(c.metric, "requests.") {
			continue
		}
		t.Run(c.way, func(t *testing.T) {
			t.Parallel()
			model, err := batch.New(c.parse(t))
			if err != nil {
				t.Fatal(err)
			}
			run, log, err := model.NewRunner().Record(t.Context(), 0)
			if err != nil {
				t.Fatal(err)
			}
			logged := map[[2]string]float64{}
			for _, r := range log.Records {
				logged[[2]string{r.Outcome.MetricName(), r.Way.String()}]++
				logged[[2]string{metricname.RecordsDuplicatedProduced, r.DuplicateWay.String()}]++
			}
			for _, r := range log.ProcessedRecords {
				logged[[2]string{metricname.RecordsDuplicatedConsumed, r.Way.String()}]++
			}
			for _, b := range log.Batches {
				logged[[2]string{metricname.RecordsDuplicatedProduced, b.ResendWay.String()}] += float64(max(0,
					b.OccurrencesInFinalLog-1) * b.RecordCount)
			}
			checkLoggedWays(t, run.Ways, logged)
		})
	}
}

// checkLoggedWays compares the ways of a run with the numbers of logged records, by metric and way.
func checkLoggedWays(t *testing.T, counted []way.Breakdown, logged map[[2]string]float64) {
	t.Helper()
	for _, b := range counted {
		if _, labels := result.SplitMetricName(b.Metric); labels != "" || b.Metric == metricname.RecordsTruncated {
			continue
		}
		sums := map[way.Way]float64{}
		for _, x := range b.Counts {
			sums[x.Way] += x.Records
		}
		for w, want := range sums {
			if got := logged[[2]string{b.Metric, w.String()}]; got != want {
				t.Errorf("the event log has %g records of %s with the way %s, want %g", got, b.Metric, w, want)
			}
		}
	}
}

package agreement

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/testsupport/ordinary"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestOrdinaryPipelines compares the models on generated scenarios with two regions. Every run must
// conserve its records. The test surveys whether the models agree on every figure of pipelineFigures.
func TestOrdinaryPipelines(t *testing.T) {
	generate := func(seed int) ordinary.Scenario {
		text := ordinary.GeneratePipeline(seed)
		return ordinary.Scenario{YAML: text, BatchYAML: text}
	}
	checkAgreement(t, generate,
		func(t *testing.T, x ordinary.Scenario) (differences []difference, broken []string) {
			t.Helper()
			return newPipelineStudy(t, x.YAML).compare()
		})
}

// A pipelineFigure is a quantity of one run.
type pipelineFigure struct {
	name       string
	negligible float64
	of         func(*result.Replication) float64
}

func pipelineFigures(spec *scenario.Spec) (all []pipelineFigure) {
	add := func(negligible float64, metrics ...string) {
		all = append(all, pipelineFigure{
			strings.Join(metrics, " + "),
			negligible,
			func(r *result.Replication) float64 { return sumOf(r, metrics...) },
		})
	}
	add(negligibleRecords, "records.lost.acked", "records.lost.unconfirmed", "records.lost.retention")
	add(negligibleRecords, "records.lost.buffer", "records.lost.expired", "records.lost.client_crash")
	for _, name := range []string{"records.lost.skipped", "records.duplicated.produced", "rpo.records", "rpo.acked"} {
		add(negligibleRecords, name)
	}
	for _, name := range []string{"produce.stall", "regions.delay", "rpo.time", "rto.producers", "rto.consumers"} {
		add(negligibleSeconds, name)
	}
	for _, l := range groupLabels(spec) {
		add(negligibleRecords, "records.duplicated.consumed"+l)
		add(negligibleRecords, "lag.records"+l)
		add(negligibleSeconds, "lag.time"+l)
	}
	for i, path := range spec.Paths() {
		to := " on the path to " + spec.Groups[path.Group].Name
		all = append(all,
			pipelineFigure{
				"lost" + to,
				negligibleRecords,
				func(r *result.Replication) float64 { return r.Paths[i].Lost() },
			},
			pipelineFigure{
				"duplicated" + to,
				negligibleRecords,
				func(r *result.Replication) float64 { return r.Paths[i].Duplicated },
			})
	}
	return all
}

// sumOf returns the sum of the named metrics in a run. It takes the maximum of a distribution, and 0
// for a metric without a value, such as the RPO of a run without a failover.
func sumOf(run *result.Replication, metrics ...string) (sum float64) {
	for i := range run.Observations {
		switch o := &run.Observations[i]; {
		case !o.Observed || !slices.Contains(metrics, o.Name):
		case o.Distribution == nil:
			sum += o.Value
		case strings.HasPrefix(o.Name, "lag.records"):
			sum += float64(o.Distribution.Max())
		default:
			sum += time.Duration(o.Distribution.Max()).Seconds()
		}
	}
	return sum
}

// A pipelineStudy compares the two models on one pipeline. It keeps the runs, because a result.Set has no counts of
// paths per run.
type pipelineStudy struct {
	t           *testing.T
	spec        *scenario.Spec
	batch, flow []result.Replication
}

func newPipelineStudy(t *testing.T, text string) *pipelineStudy {
	t.Helper()
	spec, problems := parse.Scenario("pipeline.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		t.Fatalf("invalid scenario: %v\n%s", problems, text)
	}
	return &pipelineStudy{t: t, spec: spec}
}

// compare adds runs while a figure seems to differ. It returns the differences that remain, and the broken rules.
func (s *pipelineStudy) compare() (differences []difference, broken []string) {
	model, err := batch.New(s.spec)
	if err != nil {
		s.t.Fatal(err)
	}
	sampler := impact.NewSampler(s.spec, impact.Options{
		SamplesPerIncident: screeningRuns, Workers: 1, Cache: new(impact.Cache),
	})
	flowModel := flow.New(s.spec)
	batchRunner := model.NewRunner()
	flowRunner := flowModel.NewRunner(sampler)
	check := func(run result.Replication, err error) result.Replication {
		if err != nil {
			s.t.Fatal(err)
		}
		return run
	}
	for i := 0; i < screeningRuns || (i < confirmingRuns && len(differences) > 0); i++ {
		s.batch = append(s.batch, check(batchRunner.Run(s.t.Context(), i)))
		s.flow = append(s.flow, check(flowRunner.Run(s.t.Context(), i)))
		differences = s.differences()
	}
	return differences, slices.Concat(unconservedRuns("batch", s.batch), unconservedRuns("flow", s.flow))
}

// differences describes the figures that differ.
func (s *pipelineStudy) differences() (found []difference) {
	for _, f := range pipelineFigures(s.spec) {
		var inBatch, inFlow []float64
		for i := range s.batch {
			inBatch, inFlow = append(inBatch, f.of(&s.batch[i])), append(inFlow, f.of(&s.flow[i]))
		}
		if !isSignificant(inBatch, inFlow, f.negligible) {
			continue
		}
		found = append(found, difference{f.name, stat.Mean(inBatch, nil), stat.Mean(inFlow, nil)})
	}
	return found
}

// unconservedRuns describes the runs in which not every record has exactly one outcome.
func unconservedRuns(model string, runs []result.Replication) (messages []string) {
	outcomes := append(slices.Clip(result.LostRecordMetricNames), "records.delivered", "records.in_flight_at_end")
	for i := range runs {
		generated := sumOf(&runs[i], "records.generated")
		accounted := sumOf(&runs[i], outcomes...)
		if generated == 0 || generated != accounted {
			messages = append(messages, fmt.Sprintf("run %d of the %s model has %.0f records, but %.0f have an outcome",
				i, model, generated, accounted))
		}
	}
	return messages
}

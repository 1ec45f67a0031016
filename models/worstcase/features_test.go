package worstcase

import (
	"cmp"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/generate"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestEveryFeatureCanBeSearched(t *testing.T) {
	t.Parallel()
	catalog, err := generate.NewFeatureCatalog()
	if err != nil {
		t.Fatal(err)
	}
	var texts []string
	if !effort.IsMeasuring() {
		for _, shipped := range scenarios.Embedded() {
			texts = append(texts, string(shipped.Source))
		}
	}
	target := generate.TestTarget{Model: "batch", CheckSupported: models.CheckBatchModelSupport}
	for _, seed := range effort.Seeds(t, effort.Counts{Long: 20}) {
		texts = append(texts, catalog.RandomScenario(target, uint64(seed)).YAMLText)
	}
	for i, text := range texts {
		spec, problems := parse.Scenario("test.yaml", []byte(text), parse.Options{
			ReadFile: parse.ReadFiles(catalog.Files),
		})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		spec.WorstCase = scenario.WorstCaseLimits{Duration: 15 * time.Second, Zones: true}
		if err := tryFaults(t, spec, i); err != nil {
			t.Errorf("%v\n%s", err, text)
		}
	}
}

// tryFaults simulates one fault in each small copy, and writes its scenario. The kinds of fault take turns.
func tryFaults(t *testing.T, spec *scenario.Spec, turn int) error {
	t.Helper()
	o := Options{Faults: 1, Cache: new(models.Cache)}
	s, err := newSearch(spec, storedIn(spec, o), backlogs{}, o)
	if err != nil {
		return err
	}
	for i := range s.peak.Producers {
		if rate := &s.peak.Producers[i].Rate; rate.Shape != scenario.ConstantRate &&
			s.peak.ServiceOwningProducer(i) < 0 {
			t.Errorf("a rate is not constant:\n%s", s.peak.Text)
		}
	}
	for _, c := range s.copies {
		q := c.singleFaults()[turn%len(c.events)]
		_, ofCopy := c.screening.simulate(t.Context(), q)
		_, ofText := q.fullSize()
		err = cmp.Or(err, ofCopy, ofText)
	}
	return err
}

package diskcache

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/generate"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/cache"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A countingStore counts the results that it does not have.
type countingStore struct {
	*Store
	misses atomic.Int64
}

func (s *countingStore) Load(key cache.Key, pointer any) bool {
	found := s.Store.Load(key, pointer)
	if !found {
		s.misses.Add(1)
	}
	return found
}

// A file is a scenario with its overrides.
type file struct {
	name, text string
	overrides  []string
	imports    []scenario.File
}

// parse returns nil if the file is invalid.
func (f file) parse() (*scenario.Spec, []scenario.Problem) {
	options := parse.Options{ReadFile: parse.ReadFiles(f.imports)}
	for _, o := range f.overrides {
		path, value, _ := strings.Cut(o, "=")
		options.Overrides = append(options.Overrides, scenario.Override{Path: path, Value: value})
	}
	return parse.Scenario(cmp.Or(f.name, "original.yaml"), []byte(f.text), options)
}

func (f file) mustParse(t *testing.T) *scenario.Spec {
	t.Helper()
	spec, problems := f.parse()
	if spec == nil {
		t.Fatal(problems)
	}
	return spec
}

// moved returns the file under another name, with other line numbers.
func (f file) moved() file {
	f.name = "moved.yaml"
	f.text = "# a comment\n" + f.text
	return f
}

func (f file) with(override string) file {
	f.overrides = append(slices.Clip(f.overrides), override)
	return f
}

// outputOf returns the JSON of a study, followed by the work of its own runs.
func outputOf(ctx context.Context, t *testing.T, f file, o study.Options) string {
	t.Helper()
	r, err := study.Run(ctx, f.mustParse(t), o)
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	check(t, r.Set.WriteJSON(&text))
	return fmt.Sprint(&text, r.Set.Work.Own(), r.Set.Work.Total())
}

func checkSameOutput(t *testing.T, got, want string) {
	t.Helper()
	at := 0
	for at < min(len(got), len(want)) && got[at] == want[at] {
		at++
	}
	if got != want {
		from := max(0, at-200)
		t.Errorf("with the cache:\n%.400s\nwithout:\n%.400s", got[from:], want[from:])
	}
}

func generatedFile(catalog *generate.FeatureCatalog, model string, seed int) file {
	target := generate.TestTarget{Model: model, CheckSupported: func(spec *scenario.Spec) error {
		_, err := models.ChooseModel(spec, model)
		return err
	}}
	return file{text: catalog.RandomScenario(target, uint64(seed)).YAMLText, imports: catalog.Files}
}

// editAtRandom returns a moved file with one valid edit.
func editAtRandom(f file, seed int) file {
	random := rng.New(uint64(seed), "diskcache", "edits")
	for {
		edited := f.moved().with(builder.Pick(&random,
			"objectives=['max(lag.time) < 1 s', 'records.lost.acked < 5']",
			"objectives=['p99(produce.latency) < 1 min']",
			"consumers.readers.members=2",
			"consumers.readers.autoscaler={kind: keda, lag_threshold: 100, min: 1, max: 3}",
			"topics.out.partitions=2",
			"topics.events.config={min.insync.replicas: 3}",
			"producers.app.record_size=2 KB",
			"runs=3",
			"scenario=renamed",
		))
		if spec, _ := edited.parse(); spec != nil {
			return edited
		}
	}
}

// TestEditedScenarioGivesTheSameBytesWithAFullCache fills the cache with a generated scenario, and then edits it.
func TestEditedScenarioGivesTheSameBytesWithAFullCache(t *testing.T) {
	t.Parallel()
	catalog, err := generate.NewFeatureCatalog()
	check(t, err)

	for model, counts := range map[string]effort.Counts{
		"batch": {Quick: 6, Long: 4}, "flow": {Quick: 1, Long: 1}, "years": {Long: 1},
	} {
		t.Run(model, func(t *testing.T) {
			for _, seed := range effort.Seeds(t, counts) {
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					original := generatedFile(catalog, model, seed)
					edited := editAtRandom(original, seed)
					t.Log(edited.text, edited.overrides)
					if _, err := models.ChooseModel(edited.mustParse(t), model); err != nil {
						edited = original.moved()
					}

					options := study.Options{Model: models.Options{Plane: model}}
					options.Skip[study.Windows] = !effort.IsLong()
					options.Skip[study.Fixes] = !effort.IsLong()
					cached := cache.With(t.Context(), mustOpen(t, t.TempDir()))
					outputOf(cached, t, original, options)
					checkSameOutput(t, outputOf(cached, t, edited, options), outputOf(t.Context(), t, edited, options))
				})
			}
		})
	}
}

func TestKeyOmitsTheFileAndTheLimits(t *testing.T) {
	t.Parallel()
	catalog, err := generate.NewFeatureCatalog()
	check(t, err)
	store := mustOpen(t, t.TempDir())

	for _, seed := range effort.Seeds(t, effort.Counts{Quick: 20, Long: 60}) {
		f := generatedFile(catalog, "batch", seed)
		original := f.with("objectives=['records.lost.acked < 5']")
		edited := f.moved().with("objectives=['records.lost.acked <= 7']").with("scenario=renamed")
		before := original.mustParse(t).RunInputs()
		after := edited.mustParse(t).RunInputs()
		if store.KeyOf(before) != store.KeyOf(after) {
			t.Errorf("the key changes with the name, the lines or a limit of:\n%s\n%s", f.text,
				gocmp.Diff(before, after, gocmp.Exporter(func(reflect.Type) bool { return true })))
		}
	}
}

const (
	secret    = "hunter2"
	smallText = `scenario: small
duration: 30 s
runs: 2
cluster: {brokers: 3, controllers: 3}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 20/s, record_size: 1 KB, config: {ssl.key.password: ` + secret + `}}]
consumers: [{group: readers, topics: [events], members: 2, processing: 1 ms}]
objectives: ['max(lag.time) < 5 min']
faults:
  - {at: 5 s, kind: broker_crash, target: broker 1, duration: 10 s}
`
)

func TestEditedLimitSimulatesNothing(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		folder := t.TempDir()
		store := &countingStore{Store: mustOpen(t, folder)}
		cached := cache.With(t.Context(), store)
		options := study.Options{Model: models.Options{Plane: model}}
		original := file{text: smallText}
		outputOf(cached, t, original, options)

		store.misses.Store(0)
		edited := original.moved().with("objectives=['max(lag.time) < 6 min']")
		checkSameOutput(t, outputOf(cached, t, edited, options), outputOf(t.Context(), t, edited, options))
		if n := store.misses.Load(); n > 0 {
			t.Errorf("%s model: %d results are computed again", model, n)
		}

		for _, path := range filesOf(t, folder) {
			if data, err := os.ReadFile(path); err != nil || bytes.Contains(data, []byte(secret)) {
				t.Errorf("%s has the password, or the error %v", path, err)
			}
		}
	}
}

// They decide whether the bound for any few faults lowers a run's own loss bound.
func TestLimitsOfTheWorstCaseAreInTheKey(t *testing.T) {
	t.Parallel()
	store := mustOpen(t, t.TempDir())
	original := file{text: smallText}.with("cluster.zones=3")
	edited := original.with("worst_case={zones: true}")
	if store.KeyOf(original.mustParse(t).RunInputs()) == store.KeyOf(edited.mustParse(t).RunInputs()) {
		t.Error("the keys are equal")
	}
}

// The second crash is skipped, because its broker is down.
func TestWarningQuotesTheCurrentLineOfAFault(t *testing.T) {
	t.Parallel()
	original := file{text: smallText + "  - {at: 6 s, kind: broker_crash, target: broker 1, duration: 1 s}\n"}
	for _, model := range []string{"batch", "flow"} {
		cached := cache.With(t.Context(), mustOpen(t, t.TempDir()))
		for line, f := range map[string]file{"line 11": original, "line 12": original.moved()} {
			set, err := models.Simulate(cached, f.mustParse(t), models.Options{Plane: model, Workers: 1})
			check(t, err)
			if text := fmt.Sprint(set.Warnings); !strings.Contains(text, line) {
				t.Errorf("%s model: no warning has %q: %s", model, line, text)
			}
		}
	}
}

//nolint:forbidigo // only tests use this package, so it may access files
package reference

import (
	"bytes"
	"context"
	_ "embed" // for the stored figures
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

const (
	// BatchRuns is the number of runs of a scenario in the batch model.
	BatchRuns = 3
	// FlowRuns is the number of runs in the flow model. A limit on a maximum cannot pass with fewer.
	FlowRuns = 6
)

const batchFile = "batch.jsonl"

//go:embed batch.jsonl
var storedEntries []byte

// An entry is a line of batchFile.
type entry struct {
	Seed    int     `json:"seed"`
	Hash    string  `json:"hash"` // of the scenario's text
	Figures Figures `json:"figures"`
}

// A Cache provides the results of both models. It detects a change of a scenario, but not of a model or a default:
// delete flow-*.json or batch.jsonl from its directory after changing one. It is not safe for concurrent use.
type Cache struct {
	Dir string // "" keeps nothing
}

// Batch returns the batch model's figures. It simulates the scenario unless they are stored or cached.
func (c Cache) Batch(ctx context.Context, s *Scenario) (Figures, error) {
	cached, err := c.read(batchFile)
	if err != nil {
		return nil, err
	}
	entries, err := decodeEntries(slices.Concat(cached, storedEntries))
	if err != nil {
		return nil, err
	}
	if e := entries[s.Seed]; e.Hash == s.hash() {
		return e.Figures, nil
	}
	return c.renewBatch(ctx, s)
}

// renewBatch simulates a scenario in the batch model, and replaces its cached figures.
func (c Cache) renewBatch(ctx context.Context, s *Scenario) (Figures, error) {
	set, err := s.simulate(ctx, modelname.Batch, BatchRuns)
	if err != nil {
		return nil, err
	}
	cached, err := c.read(batchFile)
	if err != nil {
		return nil, err
	}
	entries, err := decodeEntries(cached)
	if err != nil {
		return nil, err
	}
	figures := FiguresOf(set)
	entries[s.Seed] = entry{Seed: s.Seed, Hash: s.hash(), Figures: figures}
	var text bytes.Buffer
	for _, seed := range slices.Sorted(maps.Keys(entries)) {
		if err := json.NewEncoder(&text).Encode(entries[seed]); err != nil {
			return nil, err
		}
	}
	return figures, c.write(batchFile, text.Bytes())
}

func decodeEntries(text []byte) (map[int]entry, error) {
	entries := map[int]entry{}
	for line := range bytes.Lines(text) {
		var e entry
		if err := json.Unmarshal(line, &e); err != nil {
			return nil, fmt.Errorf("%s: %w", batchFile, err)
		}
		entries[e.Seed] = e
	}
	return entries, nil
}

// Flow returns the flow model's result. Whether it was cached or not, it has only the fields that JSON stores.
func (c Cache) Flow(ctx context.Context, s *Scenario) (*result.Set, error) {
	name := fmt.Sprintf("flow-%d-%s.json", s.Seed, s.hash())
	cached, err := c.read(name)
	if err != nil {
		return nil, err
	}
	if len(cached) > 0 {
		return result.Read(bytes.NewReader(cached))
	}
	set, err := s.simulate(ctx, modelname.Flow, FlowRuns)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	if err := set.WriteJSON(&text); err != nil {
		return nil, err
	}
	if err := c.write(name, text.Bytes()); err != nil {
		return nil, err
	}
	return result.Read(&text)
}

func (s *Scenario) simulate(ctx context.Context, model string, runs int) (*result.Set, error) {
	spec := *s.Spec
	spec.Replications = runs
	set, err := models.Simulate(ctx, &spec, models.Options{
		Plane: model, Workers: runtime.GOMAXPROCS(0), Version: "reference",
	})
	if err != nil {
		return nil, fmt.Errorf("%s in the %s model: %w", spec.Name, model, err)
	}
	return set, nil
}

// read returns the contents of a cached file, or nil if there is none.
func (c Cache) read(name string) ([]byte, error) {
	if c.Dir == "" {
		return nil, nil
	}
	text, err := os.ReadFile(filepath.Join(c.Dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return text, err
}

func (c Cache) write(name string, text []byte) error {
	if c.Dir == "" {
		return nil
	}
	if err := os.MkdirAll(c.Dir, 0o777); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(c.Dir, name), text, 0o666)
}

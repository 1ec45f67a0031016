package verifier

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/kafkasim/kafkasim/harness/suite"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Series is a set of generated scenarios and their measurements. Dir has a folder for each scenario:
//
//	scenario.yaml      written once, so that another version of kafkasim continues and scores the same scenario
//	repetition-N.json  a finished repetition, as a partial result
//	discarded-N.json   an attempt that was disturbed, failed or was interrupted
//	measured.json      the finished repetitions together
type Series struct {
	Host
	Suite       suite.Suite
	Dir         string
	Seed        uint64
	Repetitions int // per scenario
	MaxRetries  int // of disturbed repetitions per scenario, including those of earlier invocations

	scenarios []*seriesScenario
}

// A Host gives a Series access to files, real Kafka and the terminal. All fields are required.
type Host struct {
	ReadFile   func(path string) ([]byte, error)
	WriteFile  func(path string, write func(io.Writer) error) error // creates missing folders
	RemoveFile func(path string) error                              // ignores a missing file

	Parse           func(path string, text []byte) (*scenario.Spec, []scenario.Problem)
	CheckMeasurable func(*scenario.Spec) error
	FindCapacity    CapacityFinder
	RunOnKafka      func(context.Context, *scenario.Spec, Attempt) error
	// IsFatal reports whether an error of RunOnKafka prevents every other measurement too.
	IsFatal func(error) bool

	LogProgress func(format string, args ...any)
	LogError    func(format string, args ...any)
}

// A CapacityFinder returns a check of whether the machine carries a scenario's load.
type CapacityFinder func(context.Context) (func(*scenario.Spec) error, error)

// An Attempt resumes the measurement of a scenario. The fields are those of measure.Options.
type Attempt struct {
	FirstRepetition int
	MaxRetries      int
	OnRepetition    func(result.Header, result.Replication) error
	OnDisturbance   func(diag.Warning) error
}

// ScenarioCount returns the number of scenarios that Load has read or drawn.
func (x *Series) ScenarioCount() int { return len(x.scenarios) }

// Load reads the scenarios of up to count cases. It draws those that the directory lacks if drawsMissing is set,
// and otherwise stops at the first of them.
func (x *Series) Load(ctx context.Context, count int, drawsMissing bool) error {
	var checkCapacity func(*scenario.Spec) error // nil until a case is missing, so that stored cases need no engine
	for number := 1; number <= count; number++ {
		members, err := x.readCase(number)
		if errors.Is(err, fs.ErrNotExist) && drawsMissing {
			if checkCapacity == nil {
				if checkCapacity, err = x.findCapacityCheck(ctx); err != nil {
					return err
				}
			}
			if err := x.drawCase(ctx, number, count, checkCapacity); err != nil {
				return err
			}
			members, err = x.readCase(number)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		x.scenarios = append(x.scenarios, members...)
	}
	return nil
}

func (x *Series) newCase(number int) (members []*seriesScenario) {
	for i, name := range x.Suite.Names(x.Seed, number) {
		members = append(members, &seriesScenario{name: name, dir: filepath.Join(x.Dir, name), isControl: i > 0})
	}
	return members
}

func (x *Series) readCase(number int) (members []*seriesScenario, err error) {
	members = x.newCase(number)
	for _, c := range members {
		c.text, err = x.ReadFile(c.scenarioPath())
		if err = cmp.Or(err, x.loadAttempts(c)); err != nil {
			return nil, err
		}
	}
	return members, nil
}

// findCapacityCheck returns a check of a scenario's load. Only the loaded suite depends on the machine.
func (x *Series) findCapacityCheck(ctx context.Context) (func(*scenario.Spec) error, error) {
	if x.Suite != suite.Loaded {
		return func(*scenario.Spec) error { return nil }, nil
	}
	return x.FindCapacity(ctx)
}

// drawCase writes the scenarios of a case.
func (x *Series) drawCase(ctx context.Context, number, count int, checkCapacity func(*scenario.Spec) error) error {
	if x.Suite == suite.Losses {
		x.LogProgress("searching for sequence %d of %d", number, count)
	}
	members := x.newCase(number)
	texts, err := x.Suite.DrawCase(ctx, x.Seed, number, func(spec *scenario.Spec) error {
		return cmp.Or(models.CheckBatchModelSupport(spec), x.CheckMeasurable(spec), checkCapacity(spec))
	})
	if err != nil {
		return fmt.Errorf("%s: %w", members[0].name, err)
	}
	for i, c := range members {
		if err := x.writeText(c.scenarioPath(), texts[i]); err != nil {
			return err
		}
	}
	return nil
}

func (x *Series) writeText(path, text string) error {
	return x.WriteFile(path, func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	})
}

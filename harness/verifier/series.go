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
	RunOnKafka      func(context.Context, *scenario.Spec, Attempt) error
	// IsFatal reports whether an error of RunOnKafka prevents every other measurement too.
	IsFatal func(error) bool

	LogProgress func(format string, args ...any)
	LogError    func(format string, args ...any)
}

// An Attempt resumes the measurement of a scenario. The fields are those of measure.Options.
type Attempt struct {
	FirstRepetition int
	MaxRetries      int
	OnRepetition    func(result.Header, result.Replication) error
	OnDisturbance   func(diag.Warning) error
}

// ScenarioCount returns the number of scenarios that Load has read or drawn.
func (x *Series) ScenarioCount() int { return len(x.scenarios) }

// Load reads up to count scenarios. It draws those that the directory lacks if drawsMissing is set,
// and otherwise stops at the first of them.
func (x *Series) Load(count int, drawsMissing bool) error {
	for number := 1; number <= count; number++ {
		name := suite.Name(x.Seed, number)
		c := &seriesScenario{name: name, dir: filepath.Join(x.Dir, name)}
		text, err := x.ReadFile(c.scenarioPath())
		if errors.Is(err, fs.ErrNotExist) {
			if !drawsMissing {
				return nil
			}
			text, err = x.drawScenario(number, c)
		}
		if err = cmp.Or(err, x.loadAttempts(c)); err != nil {
			return err
		}
		c.text = text
		x.scenarios = append(x.scenarios, c)
	}
	return nil
}

func (x *Series) drawScenario(number int, c *seriesScenario) ([]byte, error) {
	text, err := suite.Draw(x.Seed, number, func(spec *scenario.Spec) error {
		return cmp.Or(models.CheckBatchModelSupport(spec), x.CheckMeasurable(spec))
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.name, err)
	}
	return []byte(text), x.writeText(c.scenarioPath(), text)
}

func (x *Series) writeText(path, text string) error {
	return x.WriteFile(path, func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	})
}

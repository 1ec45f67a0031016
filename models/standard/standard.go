// Package standard puts a setup through the faults that every cluster meets sooner or later: one
// scenario for each, made of the user's own by other values for some of its keys.
package standard

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Case is a scenario with one standard fault.
type Case struct {
	Name  string // a stable name: broker-crash
	Words string // what happens in it: one broker crashes
	Spec  *scenario.Spec
	// Set is what makes it of the scenario, for --set.
	Set []scenario.Override
}

// Times of a case.
const (
	calm    = 15 * time.Second // under load before anything breaks, so that clients and groups are at rest
	longest = 5 * time.Minute
)

// Of makes the cases of a scenario, and says of each fault that it cannot have why. read reads the
// files that the scenario names, as in parse.Scenario; nil: it names none.
//
// Each case has one fault instead of the scenario's, and lasts until all is level again. A load that
// varies is at its peak throughout. Of the objectives those on loss, duplicates and order are left:
// others speak of the scenario's own faults.
func Of(spec *scenario.Spec, read parse.ReadFile) (cases []Case, skipped []string) {
	if _, err := models.ChoosePlane(spec, "auto"); err != nil {
		return nil, []string{"all standard faults: " + err.Error()}
	}
	common := append(steadyLoad(spec), scenario.Override{Path: "warmup", Value: "5 s"}, scenario.Override{Path: "objectives", Value: list(objectives(spec))})
	for _, f := range faults(spec) {
		if f.why != "" {
			skipped = append(skipped, f.words+": "+f.why)
			continue
		}
		c := Case{Name: f.name, Words: f.words, Set: append(slices.Clip(common),
			scenario.Override{Path: "description", Value: f.words},
			scenario.Override{Path: "duration", Value: seconds(min(longest, calm+f.lasts))},
			scenario.Override{Path: "faults", Value: list(f.faults)},
		)}
		var err error
		if c.Spec, err = reparse(spec, c.Set, read); err != nil {
			skipped = append(skipped, f.words+": "+err.Error())
			continue
		}
		cases = append(cases, c)
	}
	return cases, skipped
}

// reparse is the scenario with other values for some keys, if something runs it.
func reparse(spec *scenario.Spec, set []scenario.Override, read parse.ReadFile) (*scenario.Spec, error) {
	all := append(slices.Clip(spec.Overrides), set...)
	other, problems := parse.Scenario(spec.Source, []byte(spec.Text), parse.Options{Overrides: all, ReadFile: read})
	if len(problems) > 0 {
		return nil, errors.New(problems[0].Message)
	}
	if _, err := models.ChoosePlane(other, "auto"); err != nil { // what all cases have in common runs
		return nil, errors.New("the scenario runs as a day, which does not know this fault")
	}
	return other, nil
}

// steadyLoad lets producers and callers whose rate varies go on at their peak.
func steadyLoad(spec *scenario.Spec) []scenario.Override {
	var set []scenario.Override
	steady := func(path string, rate *scenario.Curve) {
		if rate.Shape != scenario.ConstantRate || len(rate.Bursts) > 0 {
			set = append(set, scenario.Override{Path: path + ".rate", Value: strconv.FormatFloat(peak(rate), 'f', -1, 64) + "/s"})
		}
	}
	for i := range spec.Producers {
		publishes := func(s scenario.Service) bool { return s.Publishes != nil && *s.Publishes == i }
		if p := &spec.Producers[i]; !slices.ContainsFunc(spec.Services, publishes) { // else it has the rate of its callers
			steady("producers."+p.Name, &p.Rate)
		}
	}
	for i := range spec.Requests {
		steady("requests."+spec.Requests[i].Name, &spec.Requests[i].Rate)
	}
	return set
}

// peak is the highest rate of a curve, without its bursts.
func peak(c *scenario.Curve) float64 {
	highest := c.Peak
	for _, point := range c.Points {
		highest = max(highest, point.Rate)
	}
	return float64(highest)
}

// list is a list as a scenario has it on one line.
func list(items []string) string { return "[" + strings.Join(items, ", ") + "]" }

// seconds writes a time as a scenario has it.
func seconds(d time.Duration) string {
	return fmt.Sprintf("%d s", int64(d.Round(time.Second).Seconds()))
}

// Package suite draws the scenarios of `kafkasim verify --suite generated`: short runs on a few brokers
// with random clients, settings and faults. Package internal/testsupport/ordinary also draws scenarios, but for the
// models alone, on hardware and for durations that containers cannot provide.
//
// The package has no list of what can be measured. It draws each part of a scenario again until the
// parser and the caller's check accept it. The clients and the kinds of faults are drawn first and kept
// meanwhile, so that those with many restrictions are not drawn less often.
//
// In `--suite losses`, the worst-case search chooses the faults instead (losses.go). `--suite loaded` has
// ordinary clusters with heavy traffic and faults of minutes (loaded.go).
package suite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Limits on the draws. A part of which one draw in ten is accepted fails 60 draws with a probability of 0.2 %.
const (
	maxDrawsPerPart    = 60
	maxDrawsOfClients  = 20 // per choice of fault kinds
	maxDrawsOfKinds    = 10
	warmupSeconds      = 4 // excluded from the figures, while connections open and client JVMs warm up
	recoverySeconds    = 5 // of load after the last fault has ended
	longestDrainPeriod = "40 s"
)

// A Suite draws the numbered cases of a series. A case is one scenario, or a scenario and its control.
type Suite string

// The values of Suite, as --suite names them.
const (
	Generated Suite = "generated"
	Losses    Suite = "losses"
	Loaded    Suite = "loaded"
)

// IsKnown reports whether s is one of the suites above.
func (s Suite) IsKnown() bool { return s == Generated || s == Losses || s == Loaded }

// Names returns the names of a case's scenarios. Cases are numbered from 1.
func (s Suite) Names(seed uint64, number int) []string {
	name := fmt.Sprintf("%s-%d-%02d", s, seed, number)
	if s == Losses {
		return []string{name, name + "-control"}
	}
	return []string{name}
}

// DrawCase returns the text of each scenario that Names lists. check is that of Draw.
func (s Suite) DrawCase(
	ctx context.Context, seed uint64, number int, check func(*scenario.Spec) error,
) ([]string, error) {
	if s == Losses {
		return drawLoss(ctx, seed, number, check)
	}
	draw := Draw
	if s == Loaded {
		draw = drawLoaded
	}
	text, err := draw(seed, number, check)
	return []string{text}, err
}

// Draw returns the text of a series' scenario, which depends only on the arguments. check returns an error
// for a scenario that cannot be simulated or measured. Draw returns that error if no scenario passes.
func Draw(seed uint64, number int, check func(*scenario.Spec) error) (text string, err error) {
	g := &generator{random: rng.New(rng.DeriveSeed(seed, uint64(number)), "suite", "scenario"), check: check}
	for range maxDrawsOfKinds {
		kinds := g.faultKinds()
		for range maxDrawsOfClients {
			d := draft{name: Generated.Names(seed, number)[0], seed: seed}
			if d, err = g.complete(d, kinds); err == nil {
				return d.text(), nil
			}
		}
	}
	return "", err
}

type generator struct {
	random rng.Stream
	check  func(*scenario.Spec) error
}

// complete adds a workload with random clients, and a fault of each kind.
func (g *generator) complete(d draft, kinds []scenario.FaultKind) (draft, error) {
	producer := g.client()
	consumer := g.client()
	d, err := g.drawUntilAccepted(d, maxDrawsPerPart, func(d *draft) { g.addWorkload(d, producer, consumer, kinds) })
	for i := 0; i < len(kinds) && err == nil; i++ {
		d, err = g.drawUntilAccepted(d, maxDrawsPerPart, func(d *draft) { g.addFault(d, kinds[i]) })
	}
	return d, err
}

// drawUntilAccepted returns the first valid scenario that add makes of a copy of d, or the last error after maxDraws.
func (g *generator) drawUntilAccepted(d draft, maxDraws int, add func(*draft)) (_ draft, err error) {
	rejected := map[string]bool{}
	for range maxDraws {
		next := d
		next.faults = slices.Clone(d.faults)
		add(&next)
		if text := next.text(); !rejected[text] {
			if err = g.validate(text); err == nil {
				return next, nil
			}
			rejected[text] = true
		}
	}
	return d, err
}

func (g *generator) validate(text string) error {
	spec, problems := parse.Scenario("generated.yaml", []byte(text), parse.Options{})
	if len(problems) == 0 {
		problems = spec.BlockingProblems()
	}
	if len(problems) > 0 {
		return errors.New(problems[0].Message)
	}
	for i := range spec.Faults { // Such a fault is valid, but would be skipped.
		f := &spec.Faults[i]
		for _, t := range slices.Concat([]scenario.Target{f.Target}, f.Between[0], f.Between[1]) {
			if t.Kind == scenario.TargetFollowerOf && spec.Topics[t.Topic].ReplicationFactor == 1 {
				return errors.New("the partition has no follower")
			}
		}
	}
	return g.check(spec)
}

// pick returns one of the choices. A choice that is listed twice is twice as likely.
func pick[T any](g *generator, choices ...T) T { return choices[g.random.IntN(len(choices))] }

// sometimes returns text with probability p, and otherwise "".
func (g *generator) sometimes(p float64, text string) string {
	if g.random.Bernoulli(p) {
		return text
	}
	return ""
}

// A draft is a scenario whose parts are YAML in flow style.
type draft struct {
	name, description                 string
	seed                              uint64
	cluster, services                 string
	topics, producers, groups, faults []string
	members                           int // of the group that faults target
	lastFaultAt, lastFaultEnd         int // in seconds

	// The following have defaults for short scenarios.
	warmup, recovery int // in seconds
	drain            string
	runs             int
	objectives       []string
}

func (d *draft) text() string {
	var w writer.Writer
	w.Linef("scenario: %s", d.name)
	if d.description != "" {
		w.Lines("description: " + writer.Text(d.description))
	}
	w.Linef("seed: %d", d.seed)
	w.Linef("duration: %d s", max(warmupSeconds, d.lastFaultEnd)+cmp.Or(d.recovery, recoverySeconds))
	w.Linef("warmup: %d s", cmp.Or(d.warmup, warmupSeconds))
	if d.runs > 0 {
		w.Linef("runs: %d", d.runs)
	}
	w.Lines("drain: "+cmp.Or(d.drain, longestDrainPeriod), "cluster: "+d.cluster)
	if d.services != "" {
		w.Lines("services: " + d.services)
	}
	w.List("topics", d.topics...)
	w.List("producers", d.producers...)
	if len(d.groups) > 0 {
		w.List("consumers", d.groups...)
	}
	if len(d.faults) > 0 {
		w.List("faults", d.faults...)
	}
	if len(d.objectives) > 0 {
		w.List("objectives", d.objectives...)
	}
	return w.String()
}

// mapOf returns a YAML map of the entries that are not empty.
func mapOf(entries ...string) string {
	return "{" + strings.Join(slices.DeleteFunc(entries, func(e string) bool { return e == "" }), ", ") + "}"
}

// configOf returns the entry "config" with the settings that are not empty, or "" if there are none.
func configOf(settings ...string) string {
	if text := mapOf(settings...); text != "{}" {
		return "config: " + text
	}
	return ""
}

package worstcase

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/shrink/reduction"
	"github.com/kafkasim/kafkasim/scenarios/failure"
	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// atPeak returns a scenario with the clusters and clients of spec. It has no faults, its logs start empty, and each rate
// stays at its peak.
func atPeak(spec *scenario.Spec) (*scenario.Spec, error) {
	root, problems := parse.Tree([]byte(spec.Text), parse.Options{
		Overrides: slices.Concat(spec.Overrides, spec.OverridesForEmptyLogs()), ReadFile: parse.ReadFiles(spec.Files),
	})
	if len(problems) > 0 {
		return nil, errors.New(problems[0].Message)
	}
	keptKeys := []string{
		"scenario", "duration", "seed", "cluster", "clusters", "links", "topics", "producers", "consumers", "users",
		"services", "requests",
	}
	root.Entries = slices.DeleteFunc(root.Entries, func(e yamltree.Entry) bool {
		return !slices.Contains(keptKeys, e.Key)
	})
	peaks := map[string]float64{}
	for i := range spec.Producers {
		peaks[spec.Producers[i].Name] = reduction.PeakRate(&spec.Producers[i].Rate, spec.Duration)
	}
	holdRatesAtPeak(root.Get("producers"), peaks)
	for i := range spec.Requests {
		peaks[spec.Requests[i].Name] = reduction.PeakRate(&spec.Requests[i].Rate, spec.Duration)
	}
	holdRatesAtPeak(root.Get("requests"), peaks)
	startScaledOut(root.Get("consumers"), spec.Groups)
	text, err := rewrite.Format(root)
	if err != nil {
		return nil, err
	}
	// A comparison may have replaced the seed of the text.
	return parseWithFilesOf(spec, rewrite.SetSection(text, fmt.Sprintf("seed: %d\n", spec.Seed)))
}

// holdRatesAtPeak replaces the rate of each entry of a list, and starts a rollout at its last step.
func holdRatesAtPeak(list *yamltree.Node, peaks map[string]float64) {
	if list == nil {
		return
	}
	for _, entry := range list.Items {
		if steps := entry.Get("rollout").Get("steps"); steps != nil && len(steps.Items) > 0 {
			steps.Items = steps.Items[len(steps.Items)-1:]
			replaceValue(steps.Items[0], "at", "0 s")
		}
		if peak, found := peaks[reduction.FirstName(entry.Get("name"))]; found {
			replaceValue(entry, "rate", format.DecimalToSixPlaces(peak)+"/s")
		}
	}
}

// startScaledOut starts each autoscaled group at its largest size. Its usual start would leave it far behind the peak.
// A node pool limits the initial size, so such a group stays as it is.
func startScaledOut(list *yamltree.Node, groups []scenario.Group) {
	for i := range groups {
		g := &groups[i]
		if g.Autoscaler == nil || g.Nodes != nil {
			continue
		}
		size := g.Autoscaler.Max
		if g.MembersAreConsumers {
			size = g.MaxMembers()
		}
		for _, entry := range list.Items {
			if reduction.FirstName(entry.Get("group")) != g.Name {
				continue
			}
			if entry.Get("members") == nil {
				entry.Entries = append(entry.Entries, yamltree.Entry{Key: "members", Value: new(yamltree.Node)})
			}
			replaceValue(entry, "members", strconv.Itoa(size))
		}
	}
}

// replaceValue sets a key of a map, if the map has it.
func replaceValue(n *yamltree.Node, key, text string) {
	if value := n.Get(key); value != nil {
		*value = yamltree.Node{Kind: yamltree.Scalar, Text: text}
	}
}

func parseWithFilesOf(spec *scenario.Spec, text string) (*scenario.Spec, error) {
	parsed, problems := parse.Scenario(spec.Source, []byte(text), parse.Options{ReadFile: parse.ReadFiles(spec.Files)})
	if len(problems) > 0 {
		return nil, fmt.Errorf("cannot repeat the scenario at its peak: %s", problems[0].Message)
	}
	return parsed, nil
}

// fullSize returns the sequence as a scenario at the user's size, with one run.
func (s sequence) fullSize() (*scenario.Spec, error) {
	peak := s.on.spec
	faults, duration := s.on.faults(s)
	list := []string{"faults:"}
	for i := range faults {
		list = append(list, failure.Of(peak, &faults[i]).String())
	}
	if len(faults) == 0 {
		list[0] += " []"
	}
	text := peak.Text
	for _, section := range []string{
		"duration: " + string(failure.Seconds(duration)),
		"drain: 10 min",
		"runs: 1",
		"seed: " + strconv.FormatUint(s.on.layout.seed, 10),
		strings.Join(list, "\n  - "),
	} {
		text = rewrite.SetSection(text, section+"\n")
	}
	return parseWithFilesOf(peak, text)
}

// simulateAtFullSize runs a sequence at the user's size.
func (s *search) simulateAtFullSize(ctx context.Context, q sequence) (t trial, err error) {
	t.sequence = q
	if t.spec, err = q.fullSize(); err != nil {
		return t, err
	}
	model := modelFor(t.spec, s.failsOnlySends(q))
	options := models.Options{Plane: model, Workers: 1, Cache: s.Cache, OmitsHealthyLatency: true}
	if t.set, err = models.Rerun(ctx, t.spec, options, 0); err != nil {
		return t, err
	}
	t.losses, t.older = s.lossesOf(&t, "")
	return t, nil
}

package models

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/years"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// yearIncidents is how many incidents of each kind years are made of, where nobody asks for more.
const yearIncidents = 12

// rareIncidents is how many times each of those is simulated that are several failures at a time.
const rareIncidents = 2

// mostIncidents is how many there are at most, whoever asks.
const mostIncidents = 200

// leastYears is the shortest duration that is taken for years by itself.
const leastYears = 30 * 24 * time.Hour

// spansYears says whether a scenario asks what chance does in the long run.
func spansYears(spec *scenario.Spec) bool {
	return spec.Duration >= leastYears && slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return f.Process != nil })
}

// cannotYears says why a scenario cannot be summed over years.
func cannotYears(spec *scenario.Spec) error {
	if len(spec.Services) > 0 {
		return fmt.Errorf("%s: not yet supported: years with services; leave them out, or simulate some days with --plane flow", spec.Source)
	}
	for i := range spec.Faults {
		f := &spec.Faults[i]
		switch {
		case f.Process == nil:
			return fmt.Errorf("%s:%d: years are made of what comes at random, and this fault has a time; leave it out, or say how often it comes, as in process: exponential, mtbf: 4000 h", spec.Source, f.Line)
		case f.Process.Duration.Mean == scenario.Forever:
			return fmt.Errorf("%s:%d: over years what fails comes back, and this fault does not say when; write a duration, as in duration: 1 h", spec.Source, f.Line)
		}
	}
	if spec.DisksHaveSize() || spec.MovesData() {
		return fmt.Errorf("%s: years know neither disks that fill nor an operator that replaces brokers; leave disk and replace_after out, or simulate a day", spec.Source)
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; !spec.Clusters[g.Cluster].GroupsStart() { // no incident adds to what it never reads
			return fmt.Errorf("%s: group %s never starts, and reads nothing for years; set offsets.topic.replication.factor: %d in the cluster's config, or leave the group out",
				spec.Source, g.Name, len(spec.Clusters[g.Cluster].Brokers))
		}
	}
	return cannotFlow(spec)
}

// simulateYears sums a scenario over incidents, and draws each of its replications from them.
func simulateYears(ctx context.Context, spec *scenario.Spec, options Options) (*result.Set, error) {
	for incidents := max(yearIncidents, options.Incidents); ; incidents *= 2 {
		set, err := sumYears(ctx, spec, options, incidents)
		if err != nil || options.More == nil || options.More(set) <= set.Replications || incidents >= mostIncidents {
			return set, err
		}
	}
}

// sumYears does so with as many incidents of each kind.
func sumYears(ctx context.Context, spec *scenario.Spec, options Options, incidents int) (*result.Set, error) {
	study, err := studyYears(ctx, spec, options, incidents, nil)
	if err != nil {
		return nil, err
	}
	if options.Studied != nil {
		options.Studied(&YearStudy{study})
	}
	builder := result.NewBuilder(header(spec, "years", options, result.Grid{}))
	builder.Warn(spec)
	for i := range spec.Replications {
		if err := builder.Add(study.Run(i)); err != nil {
			return nil, err
		}
		if options.Progress != nil {
			options.Progress(i+1, spec.Replications)
		}
	}
	set := builder.SetBy(OnAllCores)
	study.Tell(set)
	set.Years = study.Report()
	set.Warnings = append(set.Warnings, study.Doubts()...)
	return set, addCases(ctx, set.Years, study, spec, options, incidents)
}

func studyYears(ctx context.Context, spec *scenario.Spec, options Options, incidents int, like *years.Study) (*years.Study, error) {
	market := func(incidents int) *impact.Market {
		return impact.NewMarket(spec, impact.Options{
			Workers: options.Workers, Incidents: incidents, Progress: options.Prices, Stock: options.Stock, Roughly: true,
		})
	}
	return years.New(ctx, spec, years.Options{Market: market(incidents), Rare: market(rareIncidents), Fine: market(years.Finely * incidents), Incidents: incidents, Each: OnAllCores, Like: like, Progress: options.Prices})
}

// addCases adds what would be with other rates of failures, and without mistakes of people.
func addCases(ctx context.Context, y *result.Years, study *years.Study, spec *scenario.Spec, options Options, incidents int) error {
	if spec.HasFleet() {
		for _, x := range []struct {
			name  string
			rates scenario.Rates
		}{{"low rates of failures", scenario.LowRates}, {"likely rates", scenario.LikelyRates}, {"high rates", scenario.HighRates}} {
			other := study
			if at := spec.AtRates(x.rates); at != spec {
				var err error
				if other, err = studyYears(ctx, at, options, incidents, study); err != nil {
					return err
				}
			}
			y.Cases = append(y.Cases, other.Case(x.name))
		}
	}
	if other := study.WithoutPeople(); other != nil {
		y.Cases = append(y.Cases, other.Case("without mistakes of people"))
	}
	return nil
}

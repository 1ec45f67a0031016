package audit

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/years"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// GenerateDay is like Generate for the scenario that `kafkasim init` writes. The disks and the retention are facts,
// so an assumed traffic is lowered until its records fit.
func (p *Project) GenerateDay(ctx context.Context, t *Target, reference func(string) string) (*draft.Draft, error) {
	options := draft.Options{Reference: reference, IsDay: true, IsTemplateLine: p.newTemplateTest()}
	var usual *draft.Draft
	for _, options.GuessedRate = range []float64{draft.AssumedDailyPeak, 30, 10, 3, 1, 0.3, 0.1, 0.01} {
		d, err := p.generate(t, options)
		switch {
		case err != nil:
			return nil, err
		case fitsOnDisks(ctx, d.Spec):
			return p.preferFlowModel(t, d, options)
		case !d.IsTrafficAssumed:
			return d, nil
		}
		usual = cmp.Or(usual, d)
	}
	return usual, nil
}

// newTemplateTest returns a function that reports whether a line has an action of a template, or only starts a
// resource. A rendered value has such a location if its literal was not found.
func (p *Project) newTemplateTest() func(configfile.Location) bool {
	linesByFile := map[string][]string{}
	return func(at configfile.Location) bool {
		if at.Line == 0 {
			return false
		}
		if linesByFile[at.File] == nil {
			text, _ := p.ReadFile(at.File) // An unreadable file shows no template.
			linesByFile[at.File] = strings.Split(text, "\n")
		}
		lines := linesByFile[at.File]
		return at.Line <= len(lines) &&
			(strings.HasPrefix(lines[at.Line-1], "kind:") || strings.Contains(lines[at.Line-1], "{{"))
	}
}

// preferFlowModel changes the assumptions of a day that is so quiet that the batch model would simulate all of it,
// which takes minutes. Full logs on limited disks select the flow model, and so does more traffic.
func (p *Project) preferFlowModel(t *Target, d *draft.Draft, o draft.Options) (*draft.Draft, error) {
	model, _ := models.ChooseModel(d.Spec, modelname.Auto)
	switch {
	case model != modelname.Batch:
		return d, nil
	case d.Spec.HasDiskCapacityLimit():
		o.FillsLogs = true
	default:
		o.GuessedRate = draft.AssumedRate
	}
	return p.generate(t, o)
}

// fitsOnDisks reports whether the retained records leave room on every disk.
func fitsOnDisks(ctx context.Context, spec *scenario.Spec) bool {
	// Unlimited retention fills a disk at any rate. The yearly model looks less far ahead than this.
	const horizon = 30 * 24 * time.Hour
	// The rest is for runs that place the replicas less evenly.
	const maxUsage = 0.7
	// The calculation saves most of the simulations.
	if at, fills := parse.TimeUntilDiskIsFull(spec, 0); fills && at < horizon {
		return false
	}
	return years.FaultFreeDiskUsage(ctx, spec.ForAnalysis(scenario.OneYear)) <= maxUsage
}

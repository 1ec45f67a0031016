package main

import (
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/internal/compare/comparepage"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/compare/tenants"
	"github.com/kafkasim/kafkasim/internal/compare/vary"
	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// compareTenants simulates a scenario without its quotas, with its quotas, and with each tenant on
// a dedicated cluster, and writes the comparison.
func (s *session) compareTenants(ctx context.Context, name string, o *compareOptions) error {
	base, spec, err := s.readUnchangedScenario(name, "--tenants", o)
	if err != nil {
		return err
	}
	if len(spec.Clusters) != 1 || len(spec.Services) > 0 {
		return usageErrorf("--tenants requires a scenario with exactly one cluster and no services")
	}
	all := spec.Tenants()
	if n := len(all); n < 2 || n > vary.MaxVariants {
		return usageErrorf("--tenants: the number of tenants in %s is %d, but must be 2 to %d; "+
			"a tenant is a set of topics with all their producers and consumers", spec.Name, n, vary.MaxVariants)
	}
	// Choose one model for all cluster layouts, because only the batch model simulates queueing at brokers.
	o.isModelAutomatic = o.modelName == modelname.Auto
	o.modelName, _ = models.ChooseModel(spec, o.modelName) // Reading the scenario has reported any error.
	if o.modelName == modelname.Yearly {
		return usageErrorf("--tenants does not support a yearly estimate; " +
			"shorten the scenario's duration to minutes or days")
	}
	runs, notes := plan.TenantLayouts(base.planSource(), spec, all)
	if o.modelName == modelname.Flow {
		notes = append(notes, "Queueing at an overloaded broker is counted only in a short run with little traffic.")
	}
	if err := o.createOutputs(s); err != nil {
		return err
	}

	variants := make([]vary.Variant, len(runs))
	for i := range runs {
		label := fmt.Sprintf("%s (%d of %d)", runs[i].Layout, i+1, len(runs))
		variants[i] = vary.Variant{Spec: runs[i].Spec, Label: label}
	}
	judged, err := s.judgeVariants(ctx, variants, study.Options{Skip: study.FurtherAnalyses()}, o)
	if err != nil {
		return err
	}
	for i := range runs {
		runs[i].Set = judged[i].Set
	}

	today := runs[0].Spec
	if spec.HasQuotas() {
		today = spec
	}
	t := options.NewTable(options.Input{Options: layoutOptions(runs), Today: today, Notes: notes})
	page := comparepage.Report(t)
	page.Title = t.Scenario + ": comparing tenant isolation"
	return o.writeOutputs(s, page, struct {
		*options.Table

		Layouts tenants.Layouts `json:"ways"`
	}{t, tenants.NewLayouts(all, runs)})
}

// layoutOptions returns an option for each layout. The dedicated clusters together are one option.
func layoutOptions(runs []tenants.ClusterRun) (all []options.Option) {
	for _, r := range runs {
		run := options.Run{Spec: r.Spec, Set: r.Set}
		switch {
		case r.Layout != tenants.LayoutDedicatedClusters:
			all = append(all, options.Option{Name: r.Layout, Run: run})
		case r.TenantIndex == 0:
			all = append(all, options.Option{Name: "dedicated", Run: run})
		default:
			all[len(all)-1].MoreRuns = append(all[len(all)-1].MoreRuns, run)
		}
	}
	return all
}

package main

import (
	"context"

	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/plan/peak"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
)

// reportClusterCapacity implements `kafkasim plan --cluster`: it reports how much load the
// scenario's existing cluster can handle.
func (s *session) reportClusterCapacity(ctx context.Context, o *planOptions) error {
	traffic, err := o.traffic.parse()
	if err != nil {
		return err
	}
	w, text, err := s.readPlanWorkload(o.existingClusterScenario, o)
	if err != nil {
		return err
	}
	if traffic != nil && w.Spec.Traffic != nil {
		return usageErrorf("--traffic needs a scenario with today's traffic; remove its traffic key")
	}

	catalogues, err := s.loadCatalogues(o, plan.ProviderOf(w.Spec))
	if err != nil {
		return err
	}
	if traffic != nil && len(o.providers) > 0 {
		catalogues = plan.WithOwnCatalogueFirst(catalogues, w.Spec.Clusters[0].Brokers[0].Hardware)
	}
	cluster, err := plan.NewExistingCluster(w, catalogues)
	if err != nil {
		return usageError(err)
	}
	if err := s.reserveOutputs(o.formatPaths, o.report); err != nil {
		return err
	}

	if o.addedWorkloadPath != "" {
		return s.reportAddedWorkload(cluster, text, o)
	}
	cluster.AddBill()
	if o.load.FindsCeiling {
		return s.reportCeiling(ctx, cluster.Cluster, o)
	}
	if traffic == nil {
		return s.reportTodaysCapacity(cluster.SearchToday(), cluster.Cluster, o)
	}

	search, err := cluster.SearchAtPeak(*traffic)
	if err != nil {
		return err
	}
	page := &planpage.PeakPage{Cluster: cluster.Cluster, RunCommand: o.peakRunCommand(w.Overrides)}
	return s.reportPeak(ctx, search, page, o)
}

// reportTodaysCapacity writes the report on a cluster. Only its JSON needs the search for changes.
func (s *session) reportTodaysCapacity(
	search *peak.Search,
	cluster *planpage.Cluster,
	o *planOptions,
) error {
	if o.jsonPath == "" {
		return s.writeCapacityReport(o, cluster.Report(), nil)
	}
	answer, err := search.Run()
	if err != nil {
		return err
	}
	report := cluster.Report()
	page := planpage.PeakPage{Cluster: cluster, Answer: answer, HardwareGuess: report.HardwareGuess}
	return s.writeCapacityReport(o, report, page.JSON())
}

package main

import (
	"cmp"

	"github.com/kafkasim/kafkasim/internal/planning"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/reports/audit"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// monthlyClusterPrice returns the monthly cost of the scenario's cluster as `plan --cluster` shows it,
// or 0 if the cost cannot be determined.
func monthlyClusterPrice(spec *scenario.Spec) float64 {
	o := defaultPlanOptions()
	q, err := o.planRequestFromSpec(spec)
	if err != nil {
		return 0
	}
	c := &spec.Clusters[0]
	q.Demand.SetZoneCountFromCluster(c)
	p := plan.ProviderCatalogue(providerOf(spec)).PriceCluster(&q.Demand, c, c.Brokers[0].Hardware.Disk)
	if p != nil {
		return p.Cost.Total()
	}
	return 0
}

// providerOf returns the provider of the scenario's instance type, or the default provider.
func providerOf(spec *scenario.Spec) string {
	return cmp.Or(plan.ProviderOf(spec.Clusters[0].Brokers[0].Hardware), "aws")
}

// addAuditCost adds the monthly cost of the audited cluster to a report, or a note on why it is unknown.
func addAuditCost(r *audit.Report, in *auditInput) {
	o := defaultPlanOptions()
	spec := in.setup.Spec
	c := &spec.Clusters[0]
	if in.setup.IsTrafficAssumed && plan.ProviderOf(c.Brokers[0].Hardware) == "" {
		r.Assumptions = append(r.Assumptions,
			"The cost is not shown, because the instance type and the traffic are unknown. Add --rate for an estimate.")
		return
	}
	q, err := o.planRequestFromSpec(spec)
	if err = cmp.Or(err, planning.CheckSameHardware(c)); err != nil {
		r.Notes = append(r.Notes, "The cost is not shown: "+err.Error())
		return
	}
	q.Demand.SetZoneCountFromCluster(c)
	provider := providerOf(spec)
	if in.isMSK && provider == "aws" {
		provider = "msk"
	}
	bill := capacity.NewBill(plan.ProviderCatalogue(provider), spec, q, c.Brokers[0].Hardware.Disk)
	if bill == nil {
		r.Notes = append(r.Notes,
			"The cost is not shown, because no known instance type can carry the load on this number of brokers.")
		return
	}
	if in.setup.IsTrafficAssumed {
		bill.DropResizingAdvice("the traffic is only assumed")
	}
	r.Cost = bill.AuditCost()
}

package plan

import (
	"cmp"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// assumedTraffic is a reason why a bill has no advice on resizing.
const assumedTraffic = "the traffic is only assumed"

// MonthlyPrice returns the monthly cost of the scenario's cluster as `plan --cluster` shows it,
// or 0 if the cost cannot be determined.
func MonthlyPrice(spec *scenario.Spec) float64 {
	q, err := DefaultFlags().requestForCluster(spec)
	if err != nil {
		return 0
	}
	c := &spec.Clusters[0]
	p := sizing.ProviderCatalogue(ProviderOf(spec)).PriceCluster(&q.Demand, c, c.Brokers[0].Hardware.Disk)
	if p != nil {
		return p.Cost.Total()
	}
	return 0
}

// ProviderOf returns the provider of the scenario's instance type, or the default provider.
func ProviderOf(spec *scenario.Spec) string {
	return cmp.Or(sizing.ProviderOf(spec.Clusters[0].Brokers[0].Hardware), "aws")
}

// AddAuditCost adds the monthly cost of the audited cluster to a report, or a note on why it is unknown.
func AddAuditCost(r *audit.Report, setup *audit.Setup, isMSK bool) {
	spec := setup.Spec
	c := &spec.Clusters[0]
	if setup.IsTrafficAssumed && sizing.ProviderOf(c.Brokers[0].Hardware) == "" {
		r.Assumptions = append(r.Assumptions,
			"The cost is not shown, because the instance type and the traffic are unknown. Add --rate for an estimate.")
		return
	}
	q, err := DefaultFlags().requestForCluster(spec)
	if err = cmp.Or(err, CheckSameHardware(c)); err != nil {
		r.Notes = append(r.Notes, "The cost is not shown: "+err.Error())
		return
	}
	provider := ProviderOf(spec)
	if isMSK && provider == "aws" {
		provider = "msk"
	}
	bill := planpage.NewBill(sizing.ProviderCatalogue(provider), spec, q, c.Brokers[0].Hardware.Disk)
	if bill == nil {
		r.Notes = append(r.Notes,
			"The cost is not shown, because no known instance type can carry the load on this number of brokers.")
		return
	}
	if setup.IsTrafficAssumed {
		bill.DropResizingAdvice(assumedTraffic)
	}
	r.Cost = bill.AuditCost()
}

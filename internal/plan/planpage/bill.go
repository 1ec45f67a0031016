package planpage

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Bill is the monthly cost of an existing cluster, with the steps that would lower it.
type Bill struct {
	request     sizing.Request
	today       *sizing.Plan
	savings     []sizing.SavingStep
	assumptions []string // the first is pricedLoad, followed by any reason why no other size is suggested
	pricedLoad  string   // sentences on what the cost covers
}

// NewBill prices the cluster of a scenario. diskSize is 0 if it is unknown. The result is nil if the
// catalogue has neither the cluster's instance type nor another that could carry the load.
func NewBill(c *sizing.Catalogue, spec *scenario.Spec, req *sizing.Request, diskSize unit.Bytes) *Bill {
	b := &Bill{request: *req}
	cluster := &spec.Clusters[0]
	d := &b.request.Demand
	b.today = c.PriceCluster(d, cluster, diskSize)
	if b.today == nil {
		return nil
	}
	var sameCloud []*sizing.Catalogue
	for _, provider := range hardware.ProvidersIn(c.Cloud) {
		if provider != c.Provider && c.IsBuiltIn() {
			other := sizing.ProviderCatalogue(provider)
			other.Discounts = c.Discounts
			sameCloud = append(sameCloud, other)
		}
	}
	b.savings = c.FindClusterSavings(&b.request, spec, b.today, sameCloud)
	assume := func(applies bool, text string) {
		if applies {
			b.assumptions = append(b.assumptions, text)
		}
	}
	b.pricedLoad = fmt.Sprintf(
		"The cost is for %s, with an average of %s written and %s read. The total leaves out clients and staff.",
		c.Title, formatLoad(d.PeakIngress, d.MeanToPeakRatio),
		formatLoad(d.PeakIngress, d.MeanToPeakRatio*d.ConsumerGroupsPerByte),
	)
	assume(true, b.pricedLoad)
	if HasGuessedConsumers(spec) {
		b.today.Cost.Consumers = 0
		b.DropResizingAdvice("the consumers are only assumed")
		assume(true, "Each further group that reads all topics adds "+
			format.Money(c.TransferCostPerGroup(*d), c.Currency)+
			". To price your own groups, run `kafkasim plan --cluster FILE --groups N`.")
	}
	assume(
		c.FindInstanceType(cluster.Brokers[0].Hardware) == nil,
		"The instance type is unknown, so the brokers are priced as "+b.today.Machine.Name+
			", the cheapest type that could carry an evenly spread load.",
	)
	assume(diskSize == 0 && b.today.Disk.Volume != nil,
		"The disk size is unknown, so each broker is priced with the "+describeDisk(b.today.Disk)+" that it needs.")
	assume(d.Zones < 2, "The brokers are not in several racks, so no transfer between zones is counted.")
	assume(d.FetchesFromFollowers, "Consumers are assumed to fetch from the nearest replica.")
	b.assumptions = append(b.assumptions, describePrices(c)...)
	return b
}

// DropResizingAdvice removes the savings that change the cluster. reason is a clause on what is unknown.
func (b *Bill) DropResizingAdvice(reason string) {
	b.savings = slices.DeleteFunc(b.savings, changesCluster)
	b.assumptions[0] = b.pricedLoad + " No other cluster size is suggested, because " + reason + "."
}

func (b *Bill) advisesResizing() bool { return slices.ContainsFunc(b.savings, changesCluster) }

func changesCluster(s sizing.SavingStep) bool { return s.Kind != sizing.FollowerFetching }

// HasGuessedConsumers reports whether the only group of a scenario is a placeholder from init or audit.
func HasGuessedConsumers(spec *scenario.Spec) bool {
	return len(spec.Groups) == 1 && slices.ContainsFunc(spec.Guesses, isPlaceholderGroup)
}

// hasGuessedTopicRates reports whether only the total rate of several topics is known.
func hasGuessedTopicRates(spec *scenario.Spec) bool {
	return len(spec.Topics) > 1 && slices.ContainsFunc(spec.Guesses, func(g scenario.Guess) bool {
		return g.IsShareOfKnownTraffic
	})
}

func (b *Bill) formatTotal() string {
	return format.Money(b.today.Cost.Total(), b.today.Catalogue.Currency)
}

func (b *Bill) sections() []render.Section {
	cost := render.NewSection("Cost")
	cost.AddRows([]string{"", "per month"}, []string{"total", b.formatTotal()})
	cost.AddRows(costRows([]sizing.Plan{*b.today})...)
	cost.AddNotes(b.assumptions...)
	savings := stepsSection("Possible savings", &b.request, b.savings)
	switch {
	case len(b.savings) == 0:
	case b.today.Catalogue.IsBuiltIn():
		savings.AddNotef(
			"The savings are calculated. To simulate a cheaper cluster, "+
				"run `kafkasim plan FILE --optimize --provider %s`.",
			b.savings[len(b.savings)-1].Plan.Catalogue.Provider,
		)
	default:
		savings.AddNotes("The savings are calculated, not simulated.")
	}
	return []render.Section{cost, savings}
}

// BillJSON is the monthly cost of an existing cluster in the --json output.
type BillJSON struct {
	Provider       string                `json:"provider"`
	Currency       string                `json:"currency"`
	MonthlyPrice   float64               `json:"price"`
	CostItems      []sizing.CostLineItem `json:"cost"`
	ConsumersPrice float64               `json:"consumers_price"` // not part of MonthlyPrice
	Savings        []ClusterPlanJSON     `json:"cheaper,omitempty"`
	Assumptions    []string              `json:"assumptions"`
}

func (b *Bill) json() *BillJSON {
	c := b.today.Catalogue
	return &BillJSON{
		c.Provider, c.Currency, b.today.Cost.Total(), b.today.Cost.Lines, b.today.Cost.Consumers,
		savingsJSON(&b.request, b.savings), b.assumptions,
	}
}

// AuditCost returns the bill in the short form that an audit shows.
func (b *Bill) AuditCost() *audit.Cost {
	c := b.today.Catalogue
	var items []string
	for _, l := range b.today.Cost.Lines {
		if l.Price >= 0.5 {
			items = append(items, format.Money(l.Price, c.Currency)+" for "+l.Item)
		}
	}
	cost := &audit.Cost{Provider: c.Provider, MonthlyPrice: b.today.Cost.Total(), Assumptions: b.assumptions}
	cost.Summary = fmt.Sprintf("The cluster costs %s per month: %s.", b.formatTotal(), format.List(items))
	for i := range b.savings {
		label, text := describeStep(&b.request, b.savings, i)
		cost.Savings = append(cost.Savings, label+" per month: "+text)
	}
	return cost
}

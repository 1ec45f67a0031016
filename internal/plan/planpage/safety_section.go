package planpage

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// safetySection shows the price, durability, RPO and RTO of the safety options side by side.
func (p *Planner) safetySection() render.Section {
	s := render.NewSection("The price of safety")
	options := p.SafetyOptions
	if len(options) == 0 {
		return s
	}
	addRow := func(name string, cell func(*SafetyOption) string) {
		s.AddRows(tableRow(name, options, cell))
	}
	addRow("", func(o *SafetyOption) string { return o.Name })
	addRow("cost per month", func(o *SafetyOption) string { return p.formatPrice(o.Cluster.MonthlyPrice) })
	addRow("brokers", (*SafetyOption).formatBrokers)
	if i := slices.IndexFunc(options, func(o SafetyOption) bool { return o.Durability != nil }); i >= 0 {
		s.AddRows(durabilityRows(options)...)
		s.AddNotef("%s Downtime is how long an average partition cannot accept writes.",
			strings.TrimSpace("The yearly figures assume typical failure rates. "+options[i].coverage))
	}
	if slices.ContainsFunc(options[1:], func(o SafetyOption) bool { return o.tradesLossForUptime(&options[0]) }) {
		s.AddNotef(
			"With acks=all, writes pause whenever they cannot be replicated. This adds downtime, " +
				"but prevents loss.",
		)
	}
	if slices.ContainsFunc(options, func(o SafetyOption) bool { return o.Zone != nil }) {
		addRow("zone outage: RPO", func(o *SafetyOption) string { return o.Zone.formatRPO() })
		addRow("zone outage: RTO", func(o *SafetyOption) string { return o.Zone.formatRTO() })
	}
	addRow("region outage: RPO", func(o *SafetyOption) string { return o.Region.formatRPO() })
	addRow("region outage: RTO", func(o *SafetyOption) string { return o.Region.formatRTO() })
	s.AddNotef(
		"RPO is the acknowledged data that is lost if the zone or region never returns. " +
			"RTO is the time until writes resume.",
	)
	if o := &options[len(options)-1]; o.choice == standbyChoice {
		s.AddNotes(p.describeStandbyCost(o))
		s.AddNotef(
			"The standby's RTO is an assumption: producers switch regions after %s. "+
				"Writes during that time may fail, and are not counted in the RPO.",
			format.RoundedDuration(sizing.FailoverDelay),
		)
	}
	var problems []string
	for i := range options {
		if options[i].Problem != "" {
			problems = lists.AppendNew(problems, "Some figures are missing: "+options[i].Problem+".")
		}
	}
	s.AddNotes(problems...)
	if len(p.SimulationOutcomes) == 0 && p.NotSimulatedReason == "" {
		s.AddNotef("Remove --no-proof to simulate the missing figures.")
	}
	return s
}

func (o *SafetyOption) formatBrokers() string {
	if o.planner.Request.Demand.HasStandby {
		return fmt.Sprintf("2 × %d", o.Cluster.BrokerCount)
	}
	return fmt.Sprint(o.Cluster.BrokerCount)
}

func (o *SafetyOption) tradesLossForUptime(planned *SafetyOption) bool {
	a, b := o.Durability, planned.Durability
	return a != nil && b != nil && o.choice != standbyChoice && a.UnavailableSeconds < b.UnavailableSeconds &&
		!a.IsLowerBound && a.LostRecords > b.LostRecords
}

// describeStandbyCost itemizes the difference between the plan and the option that adds or removes a standby.
func (p *Planner) describeStandbyCost(o *SafetyOption) string {
	with := o.planner.BestPlan()
	if !o.isSafer {
		with = p.BestPlan()
	}
	cluster := math.Round(with.Cost.PriceOf(sizing.CostStandby))
	mirror := math.Round(with.Cost.PriceOf(sizing.CostMirror))
	transfer := with.Cost.PriceOf(sizing.CostRegionTransfer) + with.Cost.PriceOf(sizing.CostStandbyZoneTransfer)
	rest := math.Abs(p.extraCostOf(o)) - cluster - mirror - transfer
	if math.Abs(rest) <= 2 { // Absorb rounding errors, so that the parts add up.
		transfer += rest
		rest = 0
	}
	text := fmt.Sprintf(
		"The standby costs %s for a second cluster, %s for data transfer and %s for the servers that copy the data.",
		p.formatPrice(cluster), p.formatPrice(transfer), p.formatPrice(mirror),
	)
	if rest > 0 {
		text += fmt.Sprintf(" Copying adds load, so the main cluster grows to %s, for another %s.",
			describeBrokers(with.Brokers, with.Machine.Name), p.formatPrice(rest))
	}
	return text
}

// safetyMethodSection has the assumptions of the safety table that only engineers need.
func (p *Planner) safetyMethodSection() render.Section {
	s := render.NewDetailSection("How the risks were estimated")
	for i := range p.SafetyOptions {
		o := &p.SafetyOptions[i]
		text := describeCluster(o.planner.BestPlan())
		if o.choice == replicasChoice {
			text += fmt.Sprintf(", and min.insync.replicas=%g", o.planner.Request.Demand.ReplicationFactor-1)
		}
		s.AddLine(o.Name, text+".")
	}
	if len(p.SafetyOptions) == 0 {
		return s
	}
	if d := p.SafetyOptions[0].Durability; d != nil {
		s.AddNotef(
			"Each nine of durability means ten times fewer lost records. At 6 nines, " +
				"one acknowledged record in a million is lost.",
		)
		s.AddNotef("The human error wipes three brokers. Its rate is a guess, so the other figures leave it out.")
	}
	s.AddNotef(
		"The round trip to the standby region takes %s, and transfer to it costs %g %s per GiB.",
		format.RoundedDuration(
			sizing.StandbyRTT,
		),
		p.InstanceCatalogue.RegionTransferPrice,
		p.InstanceCatalogue.Currency,
	)
	return s
}

func (p *Planner) safetyBillsSection() render.Section {
	plans := lists.Map(p.SafetyOptions, func(o SafetyOption) sizing.Plan { return *o.planner.BestPlan() })
	return billsSection("Monthly bills by safety option",
		tableRow("", p.SafetyOptions, func(o *SafetyOption) string { return o.Name }), plans)
}

func (d *Durability) formatLostRecords() string {
	if d.IsLowerBound {
		return "< " + format.ApproximateQuantity(math.Ceil(float64(d.LostRecords)), "records")
	}
	return render.FormatMeanLoss(float64(d.LostRecords))
}

func durabilityRows(options []SafetyOption) [][]string {
	row := func(name string, cell func(*Durability) string) []string {
		return tableRow(name, options, func(o *SafetyOption) string {
			if o.Durability == nil {
				return format.Missing
			}
			return cell(o.Durability)
		})
	}
	return [][]string{
		row("records lost per year", (*Durability).formatLostRecords),
		row("nines without human error", func(d *Durability) string {
			return objectives.FormatRoundedNines(float64(d.Nines), d.IsLowerBound)
		}),
		row("nines with human error", func(d *Durability) string {
			return objectives.FormatRoundedNines(float64(d.NinesWithHumanError), false)
		}),
		row("downtime per year", func(d *Durability) string {
			return format.ApproximateQuantity(float64(d.UnavailableSeconds), "s")
		}),
	}
}

func (r *Recovery) formatRPO() string {
	switch {
	case r == nil:
		return format.Missing
	case r.RPORecords == 0:
		return "0"
	case r.RPORecords > 0:
		return format.ApproximateQuantity(float64(r.RPORecords), "records") + " records"
	}
	return "all data"
}

func (r *Recovery) formatRTO() string {
	switch {
	case r == nil:
		return format.Missing
	case !r.Survives:
		return "until fixed"
	}
	return format.ApproximateQuantity(float64(r.RTOSeconds), "s")
}

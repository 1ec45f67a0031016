package planpage

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
)

// describeSaving returns an instruction for the last of the steps, and its drawback, as sentences.
func describeSaving(req *sizing.Request, steps []sizing.SavingStep) (action, drawback string) {
	action, drawback = describeSavingKind(req, steps)
	settings := steps[len(steps)-1].BufferSettings
	if settings != "" && !slices.ContainsFunc(steps[:len(steps)-1], func(s sizing.SavingStep) bool {
		return s.BufferSettings == settings
	}) {
		action += " First set " + settings + ", or the busiest replica fetcher may not keep up."
	}
	if bytes := steps[len(steps)-1].LocalDiskBytes; bytes > 0 {
		drawback += " Local disks are lost with their instance, so each replaced broker must copy " +
			format.DiskSize(bytes) + "."
	}
	return action, drawback
}

func describeSavingKind(req *sizing.Request, steps []sizing.SavingStep) (action, drawback string) {
	step := &steps[len(steps)-1]
	cluster := describeCluster(&step.Plan)
	outcome := " The cluster is then " + cluster + "."
	if slices.ContainsFunc(steps, func(s sizing.SavingStep) bool { return s.Kind == sizing.Resizing }) {
		outcome = " In that case, resize straight to " + cluster + "."
	}
	switch step.Kind {
	case sizing.FollowerFetching:
		action = "Use same-zone reads: consumers fetch from the nearest replica (client.rack)."
		if req.Demand.HasLeaderOnlyReads() {
			action += " The saving excludes the groups whose client library has no such setting."
		}
		return action, "Records arrive slightly later, and a slow replica delays its consumers."
	case sizing.Autoscaling:
		return "Autoscale the consumers. Their machines are not part of the total.",
			"Consumers pause briefly at each scaling step, and fall behind in sudden bursts."
	case sizing.Compression:
		return fmt.Sprintf("Compress with zstd (%g to 1).%s", req.CompressionRatio, outcome),
			"Producers and consumers use more CPU time, which is not priced."
	case sizing.TieredStorage:
		drawback = "Uploads add broker load, older records are slower to read, and compacted topics cannot be tiered."
		if step.Plan.Catalogue.Managed == nil {
			drawback += " The brokers need a storage plugin."
		} else if c := step.Plan.Catalogue; c.TieringRaisesRetention(req.Demand) {
			drawback += " The retention of tiered topics rises to " +
				format.RoundedDuration(c.Platform.MinTieredRetention()) + ", which is the provider's minimum."
		}
		return fmt.Sprintf("Move records to tiered storage after %s.%s",
			format.RoundedDuration(req.Demand.SuggestedLocalRetention()), outcome), drawback
	case sizing.Resizing:
		return "Resize the cluster to " + cluster + ".", "The data must be moved, and there may be less room to grow."
	case sizing.ChangingProvider:
		drawback = "All data and clients must be migrated."
		if step.Plan.Catalogue.Managed == nil {
			drawback += " You then operate Kafka yourself, which is not priced."
		}
	}
	return fmt.Sprintf("Switch to %s, on %s.", step.Plan.Catalogue.Title, cluster), drawback
}

// stepsSection lists savings that add up. Its title has the monthly cost before and after them.
func stepsSection(title string, req *sizing.Request, steps []sizing.SavingStep) (s render.Section) {
	if len(steps) == 0 {
		return s
	}
	c := steps[0].Plan.Catalogue
	from := format.Money(steps[0].Plan.Cost.Total()+steps[0].Saving, c.Currency)
	to := format.Money(steps[len(steps)-1].Plan.Cost.Total(), c.Currency)
	s = render.NewSection(title + " per month")
	if from != to {
		s = render.NewSection(fmt.Sprintf("%s: from %s to %s per month", title, from, to))
	}
	for i := range steps {
		s.AddLine(describeStep(req, steps, i))
	}
	return s
}

// describeStep returns the amount that steps[i] saves, and its action and drawback.
func describeStep(req *sizing.Request, steps []sizing.SavingStep, i int) (label, text string) {
	action, drawback := describeSaving(req, steps[:i+1])
	after := steps[i].Plan.Cost.Total()
	saving := math.Round(after+steps[i].Saving) - math.Round(after) // The rounded steps then add up.
	if steps[i].Kind == sizing.Autoscaling {
		saving = math.Round(steps[i].ConsumerSaving)
	}
	label = "Save "
	if saving < 0 { // A simulated autoscaler can cost more than a fixed group.
		label = "Pay "
	}
	return label + format.Money(math.Abs(saving), steps[0].Plan.Catalogue.Currency), action + " Drawback: " + drawback
}

func savingsJSON(req *sizing.Request, steps []sizing.SavingStep) (all []ClusterPlanJSON) {
	for i := range steps {
		entry := newClusterPlanJSON(&steps[i].Plan)
		entry.Step = i + 1
		entry.Saving = steps[i].Saving
		if steps[i].Kind == sizing.Autoscaling {
			entry.Saving = steps[i].ConsumerSaving
		}
		entry.TradeOffDescription, entry.Drawback = describeSaving(req, steps[:i+1])
		all = append(all, entry)
	}
	return all
}

// savingsSection shows the steps from the stated options to the cheapest safe cluster.
func (p *Planner) savingsSection() render.Section {
	if n := len(p.AppliedSavings); n > 0 {
		s := stepsSection("Savings in this plan", p.Request, p.AppliedSavings)
		final := p.formatPrice(p.BestPlan().Cost.Total())
		if final != p.formatPrice(p.AppliedSavings[n-1].Plan.Cost.Total()) {
			s.AddNotef("The cluster was sized again after these steps, and costs %s per month.", final)
		}
		return s
	}
	s := stepsSection("Possible savings", p.Request, p.Recommendation.Savings)
	if len(p.Recommendation.Savings) > 0 {
		unchanged := "Replication and retention stay the same."
		isTiering := func(x sizing.SavingStep) bool { return x.Kind == sizing.TieredStorage }
		if slices.ContainsFunc(p.Recommendation.Savings, isTiering) &&
			p.InstanceCatalogue.TieringRaisesRetention(p.Request.Demand) {
			unchanged = "Replication stays the same."
		}
		s.AddNotef("%s The savings are calculated; add --optimize to plan and simulate the resulting cluster.",
			unchanged)
	}
	return s
}

// tradeoffsSection lists the savings that relax a requirement or rest on an assumption.
func (p *Planner) tradeoffsSection() render.Section {
	s := render.NewSection("Other savings per month, each on its own")
	cost := &p.BestPlan().Cost
	d := &p.Request.Demand
	if saved := cost.Consumers * (1 - d.MeanToPeakRatio); saved >= 1 && !p.Request.CanAutoscale {
		s.AddNotef("Save %s on the consumers' machines if they are autoscaled.", p.formatPrice(saved))
	}
	for _, c := range p.Recommendation.Tradeoffs {
		s.AddNotef("Save %s %s (%s).",
			p.formatPrice(cost.Total()-c.Plan.Cost.Total()), c.RelaxedRequirement, describeCluster(&c.Plan))
	}
	return s
}

// ApplySavings changes the request to include all savings of the recommendation, and plans again.
func (p *Planner) ApplySavings() {
	req := *p.Request
	for i := range p.Recommendation.Savings {
		kind := p.Recommendation.Savings[i].Kind
		req.Demand = p.InstanceCatalogue.ApplySaving(&req, req.Demand, kind)
		if kind == sizing.Compression {
			req.UncompressedShare = 0
			p.DailyLoad.Peak = req.Demand.PeakIngress
		}
		if kind == sizing.TieredStorage {
			p.DailyLoad.LocalRetention = req.Demand.SuggestedLocalRetention()
		}
	}
	p.Request = &req
	p.AppliedSavings = p.Recommendation.Savings
	p.Recommendation = p.InstanceCatalogue.Recommend(&req)
}

package comparepage

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare/tenants"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
)

// tenantsTable returns a table of each tenant's metrics, with one column per cluster layout
// (shared, shared with quotas, or dedicated). It omits rows without a positive value.
func tenantsTable(t *tenants.Table) *render.Table {
	out := &render.Table{Title: "per run"}
	for i := range t.ClusterLayouts {
		out.Headers = append(out.Headers, render.ColumnHeader{Text: layoutTitle(&t.ClusterLayouts[i])})
	}
	add := func(name, unit string, valueOf func(*tenants.ClusterLayoutResult) float64) {
		r := render.TableRow{Name: name, IndentWidth: 1}
		values := make([]float64, len(t.ClusterLayouts))
		for i := range t.ClusterLayouts {
			values[i] = valueOf(&t.ClusterLayouts[i])
			if unit == "s" {
				values[i] = format.RoundSignificant(values[i], 3)
			}
			r.Cells = append(r.Cells, format.Quantity(values[i], unit))
		}
		if slices.ContainsFunc(values, func(v float64) bool { return v > 0 }) {
			out.Rows = append(out.Rows, r)
		}
	}
	heading := func(name string) {
		out.Rows = append(out.Rows, render.TableRow{Name: name, Cells: make([]string, len(t.ClusterLayouts))})
	}
	for k := range t.ClusterLayouts[0].Tenants {
		heading(t.ClusterLayouts[0].Tenants[k].Name)
		add("median produce latency", "s", func(w *tenants.ClusterLayoutResult) float64 {
			return float64(w.Tenants[k].ProduceLatencyP50)
		})
		add("p99 produce latency", "s", func(w *tenants.ClusterLayoutResult) float64 {
			return float64(w.Tenants[k].ProduceLatencyP99)
		})
		add("peak consumer lag", "s", func(w *tenants.ClusterLayoutResult) float64 {
			return float64(w.Tenants[k].MaxLagSeconds)
		})
		add("throttled for", "s", func(w *tenants.ClusterLayoutResult) float64 {
			return float64(w.Tenants[k].ThrottledSeconds)
		})
		add("records lost", "records", func(w *tenants.ClusterLayoutResult) float64 {
			return float64(w.Tenants[k].LostRecords)
		})
	}
	heading("cost")
	brokers := render.TableRow{Name: "brokers", IndentWidth: 1}
	for i := range t.ClusterLayouts {
		brokerCounts := []string{strconv.Itoa(t.ClusterLayouts[i].BrokerCount)}
		layout := &t.ClusterLayouts[i]
		if layout.Name == tenants.LayoutDedicatedClusters && len(layout.Tenants) <= maxListedClusterSizes {
			brokerCounts = brokerCounts[:0]
			for _, x := range layout.Tenants {
				brokerCounts = append(brokerCounts, strconv.Itoa(x.ClusterBrokerCount))
			}
		}
		brokers.Cells = append(brokers.Cells, strings.Join(brokerCounts, " + "))
	}
	out.Rows = append(out.Rows, brokers)
	add("brokers, USD per month", "", func(w *tenants.ClusterLayoutResult) float64 {
		return math.Round(w.MonthlyPriceUSD)
	})
	add("dedicated controllers", "", func(w *tenants.ClusterLayoutResult) float64 {
		return float64(w.DedicatedControllerCount)
	})
	return out
}

// layoutTitle returns the name of a layout for people. Layout.Name is fixed by the JSON format.
func layoutTitle(layout *tenants.ClusterLayoutResult) string {
	if layout.Name == tenants.LayoutDedicatedClusters {
		return "dedicated"
	}
	return layout.Name
}

// maxListedClusterSizes is the largest number of dedicated clusters whose individual broker counts
// fit in a table cell.
const maxListedClusterSizes = 4

// TenantsReport compares each tenant's performance and the cost in three layouts: a shared cluster, a shared cluster
// with quotas, and a dedicated cluster per tenant.
func TenantsReport(t *tenants.Table) *render.Document {
	d := &render.Document{
		Title:    t.Scenario + ": comparing tenant isolation",
		Verdict:  render.VerdictFromText(t.Summary(), render.StyleNormal),
		Chart:    func() *plot.Figure { return tenantsChart(t) },
		Metadata: variantMetadata(&t.TableHeader),
	}
	for i := range t.ClusterLayouts {
		layout := &t.ClusterLayouts[i]
		f := render.KeyFigure{
			Label: format.Capitalize(layoutTitle(layout)), Value: format.Count(layout.BrokerCount, "broker"),
		}
		if layout.MonthlyPriceUSD > 0 {
			f.Note = format.Money(layout.MonthlyPriceUSD, "USD") + " per month"
		}
		d.KeyFigures = append(d.KeyFigures, f)
	}
	d.SetCaveats(t.ScenarioWarnings, false)
	d.AddHardwareGuess(t.HardwareGuess)
	d.Sections = []render.Section{
		render.NewAnchoredSection("tenants", "Tenants", tenantsTable(t),
			render.Section{Blocks: render.Paragraphs(render.PlainParagraph, t.Notes...)}),
		render.WarningSection(t.Warnings, t.ScenarioWarnings),
		render.ScenarioTextSection(render.SourceText(t.ScenarioText)),
	}
	return d
}

// tenantsChart plots the broker count and each tenant's p99 produce latency in each layout.
func tenantsChart(t *tenants.Table) *plot.Figure {
	chart := plot.BarChart{Title: "Cost and produce latency by layout", Columns: []plot.BarColumn{{Title: "brokers"}}}
	for _, tenant := range t.ClusterLayouts[0].Tenants {
		chart.Columns = append(chart.Columns, plot.BarColumn{Title: "p99 of " + tenant.Name})
	}
	for i := range t.ClusterLayouts {
		layout := &t.ClusterLayouts[i]
		chart.Rows = append(chart.Rows, plot.BarRow{Name: layoutTitle(layout)})
		chart.Columns[0].Bars = append(chart.Columns[0].Bars, plot.Bar{
			Value: float64(layout.BrokerCount), Label: strconv.Itoa(layout.BrokerCount),
		})
		for k, tenant := range layout.Tenants {
			p99 := float64(tenant.ProduceLatencyP99)
			chart.Columns[k+1].Bars = append(chart.Columns[k+1].Bars, plot.Bar{
				Value: p99, Label: format.ApproximateQuantity(p99, "s"),
			})
		}
	}
	return chart.Figure()
}

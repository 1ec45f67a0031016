package render

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/tenants"
)

// WriteTenantComparison writes a text comparison of each tenant's performance in three layouts: a
// shared cluster, a shared cluster with quotas, and a dedicated cluster per tenant. It includes the
// cost of each layout. No line exceeds options.Width. It fails only if writing to w fails.
func WriteTenantComparison(w io.Writer, t *tenants.Table, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{terminalWidth: min(max(width, minWidth), maxWidth), useColour: options.UseColour}
	p.writeParagraph("", styleFaint, sanitizeLine(t.Scenario+" · "+strings.Join(tenantsMetadata(t), " · ")))
	p.writeInputWarnings(t.ScenarioWarnings)
	p.writeLine("")
	p.writeParagraph("", styleBold, sanitizeLine(t.Summary()))
	p.writeTable(tenantsTable(t))
	p.writeLine("")
	for _, note := range t.Notes {
		p.writeParagraph("", styleNormal, sanitizeLine(note))
	}
	p.writeWarnings(withoutInputWarnings(t.Warnings, t.ScenarioWarnings))
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// WriteTenantsHTML writes the tenant comparison as an HTML page.
func WriteTenantsHTML(w io.Writer, t *tenants.Table) error { return tenantsReport(t).writeHTML(w) }

// WriteTenantsMarkdown writes the tenant comparison as Markdown.
func WriteTenantsMarkdown(w io.Writer, t *tenants.Table) error {
	return tenantsReport(t).writeMarkdown(w)
}

func tenantsMetadata(t *tenants.Table) []string {
	return []string{"simulated", t.Model, result.FormatCount(t.Replications, "run") + " each", fmt.Sprintf("seed %d", t.Seed), "kafkasim " + t.Version}
}

// tenantsTable returns a table of each tenant's metrics, with one column per cluster layout
// (shared, shared with quotas, or dedicated). It omits rows without a positive value.
func tenantsTable(t *tenants.Table) *table {
	out := &table{title: "a run"}
	for i := range t.ClusterLayouts {
		out.headers = append(out.headers, columnHeader{t.ClusterLayouts[i].Name, 0})
	}
	add := func(name, unit string, valueOf func(*tenants.ClusterLayoutResult) float64) {
		r, values := tableRow{name: name, indentWidth: 1}, make([]float64, len(t.ClusterLayouts))
		for i := range t.ClusterLayouts {
			values[i] = valueOf(&t.ClusterLayouts[i])
			r.cells = append(r.cells, result.FormatQuantity(values[i], unit))
		}
		if slices.ContainsFunc(values, func(v float64) bool { return v > 0 }) {
			out.rows = append(out.rows, r)
		}
	}
	heading := func(name string) {
		out.rows = append(out.rows, tableRow{name: name, cells: make([]string, len(t.ClusterLayouts))})
	}
	for k := range t.ClusterLayouts[0].Tenants {
		heading(t.ClusterLayouts[0].Tenants[k].Name)
		add("writes, median", "s", func(w *tenants.ClusterLayoutResult) float64 { return float64(w.Tenants[k].ProduceLatencyP50) })
		add("writes, 99th percentile", "s", func(w *tenants.ClusterLayoutResult) float64 { return float64(w.Tenants[k].ProduceLatencyP99) })
		add("consumer lag, at most", "s", func(w *tenants.ClusterLayoutResult) float64 { return float64(w.Tenants[k].MaxLagSeconds) })
		add("throttled for", "s", func(w *tenants.ClusterLayoutResult) float64 { return float64(w.Tenants[k].ThrottledSeconds) })
		add("records lost", "records", func(w *tenants.ClusterLayoutResult) float64 { return float64(w.Tenants[k].LostRecords) })
	}
	heading("cost")
	brokers := tableRow{name: "brokers", indentWidth: 1}
	for i := range t.ClusterLayouts {
		brokerCounts := []string{strconv.Itoa(t.ClusterLayouts[i].BrokerCount)}
		if layout := &t.ClusterLayouts[i]; layout.Name == tenants.LayoutDedicatedClusters && len(layout.Tenants) <= maxListedClusterSizes {
			brokerCounts = brokerCounts[:0]
			for _, x := range layout.Tenants {
				brokerCounts = append(brokerCounts, strconv.Itoa(x.ClusterBrokerCount))
			}
		}
		brokers.cells = append(brokers.cells, strings.Join(brokerCounts, " + "))
	}
	out.rows = append(out.rows, brokers)
	add("USD a month for them", "", func(w *tenants.ClusterLayoutResult) float64 { return math.Round(w.MonthlyPriceUSD) })
	add("controllers beside them", "", func(w *tenants.ClusterLayoutResult) float64 { return float64(w.DedicatedControllerCount) })
	return out
}

// maxListedClusterSizes is the largest number of dedicated clusters whose individual broker counts
// fit in a table cell.
const maxListedClusterSizes = 4

func tenantsReport(t *tenants.Table) *document {
	d := &document{title: t.Scenario + ", by tenant", subtitleItems: tenantsMetadata(t), description: t.Summary()}
	blocks := append(inputWarningBlocks(t.ScenarioWarnings), contentBlock{table: tenantsTable(t)})
	for _, note := range t.Notes {
		blocks = append(blocks, paragraphBlock(note))
	}
	for _, w := range withoutInputWarnings(t.Warnings, t.ScenarioWarnings) {
		blocks = append(blocks, labelledBlock("Warning: ", styleWarning, w))
	}
	d.addSection(section{"tenants", "Tenant by tenant", blocks})
	d.addSection(section{"scenario", "The scenario", []contentBlock{{preformattedText: t.ScenarioText}}})
	return d
}

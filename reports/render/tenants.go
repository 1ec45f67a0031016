package render

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare/tenants"
	"github.com/kafkasim/kafkasim/models/result"
)

// Tenants writes what each gets on a shared cluster, with quotas and alone, and what that costs. No line is longer than
// the width. The only errors are w's.
func Tenants(w io.Writer, t *tenants.Table, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := page{width: min(max(width, leastWidth), mostWidth), colour: options.Colour}
	p.paragraph("", faint, clean(t.Scenario+" · "+strings.Join(tenantsParts(t), " · ")))
	p.doubts(t.Doubts)
	p.line("")
	p.paragraph("", bold, clean(t.Words()))
	p.add(tenantsTable(t))
	p.line("")
	for _, note := range t.Notes {
		p.paragraph("", normal, clean(note))
	}
	p.warnings(withoutDoubts(t.Warnings, t.Doubts))
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// TenantsHTML writes it as one page.
func TenantsHTML(w io.Writer, t *tenants.Table) error { return tenantsReport(t).html(w) }

// TenantsMarkdown writes it as Markdown.
func TenantsMarkdown(w io.Writer, t *tenants.Table) error { return tenantsReport(t).markdown(w) }

func tenantsParts(t *tenants.Table) []string {
	return []string{"simulated", t.Plane, result.Counted(t.Replications, "run") + " each", fmt.Sprintf("seed %d", t.Seed), "kafkasim " + t.Version}
}

// tenantsTable has a column for each way, and leaves out rows in which all have nothing.
func tenantsTable(t *tenants.Table) *table {
	shown := &table{title: "a run"}
	for i := range t.Ways {
		shown.heads = append(shown.heads, head{t.Ways[i].Name, 0})
	}
	add := func(name, unit string, of func(*tenants.Way) float64) {
		r, values := row{name: name, indent: 1}, make([]float64, len(t.Ways))
		for i := range t.Ways {
			values[i] = of(&t.Ways[i])
			r.figures = append(r.figures, result.Quantity(values[i], unit))
		}
		if slices.ContainsFunc(values, func(v float64) bool { return v > 0 }) {
			shown.rows = append(shown.rows, r)
		}
	}
	heading := func(name string) {
		shown.rows = append(shown.rows, row{name: name, figures: make([]string, len(t.Ways))})
	}
	for k := range t.Ways[0].Tenants {
		heading(t.Ways[0].Tenants[k].Name)
		add("writes, median", "s", func(w *tenants.Way) float64 { return float64(w.Tenants[k].Median) })
		add("writes, 99th percentile", "s", func(w *tenants.Way) float64 { return float64(w.Tenants[k].P99) })
		add("consumer lag, at most", "s", func(w *tenants.Way) float64 { return float64(w.Tenants[k].Lag) })
		add("throttled for", "s", func(w *tenants.Way) float64 { return float64(w.Tenants[k].Throttled) })
		add("records lost", "records", func(w *tenants.Way) float64 { return float64(w.Tenants[k].Lost) })
	}
	heading("cost")
	brokers := row{name: "brokers", indent: 1}
	for i := range t.Ways {
		each := []string{strconv.Itoa(t.Ways[i].Brokers)}
		if way := &t.Ways[i]; way.Name == tenants.Islands && len(way.Tenants) <= fewIslands {
			each = each[:0]
			for _, x := range way.Tenants {
				each = append(each, strconv.Itoa(x.Brokers))
			}
		}
		brokers.figures = append(brokers.figures, strings.Join(each, " + "))
	}
	shown.rows = append(shown.rows, brokers)
	add("USD a month for them", "", func(w *tenants.Way) float64 { return math.Round(w.Price) })
	add("controllers beside them", "", func(w *tenants.Way) float64 { return float64(w.Controllers) })
	return shown
}

// fewIslands is of how many a column has room for the sizes.
const fewIslands = 4

func tenantsReport(t *tenants.Table) *document {
	d := &document{title: t.Scenario + ", by tenant", parts: tenantsParts(t), lead: t.Words()}
	blocks := append(doubtBlocks(t.Doubts), block{table: tenantsTable(t)})
	for _, note := range t.Notes {
		blocks = append(blocks, paragraph(note))
	}
	for _, w := range withoutDoubts(t.Warnings, t.Doubts) {
		blocks = append(blocks, marked("Warning: ", unsure, w))
	}
	d.add(section{"tenants", "Tenant by tenant", blocks})
	d.add(section{"scenario", "The scenario", []block{{source: t.Text}}})
	return d
}

package main

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

type metricListing struct {
	Name        string   `json:"name"`
	Unit        string   `json:"unit"`
	Kind        string   `json:"kind"`
	LabelNames  []string `json:"labels"`
	Description string   `json:"meaning"`
}

func (s *session) metricsCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "metrics [TEXT]",
		Short: "List the metrics available in results and objectives",
		Long: "List the metrics available in results and objectives. With TEXT, " +
			"list only those whose names contain it.",
		Args: argCountBetween(0, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			text := strings.Join(args, "")
			all := slices.DeleteFunc(listMetrics(), func(m metricListing) bool {
				return !strings.Contains(m.Name, text)
			})
			if len(all) == 0 {
				return usageErrorf("no metric has %q in its name; `kafkasim metrics` lists them all", text)
			}
			if asJSON {
				return s.writeJSON("-", all)
			}
			_, err := s.stdout.Write(formatMetricList(all, s.outputWidth()))
			return err
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func listMetrics() []metricListing {
	var all []metricListing
	for _, m := range scenario.Metrics {
		all = append(all, metricListing{m.Name, m.Unit, m.Kind.String(), m.AllowedLabels, m.Description})
	}
	return all
}

// formatMetricList formats the metrics as a table with the description in the last column.
func formatMetricList(all []metricListing, width int) []byte {
	name := len("METRIC")
	unit := len("UNIT")
	kind := len("KIND")
	for _, m := range all {
		name = max(name, len(m.Name))
		unit = max(unit, len(m.Unit))
		kind = max(kind, len(m.Kind))
	}
	var out bytes.Buffer
	row := func(m metricListing) {
		render.WriteHangingIndent(&out, fmt.Sprintf("%-*s  %-*s  %-*s  ", name, m.Name, unit, m.Unit, kind, m.Kind),
			m.Description, width)
	}
	row(metricListing{Name: "METRIC", Unit: "UNIT", Kind: "KIND", Description: "MEANING"})
	for _, m := range all {
		row(m)
	}
	out.WriteByte('\n')
	render.WriteHangingIndent(&out, "",
		"Without a label, a metric is the total or the worst value overall. A label selects one cluster, "+
			"topic, producer, group or broker, as in lag.records{group=readers}. Use --json to list the labels "+
			"of each metric.", width)
	return out.Bytes()
}

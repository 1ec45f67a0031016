package main

import (
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
)

// A metricsFlag holds the --metrics flag of a subcommand and the OpenMetrics file that it names.
type metricsFlag struct {
	path          string
	startTimeText string
	startTime     time.Time // the wall-clock time of simulated time 0
}

// defaultMetricsStartTime is the default wall-clock time of simulated time 0. It is a fixed date that is easy
// to find in a dashboard.
const defaultMetricsStartTime = "2026-01-01T00:00:00Z"

func (m *metricsFlag) addFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&m.path, "metrics",
		"", "write the time series and final counters to `FILE` in OpenMetrics format, "+
			"for \"promtool tsdb create-blocks-from openmetrics\"")
	flags.StringVar(&m.startTimeText, "metrics-epoch", defaultMetricsStartTime,
		"start `TIME` of the run in the --metrics file, in RFC 3339 format")
}

// validate checks --metrics and parses --metrics-epoch.
func (m *metricsFlag) validate() (err error) {
	switch {
	case m.path == "":
		return nil
	case m.path == "-":
		return usageErrorf("--metrics cannot write to stdout; use --metrics FILE")
	}
	m.startTime, err = time.Parse(time.RFC3339, m.startTimeText)
	if err != nil || m.startTime.Unix() < 0 || m.startTime.Year() > maxMetricsStartYear {
		return usageErrorf("--metrics-epoch %s is not valid; use a time from 1970 to %d, such as %s",
			m.startTimeText, maxMetricsStartYear, defaultMetricsStartTime)
	}
	return nil
}

// maxMetricsStartYear is the last year in which a run may begin. Prometheus timestamps go much further,
// but dashboards handle such dates poorly.
const maxMetricsStartYear = 2200

// write writes the result's time series to the file in OpenMetrics format. It does nothing if
// --metrics is not set.
func (m *metricsFlag) write(s *session, set *result.Set) error {
	return s.writeFile(m.path, func(w io.Writer) error { return render.WriteOpenMetrics(w, set, m.startTime) })
}

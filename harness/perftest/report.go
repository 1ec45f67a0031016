package perftest

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// WriteProfile writes the fitted profile as a file for the hardware key of a scenario.
func (c *Calibration) WriteProfile(w io.Writer) error {
	const median, tail = "fitted to the measured median", "fitted to the measured p99"
	comment := "# " + strings.ReplaceAll(strings.TrimSpace(c.Describe()), "\n", "\n# ") + "\n"
	if _, err := io.WriteString(w, strings.ReplaceAll(comment, "# \n", "#\n")); err != nil {
		return err
	}
	return scenario.WriteHardware(w, &c.Hardware, map[string]string{
		"rtt_same_rack":  median,
		"rtt_cross_rack": median,
		"wakeup":         median,
		"client_delay":   median,
		"write_stall":    tail,
		"calibrated":     "limits on tail latency can pass",
	})
}

// Describe returns the conditions of the test, and a table of the measured and simulated latencies.
func (c *Calibration) Describe() string {
	var out strings.Builder
	fmt.Fprintf(&out, "The profile was fitted to a test with %.0f records/s of %d B.\n",
		c.Measured.Rate, c.test.Producers[0].RecordSize.Mean)
	fmt.Fprintf(&out, "It assumes that the test used %s.\n\n", c.describeSettings())
	const rowLayout = "%-18s %10s %10s %10s\n"
	fmt.Fprintf(&out, rowLayout, "Produce latency", "p50", "p99", "p99.9")
	row := func(name string, q Quantiles) {
		fmt.Fprintf(&out, rowLayout, name, format.RoundedDuration(q.P50), format.RoundedDuration(q.P99),
			format.RoundedDuration(q.P999))
	}
	row("measured", c.Measured.Latency)
	row("before the fit", c.Before)
	row("after the fit", c.After)
	if exceeds(c.Measured.Latency.P999, c.After.P999) {
		out.WriteString("\nThe profile underestimates latencies above the p99.\n")
	}
	share := float64(c.Measured.Rate) * float64(c.test.Producers[0].RecordSize.Mean) / c.scenarioLoad
	if share < 0.5 {
		fmt.Fprintf(&out, "\nWarning: the test sent only %.2g %% of the scenario's peak load. Unless the cluster\n"+
			"carried the rest during the test, its tail at full load may be much longer.\n", 100*share)
	}
	return out.String()
}

func (c *Calibration) describeSettings() string {
	config := &c.test.Producers[0].Config
	acks := "1"
	if config.Acks == scenario.AcksAll {
		acks = "all"
	}
	return fmt.Sprintf("acks=%s linger.ms=%d batch.size=%d", acks, config.Linger.Milliseconds(), config.BatchSize)
}

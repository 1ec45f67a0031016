package calibrate

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// calibrationData is the part of a profile file that follows the hardware parameters. It is stored
// as JSON in a YAML text block, which the scenario parser ignores.
type calibrationData struct {
	Format            int                  `json:"format"`
	Parameters        []EstimatedParameter `json:"parameters"`
	Covariance        [][]float64          `json:"covariance"` // covariance of the parameters' logarithms
	Comparisons       []MetricComparison   `json:"points"`
	RunToRunLogStdDev float64              `json:"life_spread"`
	Provenance        Provenance           `json:"provenance"`
	Warnings          []string             `json:"warnings"`
}

// Write writes the profile in the format that parse.HardwareProfile and Read accept. The hardware
// parameters come first, with the uncertainty of each estimated one, followed by the calibration
// data.
func (p *Profile) Write(w io.Writer) error {
	var out bytes.Buffer
	comment := func(format string, args ...any) {
		out.WriteString(strings.TrimRight("# "+fmt.Sprintf(format, args...), " ") + "\n")
	}
	provenance := &p.Provenance
	comment("Hardware profile calibrated by kafkasim %s on %s, from healthy runs only.",
		provenance.ProgramVersion, provenance.Date)
	comment("%s", provenance.Machine)
	if kafka := provenance.formatKafkaSetup(); kafka != "" {
		comment("%s", kafka)
	}
	comment("Values that were not fitted come from %s. Factors give two-sided 95 %% intervals.",
		p.Provenance.InitialProfileName)
	for _, warning := range p.Warnings {
		comment("Warning: %s.", strings.TrimSuffix(warning, "."))
	}
	if err := scenario.WriteHardware(&out, &p.Hardware, p.commentsByHardwareKey()); err != nil {
		return err
	}
	text, err := p.calibrationJSON()
	if err != nil {
		return fmt.Errorf("write the calibration: %w", err)
	}
	out.WriteString("calibration: |\n")
	for line := range strings.Lines(text) {
		out.WriteString("  " + line)
	}
	_, err = w.Write(out.Bytes())
	return err
}

// calibrationJSON returns the calibration data as JSON, with one list entry per line.
func (p *Profile) calibrationJSON() (string, error) {
	var out strings.Builder
	fmt.Fprintf(&out, "{\"format\": %d", fileFormat)
	listErr := errors.Join(
		writeJSONList(&out, "parameters", p.Parameters),
		writeJSONList(&out, "covariance", p.Covariance),
		writeJSONList(&out, "points", p.MetricComparisons),
		writeJSONList(&out, "warnings", p.Warnings),
	)
	provenance, err := json.Marshal(p.Provenance)
	fmt.Fprintf(&out, ",\n\"life_spread\": %g,\n\"provenance\": %s}\n", p.RunToRunLogStdDev, provenance)
	return out.String(), errors.Join(listErr, err)
}

func writeJSONList[T any](out *strings.Builder, name string, entries []T) (listErr error) {
	var lines []string
	for _, entry := range entries {
		text, err := json.Marshal(entry)
		listErr = errors.Join(listErr, err)
		lines = append(lines, "\n "+string(text))
	}
	fmt.Fprintf(out, ",\n%q: [%s\n]", name, strings.Join(lines, ","))
	return listErr
}

// commentsByHardwareKey returns, for each hardware key, a comment that gives the source and the
// uncertainty of its value.
func (p *Profile) commentsByHardwareKey() map[string]string {
	notes := map[string]string{"cores": "of the machine"}
	for i := range p.Parameters {
		q := &p.Parameters[i]
		note := fmt.Sprintf("%s, within a factor of %.2f", q.Source, q.UncertaintyFactor())
		if q.Source == SourceMeasuredDirectly {
			note = fmt.Sprintf("%s, within a factor of %.2f", q.formatReadingCount(), q.UncertaintyFactor())
		}
		if !q.DeterminedByData {
			note += ", not determined by the data"
		}
		for _, key := range hardwareKeysOf(q.Name) {
			notes[key] = note
		}
	}
	return notes
}

// hardwareKeysOf returns the keys of the hardware file that a calibrated parameter affects. A name
// that ends in "_spread" maps to the key of the distribution's 99th percentile.
func hardwareKeysOf(parameter string) []string {
	base, isSpread := strings.CutSuffix(parameter, "_spread")
	keys := []string{base}
	if base == "rtt" {
		keys = []string{"rtt_same_rack", "rtt_cross_rack"}
	}
	if isSpread {
		for i := range keys {
			keys[i] += "_p99"
		}
	}
	return keys
}

// Read parses a profile file. A file without calibration data, such as a built-in profile, is
// treated as having no uncertainty. The error describes the first problem and the number of further
// problems.
func Read(name string, source []byte) (*Profile, error) {
	h, text, problems := parse.HardwareProfile(name, source)
	if len(problems) > 0 {
		return nil, fmt.Errorf("%w%s", problems[0], andMoreSuffix(len(problems)-1))
	}
	p := &Profile{Hardware: *h}
	if text == "" {
		return p, nil
	}
	// This field is optional, and defaults to the prior estimate.
	c := calibrationData{RunToRunLogStdDev: priorRunToRunLogStdDev}
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		return nil, fmt.Errorf("%s: the calibration section is malformed: %w; calibrate again, or remove it", name, err)
	}
	if err := c.upgrade(); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if err := c.validate(h); err != nil {
		return nil, fmt.Errorf("%s: the calibration section is invalid: %w; calibrate again, or remove it", name, err)
	}
	p.Parameters = c.Parameters
	p.Covariance = c.Covariance
	p.MetricComparisons = c.Comparisons
	p.RunToRunLogStdDev = c.RunToRunLogStdDev
	p.Provenance = c.Provenance
	p.Warnings = c.Warnings
	return p, nil
}

func andMoreSuffix(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(" (and %d more)", n)
}

// validate rejects calibration data that SampleHardware cannot use. It also rejects hardware
// parameters that were edited by hand after the calibration, because the stored estimates would
// then describe a different machine.
func (c *calibrationData) validate(h *scenario.Hardware) error {
	if !(c.RunToRunLogStdDev >= 0) || math.IsInf(c.RunToRunLogStdDev, 0) {
		return fmt.Errorf("life_spread is %g", c.RunToRunLogStdDev)
	}
	if len(c.Covariance) != len(c.Parameters) {
		return fmt.Errorf("%d parameters have %d rows of covariance", len(c.Parameters), len(c.Covariance))
	}
	for i := range c.Parameters {
		q := &c.Parameters[i]
		coord, found := logScaleParameterByName(q.Name)
		switch {
		case !found:
			return fmt.Errorf("unknown parameter %s", q.Name)
		case len(c.Covariance[i]) != len(c.Parameters):
			return fmt.Errorf("%s has %d entries of covariance for %d parameters",
				q.Name, len(c.Covariance[i]), len(c.Parameters))
		case !(q.Value > 0) || math.IsInf(q.Value, 0) || !(q.LogStdError >= 0):
			return fmt.Errorf("%s is %g with a deviation of %g", q.Name, q.Value, q.LogStdError)
		}
		if x := coord.getLogValue(h); math.Abs(x-math.Log(q.Value)) > roundTripLogTolerance {
			return fmt.Errorf("%s is %s in the profile but %s in its calibration section",
				q.Name, formatParameter(q.Name, math.Exp(x)), formatParameter(q.Name, q.Value))
		}
	}
	return nil
}

// roundTripLogTolerance is the largest difference in a parameter's logarithm that writing and reading a file
// can cause. Durations are at least a microsecond and are rounded to nanoseconds.
const roundTripLogTolerance = 2e-3

func formatParameter(parameter string, value float64) string {
	if strings.HasSuffix(parameter, "_spread") || parameter == "cpu_idle" || parameter == "cpu_other" {
		return fmt.Sprintf("%.3g", value)
	}
	return format.SignificantQuantity(value/1e9, "s", 3)
}

package calibrate

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// Provenance records where, how and when a profile was calibrated.
type Provenance struct {
	Date               string            `json:"date"` // date of the measurement, such as 2026-01-31
	ProgramVersion     string            `json:"kafkasim"`
	Machine            Machine           `json:"machine"`
	KafkaVersion       string            `json:"kafka,omitempty"`
	Image              string            `json:"image,omitempty"`       // name of the brokers' container image
	JVMOptions         string            `json:"jvm,omitempty"`         // JVM options of the brokers
	InitialProfileName string            `json:"base"`                  // name of the profile that the fit started from
	Seed               uint64            `json:"seed"`                  // random seed of the simulations
	SimulationCount    int               `json:"simulations,omitempty"` // number of simulations that the fit ran
	Measurements       []MeasurementInfo `json:"runs"`
}

// A MeasurementInfo identifies one measurement that a profile was fitted to.
type MeasurementInfo struct {
	Scenario     string   `json:"scenario"`
	SpecSHA256   string   `json:"spec_sha256"`
	Revision     int      `json:"revision"` // of the calibration scenario; 0 if it is unknown
	Repetitions  int      `json:"repetitions"`
	ResultSHA256 string   `json:"sha256"` // hash of the measured result's JSON
	Warnings     []string `json:"warnings,omitempty"`
}

// Machine describes the computer on which the brokers and clients ran.
type Machine struct {
	CPUModel        string `json:"processor,omitempty"`
	Cores           int    `json:"cores"`
	Memory          string `json:"memory,omitempty"`
	Kernel          string `json:"kernel,omitempty"`
	OSArch          string `json:"system"` // operating system and architecture
	ContainerEngine string `json:"engine,omitempty"`
	// BackgroundCPUUtilization is the fraction of CPU time, from 0 to 1, that other processes used when the
	// measurement began.
	BackgroundCPUUtilization float64 `json:"busy"`
}

// SummaryLines describes the profile's origin and parameters for display, with one fact per line.
func (p *Profile) SummaryLines() []string {
	if len(p.Parameters) == 0 {
		return nil
	}
	provenance := &p.Provenance
	lines := []string{
		fmt.Sprintf("calibrated on %s by kafkasim %s, from healthy runs only",
			provenance.Date, provenance.ProgramVersion),
		provenance.Machine.String(),
	}
	if kafka := provenance.formatKafkaSetup(); kafka != "" {
		lines = append(lines, kafka)
	}
	for i := range provenance.Measurements {
		r := &provenance.Measurements[i]
		lines = append(lines, fmt.Sprintf("%d × %s, result %.16s", r.Repetitions, r.Scenario, r.ResultSHA256))
	}
	for i := range p.Parameters {
		q := &p.Parameters[i]
		line := fmt.Sprintf("%s %s within a factor of %.2f",
			q.Name, formatParameter(q.Name, q.Value), q.UncertaintyFactor())
		if !q.DeterminedByData {
			line += ", not determined by the data"
		}
		lines = append(lines, line)
	}
	lines = append(lines,
		fmt.Sprintf("latency varies by up to %.0f %% from one cluster start to the next", 100*1.96*p.RunToRunLogStdDev))
	for _, w := range p.Warnings {
		lines = append(lines, "warning: "+w)
	}
	return lines
}

// String returns a one-line description of the machine.
func (m Machine) String() string {
	return strings.Join(nonEmpty(m.CPUModel, fmt.Sprintf("%d cores", m.Cores), m.Memory, m.Kernel, m.OSArch,
		m.ContainerEngine), ", ")
}

// formatKafkaSetup returns the Kafka version, image and JVM options on one line, or "" if none is
// known.
func (p *Provenance) formatKafkaSetup() string {
	kafka := nonEmpty(p.KafkaVersion, p.Image, p.JVMOptions)
	if len(kafka) == 0 {
		return ""
	}
	return "Kafka " + strings.Join(kafka, ", ")
}

func nonEmpty(values ...string) []string {
	return slices.DeleteFunc(values, func(w string) bool { return w == "" })
}

// LocalMachine describes the machine that the program runs on, as far as the kernel exposes the
// details.
func LocalMachine() Machine {
	m := Machine{Cores: runtime.NumCPU(), OSArch: runtime.GOOS + "/" + runtime.GOARCH}
	m.CPUModel = readProcField("/proc/cpuinfo", "model name")
	memory := strings.TrimSuffix(readProcField("/proc/meminfo", "MemTotal"), " kB")
	kibibytes, err := strconv.ParseFloat(memory, 64)
	if err == nil {
		m.Memory = fmt.Sprintf("%.1f GiB", kibibytes/(1<<20))
	}
	if text, err := os.ReadFile("/proc/sys/kernel/osrelease"); err == nil {
		m.Kernel = strings.TrimSpace(string(text))
	}
	return m
}

// readProcField returns the value from the first "name: value" line of a /proc file, or "" if there
// is none.
func readProcField(path, name string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		return ""
	}
	for l := range strings.Lines(string(text)) {
		if key, value, found := strings.Cut(l, ":"); found && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

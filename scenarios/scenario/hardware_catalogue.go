package scenario

import (
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A catalogMachine holds the figures of an AWS instance type that a hardware profile is built from.
type catalogMachine struct {
	Name              string  `yaml:"name"`
	Cores             int     `yaml:"cores"`
	Speed             float64 `yaml:"speed"`
	PageCache         string  `yaml:"page_cache"`
	Network           string  `yaml:"network"`
	NetworkBurst      string  `yaml:"network_burst"`
	EBSBandwidth      string  `yaml:"volumes"`
	EBSBurstBandwidth string  `yaml:"volumes_burst"`
	Disk              string  `yaml:"disk"`
	DiskWrite         string  `yaml:"disk_write"`
	DiskRead          string  `yaml:"disk_read"`
	PricePerHour      float64 `yaml:"price_per_hour"`
}

func catalogMachines() []catalogMachine {
	var catalogue struct {
		Machines []catalogMachine `yaml:"machines"`
	}
	if err := yaml.Unmarshal(hardware.AWSCatalogYAML(), &catalogue); err != nil {
		panic("scenario: embedded catalogue: " + err.Error())
	}
	return catalogue.Machines
}

// HardwareNames returns all valid values of the hardware key: the embedded profiles and the
// instance types in the AWS catalog.
func HardwareNames() []string {
	names := hardware.ProfileNames()
	for _, m := range catalogMachines() {
		if !slices.Contains(names, m.Name) {
			names = append(names, m.Name)
		}
	}
	return names
}

// LocalDiskSize returns the size of the local disks of the AWS instance type that the profile is
// based on. It returns 0 if the instance uses volumes or is not in the catalog.
func (h *Hardware) LocalDiskSize() unit.Bytes {
	name, _, _ := strings.Cut(h.Name, ",")
	for _, m := range catalogMachines() {
		if size, err := quantity.ParseSize(m.Disk); m.Name == name && err == nil {
			return size
		}
	}
	return 0
}

// An instance without local disks gets a 1 TiB gp3 volume at its baseline throughput, like the
// m7g.xlarge profile.
const (
	gp3BaselineThroughput = 125 * unit.ByteRate(unit.MiB)
	gp3VolumePricePerHour = 1024 * 0.08 / (30 * 24) // USD per hour for a 1 TiB gp3 volume
)

// hardwareFromAWSCatalog builds the profile of an instance type in the AWS catalog and reports whether the
// name exists. Figures that the catalog lacks, mainly latencies, come from a measured machine with
// the same kind of disks.
func hardwareFromAWSCatalog(name string) (*Hardware, bool) {
	machines := catalogMachines()
	i := slices.IndexFunc(machines, func(m catalogMachine) bool { return m.Name == name })
	if i < 0 {
		return nil, false
	}
	m := &machines[i]
	h := mustReadHardware("i3en.2xlarge")
	if m.EBSBandwidth != "" {
		h = mustReadHardware("m5.large-gp3")
	}
	h.Name, h.Cores, h.Speed = name, m.Cores, m.Speed
	perMB, perRequest := h.CPUPerMB.Seconds()/m.Speed, h.CPUPerRequest.Seconds()/m.Speed
	settings := []Setting{
		{Name: "network", Value: m.Network},
		{Name: "cpu_per_mb", Value: formatProfileNumber(perMB*1e3) + " ms"},
		{Name: "cpu_per_request", Value: formatProfileNumber(perRequest*1e3) + " ms"},
		{Name: "page_cache", Value: m.PageCache},
	}
	if m.NetworkBurst != "" {
		settings = append(settings, Setting{Name: "network_burst", Value: m.NetworkBurst}, Setting{Name: "network_credit", Value: "15 min"})
	}
	h.PricePerHour = m.PricePerHour
	if m.EBSBandwidth == "" {
		settings = append(settings, Setting{Name: "disk_write", Value: m.DiskWrite}, Setting{Name: "disk_read", Value: m.DiskRead})
	} else {
		settings = append(settings, m.ebsVolumeDiskSettings()...)
		h.PricePerHour += gp3VolumePricePerHour
	}
	if problems := append(applyHardwareSettings(h, settings), hardwareConflicts(h, nil)...); len(problems) > 0 {
		panic("scenario: machine " + name + " of the catalogue: " + problems[0].Message)
	}
	return h, true
}

// ebsVolumeDiskSettings returns the disk settings of an EBS volume, limited by the instance's EBS
// bandwidth. The burst bandwidth is available for 30 minutes a day.
func (m *catalogMachine) ebsVolumeDiskSettings() []Setting {
	rate := func(text string) unit.ByteRate {
		v, err := quantity.ParseThroughput(text)
		if err != nil {
			panic("scenario: machine " + m.Name + " of the catalogue: " + err.Error())
		}
		return min(v, gp3BaselineThroughput)
	}
	base := rate(m.EBSBandwidth)
	settings := []Setting{{Name: "disk_write", Value: formatProfileThroughput(base)}, {Name: "disk_read", Value: formatProfileThroughput(base)}}
	if m.EBSBurstBandwidth != "" && rate(m.EBSBurstBandwidth) > base {
		settings = append(settings, Setting{Name: "disk_burst", Value: formatProfileThroughput(rate(m.EBSBurstBandwidth))}, Setting{Name: "disk_credit", Value: "30 min"})
	}
	return settings
}

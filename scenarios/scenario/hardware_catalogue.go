package scenario

import (
	"slices"

	"github.com/goccy/go-yaml"

	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// An offeredMachine is what a profile takes from a machine of the catalogue.
type offeredMachine struct {
	Name         string  `yaml:"name"`
	Cores        int     `yaml:"cores"`
	Speed        float64 `yaml:"speed"`
	PageCache    string  `yaml:"page_cache"`
	Network      string  `yaml:"network"`
	NetworkBurst string  `yaml:"network_burst"`
	Link         string  `yaml:"volumes"`
	LinkBurst    string  `yaml:"volumes_burst"`
	DiskWrite    string  `yaml:"disk_write"`
	DiskRead     string  `yaml:"disk_read"`
	PricePerHour float64 `yaml:"price_per_hour"`
}

func offeredMachines() []offeredMachine {
	var catalogue struct {
		Machines []offeredMachine `yaml:"machines"`
	}
	if err := yaml.Unmarshal(hardware.AWS(), &catalogue); err != nil {
		panic("scenarios: embedded catalogue: " + err.Error())
	}
	return catalogue.Machines
}

// HardwareNames are all that hardware may name: the profiles that have a file, and the machines of the catalogue.
func HardwareNames() []string {
	names := hardware.ProfileNames()
	for _, m := range offeredMachines() {
		if !slices.Contains(names, m.Name) {
			names = append(names, m.Name)
		}
	}
	return names
}

// A machine without disks of its own has a gp3 volume of a TiB at its base rate, as the profile m7g.xlarge has.
const (
	volumeRate  = 125 * unit.ByteRate(unit.MiB)
	volumePrice = 1024 * 0.08 / (30 * 24) // an hour
)

// offeredHardware is a machine of the catalogue; false if there is none of that name. What the catalogue does not
// say, latencies above all, is that of a measured machine with the same kind of disks.
func offeredHardware(name string) (*Hardware, bool) {
	machines := offeredMachines()
	i := slices.IndexFunc(machines, func(m offeredMachine) bool { return m.Name == name })
	if i < 0 {
		return nil, false
	}
	m := &machines[i]
	h := mustReadHardware("i3en.2xlarge")
	if m.Link != "" {
		h = mustReadHardware("m5.large-gp3")
	}
	h.Name, h.Cores, h.Speed = name, m.Cores, m.Speed
	perMB, perRequest := h.CPUPerMB.Seconds()/m.Speed, h.CPUPerRequest.Seconds()/m.Speed
	settings := []Setting{
		{Name: "network", Value: m.Network},
		{Name: "cpu_per_mb", Value: writtenNumber(perMB*1e3) + " ms"},
		{Name: "cpu_per_request", Value: writtenNumber(perRequest*1e3) + " ms"},
		{Name: "page_cache", Value: m.PageCache},
	}
	if m.NetworkBurst != "" {
		settings = append(settings, Setting{Name: "network_burst", Value: m.NetworkBurst}, Setting{Name: "network_credit", Value: "15 min"})
	}
	h.PricePerHour = m.PricePerHour
	if m.Link == "" {
		settings = append(settings, Setting{Name: "disk_write", Value: m.DiskWrite}, Setting{Name: "disk_read", Value: m.DiskRead})
	} else {
		settings = append(settings, m.volume()...)
		h.PricePerHour += volumePrice
	}
	if problems := append(applyHardware(h, settings), hardwareConflicts(h, nil)...); len(problems) > 0 {
		panic("scenarios: machine " + name + " of the catalogue: " + problems[0].Message)
	}
	return h, true
}

// volume is what a volume writes and reads through the machine's link, which has its full rate for 30 min a day.
func (m *offeredMachine) volume() []Setting {
	rate := func(text string) unit.ByteRate {
		v, err := quantity.ParseThroughput(text)
		if err != nil {
			panic("scenarios: machine " + m.Name + " of the catalogue: " + err.Error())
		}
		return min(v, volumeRate)
	}
	base := rate(m.Link)
	settings := []Setting{{Name: "disk_write", Value: writtenThroughput(base)}, {Name: "disk_read", Value: writtenThroughput(base)}}
	if m.LinkBurst != "" && rate(m.LinkBurst) > base {
		settings = append(settings, Setting{Name: "disk_burst", Value: writtenThroughput(rate(m.LinkBurst))}, Setting{Name: "disk_credit", Value: "30 min"})
	}
	return settings
}

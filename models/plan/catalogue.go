package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Catalogue is what a plan can choose from. scenarios/hardware/catalogue/aws.yaml says what each figure means, and
// where it comes from.
type Catalogue struct {
	Currency     string  `yaml:"currency"`
	Region       string  `yaml:"region"`
	Priced       string  `yaml:"priced"`        // the day of its prices
	ZoneTransfer float64 `yaml:"zone_transfer"` // price a GiB between zones
	// ObjectStorage is the price of a GiB and month where old records may lie.
	ObjectStorage float64   `yaml:"object_storage"`
	Volumes       []Volume  `yaml:"volumes"`
	Machines      []Machine `yaml:"machines"`

	small Machine // the one that costs least: controllers and consumers run on it
}

// A Machine is a kind of machine: with local disks, or with a link to volumes.
type Machine struct {
	Name         string        `yaml:"name"`
	Cores        int           `yaml:"cores"`
	Speed        float64       `yaml:"speed"`
	PageCache    unit.Bytes    `yaml:"page_cache"`
	Network      unit.ByteRate `yaml:"network"` // sustained, each way, as are the others
	NetworkBurst unit.ByteRate `yaml:"network_burst"`
	Link         unit.ByteRate `yaml:"volumes"`
	LinkBurst    unit.ByteRate `yaml:"volumes_burst"`
	Disk         unit.Bytes    `yaml:"disk"`
	DiskWrite    unit.ByteRate `yaml:"disk_write"`
	DiskRead     unit.ByteRate `yaml:"disk_read"`
	PricePerHour float64       `yaml:"price_per_hour"`
	MSK          *MSK          `yaml:"msk"`
}

// MSK is what AWS's sizing script takes for a broker of its service.
type MSK struct {
	Volume  unit.ByteRate `yaml:"volume"`
	Network unit.ByteRate `yaml:"network"`
	Express unit.ByteRate `yaml:"express"` // clients' bytes in of an Express broker; 0: there is none
}

// A Volume is a kind of network volume.
type Volume struct {
	Name       string        `yaml:"name"`
	Price      float64       `yaml:"price"` // a GiB and month
	Largest    unit.Bytes    `yaml:"largest"`
	Throughput unit.ByteRate `yaml:"throughput"` // within the price
	// Most is what can be bought, at PricePerMiB a month for each MiB/s above Throughput.
	Most        unit.ByteRate `yaml:"most"`
	PricePerMiB float64       `yaml:"price_per_mib"`
	IOPSPerGiB  float64       `yaml:"iops_per_gib"` // that it earns; 0: its size makes no difference
}

// AWS is the catalogue that is built in.
func AWS() *Catalogue {
	c, err := ParseCatalogue(hardware.AWS())
	if err != nil {
		panic("plan: embedded catalogue: " + err.Error())
	}
	return c
}

// ParseCatalogue reads a catalogue, and says everything that is wrong with it.
func ParseCatalogue(source []byte) (*Catalogue, error) {
	if odd := yamltree.Scan(source); len(odd) > 0 {
		return nil, fmt.Errorf("line %d, column %d: %s", odd[0].Line, odd[0].Column, odd[0].Message)
	}
	source = []byte(yamltree.PlainSpaces(string(yamltree.Plain(source))))
	c := new(Catalogue)
	if err := yaml.UnmarshalWithOptions(source, c, yaml.Strict(),
		quantityDecoder(quantity.ParseThroughput), quantityDecoder(quantity.ParseSize)); err != nil {
		return nil, errors.New(strings.TrimSpace(yaml.FormatError(err, false, true)))
	}
	if err := c.check(); err != nil {
		return nil, err
	}
	c.small = slices.MinFunc(c.Machines, func(a, b Machine) int { return cmp.Compare(a.PricePerHour, b.PricePerHour) })
	return c, nil
}

// quantityDecoder lets YAML hold quantities as scenarios write them.
func quantityDecoder[T any](parse func(string) (T, error)) yaml.DecodeOption {
	return yaml.CustomUnmarshaler(func(to *T, text []byte) (err error) {
		*to, err = parse(strings.Trim(strings.TrimSpace(string(text)), `"'`))
		return err
	})
}

// check finds what is missing or impossible.
func (c *Catalogue) check() error {
	var wrong []error
	problem := func(format string, args ...any) { wrong = append(wrong, fmt.Errorf(format, args...)) }
	if c.Currency == "" || c.Region == "" || c.Priced == "" {
		problem("currency, region and priced (the day of the prices) are needed: prices say nothing without them")
	}
	if c.ZoneTransfer < 0 || c.ObjectStorage < 0 {
		problem("zone_transfer, object_storage: a price is negative")
	}
	if len(c.Machines) == 0 {
		problem("machines: there are none")
	}
	seen := map[string]bool{}
	for i := range c.Machines {
		m := &c.Machines[i]
		if m.Name == "" || seen[m.Name] {
			problem("machines[%d] %s: each machine has a name of its own", i, m.Name)
		}
		seen[m.Name] = true
		if text := m.lacks(len(c.Volumes) > 0); text != "" {
			problem("machines[%d] %s: %s", i, m.Name, text)
		}
	}
	for i := range c.Volumes {
		if v := &c.Volumes[i]; v.Name == "" || v.Throughput <= 0 || v.Largest <= 0 || v.Price < 0 || v.IOPSPerGiB < 0 || v.PricePerMiB < 0 {
			problem("volumes[%d] %s: name, price, throughput and largest are needed", i, v.Name)
		}
	}
	return errors.Join(wrong...)
}

// lacks says what a machine needs to be one.
func (m *Machine) lacks(volumes bool) string {
	if m.Cores < 1 || m.Speed <= 0 || m.Network <= 0 || m.PageCache <= 0 || m.PricePerHour <= 0 {
		return "cores, speed, network, page_cache and price_per_hour are needed"
	}
	if m.Disk > 0 && m.DiskWrite > 0 && m.DiskRead > 0 || m.Disk == 0 && m.Link > 0 && volumes {
		return ""
	}
	return "it needs disk, disk_write and disk_read, or volumes (what it moves to and from them) and volumes in the catalogue"
}

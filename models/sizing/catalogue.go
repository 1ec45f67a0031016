package sizing

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/kafkasim/kafkasim/scenarios/formats/platform"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/regex"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Catalogue lists the instance types, volume types and prices that a plan can choose from.
// scenarios/hardware/catalogue/aws.yaml documents the meaning and source of each figure.
type Catalogue struct {
	Provider          string  `yaml:"provider"` // value of --provider, or "custom"
	Title             string  `yaml:"title"`    // name for reports, such as "MSK Express"
	Cloud             string  `yaml:"cloud"`
	Currency          string  `yaml:"currency"`
	Region            string  `yaml:"region"`
	PriceDate         string  `yaml:"priced"`        // date on which the prices were collected
	ZoneTransferPrice float64 `yaml:"zone_transfer"` // price per GiB transferred between zones
	// ObjectStoragePrice is the price per GiB and month of tiered storage.
	ObjectStoragePrice float64        `yaml:"object_storage"`
	Volumes            []VolumeType   `yaml:"volumes"`
	Machines           []InstanceType `yaml:"machines"`

	RegionTransferPrice float64            `yaml:"region_transfer"` // price per GiB sent to a standby region
	Managed             *ManagedService    `yaml:"managed"`         // nil for self-managed Kafka
	Platform            *platform.Platform `yaml:"platform"`        // nil if any version and setting can be used
	Settings            map[string]string  `yaml:"settings"`        // broker defaults that differ from Kafka's
	// sentences on the figures that are second-hand or estimated
	Unconfirmed string    `yaml:"unconfirmed"`
	Discounts   Discounts `yaml:"-"`

	cheapestInstanceType InstanceType // instance type used for controllers and consumers
	isBuiltIn            bool
}

// An InstanceType is a cloud instance type, with either local disks or bandwidth to network
// volumes.
type InstanceType struct {
	Name                 string        `yaml:"name"`
	Cores                int           `yaml:"cores"`
	RelativeCPUSpeed     float64       `yaml:"speed"`
	PageCache            unit.Bytes    `yaml:"page_cache"`
	Network              unit.ByteRate `yaml:"network"` // sustained network bandwidth in each direction
	NetworkBurst         unit.ByteRate `yaml:"network_burst"`
	VolumeBandwidth      unit.ByteRate `yaml:"volumes"`
	VolumeBurstBandwidth unit.ByteRate `yaml:"volumes_burst"`
	LocalDiskSize        unit.Bytes    `yaml:"disk"`
	DiskWrite            unit.ByteRate `yaml:"disk_write"`
	DiskRead             unit.ByteRate `yaml:"disk_read"`
	PricePerHour         float64       `yaml:"price_per_hour"`
	MSK                  *MSKLimits    `yaml:"msk"`
	Volume               string        `yaml:"volume"` // the only supported volume type; "" for all

	// The limits per broker that a managed service publishes; 0 if it publishes none.
	MaxIngress          unit.ByteRate `yaml:"ingress"`
	MaxEgress           unit.ByteRate `yaml:"egress"`
	MaxReplicas         int           `yaml:"replicas"`
	maxUtilization      float64
	isReplacedOnFailure bool
}

// MSKLimits holds the per-broker limits that AWS's MSK sizing script assumes for an instance type.
type MSKLimits struct {
	VolumeThroughput  unit.ByteRate `yaml:"volume"`
	NetworkThroughput unit.ByteRate `yaml:"network"`
	// client ingress of an Express broker; 0 if there is no Express variant
	ExpressIngress unit.ByteRate `yaml:"express"`
}

// A VolumeType is a type of network volume, such as gp3.
type VolumeType struct {
	Name             string        `yaml:"name"`
	PricePerGiBMonth float64       `yaml:"price"` // price per GiB and month
	MaxSize          unit.Bytes    `yaml:"largest"`
	Throughput       unit.ByteRate `yaml:"throughput"` // throughput included in the base price
	// MaxThroughput is the highest throughput that can be provisioned. Each MiB/s above Throughput
	// costs PricePerMiB per month.
	MaxThroughput        unit.ByteRate `yaml:"most"`
	PricePerMiB          float64       `yaml:"price_per_mib"`
	ChargesAllThroughput bool          `yaml:"charges_all"`  // provisioning also charges for the included throughput
	IOPSPerGiB           float64       `yaml:"iops_per_gib"` // baseline IOPS per GiB; 0 if performance is independent of size
	CanShrink            bool          `yaml:"shrinks"`      // whether a volume can be made smaller again
}

// AWSCatalogue returns the built-in catalogue of AWS instance and volume types.
func AWSCatalogue() *Catalogue { return ProviderCatalogue("aws") }

// ProviderCatalogue returns the built-in catalogue of one of hardware.Providers.
func ProviderCatalogue(provider string) *Catalogue {
	c, err := decodeCatalogue(convertQuantities(hardware.CatalogueYAML(provider)))
	if err != nil {
		panic("plan: embedded catalogue: " + err.Error())
	}
	c.isBuiltIn = true
	return c
}

// IsBuiltIn reports whether the catalogue is shipped with kafkasim, and not read from a user's file.
func (c *Catalogue) IsBuiltIn() bool { return c.isBuiltIn }

// ParseCatalogue parses a YAML catalogue. Its error lists every invalid entry.
func ParseCatalogue(source []byte) (*Catalogue, error) {
	if problems := yamltree.CheckSourceText(source); len(problems) > 0 {
		return nil, fmt.Errorf("line %d, column %d: %s", problems[0].Line, problems[0].Column, problems[0].Message)
	}
	source = []byte(yamltree.NormalizeSpaces(string(textfile.Normalize(source))))
	return decodeCatalogue(source, quantityDecoder(quantity.ParseThroughput), quantityDecoder(quantity.ParseSize))
}

var byteQuantityPattern = regex.Lazy(`: [\d.]+ [MGT]i?B(/s)?`)

// convertQuantities replaces the sizes and rates in a built-in catalogue with plain numbers. Decoding
// those is much faster than using quantityDecoder, which would dominate the time of a calculated plan.
func convertQuantities(source []byte) []byte {
	return byteQuantityPattern().ReplaceAllFunc(source, func(match []byte) []byte {
		text := string(match[len(": "):])
		if strings.HasSuffix(text, "/s") {
			if rate, err := quantity.ParseThroughput(text); err == nil {
				return fmt.Appendf(nil, ": %.9f", float64(rate))
			}
		} else if size, err := quantity.ParseSize(text); err == nil {
			return fmt.Appendf(nil, ": %d", int64(size))
		}
		return match // The decoder reports the error.
	})
}

func decodeCatalogue(source []byte, options ...yaml.DecodeOption) (*Catalogue, error) {
	c := new(Catalogue)
	if err := yaml.UnmarshalWithOptions(source, c, append(options, yaml.Strict())...); err != nil {
		return nil, errors.New(strings.TrimSpace(yaml.FormatError(err, false, true)))
	}
	if err := c.validate(); err != nil {
		return nil, err
	}
	for i := 0; c.Managed != nil && i < len(c.Machines); i++ {
		c.Machines[i].maxUtilization = c.Managed.MaxUtilization
		c.Machines[i].isReplacedOnFailure = c.Managed.ReplacesBrokers
	}
	c.Provider = cmp.Or(c.Provider, "custom")
	c.Title = cmp.Or(c.Title, "Self-managed Kafka")
	c.cheapestInstanceType = slices.MinFunc(c.Machines, func(a, b InstanceType) int {
		return cmp.Compare(a.PricePerHour, b.PricePerHour)
	})
	return c, nil
}

// quantityDecoder returns a YAML option that decodes quantities with units, as written in
// scenarios.
func quantityDecoder[T any](parse func(string) (T, error)) yaml.DecodeOption {
	return yaml.CustomUnmarshaler(func(to *T, text []byte) (err error) {
		*to, err = parse(strings.Trim(strings.TrimSpace(string(text)), `"'`))
		return err
	})
}

// validate returns an error that lists all missing or invalid fields.
func (c *Catalogue) validate() error {
	var errs []error
	problem := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if c.Currency == "" || c.Region == "" || c.PriceDate == "" {
		problem("currency, region and priced (the date of the prices) are required")
	}
	if min(c.ZoneTransferPrice, c.RegionTransferPrice, c.ObjectStoragePrice) < 0 {
		problem("zone_transfer, region_transfer and object_storage must not be negative")
	}
	if len(c.Machines) == 0 {
		problem("machines is empty; list at least one instance type")
	}
	if c.Platform != nil {
		errs = append(errs, c.Platform.Validate())
	}
	seen := map[string]bool{}
	for i := range c.Machines {
		m := &c.Machines[i]
		if m.Name == "" || seen[m.Name] {
			problem("machines[%d] %s: each machine needs a unique name", i, m.Name)
		}
		seen[m.Name] = true
		if text := m.describeMissingFields(len(c.storageOptions(m)) > 0); text != "" {
			problem("machines[%d] %s: %s", i, m.Name, text)
		}
	}
	for i := range c.Volumes {
		v := &c.Volumes[i]
		if v.Name == "" || v.Throughput <= 0 || v.MaxSize <= 0 || v.PricePerGiBMonth < 0 || v.IOPSPerGiB < 0 ||
			v.PricePerMiB < 0 {
			problem("volumes[%d] %s: name, price, throughput and largest are required", i, v.Name)
		}
	}
	return errors.Join(errs...)
}

// describeMissingFields returns a message that names the required fields that a machine lacks, or
// "" if it is complete.
func (m *InstanceType) describeMissingFields(hasVolumes bool) string {
	if m.Cores < 1 || m.RelativeCPUSpeed <= 0 || m.Network <= 0 || m.PageCache <= 0 || m.PricePerHour <= 0 {
		return "cores, speed, network, page_cache and price_per_hour are required"
	}
	if (m.LocalDiskSize > 0 && m.DiskWrite > 0 && m.DiskRead > 0) ||
		(m.LocalDiskSize == 0 && m.VolumeBandwidth > 0 && hasVolumes) {
		return ""
	}
	return "set disk, disk_write and disk_read for local disks, or set volumes (the instance's volume bandwidth) " +
		"and list volumes in the catalogue"
}

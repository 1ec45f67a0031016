package sizing

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Overrides returns the overrides that replace a scenario's cluster with the planned one. As in ApplyToScenario,
// the version and the settings of brokers and topics are those that the plan's platform accepts.
func (p *Plan) Overrides(spec *scenario.Spec, d *Demand) (all []scenario.Override) {
	c := p.Catalogue
	was := &spec.Clusters[0]
	set := func(key, value string) {
		all = append(all, scenario.Override{Path: was.OverridePath() + "." + key, Value: value})
	}
	set("hardware", p.Machine.Name)
	set("brokers", strconv.Itoa(p.Brokers))
	if !c.HasManagedStorage() {
		set("hardware.disk", p.exactDiskSize())
	}
	// The name of the hardware implies this volume type.
	if v := p.Disk.Volume; v != nil && v == c.storageOptions(p.Machine)[0] {
		b := p.BrokerCapacity()
		set("hardware.disk_write", format.DecimalToSixPlaces(float64(b.DiskWriteRate)/float64(unit.MiB))+" MiB/s")
		set("hardware.disk_read", format.DecimalToSixPlaces(float64(b.DiskReadRate)/float64(unit.MiB))+" MiB/s")
	}
	if version := c.kafkaVersion(was); version != was.Version {
		set("kafka", version.String())
	}
	if c.Platform != nil && was.ELR == was.Version.IsBefore(scenario.V41) { // A new cluster has the default features.
		set("features", "{}")
	}
	if settings := p.brokerSettings(was, d); c.Platform != nil || !slices.Equal(settings, was.Settings) {
		set("config", formatSettings(settings))
	}
	for i, settings := range p.topicSettings(p.Adapter(was, d), spec, d) {
		if t := &spec.Topics[i]; !slices.Equal(settings, slices.Concat(t.Settings, t.OtherSettings)) {
			all = append(all, scenario.Override{Path: "topics." + t.Name + ".config", Value: formatSettings(settings)})
		}
	}
	return all
}

// exactDiskSize returns the size of a broker's disk as a scenario value.
func (p *Plan) exactDiskSize() string {
	size := format.ExactBinaryBytes(p.Disk.Size)
	if p.Machine.LocalDiskSize > 0 {
		size = format.ExactBytes(p.Machine.LocalDiskSize)
	}
	return strings.ReplaceAll(size, ",", "") // A scenario does not accept thousands separators.
}

// formatSettings returns a YAML map on one line.
func formatSettings(settings []scenario.Setting) string {
	entries := make([]string, len(settings))
	for i, s := range settings {
		entries[i] = s.Name + ": " + rewrite.FormatScalar(&yamltree.Node{Kind: yamltree.Scalar, Text: s.Value})
	}
	return "{" + strings.Join(entries, ", ") + "}"
}

// TieringOverrides returns the overrides that apply d.LocalRetention to a scenario, or none if it affects no topic.
func (d *Demand) TieringOverrides(spec *scenario.Spec) (all []scenario.Override) {
	for i := range spec.Topics {
		if t := spec.Topics[i]; d.tiersTopic(&t.Config) {
			for _, s := range withTiering(nil, &t.Config, d.LocalRetention) {
				all = append(all, scenario.Override{Path: "topics." + t.Name + ".config." + s.Name, Value: s.Value})
			}
		}
	}
	if c := &spec.Clusters[0]; len(all) > 0 && !c.Config.Tiered.Enabled {
		all = append(all, scenario.Override{
			Path: c.OverridePath() + ".config." + kafkaconfig.TieredClusterSetting, Value: "true",
		})
	}
	return all
}

// Accepts reports whether the catalogue's platform lets the user make the change. Only settings of brokers and
// topics can be rejected.
func (c *Catalogue) Accepts(spec *scenario.Spec, o scenario.Override) bool {
	switch owner, name, isSetting := strings.Cut(o.Path, ".config."); {
	case c.Platform == nil || !isSetting:
	case owner == spec.Clusters[0].OverridePath():
		return c.Platform.Broker.Accepts(name)
	case strings.HasPrefix(owner, "topics."):
		return c.Platform.Topic.Accepts(name)
	}
	return true
}

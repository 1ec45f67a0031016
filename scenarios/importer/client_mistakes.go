package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// This file finds likely mistakes in the properties of an application whose library has its own names.

func (c *ApplicationClient) ignore(p property, format string, args ...any) {
	c.Ignored = append(c.Ignored, inventory.Note{
		Location:    p.Location,
		Text:        p.name + " is ignored" + fmt.Sprintf(format, args...),
		NeedsAction: true,
	})
}

// noteMissingUnit reports whether a matched property is a duration with an unclear unit, and notes it.
func (f *applicationFile) noteMissingUnit(c *ApplicationClient, matched property, setting string) bool {
	i := slices.IndexFunc(f.all, func(p property) bool {
		return p.name == matched.name && p.Location == matched.Location
	})
	if i < 0 || f.filter.fileNames == nil {
		return false
	}
	n, isUnclear := f.filter.hasUnclearUnit(f.all[i], setting)
	if isUnclear {
		matched.name = f.filter.fileNames.OwnName(setting)
		c.ignore(matched, ", because %d has no unit and Go reads it as nanoseconds; add one, as in 100ms", n)
	}
	return isUnclear
}

// checkUnusedProperties notes the properties that the library's version lacks. It
// adds a setting that selects the old record format.
func (f *applicationFile) checkUnusedProperties(c *ApplicationClient) {
	catalog := f.filter.fileNames
	if catalog == nil {
		return
	}
	otherRole := (kafkaconfig.ProducerScope + kafkaconfig.ConsumerScope - f.owner.scope).String()
	versionSetting := catalog.Library.BrokerVersionSetting()
	versions := settingNameIndex{stripSeparators(versionSetting): versionSetting}
	for _, p := range f.all {
		name := normalizePropertyName(p.name)
		section := name[:strings.LastIndex(name, ".")+1]
		if strings.Contains(name, otherRole) || f.filter.isForOtherKafkaGoClient(name) ||
			!isKafkaSection(f.all, section) {
			continue
		}
		_, setting := f.owner.kafkaSettings.cutSettingSuffix(name)
		_, version := versions.cutSettingSuffix(name)
		_, isOld := catalog.FindOldRecordFormat([]kafkaconfig.Setting{
			{Name: version, Value: configfile.WithDefaults(p.value)},
		})
		switch {
		case version != "" && isOld:
			c.Settings = append(c.Settings, ClientSetting{Property: p.exported(version)})
		case f.owner.scope.DefinesSetting(setting) && catalog.IsInOtherVersionsOnly(setting):
			c.ignore(p, ": %s", catalog.ExplainUnknown(setting))
		}
	}
}

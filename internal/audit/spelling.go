package audit

import (
	"fmt"
	"path"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile/edit"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file writes the settings in a fix as the user has to type them.

// toType returns NAME=VALUE with the key of the line that has the setting, if that key spells out its name.
func (in *inspector) toType(c change) string {
	name := c.name
	if in.lineAt != nil && !inventory.IsSourceFile(c.at.File) {
		if key := edit.KeyIn(in.lineAt(c.at), name); len(key) >= len(name) || clue.SettingNamed(key) != "" {
			name = key
		}
	}
	return name + "=" + c.value
}

// toType returns NAME=VALUE as the client's language or framework writes it.
func (c client) toType(name string, value any) string {
	framework := c.in.Frameworks[c.owner]
	file := c.in.ClientLocations[c.owner].File
	switch {
	case c.Library == scenario.Librdkafka && path.Ext(file) == ".cs" && name == "acks":
		return "Acks=Acks." + format.Capitalize(fmt.Sprint(value))
	case c.Library == scenario.Librdkafka && path.Ext(file) == ".cs":
		return fmt.Sprint(dotNetName(name), "=", value)
	case c.in.locationOf(c.owner, name).File != "" && !c.isInCode():
		if ownName, ownValue := c.Own(name, fmt.Sprint(value)); ownName == name {
			return c.in.toType(change{name: name, value: ownValue, at: c.in.locationOf(c.owner, name)})
		}
	case framework.Name == importer.SmallRyeName && framework.Channel != "":
		return fmt.Sprint("mp.messaging.outgoing.", framework.Channel, ".", name, "=", value)
	case name != "acks":
	case framework.Name == "no-kafka":
		return "requiredAcks: -1"
	case framework.Name == "kafka-node":
		return "requireAcks: -1"
	}
	return c.assignment(name, value)
}

// nameGroups returns a phrase for some groups. One whose ID is computed has the name of its source file.
func nameGroups(names []string) string {
	var ids, files, phrases []string
	for _, name := range names {
		if file, _, _ := strings.Cut(name, ":"); inventory.IsSourceFile(file) {
			files = append(files, name)
		} else {
			ids = append(ids, name)
		}
	}
	if len(ids) > 0 || len(files) == 0 {
		phrases = append(phrases, format.Names("group", ids))
	}
	if len(files) == 1 {
		phrases = append(phrases, "the consumer in "+files[0])
	} else if len(files) > 1 {
		phrases = append(phrases, "the consumers in "+format.List(format.Abbreviate(files, maxNames, maxNames-1)))
	}
	return strings.Join(phrases, " and ")
}

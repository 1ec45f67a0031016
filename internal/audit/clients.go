package audit

import (
	"fmt"
	"path"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A client is a producer or group with the settings of its library. The rules use Kafka's names and
// syntax, and a client translates them for findings and fixes.
type client struct {
	*kafkaconfig.ClientCatalog
	in          *inspector
	name, owner string // owner is the path for --set
}

func (in *inspector) producerClient(p *scenario.Producer) client {
	return client{p.Client.Catalog(kafkaconfig.ProducerScope, p.ClientVersion), in, p.Name, "producers." + p.Name}
}

func (in *inspector) groupClient(g *scenario.Group) client {
	return client{g.Client.Catalog(kafkaconfig.ConsumerScope, g.ClientVersion), in, g.Name, "consumers." + g.Name}
}

// assignment returns NAME=VALUE as the library writes it.
func (c client) assignment(name string, value any) string {
	ownName, ownValue := c.Own(name, fmt.Sprint(value))
	return ownName + "=" + ownValue
}

// isDefault reports whether the library chooses the value of a setting.
func (c client) isDefault(name string) bool {
	return c.in.settings[c.owner+" "+name].SourceLocation == ""
}

// ifDefault returns text unless the user's files or overrides set a value.
func (c client) ifDefault(name, text string) string {
	source := c.in.settings[c.owner+" "+name].SourceLocation
	if source == "--set" || parseLocation(source).File != "" {
		return ""
	}
	return text
}

// isInCode reports whether the source code that creates the client was read.
func (c client) isInCode() bool { return inventory.IsSourceFile(c.in.ClientLocations[c.owner].File) }

// unlessCode returns a remark on what the code may do, unless the code was read.
func (c client) unlessCode(remark string) string {
	if c.isInCode() {
		return ""
	}
	return remark
}

// origin returns a remark in parentheses if a setting has a default, and otherwise "".
func (c client) origin(name string) string {
	switch source := c.in.settings[c.owner+" "+name].SourceLocation; {
	case source == "":
		return " (the default of " + c.String() + c.unlessCode(", unless the code overrides it") + ")"
	case source != "--set" && parseLocation(source).File == "": // a framework's default
		return " (the " + source + ")"
	}
	return ""
}

// add records a finding at a setting of the client. It drops one that rests on the default of a library
// which is only a guess, and a critical one then leaves the audit undecided.
func (c client) add(f Finding, setting string) {
	if g, isGuess := c.in.Spec.FindGuess(c.owner + ".client"); isGuess && c.isDefault(setting) {
		if f.Severity == Critical && !c.in.isGuess(c.owner, setting) { // collectGuesses reports a guessed setting.
			g.Path = c.in.SetPath(g.Path)
			c.in.undecided = append(c.in.undecided, describeGuess(g))
		}
		return
	}
	f.noun = map[kafkaconfig.SettingScope]string{
		kafkaconfig.ProducerScope: "producer", kafkaconfig.ConsumerScope: "group",
	}[c.Scope]
	f.isDefault = c.origin(setting) != ""
	c.in.add(f, c.name, c.owner, setting)
}

// change returns the edit that sets a value. An application whose library has its own names reads only
// the settings that it already has, so a missing one is not added.
func (c client) change(name string, value any) change {
	switch at := c.in.locationOf(c.owner, name); {
	case name == "acks" && c.isInCode(): // The code may parse a setting as a number.
		return change{owner: c.owner, name: name, value: "-1", at: at, inCode: c.in.AcksFixes[at]}
	case c.Library == scenario.Librdkafka && name != "acks" && name != "retries":
		return c.in.newLibrdkafkaChange(c.owner, name, fmt.Sprint(value))
	case name == "acks" && (c.Library.HasOwnNames() ||
		(at.Line > 0 && c.in.Frameworks[c.owner].Name == "" && path.Ext(at.File) != ".properties")):
		// Every library accepts the number, and the application may parse the value as one.
		return change{owner: c.owner, name: name, value: "-1", at: at}
	case !c.Library.HasOwnNames():
		return c.in.newChange(c.owner, name, value)
	}
	ownName, ownValue := c.Own(name, fmt.Sprint(value))
	return change{
		owner: c.owner, name: name, value: fmt.Sprint(value), at: c.in.locationOf(c.owner, name),
		ownName: kafkaconfig.ShortSettingName(ownName), ownValue: ownValue,
	}
}

// clientKeys returns the YAML keys that select a library and its version in a trial.
func clientKeys(library scenario.Client, version kafkaconfig.LibraryVersion) string {
	if version == (kafkaconfig.LibraryVersion{}) {
		return "client: " + library.Name()
	}
	return fmt.Sprintf("client: %s, client_version: %q", library.Name(), version)
}

// newLibrdkafkaChange returns the edit that sets a value. A missing setting is added only next to an
// anchor in librdkafka's or .NET's spelling, because an application with names of its own would not
// read it.
func (in *inspector) newLibrdkafkaChange(owner, setting, value string) change {
	const anchor = "acks"
	at := in.locationOf(owner, anchor)
	return change{
		owner: owner, name: setting, value: value, at: in.locationOf(owner, setting),
		anchors:       []configfile.Property{{Name: anchor, Location: at}, {Name: dotNetName(anchor), Location: at}},
		namesByAnchor: map[string]string{anchor: setting, dotNetName(anchor): dotNetName(setting)},
	}
}

// dotNetName converts a name such as group.id to GroupId.
func dotNetName(setting string) string {
	words := strings.Split(setting, ".")
	for i := range words {
		words[i] = format.Capitalize(words[i])
	}
	return strings.Join(words, "")
}

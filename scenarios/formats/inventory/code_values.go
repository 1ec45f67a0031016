package inventory

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// ambiguousValue is the value of a placeholder for which the files have several.
const ambiguousValue = "<ambiguous>"

// A Resolver fills the placeholders in the values of a program's code.
type Resolver struct {
	program    *Program
	sources    []resolverSource
	properties []Property // of the program's settings files, followed by those of its containers
	names      []string   // of the properties, without case and separators
	// unassigned holds the properties of the applications that belong to no program, by name. One of them may run
	// this program under another name, or be the module that starts it.
	unassigned   map[string][]Property
	hasContainer bool // its own container is known, so the variables of others do not apply
}

// A resolverSource is a settings file or a container with the properties of one profile.
type resolverSource struct {
	application *Application
	properties  []Property
}

// Resolvers returns the resolver of each program in a profile.
func (v *Inventory) Resolvers(profile string) map[*Program]*Resolver {
	all := map[*Program]*Resolver{}
	unassigned := map[string][]Property{}
	for _, p := range v.Programs {
		all[p] = &Resolver{program: p, unassigned: unassigned}
	}
	for i := 0; i < len(v.Applications) && len(all) > 0; i++ {
		a := &v.Applications[i]
		effective, _ := configfile.SelectProfile(a.Properties, profile)
		for _, p := range v.Programs {
			if p.IsConfiguredBy(a) {
				all[p].add(a, effective)
			}
		}
		for k := 0; k < len(effective) && len(a.Owners.roots) == 0; k++ {
			unassigned[effective[k].Name] = append(unassigned[effective[k].Name], effective[k])
		}
	}
	return all
}

func (r *Resolver) add(a *Application, properties []Property) {
	r.sources = append(r.sources, resolverSource{a, properties})
	for _, p := range properties {
		if a.IsContainer() && !a.Owners.IsCertain {
			p = guessed("the container may run another program", p)
		}
		r.properties = append(r.properties, p)
		r.names = append(r.names, simplifyName(p.Name))
	}
	r.hasContainer = r.hasContainer || (a.Line > 0 && a.Owners.IsCertain && a.Image != "")
}

// Without returns a resolver that ignores some of the program's containers.
func (r *Resolver) Without(isIgnored func(*Application) bool) *Resolver {
	if !slices.ContainsFunc(r.sources, func(s resolverSource) bool { return isIgnored(s.application) }) {
		return r
	}
	own := &Resolver{program: r.program, unassigned: r.unassigned}
	for _, s := range r.sources {
		if !isIgnored(s.application) {
			own.add(s.application, s.properties)
		}
	}
	return own
}

// RunsOtherCommand reports whether a container does not run the binary that a source file belongs to. It is then
// named after another binary with clients, or another container is named after this one.
func (r *Resolver) RunsOtherCommand(a *Application, file string) bool {
	command := r.program.commandOf(file)
	if command == "" || !a.IsContainer() || a.runsCommand(command) {
		return false
	}
	return slices.ContainsFunc(r.program.Clients, func(c CodeClient) bool {
		return a.runsCommand(r.program.commandOf(c.File))
	}) ||
		slices.ContainsFunc(r.sources, func(s resolverSource) bool { return s.application.runsCommand(command) })
}

var kafkaKeyRegex = regex.Lazy(`kafka|bootstrap|broker`)

// HasKafkaSettings reports whether the program's settings files or containers configure Kafka.
func (r *Resolver) HasKafkaSettings() bool {
	return slices.ContainsFunc(r.names, kafkaKeyRegex().MatchString)
}

func simplifyName(name string) string { return clue.FoldName(name, "._-:[]") }

// Resolve returns a value without placeholders, at the line that supplies it. ok is false if a
// placeholder has no value.
func (r *Resolver) Resolve(p Property) (resolved Property, ok bool) {
	hasWeakDefault := clue.IsWeakAcks(configfile.WithDefaults(p.Value))
	p.Value, _ = configfile.ExpandPlaceholders(p.Value, func(name string) (string, bool) {
		source, found := r.lookUp(name, hasWeakDefault)
		if found && configfile.WithDefaults(source.Value) != "" {
			p.Location = source.Location
			p.Basis = cmp.Or(p.Basis, source.Basis)
			p.IsGuess = p.IsGuess || source.IsGuess
			return source.Value, true
		}
		if !r.hasContainer && len(r.unassigned[name]) > 0 {
			p = guessed("another file may override this default", p)
		}
		return "", false
	})
	return p, !strings.ContainsAny(p.Value, "${<")
}

// SelectCase returns a setting in the branch that the deployment selects, or s if that is not known. If no file sets
// a variable that the code compares with "production", the deployment is taken to be elsewhere, and to set that value.
func (r *Resolver) SelectCase(s *CodeSetting) *CodeSetting {
	if len(s.Cases) == 0 {
		return s
	}
	variable, ok := r.Resolve(s.Variable)
	i := slices.IndexFunc(s.Cases, func(c CodeCase) bool { return c.Literal == strings.ToLower(variable.Value) })
	isDeployed := variable.Location != s.Variable.Location
	k := slices.IndexFunc(s.Cases, func(c CodeCase) bool { return c.Literal == "prod" || c.Literal == "production" })
	if k >= 0 && !isDeployed {
		i = k
		ok = true
	}
	if !ok {
		return s
	}
	selected := s.Cases[max(0, i)].Setting
	acks := clue.AcksOf(variable.Value)
	if isDeployed && acks != "" && len(selected.Values) == 1 && acks == clue.AcksOf(selected.Values[0].Value) {
		// The variable is the line to edit.
		selected.Values = []Property{{Value: selected.Values[0].Value, Location: variable.Location}}
	}
	return &selected
}

// lookUp returns the property for a placeholder. An environment variable needs its exact name. Any other name is
// a path in the code, such as cfg.Kafka.Acks, of which a settings file may have only the end, after a prefix.
// An application that may belong to another program cannot make a weak default of acks safe.
func (r *Resolver) lookUp(name string, hasWeakDefault bool) (Property, bool) {
	if diag.ContainsSecretSettingName(name) {
		return Property{}, false
	}
	found := r.withSuffix(simplifyName(name), true)
	for rest, hasMore := name, !configfile.IsEnvVarName(name); hasMore && len(found) == 0; {
		found = r.withSuffix(simplifyName(rest), false)
		_, rest, hasMore = strings.Cut(rest, ".")
	}
	variables := filter(found, func(p Property) bool { return configfile.IsEnvVarName(p.Name) })
	if len(variables) > 0 {
		found = variables
	}
	isOwn := len(found) > 0
	if !isOwn && strings.ContainsAny(name, "._") && (!r.hasContainer || !configfile.IsEnvVarName(name)) {
		found = r.unassigned[name]
	}
	if len(found) == 0 {
		return Property{}, false
	}
	chosen := chooseProperty(found, isOwn)
	if !isOwn && hasWeakDefault && strings.HasSuffix(simplifyName(name), "acks") && !clue.IsWeakAcks(chosen.Value) {
		chosen.Value = ambiguousValue
	}
	switch {
	case !isOwn || !strings.HasSuffix(simplifyName(name), simplifyName(chosen.Name)):
		return guessed("only the key's name links it to the code", chosen), true
	case slices.ContainsFunc(variables, func(p Property) bool { return p.Value != chosen.Value }):
		return guessed("the variable has several values", chosen), true
	case slices.ContainsFunc(variables, func(p Property) bool { return p.Location != chosen.Location }):
		return implied("one of several lines with this value", chosen), true
	}
	return chosen, true
}

// chooseProperty returns the property that decides. Only a program's own properties override each other.
func chooseProperty(found []Property, areOwn bool) Property {
	last := found[len(found)-1]
	for _, p := range found {
		switch {
		case (p.Name != last.Name || !areOwn) && p.Value != last.Value:
			return Property{Value: ambiguousValue, Location: p.Location}
		case strings.HasSuffix(simplifyName(p.Name), "acks") && clue.IsWeakAcks(p.Value):
			// One deployment with this value is enough.
			last = p
		}
	}
	return last
}

var clientKeyRegex = regex.Lazy(`kafka|produc|consum|topic|broker`)

// withSuffix returns the properties that have a simplified name, or else that concern Kafka and end with it.
func (r *Resolver) withSuffix(suffix string, isExact bool) (found []Property) {
	for i, name := range r.names {
		if name == suffix || (!isExact && strings.HasSuffix(name, suffix) &&
			clientKeyRegex().MatchString(name) && !clue.NamesOtherSystem(r.properties[i].Name)) {
			found = append(found, r.properties[i])
		}
	}
	return found
}

var topicNameRegex = regex.Lazy(`^[A-Za-z][\w.-]{0,200}$`)

// IsTopicPattern reports whether a subscription is a regular expression. No topic's name has its operators.
func IsTopicPattern(value string) bool {
	return strings.ContainsAny(value, `^*+|\[`) && !clue.ContainsAny(value, "${", "#{", "{{", " ")
}

// SplitTopics returns a pattern, or the valid names in a comma-separated list.
func SplitTopics(p Property) (topics []Property) {
	if IsTopicPattern(p.Value) {
		return []Property{p}
	}
	for name := range strings.SplitSeq(p.Value, ",") {
		p.Value = strings.TrimSpace(name)
		if topicNameRegex().MatchString(p.Value) &&
			!slices.Contains([]string{"true", "false"}, strings.ToLower(p.Value)) {
			topics = append(topics, p)
		}
	}
	return topics
}

// TopicNames returns the valid names and patterns among the values for a topic.
func (r *Resolver) TopicNames(values ...Property) (names []Property) {
	for _, p := range values {
		if p, ok := r.Resolve(p); ok {
			names = append(names, SplitTopics(p)...)
		}
	}
	return names
}

// CreatedTopics returns the topics that a program creates, and notes on the values that it does not show. A topic
// whose name is not known is called after the line that creates it.
func (p *Program) CreatedTopics(r *Resolver) (topics []Topic, notes []Note) {
	for _, created := range p.Code.Topics {
		t := Topic{Location: created.Location}
		for i := range created.Settings {
			s := &created.Settings[i]
			value, ok := r.single(s)
			if !ok && s.Name != CodePartitions {
				text := "the " + strings.Replace(s.Name, CodeReplicas, "replication factor", 1) +
					" of this topic cannot be determined from the code"
				notes = append(notes, Unread(s.Location, true, text))
			}
			value.Name = s.Name
			switch {
			case s.Name == CodeReplicas:
				t.ReplicationFactor = value
			case s.Name == CodePartitions:
				t.Partitions = value
			default:
				t.Settings = append(t.Settings, value)
			}
		}
		names := r.TopicNames(created.Names...)
		isListed := slices.ContainsFunc(topics, func(other Topic) bool { return other.Location == t.Location })
		if len(names) == 0 && !isListed && len(t.Settings)+len(t.ReplicationFactor.Value) > 0 {
			names = []Property{{Value: "created in " + path.Base(created.Location.String())}}
			t.IsUnnamed = true
		}
		for _, name := range names {
			t.Name = name.Value
			topics = append(topics, t)
		}
	}
	return topics, notes
}

// single returns the only value of a setting. If there is none, it returns a placeholder and false.
func (r *Resolver) single(s *CodeSetting) (value Property, ok bool) {
	ok = !s.IsUnknown && !s.MayBeUnset
	for i, alternative := range s.Values {
		resolved, isResolved := r.Resolve(alternative)
		value, ok = resolved, ok && isResolved && (i == 0 || resolved.Value == value.Value)
	}
	if !ok {
		return Property{Value: "${" + s.Name + "}", Location: s.Location}, false
	}
	return value, true
}

package inventory

import (
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/clue"
	"github.com/kafkasim/kafkasim/internal/formats/configfile"
	"github.com/kafkasim/kafkasim/internal/formats/yamltree"
	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// importTopicCommands imports the topics that `kafka-topics --create` commands define. They may be
// in a shell script, or in a Compose service or Kubernetes Job. The commands are read, never run.
func (r *reader) importTopicCommands(f File) {
	if (!strings.Contains(f.Text, "--create") && !strings.Contains(f.Text, "--add-config")) || r.isProse(f) {
		return
	}
	commands := findTopicCommands(f)
	if len(commands) == 0 {
		return
	}
	// In a script that is too long, variables stay unresolved.
	variables, _ := configfile.ReadProperties(f.Text, configfile.Location{})
	for _, parts := range envPairRegex().FindAllStringSubmatch(f.Text, -1) {
		variables = append(variables, Property{Name: parts[1], Value: parts[2]})
	}
	for i := range variables {
		variables[i].Value = configfile.Interpolate(strings.Trim(variables[i].Value, `"'`), nil)
	}
	variables = withTemplateParameters(f, variables)
	loops := r.findLoops(f.Text, variables)
	others := len(r.Topics)
	tasks := r.findLoopTasks(f)
	for _, command := range commands {
		if r.importLoopedCommand(command, tasks, variables) {
			continue
		}
		options := r.readOptions(command, variables, nil)
		name, _ := configfile.Find(options, "entity-name", "topic")
		if strings.Contains(command.Value, "--create") {
			for _, t := range createdTopics(options) {
				r.addCreatedTopic(t, loops)
			}
		} else if slices.Contains(strings.Fields(strings.ReplaceAll(command.Value, `"`, " ")), "--delete") {
			// The topic served as a test.
			r.Topics = append(r.Topics[:others], slices.DeleteFunc(r.Topics[others:], func(t Topic) bool {
				return t.Name == name.Value
			})...)
		} else if settings, found := configfile.Find(options, "add-config"); found {
			r.alterations = append(r.alterations, Topic{
				Name:     name.Value,
				Location: settings.Location,
				Settings: splitTopicConfigs(settings.Value, settings.Location),
			})
		}
	}
}

// findTopicCommands returns the text of each call of kafka-topics or kafka-configs, with its first line.
// A command may continue over several lines of a script, or be a list of words in YAML.
func findTopicCommands(f File) (commands []Property) {
	lines := strings.Split(f.Text, "\n")
	for i := 0; i < len(lines); i++ {
		first := strings.TrimSpace(lines[i])
		isCommand := clue.ContainsAny(first, "kafka-topics", "kafka-configs") ||
			(strings.Contains(first, "--create") && strings.Contains(first, "--replication-factor"))
		if !isCommand || strings.HasPrefix(first, "#") {
			continue
		}
		start := i
		isWordList := !strings.Contains(first, " --")
		for ; i+1 < len(lines); i++ {
			next := strings.TrimSpace(lines[i+1])
			isWord := strings.HasPrefix(next, "args:") ||
				(strings.HasPrefix(next, "- ") && !clue.ContainsAny(next, ": ", "kafka-topics", "kafka-configs"))
			if !strings.HasPrefix(next, "--") && !strings.HasSuffix(strings.TrimSpace(lines[i]), `\`) &&
				(!isWordList || !isWord) {
				break
			}
		}
		commands = append(commands, Property{
			Value: strings.Join(lines[start:i+1], "\n"), Location: configfile.Location{File: f.Path, Line: start + 1},
		})
	}
	return commands
}

// readOptions returns the options of a command, each at the line of its value. item is the current item of an
// Ansible loop, or nil.
func (r *reader) readOptions(command Property, variables []Property, item *yamltree.Node) (options []Property) {
	text := command.Value
	for _, match := range topicOptionRegex().FindAllStringSubmatchIndex(text, -1) {
		p := Property{
			Name:     text[match[2]:match[3]],
			Value:    strings.TrimRight(text[match[4]:match[5]], ",]"),
			Location: command.Location,
		}
		p.Line += strings.Count(text[:match[4]], "\n")
		variable, _ := configfile.Find(variables, strings.Trim(p.Value, `"'${}()`))
		p.Value = interpolateCommand(withoutShellQuotes(p.Value), variables)
		if variable.File != "" && variable.Value == p.Value && p.Name != "topic" {
			p.Location = variable.Location
		}
		options = append(options, r.resolveVariables(p, item))
	}
	return options
}

var templateOrQuoteRegex = regex.Lazy(`(\{\{[^}]*\}\})|["']`)

// withoutShellQuotes removes the quotes of a word, except for those in Jinja's expressions.
func withoutShellQuotes(word string) string {
	return templateOrQuoteRegex().ReplaceAllString(word, "$1")
}

// Limits on the loops of scripts, because an array can include itself and many commands can use it.
const (
	maxLoopWords  = 2_000
	maxLoopTopics = 20_000 // the size of the inventory from which no further loop is expanded
)

// findLoops returns the words over which the loops of a script run, by the name of their variable.
func (r *reader) findLoops(script string, variables []Property) map[string][]string {
	lists := map[string][]string{}
	for _, parts := range shellLoopRegex().FindAllStringSubmatch(script, -1) {
		name := parts[1] + parts[3]
		text := strings.NewReplacer(`"`, "", "'", "", `\`, "").Replace(parts[2] + parts[4])
		if array, isArray := strings.CutSuffix(strings.TrimLeft(strings.TrimSpace(text), "${"), "[@]}"); isArray {
			lists[name] = append(lists[name], lists[array]...)
		} else {
			text = configfile.WithDefaults(interpolateCommand(text, variables))
			if !strings.ContainsAny(text, "$`#:*{") {
				lists[name] = append(lists[name], strings.Fields(text)...)
			}
		}
		lists[name] = lists[name][:min(len(lists[name]), maxLoopWords+1)]
	}
	return lists
}

// applyTopicAlterations applies the kafka-configs commands to the topics that the files define.
func (r *reader) applyTopicAlterations() {
	indexes := map[string][]int{}
	for i := range r.Topics {
		indexes[r.Topics[i].Name] = append(indexes[r.Topics[i].Name], i)
	}
	for _, a := range r.alterations {
		for _, i := range indexes[a.Name] {
			r.Topics[i].Settings = configfile.Override(r.Topics[i].Settings, a.Settings)
		}
		if len(indexes[a.Name]) == 0 &&
			slices.ContainsFunc(a.Settings, func(p Property) bool { return kafkaconfig.IsDurabilitySetting(p.Name) }) {
			r.note(a.Location, slices.ContainsFunc(a.Settings, mayBeCritical),
				"this kafka-configs command is not applied, because it does not name a topic that the files define")
		}
	}
}

// createdTopics returns the topics for the options of one command. An option that repeats starts the
// next command on the same line.
func createdTopics(options []Property) (topics []Topic) {
	var t Topic
	for _, p := range options {
		if (p.Name == "topic" && t.Name != "") || (p.Name == "partitions" && t.Partitions.Value != "") ||
			(p.Name == "replication-factor" && t.ReplicationFactor.Value != "") {
			topics = append(topics, t)
			t = Topic{}
		}
		switch p.Name {
		case "topic":
			t.Name = p.Value
			t.Location = p.Location
		case "partitions":
			t.Partitions = p
		case "replication-factor":
			t.ReplicationFactor = p
		default:
			t.Settings = append(t.Settings, splitTopicConfigs(p.Value, p.Location)...)
		}
	}
	return append(topics, t)
}

// addCreatedTopic adds a topic, or one for each word of the loop whose variable is its name.
func (r *reader) addCreatedTopic(t Topic, loops map[string][]string) {
	names := []string{configfile.WithDefaults(t.Name)}
	if strings.ContainsAny(names[0], "${") {
		names = loops[strings.Trim(t.Name, "${}")]
		if len(names) > maxLoopWords || len(r.Topics) > maxLoopTopics {
			names = nil
		}
	}
	if len(names) == 0 {
		r.addUnnamedTopic(t)
	}
	for _, t.Name = range names {
		if t.Name != "" {
			r.addTopic(t)
		}
	}
}

// addUnnamedTopic adds a topic whose name is unknown if its settings are certain and weak. Otherwise it adds a note.
func (r *reader) addUnnamedTopic(t Topic) {
	replicas, _ := Count(t.ReplicationFactor)
	minISR, isKnown := Count(firstPresent(t.get(minISRSetting), countAt(1, t.Location)))
	mayBeWeak := replicas < usualReplicas || !isKnown || minISR >= replicas
	// A caller may replace a default.
	if mayBeWeak && isKnown && replicas > 0 && !strings.Contains(t.ReplicationFactor.Value, "$") {
		t.Name = "created in " + path.Base(t.Location.String())
		t.IsUnnamed = true
		r.addTopic(t)
		return
	}
	r.note(configfile.Location{File: t.File}, mayBeWeak,
		"the file creates topics whose names are variables; pass the output of `kafka-topics --describe`")
}

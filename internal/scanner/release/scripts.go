package release

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/shell"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A helmCommand is a `helm install` or `helm upgrade` in a shell script. A variable in it is written as ${NAME}.
type helmCommand struct {
	configfile.Location
	name, chart string
	flags       *yamltree.Node // a map in which keys can repeat
	names       []string       // the values that were inferred for variables
	hasSurplus  bool           // further words, such as $FLAGS, follow the chart
}

// findScriptReleases adds the commands of shell scripts. Of several commands with the same values file, one that
// pins the version is used.
func (s *search) findScriptReleases() {
	var all []*helmCommand
	for _, name := range s.names {
		if path.Ext(name) != ".sh" {
			continue
		}
		if text := s.Text(name); strings.Contains(text, "helm ") {
			for _, words := range s.commandsOf(name, text) {
				if c := parseHelmCommand(words); c != nil {
					all = append(all, s.expandCommand(c)...)
				}
			}
		}
	}
	for _, isPinned := range []bool{true, false} {
		for _, c := range all {
			if isPinned == (c.version() != nil) {
				s.addCommand(c)
			}
		}
	}
}

// commandsOf returns the words of each call of helm in a script.
func (s *search) commandsOf(file, text string) (calls [][]*yamltree.Node) {
	commands, ok := shell.Script{Text: text, Start: configfile.StartOf(file)}.Commands()
	if !ok {
		s.noteSkipped(newGap(configfile.Location{File: file}, "the script is invalid or too complex"),
			s.mayInstallKafka(text))
		return nil
	}
	for _, command := range commands {
		var words []*yamltree.Node
		for _, word := range command.Words {
			if len(words) > 0 || path.Base(word.Text) == "helm" {
				words = append(words, word.Origin.Scalar(word.Text))
			}
		}
		if len(words) > 0 {
			calls = append(calls, words)
		}
	}
	return calls
}

// parseHelmCommand returns nil for any other command, and for one that changes nothing.
func parseHelmCommand(words []*yamltree.Node) *helmCommand {
	withValue := strings.Fields(
		`-f --values --set --set-string --set-json --set-file --set-literal --version --repo -n --namespace --timeout
		--kube-context --kubeconfig --name --history-max --description --post-renderer --username --password -o --output`,
	)
	flags := &yamltree.Node{Kind: yamltree.Map}
	var positional []string
	for i := 0; i < len(words); i++ {
		name, value, hasValue := strings.Cut(words[i].Text, "=")
		switch {
		case !strings.HasPrefix(name, "-"):
			positional = append(positional, name)
			continue
		case !hasValue && slices.Contains(withValue, name) && i+1 < len(words):
			i++
			value = words[i].Text
		}
		flags.Entries = append(flags.Entries, yamltree.Entry{
			Key: name, Value: words[i].Location().Scalar(value),
		})
	}
	const nameIndex = 2 // helm install [NAME] CHART
	if len(positional) <= nameIndex ||
		(positional[1] != "install" && positional[1] != "upgrade") || flags.Get("--dry-run") != nil {
		return nil
	}
	chart := positional[min(nameIndex+1, len(positional)-1)]
	c := &helmCommand{Location: words[0].Location(), chart: chart, flags: flags}
	c.hasSurplus = len(positional) > nameIndex+2
	c.name = cmp.Or(flags.TextAt("--name"), positional[nameIndex])
	if c.name == chart || strings.Contains(c.name, "$") {
		c.name = path.Base(chart)
	}
	return c
}

func (c *helmCommand) valuesOf(flags ...string) (values []*yamltree.Node) {
	for _, flag := range c.flags.Entries {
		if slices.Contains(flags, flag.Key) {
			values = append(values, flag.Value)
		}
	}
	return values
}

func (c *helmCommand) version() *yamltree.Node {
	if version := c.flags.Get("--version"); !strings.Contains(version.TrimmedText(), "$") {
		return version
	}
	return nil
}

var folderVariableRegex = regex.Lazy(`^\$\{\w+\}/`)

// withoutFolderVariable removes a leading variable from a path. It usually is the folder of the script or repository.
func withoutFolderVariable(name string) string {
	return folderVariableRegex().ReplaceAllLiteralString(name, "")
}

// fromScript returns the nearest file or folder that a path in a script can name, or "".
func (s *search) fromScript(script, name string) string {
	return cmp.Or(s.findAbove(script, withoutFolderVariable(name))...)
}

// expandCommand returns a command for each values file that a path with a variable can name.
func (s *search) expandCommand(c *helmCommand) (all []*helmCommand) {
	for _, file := range c.valuesOf("-f", "--values") {
		for _, bound := range s.findBindings(withoutFolderVariable(file.Text), func(name string) string {
			return s.fromScript(c.File, name)
		}) {
			variant := *c
			variant.flags = bound.expander().ExpandTree(c.flags)
			variant.names = slices.Concat(c.names, bound.names)
			all = append(all, s.expandCommand(&variant)...)
		}
		if len(all) > 0 {
			return all
		}
	}
	return []*helmCommand{c}
}

func (s *search) addCommand(c *helmCommand) {
	b := s.newBuilder(helmTool, c.Location, c.name, "")
	b.Names = append(b.Names, c.names...)
	namespace := cmp.Or(c.flags.Get("-n"), c.flags.Get("--namespace")).TrimmedText()
	if !strings.Contains(namespace, "$") {
		b.Namespace = namespace
	}
	switch chart := withoutFolderVariable(c.chart); {
	case b.useLocalChart(s.fromScript(c.File, chart)):
	case strings.Contains(path.Base(chart), "$") || strings.HasPrefix(chart, ".") || strings.HasPrefix(chart, "/"):
		b.addGap(c.Location, "the chart %s is not among the files", c.chart)
	default:
		b.useRemoteChart(c.flags.TextAt("--repo"), c.chart, c.version())
	}
	hasVariableFile := b.addFileFlags(c)
	hasLiteral := b.addSetFlags(c)
	b.checkKeys(c.flags, helmFlags)
	if c.hasSurplus {
		b.addGap(c.Location, "the script computes some of helm's arguments")
	}
	switch {
	case b.Chart != "":
		b.finishLocalCommand(c, hasLiteral, hasVariableFile)
	case !hasLiteral && s.isUsed[b.Entry],
		c.version() == nil && len(b.Layers) == 0 && len(b.gaps) == 0 && s.hasRelease(b.Name):
	default:
		b.finish()
	}
}

func (s *search) hasRelease(name string) bool {
	return slices.ContainsFunc(s.releases, func(r Release) bool { return r.Name == name })
}

// finishLocalCommand adds the release of a local chart, unless the chart's variants describe it better. A script
// often generates a values file or takes it as an argument, so a gap does not replace the variants.
func (b *builder) finishLocalCommand(c *helmCommand, hasLiteral, hasVariableFile bool) {
	switch chart := b.search.charts[b.Chart]; {
	case len(b.gaps) > 0:
		mayMatter := (chart == nil || chart.mayDecideDurability) && (hasLiteral || !hasVariableFile)
		for _, g := range b.gaps {
			b.search.noteSkipped(g, mayMatter)
		}
	case !hasLiteral && (len(b.Inputs) == 0 || b.search.isUsed[b.Entry]):
	default:
		b.Base = b.Chart
		b.isTrial = stage.IsNonProduction(ownPart(c.File, b.Chart))
		if b.isTrial {
			b.Entry = c.File
		}
		b.keepsDefaults = stage.IsNonProduction(ownPart(b.Entry, b.Chart))
		b.finish()
	}
}

// addFileFlags adds the values files of a command, and reports whether the path of one has a variable.
func (b *builder) addFileFlags(c *helmCommand) (hasVariable bool) {
	for _, file := range c.valuesOf("-f", "--values") {
		switch name := b.search.fromScript(c.File, file.Text); {
		case b.search.Exists(name):
			b.Entry = name
			b.addFile(file.Location(), name)
		case strings.Contains(withoutFolderVariable(file.Text), "$") || !isYAML(file.Text):
			hasVariable = true
			b.addGap(file.Location(), "the script computes the values file")
		default:
			b.addFile(file.Location(), path.Join(path.Dir(c.File), withoutFolderVariable(file.Text)))
		}
	}
	return hasVariable
}

// addSetFlags adds the values of a command's --set flags, and reports whether one of them is a literal.
func (b *builder) addSetFlags(c *helmCommand) (hasLiteral bool) {
	for _, flag := range c.flags.Entries {
		at := flag.Value.Location()
		switch flag.Key {
		case "--set", "--set-string", "--set-literal":
			for assignment := range strings.SplitSeq(flag.Value.Text, ",") {
				if key, value, found := strings.Cut(assignment, "="); found {
					hasLiteral = hasLiteral || !strings.Contains(value, "$")
					b.set(strings.NewReplacer(`\\`, `\`, `\[`, "[", `\]`, "]").Replace(key), at.Scalar(value),
						flag.Key != "--set")
				}
			}
		case "--set-json", "--set-file":
			key, _, _ := strings.Cut(flag.Value.Text, "=")
			b.set(key, at.Scalar(unknownValue), true)
		}
	}
	return hasLiteral
}

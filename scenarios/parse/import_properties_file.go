package parse

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// What an application is set up with may be a .properties file, an application.yml or the variables
// of its environment. All of them become properties under their whole names.

// mostProperties bounds what an application may be set up with.
const mostProperties = 2_000

// properties reads a file of settings; false, after it has said why, if it cannot be read.
func (r *reader) properties(name string, source []byte, at place) (all []property, ok bool) {
	if len(source) > yamltree.MaxSource {
		r.problem(at, "file: %s, %d bytes; a file of settings has at most 1 MiB", name, len(source))
		return nil, false
	}
	text := timeseries.Decode(source)
	read, separator := r.propertiesPart, regexp.MustCompile(`^[#!]---\s*$`)
	if isYAML(name, text) {
		read, separator = r.yamlPart, regexp.MustCompile(`^(---(\s.*)?|\.\.\.)$`)
	}
	for _, part := range partsOf(text, separator) {
		found, ok := read(name, part, at)
		if !ok {
			return nil, false
		}
		found = ofProfile(found)
		all = slices.DeleteFunc(all, func(before property) bool { // a later document comes first
			return slices.ContainsFunc(found, func(p property) bool { return p.name == before.name })
		})
		if all = append(all, found...); len(all) > mostProperties {
			r.problem(at, "file: %s has more than %s settings; an application has fewer", name, quantity.FormatInt(mostProperties))
			return nil, false
		}
	}
	for i := range all { // of one of several binders
		all[i].name = regexp.MustCompile(`^spring\.cloud\.stream\.binders\.[^.]+\.environment\.`).ReplaceAllString(all[i].name, "")
	}
	all, left := inProduction(all)
	if len(left) > 0 {
		at.within = name
		r.notes = append(r.notes, note{at, "what the file says for other profiles than production's is left out: " + strings.Join(left, ", ")})
	}
	return all, true
}

// partsOf are the documents of a file, each with empty lines for those before it.
func partsOf(text string, separator *regexp.Regexp) []string {
	lines := strings.Split(text, "\n")
	var all []string
	begins := 0
	for i, line := range lines {
		if separator.MatchString(line) {
			all = append(all, strings.Repeat("\n", begins)+strings.Join(lines[begins:i], "\n"))
			begins = i + 1
		}
	}
	return append(all, strings.Repeat("\n", begins)+strings.Join(lines[begins:], "\n"))
}

func (r *reader) propertiesPart(name, text string, at place) ([]property, bool) {
	all, err := readProperties([]byte(text))
	if err != nil {
		r.problem(at, "file: %s, %v", name, err)
	}
	return all, err == nil
}

// yamlPart reads one document of a YAML file.
func (r *reader) yamlPart(name, text string, at place) ([]property, bool) {
	// Maven puts values in the place of @names@, which are no YAML.
	text = regexp.MustCompile(`(?m)(:\s+)(@[\w.-]+@)\s*$`).ReplaceAllString(text, `$1"$2"`)
	inner := &reader{file: name}
	root := loadYAML(inner, []byte(text), place{})
	for _, p := range inner.sorted() {
		r.problem(at, "%s", p.Error())
	}
	if root == nil || len(inner.problems) > 0 {
		return nil, false
	}
	return root.flat("", nil), true
}

// isYAML reports whether a file is YAML, or JSON, by its name and by what is in it: what a result
// keeps of application.yml are properties.
func isYAML(name, text string) bool {
	text = regexp.MustCompile(`(?m)^\s*([#!].*)?$\n?`).ReplaceAllString(text, "")
	named := regexp.MustCompile(`(?i)\.(ya?ml|json)$`).MatchString(name)
	nested := regexp.MustCompile(`(?m)^( *)[\w"'%][^\s:=]*:[ \t]*(#.*)?\n( *- |( +)[\w"'%][^\s=]*:)`)
	switch {
	case regexp.MustCompile(`\A\s*[^\s:={]+\s*=`).MatchString(text):
		return false
	case strings.HasPrefix(strings.TrimSpace(text), "{"):
		return true
	}
	return named && strings.Contains(text, ":") || nested.MatchString(text)
}

// flat adds the values of a tree under their whole names; those of a container's environment under
// the names of its variables, wherever they stand.
func (n *node) flat(name string, all []property) []property {
	switch n.kind {
	case scalarNode:
		if variable, value, is := strings.Cut(n.text, "="); is && isVariable(variable) && strings.HasSuffix(name, "]") {
			return append(all, property{variable, value, n.at.line})
		}
		value := strings.TrimSpace(n.text)
		if switched := map[string]string{"yes": "true", "on": "true", "no": "false", "off": "false"}[strings.ToLower(value)]; switched != "" && !n.quoted {
			value = switched // as YAML 1.1 has it
		}
		return append(all, property{name, value, n.at.line})
	case mapNode:
		if variable, value := n.get("name"), n.get("value"); variable != nil && value != nil && isVariable(variable.text) {
			return value.flat(variable.text, all) // as Kubernetes writes it
		}
		for _, e := range n.entries {
			whole := strings.TrimPrefix(name+"."+e.key, ".")
			if isVariable(e.key) && strings.Contains(e.key, "_") {
				whole = e.key
			}
			all = e.value.flat(whole, all)
		}
	case listNode:
		if words, are := n.words(); are {
			return append(all, property{name, strings.Join(words, ","), n.at.line})
		}
		for i, item := range n.items {
			all = item.flat(name+"["+strconv.Itoa(i)+"]", all)
		}
	case emptyNode:
	}
	return all
}

// words are the entries of a list, if they are no more than that.
func (n *node) words() (words []string, are bool) {
	for _, item := range n.items {
		if before, _, _ := strings.Cut(item.text, "="); item.kind != scalarNode || isVariable(before) {
			return nil, false
		}
		words = append(words, item.text)
	}
	return words, true
}

// ofProfile puts a document's profile before its names, as Quarkus writes it: %prod.kafka.acks.
func ofProfile(part []property) []property {
	for _, p := range part {
		if name := strings.ReplaceAll(p.name, "-", ""); name == "spring.config.activate.onprofile" || name == "spring.profiles" {
			for i := range part {
				part[i].name = "%" + p.value + "." + part[i].name
			}
			return part
		}
	}
	return part
}

// inProduction is what counts where an application is in production: what is said for that comes
// before what is said for all. Left are the other profiles that say something of Kafka.
func inProduction(all []property) (counts []property, left []string) {
	var own []property
	for _, p := range all {
		before, name, _ := strings.Cut(p.name, ".")
		profile, is := strings.CutPrefix(before, "%")
		if !is {
			counts = append(counts, p)
			continue
		}
		p.name = name
		if regexp.MustCompile(`(?i)^\W*(prod|production|prd|live|default)\b|\bprod\b|^!(dev|test|local)`).MatchString(profile) {
			own = append(own, p)
		} else if regexp.MustCompile(`(?i)kafka|mp\.messaging`).MatchString(name) && !slices.Contains(left, profile) {
			left = append(left, profile)
		}
	}
	for _, p := range own {
		counts = slices.DeleteFunc(counts, func(before property) bool { return before.name == p.name })
		counts = append(counts, p)
	}
	return counts, left
}

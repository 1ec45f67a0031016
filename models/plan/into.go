package plan

import (
	"bytes"
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// Into is a scenario's text with the planned cluster in place of its own, and with what that is to survive where
// the scenario has no faults and lasts a day.
func (p *Plan) Into(source string, spec *scenario.Spec, d *Demand) string {
	text := plain(source)
	cluster := p.Cluster(&spec.Clusters[0], d.Zones)
	if root, _ := yamltree.Read([]byte(text), false); root.Get("clusters") != nil { // a map with one
		below := strings.ReplaceAll(strings.TrimPrefix(cluster, "cluster:\n"), "\n  ", "\n    ")
		cluster = "clusters:\n  " + spec.Clusters[0].Name + ":\n  " + below
	}
	text = withSection(withMembers(text, spec, d), cluster)
	if len(spec.Faults) == 0 && spec.Duration >= 24*time.Hour {
		group := ""
		if len(spec.Groups) > 0 {
			group = spec.Groups[0].Name
		}
		text = withSection(text, d.Faults(group))
	}
	return p.onPlanned(text, spec, d)
}

// plain is a text in UTF-8 without Windows' marks.
func plain(source string) string {
	return strings.ReplaceAll(string(yamltree.Plain([]byte(source))), "\r\n", "\n")
}

// withSection is a scenario's text with one of its parts, a key with its value, in place of the one that it has,
// or behind the others.
func withSection(text, section string) string {
	root, problems := yamltree.Read([]byte(text), false)
	part, _ := yamltree.Read([]byte(section), false)
	if len(problems) > 0 || len(part.Entries) == 0 {
		return text
	}
	i := slices.IndexFunc(root.Entries, func(e yamltree.Entry) bool { return e.Key == part.Entries[0].Key })
	lines := strings.SplitAfter(strings.TrimRight(text, "\n")+"\n", "\n")
	if strings.HasPrefix(strings.TrimLeft(lines[root.Line-1], " "), "{") { // JSON
		if i < 0 {
			root.Entries = append(root.Entries, part.Entries[0])
		} else {
			root.Entries[i] = part.Entries[0]
		}
		return inJSON(root)
	}
	if root.Column > 1 {
		section = regexp.MustCompile(`(?m)^.`).ReplaceAllString(section, strings.Repeat(" ", root.Column-1)+"$0")
	}
	if i < 0 {
		end := len(lines)
		for strings.TrimSpace(lines[end-1]) == "..." { // the mark of the end
			end--
		}
		return strings.Join(lines[:end], "") + section
	}
	from, to := root.Entries[i].Line-1, len(lines)
	if i+1 < len(root.Entries) {
		to = root.Entries[i+1].Line - 1
	}
	for to > from+1 && isBetween(lines[to-1], root.Column) {
		to-- // what stands before the next key is its own
	}
	return strings.Join(lines[:from], "") + section + strings.Join(lines[to:], "")
}

// section is a part of a scenario, with each entry of a list on a line.
func section(key string, n *yamltree.Node) string {
	if n.Kind != yamltree.List || len(n.Items) == 0 {
		return key + ": " + compactJSON(n) + "\n"
	}
	var text strings.Builder
	text.WriteString(key + ":\n")
	for _, item := range n.Items {
		text.WriteString("  - " + compactJSON(item) + "\n")
	}
	return text.String()
}

// isBetween reports whether a line is no part of the value above it, where keys stand in a column.
func isBetween(line string, column int) bool {
	words := strings.TrimSpace(line)
	return words == "" || words == "..." || words[0] == '#' && strings.Index(line, "#") < column
}

// inJSON is a value as JSON in lines.
func inJSON(n *yamltree.Node) string {
	var out bytes.Buffer
	if err := json.Indent(&out, []byte(compactJSON(n)), "", "  "); err != nil {
		panic("plan: a scenario as JSON: " + err.Error())
	}
	return out.String() + "\n"
}

func compactJSON(n *yamltree.Node) string {
	var parts []string
	switch n.Kind {
	case yamltree.Map:
		for _, e := range n.Entries {
			parts = append(parts, quotedJSON(e.Key)+": "+compactJSON(e.Value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case yamltree.List:
		for _, item := range n.Items {
			parts = append(parts, compactJSON(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case yamltree.Scalar:
		if !n.Quoted && json.Valid([]byte(n.Text)) { // a number, true
			return n.Text
		}
		return quotedJSON(n.Text)
	case yamltree.Empty:
	}
	return "null"
}

func quotedJSON(text string) string {
	var out strings.Builder
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	if err := e.Encode(text); err != nil {
		panic("plan: a text as JSON: " + err.Error())
	}
	return strings.TrimSpace(out.String())
}

// Moved is a scenario's text with other names of the files that it reads, as from another folder.
func Moved(text string, files []scenario.File, name func(string) string) string {
	root, problems := yamltree.Read([]byte(text), false)
	if len(problems) > 0 {
		return text
	}
	simple := regexp.MustCompile(`^[A-Za-z0-9./][A-Za-z0-9_./-]*$`)
	var edits []edit
	var look func(n *yamltree.Node)
	look = func(n *yamltree.Node) {
		isFile := n.Kind == yamltree.Scalar && slices.ContainsFunc(files, func(f scenario.File) bool { return f.Name == n.Text })
		if moved := name(n.Text); isFile && moved != n.Text {
			if n.Quoted || !simple.MatchString(moved) {
				moved = quotedJSON(moved)
			}
			edits = append(edits, edit{n, moved})
		}
		for _, item := range n.Items {
			look(item)
		}
		for _, e := range n.Entries {
			look(e.Value)
		}
	}
	look(root)
	return edited(text, edits)
}

// withMembers is a scenario's text with at least as many members in each group as it needs. Autoscaled groups may
// have so many.
func withMembers(source string, spec *scenario.Spec, d *Demand) string {
	root, problems := yamltree.Read([]byte(source), false)
	if len(problems) > 0 || root.Get("consumers") == nil {
		return source
	}
	var edits []edit
	group := 0
	for _, item := range root.Get("consumers").Items {
		if group >= len(spec.Groups) || len(item.Entries) == 0 {
			break
		}
		g := &spec.Groups[group]
		pods := g.PodsFor(d.MembersFor(spec, g))
		scaler, own := item.Get("autoscaler"), item.Get("members")
		switch {
		case g.Autoscaler != nil && g.Autoscaler.Max >= pods:
		case g.Autoscaler != nil && scaler.Get("max") != nil:
			edits = append(edits, edit{scaler.Get("max"), strconv.Itoa(pods)})
		case g.Autoscaler != nil: // from a file of its own
		case own != nil && g.Pods() < pods:
			edits = append(edits, edit{own, strconv.Itoa(g.MembersValue(pods))})
		}
		group++
		if count := item.Get("count"); count != nil { // one entry for many groups
			if n, err := strconv.Atoi(count.Text); err == nil {
				group += n - 1
			}
		}
	}
	return edited(source, edits)
}

// An edit writes text in the place of a value.
type edit struct {
	at   *yamltree.Node
	text string
}

// edited is the source with all edits, the last one first, so that places stay where they are.
func edited(source string, edits []edit) string {
	slices.SortFunc(edits, func(a, b edit) int {
		return cmp.Or(cmp.Compare(b.at.Line, a.at.Line), cmp.Compare(b.at.Column, a.at.Column))
	})
	quoted := regexp.MustCompile(`^("(\\.|[^"\\])*"|'(''|[^'])*')`)
	lines := strings.Split(source, "\n")
	for _, e := range edits {
		line := []rune(lines[e.at.Line-1])
		left, right := string(line[:e.at.Column-1]), string(line[e.at.Column-1:])
		if e.at.Quoted {
			right = quoted.ReplaceAllString(right, "")
		} else {
			right = strings.TrimPrefix(right, e.at.Text)
		}
		lines[e.at.Line-1] = left + e.text + right
	}
	return strings.Join(lines, "\n")
}

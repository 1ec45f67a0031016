package parse

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/kafkasim/kafkasim/scenarios/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// A property is an entry of a .properties file, and the line that it begins in.
type property struct {
	name, value string
	line        int
}

// EachProperty hands over the entries of a .properties file, as Kafka's tools read it.
func EachProperty(source []byte, take func(name, value string, line int)) error {
	all, err := readProperties(source)
	for _, p := range all {
		take(p.name, p.value, p.line)
	}
	return err
}

// readProperties reads a file as java.util.Properties.load does, in whatever encoding it was
// saved. Of a name that is there twice the last one counts.
func readProperties(source []byte) ([]property, error) {
	if len(source) > yamltree.MaxSource {
		return nil, fmt.Errorf("%d bytes; a file of settings has at most 1 MiB", len(source))
	}
	var all []property
	lines := strings.Split(timeseries.Decode(source), "\n")
	for i := 0; i < len(lines); i++ {
		text, line := strings.TrimLeft(lines[i], " \t\f"), i+1
		if text == "" || text[0] == '#' || text[0] == '!' {
			continue
		}
		for continued(text) {
			text = text[:len(text)-1]
			if i++; i == len(lines) {
				break
			}
			text += strings.TrimLeft(lines[i], " \t\f")
		}
		exported := regexp.MustCompile(`^(export|declare -x)\s+`).FindString(text)
		p := splitProperty(text[len(exported):])
		if p.line = line; exported != "" || isVariable(p.name) {
			p.value = unquoteVariable(p.value)
		}
		all = slices.DeleteFunc(all, func(before property) bool { return before.name == p.name })
		if all = append(all, p); len(all) > maxSettings {
			return nil, fmt.Errorf("line %d: more than %d settings; a broker of Kafka has fewer", line, maxSettings)
		}
	}
	return all, nil
}

// continued reports whether the next line belongs to this one: it ends with a backslash that
// no other escapes.
func continued(line string) bool {
	return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
}

// splitProperty parts a name from its value: at the first =, : or blank that is not escaped.
func splitProperty(line string) property {
	end := 0
	for end < len(line) && !strings.ContainsRune("=: \t\f", rune(line[end])) {
		if line[end] == '\\' {
			end++
		}
		end++
	}
	end = min(end, len(line))
	value := strings.TrimLeft(line[end:], " \t\f")
	if value != "" && (value[0] == '=' || value[0] == ':') {
		value = strings.TrimLeft(value[1:], " \t\f")
	}
	return property{name: unescapeProperty(line[:end]), value: strings.TrimSpace(unescapeProperty(value))}
}

// unescapeProperty resolves \t, \n, \r, \f and \uXXXX; before any other character a
// backslash means nothing.
func unescapeProperty(text string) string {
	if !strings.Contains(text, `\`) {
		return text
	}
	var out []uint16
	runes := []rune(text)
	for i := 0; i < len(runes); i++ {
		c := runes[i]
		if c == '\\' && i+1 < len(runes) {
			i++
			c = runes[i]
			if at := strings.IndexRune("tnrf", c); at >= 0 {
				c = rune("\t\n\r\f"[at])
			} else if c == 'u' && i+4 < len(runes) {
				if code, err := strconv.ParseUint(string(runes[i+1:i+5]), 16, 16); err == nil {
					out = append(out, uint16(code)) // perhaps half of a character
					i += 4
					continue
				}
			}
		}
		out = utf16.AppendRune(out, c)
	}
	return string(utf16.Decode(out))
}

// isVariable reports whether a name is one of an environment's, such as KAFKA_ACKS.
func isVariable(name string) bool {
	return name != "" && !strings.ContainsFunc(name, func(c rune) bool { return c != '_' && (c < 'A' || c > 'Z') && (c < '0' || c > '9') })
}

// unquoteVariable is a variable's value as a shell takes it: without the quotes round it, or
// without the comment behind it.
func unquoteVariable(value string) string {
	if value != "" && (value[0] == '"' || value[0] == '\'') {
		inner, _, _ := strings.Cut(value[1:], value[:1])
		return inner
	}
	value, _, _ = strings.Cut(value, " #")
	return strings.TrimSpace(value)
}

// writeProperties writes settings as readProperties reads them: name=value, one a line, by
// name.
func writeProperties(settings map[string]string) string {
	if len(settings) == 0 {
		return "# nothing that counts\n"
	}
	var out strings.Builder
	escape := strings.NewReplacer(`\`, `\\`, "\n", `\n`, "\r", `\r`)
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		out.WriteString(name + "=" + escape.Replace(settings[name]) + "\n")
	}
	return out.String()
}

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

// A property is an entry of a .properties file, with the number of its first line.
type property struct {
	name, value string
	line        int
}

// EachProperty calls visit for each entry of a .properties file, parsed as Kafka's tools parse it.
func EachProperty(source []byte, visit func(name, value string, line int)) error {
	all, err := readProperties(source)
	for _, p := range all {
		visit(p.name, p.value, p.line)
	}
	return err
}

// readProperties parses a file like java.util.Properties.load, detecting its encoding. If a name
// appears twice, the last value wins.
func readProperties(source []byte) ([]property, error) {
	if len(source) > yamltree.MaxSourceBytes {
		return nil, fmt.Errorf("%d bytes; the maximum for a settings file is 1 MiB", len(source))
	}
	var all []property
	lines := strings.Split(timeseries.DecodeText(source), "\n")
	for i := 0; i < len(lines); i++ {
		text, line := strings.TrimLeft(lines[i], " \t\f"), i+1
		if text == "" || text[0] == '#' || text[0] == '!' {
			continue
		}
		for hasLineContinuation(text) {
			text = text[:len(text)-1]
			if i++; i == len(lines) {
				break
			}
			text += strings.TrimLeft(lines[i], " \t\f")
		}
		exported := regexp.MustCompile(`^(export|declare -x)\s+`).FindString(text)
		p := splitProperty(text[len(exported):])
		if p.line = line; exported != "" || isEnvVarName(p.name) {
			p.value = unquoteEnvValue(p.value)
		}
		all = slices.DeleteFunc(all, func(before property) bool { return before.name == p.name })
		if all = append(all, p); len(all) > maxSettings {
			return nil, fmt.Errorf("line %d: too many settings; the maximum is %d", line, maxSettings)
		}
	}
	return all, nil
}

// hasLineContinuation reports whether line ends with an unescaped backslash.
func hasLineContinuation(line string) bool {
	return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
}

// splitProperty splits a line into name and value at the first unescaped =, : or whitespace.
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

// unescapeProperty resolves \t, \n, \r, \f and \uXXXX. A backslash before any other character is
// dropped.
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
					out = append(out, uint16(code)) // Append a UTF-16 code unit, so that surrogate pairs are combined at the end.
					i += 4
					continue
				}
			}
		}
		out = utf16.AppendRune(out, c)
	}
	return string(utf16.Decode(out))
}

// isEnvVarName reports whether name looks like an environment variable, such as KAFKA_ACKS.
func isEnvVarName(name string) bool {
	return name != "" && !strings.ContainsFunc(name, func(c rune) bool { return c != '_' && (c < 'A' || c > 'Z') && (c < '0' || c > '9') })
}

// unquoteEnvValue returns the value of an environment variable as a shell would: without
// surrounding quotes or a trailing comment.
func unquoteEnvValue(value string) string {
	if value != "" && (value[0] == '"' || value[0] == '\'') {
		inner, _, _ := strings.Cut(value[1:], value[:1])
		return inner
	}
	value, _, _ = strings.Cut(value, " #")
	return strings.TrimSpace(value)
}

// formatProperties returns settings as name=value lines, sorted by name, in a form that
// readProperties can parse.
func formatProperties(settings map[string]string) string {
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

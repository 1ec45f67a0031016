package configfile

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// maxPropertiesPerDocument limits the size of a .properties file. A Kafka 4.3 broker has about 300
// settings.
const maxPropertiesPerDocument = 2_000

var exportPrefixRegex = regex.Lazy(`^(export|declare -x)\s+`)

// ReadProperties parses text like java.util.Properties.load. It also accepts the assignments of a
// shell script or a .env file. If a name appears twice, the last value wins.
func ReadProperties(text string, start Location) ([]Property, error) {
	var all []Property
	lines := strings.Split(text, "\n")
	lastLine := map[string]int{}
	for i := 0; i < len(lines); i++ {
		text := strings.TrimLeft(lines[i], " \t\f")
		line := start.Line + i
		if text == "" || text[0] == '#' || text[0] == '!' {
			continue
		}
		var parts []string
		for hasLineContinuation(text) {
			parts = append(parts, text[:len(text)-1])
			text = ""
			i++
			if i < len(lines) {
				text = strings.TrimLeft(lines[i], " \t\f")
			}
		}
		text = strings.Join(parts, "") + text
		exported := exportPrefixRegex().FindString(text)
		p := splitProperty(text[len(exported):])
		p.Location = Location{File: start.File, Line: line}
		if exported != "" || IsEnvVarName(p.Name) {
			p.Value = unquoteEnvValue(p.Value)
		}
		all = append(all, p)
		lastLine[p.Name] = line
		if len(lastLine) > maxPropertiesPerDocument {
			return nil, fmt.Errorf("line %d: too many settings; the maximum is %d", line, maxPropertiesPerDocument)
		}
	}
	return slices.DeleteFunc(all, func(p Property) bool { return p.Line != lastLine[p.Name] }), nil
}

// hasLineContinuation reports whether line ends with an unescaped backslash.
func hasLineContinuation(line string) bool {
	return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
}

// splitProperty splits a line into name and value at the first unescaped =, : or whitespace.
func splitProperty(line string) Property {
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
	return Property{Name: unescapeProperty(line[:end]), Value: strings.TrimSpace(unescapeProperty(value))}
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
					// Append a UTF-16 code unit, so that surrogate pairs are combined at the end.
					out = append(out, uint16(code))
					i += 4
					continue
				}
			}
		}
		out = utf16.AppendRune(out, c)
	}
	return string(utf16.Decode(out))
}

// IsEnvVarName reports whether name looks like an environment variable, such as KAFKA_ACKS.
func IsEnvVarName(name string) bool {
	return name != "" && !strings.ContainsFunc(name, func(c rune) bool {
		return c != '_' && (c < 'A' || c > 'Z') && (c < '0' || c > '9')
	})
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

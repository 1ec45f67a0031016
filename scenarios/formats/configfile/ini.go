package configfile

import (
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

var (
	sectionHeaderRegex = regex.Lazy(`(?m)^[ \t]*\[([\w .:-]+)\][ \t]*(?:[#;].*)?$`)
	iniCommentRegex    = regex.Lazy(`(?m)(^|[ \t]);.*$`)
)

// readSections parses a .properties or INI file. A property gets the name of its INI section as a
// prefix, unless the section is [default] or [kafka]. Java ignores such headers in a .properties file.
func readSections(name, text string, start Location) (all []Property, err error) {
	if !strings.Contains(text, "[") || strings.HasSuffix(name, ".properties") {
		return ReadProperties(text, start)
	}
	headers := sectionHeaderRegex().FindAllStringSubmatch(text, -1)
	if len(headers) == 0 || len(headers) > maxPropertiesPerDocument {
		return ReadProperties(text, start)
	}
	for i, body := range sectionHeaderRegex().Split(text, -1) {
		found, err := ReadProperties(iniCommentRegex().ReplaceAllString(body, ""), start)
		if err != nil {
			return nil, err
		}
		for _, p := range found {
			if i > 0 && !IsEnvVarName(p.Name) && !strings.EqualFold(headers[i-1][1], "default") &&
				!strings.EqualFold(headers[i-1][1], "kafka") {
				p.Name = strings.ToLower(headers[i-1][1]) + "." + p.Name
			}
			all = append(all, p)
		}
		start.Line += strings.Count(body, "\n")
	}
	return all, nil
}

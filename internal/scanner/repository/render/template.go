package render

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"helm.sh/helm/v3/pkg/chart"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file changes the text of templates where Helm's engine has no option. Line numbers stay the same.

var templateTokenRegex = regex.Lazy(
	"(?s)\"(?:[^\"\\\\]|\\\\.)*\"|`[^`]*`|/\\*.*?\\*/|values\\.|[$.]?\\w+|[()|]|\\s*-?\\}\\}",
)

// rewriteFunctions replaces the functions that use the clock, random numbers or the order of a map, and makes
// `required` return a placeholder.
func rewriteFunctions(text string) string {
	return replaceActions(text, func(action string) string {
		if !clue.ContainsAny(action, "now", "rand", "uuid", "gen", "keys", "values ", "shuffle", "crypt", "htpasswd",
			"ago", "required") {
			return action
		}
		// what follows the current command at each depth
		depth := 0
		filters := map[int]string{}
		return templateTokenRegex().ReplaceAllStringFunc(action, func(token string) string {
			text, filter := replacementFor(token)
			if token == "|" || token == ")" || strings.HasSuffix(token, "}}") {
				text = filters[depth] + token
				filters[depth] = ""
			}
			switch {
			case token == "(":
				depth++
			case token == ")":
				depth--
			case filter != "":
				filters[depth] = filter
			}
			return text
		})
	})
}

// replaceActions replaces each {{action}} in a template. It is many times faster than a regular expression.
func replaceActions(text string, replace func(action string) string) string {
	var out strings.Builder
	out.Grow(len(text))
	for {
		before, rest, _ := strings.Cut(text, "{{")
		_, after, isClosed := strings.Cut(rest, "}}")
		if !isClosed {
			out.WriteString(text)
			return out.String()
		}
		out.WriteString(before)
		out.WriteString(replace(text[len(before) : len(text)-len(after)]))
		text = after
	}
}

// valuesTemplate lists the values of a map in the order of their keys.
const valuesTemplate = `{{define "kafkasim.values"}}{{$all := list}}{{range .}}{{$all = append $all .}}{{end}}{{toJson $all}}{{end}}`

// replacementFor returns the replacement for a function, or the token itself, and a filter for its result. `or` and
// `dict` accept any further arguments.
func replacementFor(token string) (text, filter string) {
	switch token {
	case "keys":
		return token, " | sortAlpha"
	case "values":
		return "include `kafkasim.values`", " | mustFromJson"
	case "required": // Unlike `default`, it accepts 0 and false.
		const replacement = " `[\"" + missingValue + "\"]`"
		return "list", " | rest | toJson | replace `[null]`" + replacement + " | replace `[\"\"]`" + replacement +
			" | mustFromJson | first"
	case "now":
		return "(toDate `2006` `2020`)", ""
	case "uuidv4":
		return "(print `00000000-0000-4000-8000-000000000000`)", ""
	case "randInt": // It returns its lower bound.
		return "min", ""
	case "randAlpha", "randAlphaNum", "randAscii", "randNumeric", "randBytes", "shuffle", "ago", "bcrypt", "htpasswd",
		"encryptAES", "genPrivateKey":
		return "or `generated`", ""
	case "genCA", "genCAWithKey", "genSelfSignedCert", "genSelfSignedCertWithKey", "genSignedCert",
		"genSignedCertWithKey":
		return "dict `Cert` `generated` `Key` `generated`", ""
	}
	return token, ""
}

var blockActionRegex = regex.Lazy(`(?s)\{\{-?\s*(define|block|if|range|with|end)\b.*?\}\}`)

// definitionsIn returns a template that has the definitions of another, but no output.
func definitionsIn(text []byte) []byte {
	if !bytes.Contains(text, []byte("define ")) {
		return nil
	}
	var out []byte
	depth := 0
	start := -1
	for _, at := range blockActionRegex().FindAllSubmatchIndex(text,
		-1) {
		switch keyword := string(text[at[2]:at[3]]); {
		case keyword == "define" && depth == 0:
			depth = 1
			start = at[0]
		case keyword != "end":
			depth++
		default:
			depth--
			if depth == 0 && start >= 0 {
				out = append(out, text[start:at[1]]...)
				start = -1
			}
		}
	}
	return out
}

// Placeholders, which importers treat as values that cannot be evaluated.
const (
	stubOutput   = "${notVendored}"   // the output of a template that a missing dependency would define
	missingValue = "${requiredValue}" // the result of `required` for a value that is not set
)

var templateNameRegex = regex.Lazy(`\b(define|block|include|template)\s+"([^"\\]+)"`)

// defineStubs returns definitions of the named templates that are included but not defined, so that a chart
// renders without a library chart such as common.
func defineStubs(root *chart.Chart) (stubs []byte) {
	var used []string
	isDefined := map[string]bool{}
	for charts := []*chart.Chart{root}; len(charts) > 0; charts = append(charts[1:], charts[0].Dependencies()...) {
		for _, f := range charts[0].Templates {
			for _, parts := range templateNameRegex().FindAllStringSubmatch(string(f.Data), -1) {
				used = append(used, parts[2])
				isDefined[parts[2]] = isDefined[parts[2]] || parts[1] == "define" || parts[1] == "block"
			}
		}
	}
	for _, name := range used {
		if !isDefined[name] && !strings.Contains(name, "/templates/") {
			isDefined[name] = true
			stubs = fmt.Appendf(stubs, `{{define "%s"}}%s{{end}}`, name, stubFor(strings.ToLower(name)))
		}
	}
	return stubs
}

var commonHelperRegex = regex.Lazy(
	`^common\.(labels\.|affinities\.|images\.\w*pullsecrets$|storage\.class$|validations\.|errors\.|warnings\.)`,
)

// stubFor returns the body of a missing template, judging by the conventions for names.
func stubFor(name string) string {
	switch {
	case strings.HasSuffix(name, "tplvalues.render"):
		return `{{if kindIs "string" .value}}{{tpl .value .context}}{{else}}{{tpl (toYaml .value) .context}}{{end}}`
	case strings.HasSuffix(name, "name") || strings.HasSuffix(name, "namespace"):
		return `{{if and (kindIs "map" .) .Release}}{{.Release.Name}}{{else}}unnamed{{end}}`
	case strings.HasSuffix(name, "kubeversion"):
		return "1." + kubernetesMinor + ".0"
	case commonHelperRegex().MatchString(name):
		return "" // These templates of Bitnami's library do not affect Kafka.
	}
	return stubOutput
}

var placeholderLineRegex = regex.Lazy(`^\s*(\$\{(?:notVendored|requiredValue)\})`)

// removePlaceholderLines removes the lines in which a placeholder stands for a block of YAML. It returns the first
// placeholder that may stand for a setting, judging by the keys above it.
func removePlaceholderLines(text string) (rest, placeholder string) {
	if !clue.ContainsAny(text, stubOutput, missingValue) {
		return text, ""
	}
	var out strings.Builder
	from := 0
	for _, l := range readLines(0, text) {
		found := placeholderLineRegex().FindStringSubmatch(l.text)
		if found == nil {
			continue
		}
		out.WriteString(text[from:l.offset])
		from = l.offset + len(l.text)
		if !clue.ContainsAny(strings.ToLower(l.path),
			"labels", ".annotations", ".selector", ".tolerations", ".affinity", "securitycontext", "pullsecrets",
			".resources", "probe") {
			placeholder = cmp.Or(placeholder, found[1])
		}
	}
	return out.String() + text[from:], placeholder
}

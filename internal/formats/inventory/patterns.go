package inventory

import (
	"regexp"

	"github.com/kafkasim/kafkasim/internal/regex"
)

// patterns holds the regular expressions that are applied to many files or lines, so that each is compiled once.
type patterns struct {
	// The syntax of Jinja, Handlebars and Go templates.
	expression, blockStart, blockEnd, templateLine *regexp.Regexp
	// structure matches a line of a template without which its YAML could mean something else.
	structure     *regexp.Regexp
	variablesFile *regexp.Regexp

	override, export *regexp.Regexp // in the command of a broker
	clientTool       *regexp.Regexp

	topicOption, loop, envPair *regexp.Regexp // in scripts that create topics
}

func compilePatterns() patterns {
	compile := regex.Cached
	return patterns{
		expression:   compile(`\{\{\{?[^{}]*(?:\{\}[^{}]*)?\}?\}\}`),
		blockStart:   compile(`\{%[-+]?\s*(?:if|for)\b|\{\{~?#|\{\{-?\s*(?:if|range|with)\b`),
		blockEnd:     compile(`\{%[-+]?\s*end(?:if|for)\b|\{\{~?/|\{\{-?\s*end\b`),
		templateLine: compile(`(?m)^\s*\{[{%]`),
		structure: compile(
			`(?i)^kind:|^\s*(?:- )?kind: *Kafka|replica|partitions|acks\b|unclean|\{%[-+]?\s*include`,
		),
		variablesFile: compile(`(^|/)(defaults|vars|group_vars|host_vars)[/.]|inventory|hosts`),

		override: compile(`--override[\s=\\]+["']?([a-z.]+)=["']?([^\s"']*)`),
		export:   compile(`^(?:[^#]*?[\s;&"'])?export\s+(KAFKA_\w+)=("[^"]*"|'[^']*'|[^\s;&]*)`),
		clientTool: compile(`kafka-(console|producer|consumer|verifiable|mirror|topics|configs|acls)[-. ]|` +
			`connect-(distributed|standalone|mirror)|zookeeper-server-start|^(sleep|tail) `),

		topicOption: compile(
			`--(topic|partitions|replication-factor|config|entity-name|add-config)["']?(?:[\s=,\\]+(?:- +)?)((?:\{\{[^}]*\}\}|[^\s;&\\])+)`,
		),
		loop:    compile(`\bfor\s+(\w+)\s+in\s+((?:[^;\n\\]|\\\n)+)|\b(\w+)=\(([^()]*)\)`),
		envPair: compile(`name: *["']?(\w+)["']?\s+value: *["']?([^\s"']+)`),
	}
}

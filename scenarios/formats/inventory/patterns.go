package inventory

import "github.com/kafkasim/kafkasim/sim/regex"

// The syntax of Jinja, Handlebars and Go templates.
var (
	templateExpressionRegex = regex.Lazy(`\{\{\{?[^{}]*(?:\{\}[^{}]*)?\}?\}\}`)
	blockStartRegex         = regex.Lazy(`\{%[-+]?\s*(?:if|for)\b|\{\{~?#|\{\{-?\s*(?:if|range|with)\b`)
	blockEndRegex           = regex.Lazy(`\{%[-+]?\s*end(?:if|for)\b|\{\{~?/|\{\{-?\s*end\b`)
	templateLineRegex       = regex.Lazy(`(?m)^\s*\{[{%]`)
	// templateStructureRegex matches a line of a template without which its YAML could mean something else.
	templateStructureRegex = regex.Lazy(
		`(?i)^kind:|^\s*(?:- )?kind: *Kafka|replica|partitions|acks\b|unclean|\{%[-+]?\s*include`,
	)
)

var variablesFileRegex = regex.Lazy(`(^|/)(defaults|vars|group_vars|host_vars)[/.]|inventory|hosts`)

// Patterns for the command of a container.
var (
	overrideFlagRegex     = regex.Lazy(`--override[\s=\\]+["']?([a-z.]+)=["']?([^\s"']*)`)
	exportedVariableRegex = regex.Lazy(`^(?:[^#]*?[\s;&"'])?export\s+(KAFKA_\w+)=("[^"]*"|'[^']*'|[^\s;&]*)`)
	defaultExportRegex    = regex.Lazy(`\[ -z "?\$+\{?(\w+)\}?"? \]+;? (?:then|&&) export \S+$`)
	clientToolRegex       = regex.Lazy(`kafka-(console|producer|consumer|verifiable|mirror|topics|configs|acls)[-. ]|` +
		`connect-(distributed|standalone|mirror)|zookeeper-server-start|^(sleep|tail) `)
)

// Patterns for the commands that create topics outside a shell script.
var (
	topicOptionRegex = regex.Lazy(
		`--(topic|partitions|replication-factor|config|entity-name|add-config)["']?(?:[\s=,\\]+(?:- +)?)((?:\{\{[^}]*\}\}|[^\s;&\\])+)`,
	)
	envPairRegex = regex.Lazy(`name: *["']?(\w+)["']?\s+value: *["']?([^\s"']+)`)
)

package kafkaconfig

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// normalizeLiteral reduces a value that was copied from Go, JavaScript or Python code to a plain
// number, duration or name: 10 * time.Second becomes 10s, and &kafka.Hash{} becomes Hash. Any other
// text, including a list, is returned unchanged.
func normalizeLiteral(text string) string {
	text = strings.TrimSpace(text)
	switch strings.ToLower(strings.ReplaceAll(text, `"`, "'")) {
	case "true", "false":
		return strings.ToLower(text)
	case "float('inf')", "math.inf", "inf", ".inf", "sys.maxsize", "infinity", "number.max_safe_integer", "math.maxint",
		"math.maxint32":
		return javaIntMaxText
	}
	if product, ok := evaluateProduct(text); ok {
		return product
	}
	if strings.ContainsAny(text, ",$") {
		return text
	}
	name := strings.Trim(strings.TrimPrefix(text, "&"), `'"`)
	if i := strings.IndexAny(name, "{("); i > 0 && name[0] != '[' {
		name = name[:i]
	}
	for qualifier := range strings.FieldsSeq(
		"sarama. kafka. compress. CompressionTypes. Partitioners. PartitionAssigners.",
	) {
		name = strings.TrimPrefix(name, qualifier)
	}
	return name
}

// evaluateProduct evaluates a constant such as 10e6, 1 << 20, 5 * 60_000 or 500 * time.Millisecond.
func evaluateProduct(text string) (result string, ok bool) {
	if !strings.ContainsAny(text, "*<e_") {
		return "", false
	}
	product := 1.0
	isDuration := false
	for factor := range strings.SplitSeq(strings.NewReplacer(" ", "", "_", "").Replace(text), "*") {
		base, shift, hasShift := strings.Cut(factor, "<<")
		v, err := strconv.ParseFloat(base, 64)
		bits, shiftErr := strconv.Atoi(shift)
		switch unit := goTimeUnit(factor); {
		case unit > 0 && !isDuration:
			product = product * float64(unit)
			isDuration = true
		case err != nil || (hasShift && shiftErr != nil):
			return "", false
		default:
			product *= math.Ldexp(v, bits)
		}
	}
	switch {
	case product != math.Trunc(product) || math.Abs(product) >= math.MaxInt64:
		return "", false
	case isDuration:
		return time.Duration(product).String(), true
	}
	return strconv.FormatInt(int64(product), 10), true
}

// goTimeUnit returns the value of a constant such as time.Second, or 0.
func goTimeUnit(name string) time.Duration {
	return map[string]time.Duration{
		"time.Nanosecond": time.Nanosecond, "time.Microsecond": time.Microsecond, "time.Millisecond": time.Millisecond,
		"time.Second": time.Second, "time.Minute": time.Minute, "time.Hour": time.Hour,
	}[name]
}

// isNullLiteral reports whether text is a language's word for a missing value. The lower-case none
// is a value of several settings.
func isNullLiteral(text string) bool {
	return slices.Contains([]string{"None", "null", "nil", "undefined"}, text)
}

// assignorProtocolNames lists the protocol names of the assignors that are modelled.
var assignorProtocolNames = []string{"range", "roundrobin", cooperativeSticky, "sticky"}

const cooperativeSticky = "cooperative-sticky"

// toAssignorProtocolNames converts a list of assignors, in the syntax of any library, to their protocol
// names. It returns text unchanged if it does not recognize one of them.
func toAssignorProtocolNames(text string) string {
	var names []string
	for _, item := range splitListValue(strings.Trim(text, "(){} ")) {
		i := slices.IndexFunc(assignorProtocolNames, func(name string) bool {
			keyword, _, _ := strings.Cut(name, "-")
			return strings.Contains(strings.ToLower(item), keyword)
		})
		if i < 0 {
			return text
		}
		names = append(names, assignorProtocolNames[i])
	}
	return strings.Join(names, ",")
}

// assignorList is the syntax of a list of assignors. own maps protocol names to the library's names.
func assignorList(own map[string]string) valueSyntax {
	return valueSyntax{toKafka: toAssignorProtocolNames, toOwn: func(text string) string {
		names := strings.Split(toAssignorProtocolNames(text), ",")
		for i, name := range names {
			names[i] = own[name]
			if names[i] == "" {
				return text
			}
		}
		return strings.Join(names, ", ")
	}}
}

// tlsOption is the syntax of a setting that turns on TLS with any value other than false.
func tlsOption(enabled, disabled string) valueSyntax {
	return valueSyntax{
		toKafka: func(text string) string {
			if text == "false" || text == disabled {
				return "PLAINTEXT"
			}
			return "SSL"
		},
		toOwn: func(text string) string {
			if isTLS(strings.ToUpper(text)) {
				return enabled
			}
			return disabled
		},
	}
}

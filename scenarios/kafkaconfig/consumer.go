package kafkaconfig

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// ConsumerConfig is what the model uses of a consumer's settings; ConsumerRules
// says which field is which.
type ConsumerConfig struct {
	SessionTimeout      time.Duration
	HeartbeatInterval   time.Duration
	MaxPollInterval     time.Duration // Forever for kgo
	RebalanceTimeout    time.Duration // sent in JoinGroup: Java max.poll.interval.ms, kgo 60 s
	MaxPollRecords      int64         // Unbounded for kgo unless set
	AutoCommitInterval  time.Duration
	FetchMinBytes       unit.Bytes
	FetchMaxWait        time.Duration
	FetchMaxBytes       unit.Bytes
	PartitionFetchMax   unit.Bytes
	ResetEarliest       bool          // auto.offset.reset: earliest or latest
	ResetNone           bool          // auto.offset.reset: none
	ResetDuration       time.Duration `json:",omitempty"` // auto.offset.reset: by_duration; 0: another one
	ResetRewind         time.Duration `json:",omitempty"` // kgo RewindOffset, after a loss; 0: by auto.offset.reset
	Assignor            Assignor
	StaticMembership    bool // each member has an id
	RequestTimeout      time.Duration
	RetryBackoff        time.Duration
	RetryBackoffMax     time.Duration
	MetadataMinAge      time.Duration // kgo metadata_min_age
	MetadataMaxAge      time.Duration `json:",omitempty"`
	ConnectTimeout      time.Duration `json:",omitempty"` // kgo DialTimeout
	ConnectTimeoutMax   time.Duration `json:",omitempty"` // kgo DialTimeout
	ReadCommitted       bool          `json:",omitempty"`
	StaysOnClose        bool          `json:",omitempty"`
	TaskDelay           time.Duration `json:",omitempty"` // of Connect's workers; 0: it has none
	ReconnectBackoff    time.Duration `json:",omitempty"`
	ReconnectBackoffMax time.Duration `json:",omitempty"`
	Quota               Quota         `json:",omitzero"`
	Streams             StreamsConfig `json:",omitzero"`
}

// ConsumerRules are the settings of a consumer that the model uses (ConsumerConfig.java of 4.3; the defaults are
// alike from 4.0 on). The session timeout and heartbeat interval have no ranges there.
func ConsumerRules(protocol Protocol, c *ConsumerConfig) []Rule {
	return append([]Rule{
		{"auto.commit.interval.ms", "5000", "how often offsets are committed", millis(fromInt(0), &c.AutoCommitInterval)},
		{"auto.offset.reset", "latest", "where a group begins that has no committed offset", Binding{Set: func(text string) error { return setOffsetReset(c, text) }}},
		{"fetch.max.bytes", "52428800", "how much a member takes at once", BindInt(fromInt(0), &c.FetchMaxBytes)},
		{"fetch.max.wait.ms", "500", "how long a broker lets it wait for fetch.min.bytes", millis(fromInt(0), &c.FetchMaxWait)},
		{"fetch.min.bytes", "1", "how much there must be before it answers", BindInt(fromInt(0), &c.FetchMinBytes)},
		{"group.instance.id", "", "makes members static: one that returns in time causes no rebalance", anyName(&c.StaticMembership, "dynamic members")},
		{"group.remote.assignor", "", "how brokers spread partitions in the consumer protocol: uniform or range", Binding{Set: func(text string) error {
			return setRemoteAssignor(&c.Assignor, protocol, text)
		}}},
		{"heartbeat.interval.ms", "3000", "how often a member tells its group that it lives", millis(fromInt(1), &c.HeartbeatInterval)},
		{"internal.leave.group.on.close", "true", "whether a member that closes says so; Kafka Streams does not, and is waited for", oneOf([]string{"true", "false"}, func(i int) { c.StaysOnClose = i == 1 })},
		{"isolation.level", "read_uncommitted", "whether it reads open transactions", oneOf([]string{"read_uncommitted", "read_committed"}, func(i int) { c.ReadCommitted = i == 1 })},
		{"max.partition.fetch.bytes", "1048576", "how much it takes of a partition at once", BindInt(fromInt(0), &c.PartitionFetchMax)},
		{"max.poll.interval.ms", "300000", "how long it may work on a poll before it leaves the group", millis(fromInt(1), &c.MaxPollInterval)},
		{"max.poll.records", "500", "how many records a poll hands out", BindInt(fromInt(1), &c.MaxPollRecords)},
		{"metadata.max.age.ms", "300000", "how often it asks for leaders and new partitions though nothing fails", millis(fromLong(0), &c.MetadataMaxAge)},
		{"partition.assignment.strategy", "", "how partitions are spread; stands for protocol", Binding{Set: func(text string) error {
			return setAssignor(&c.Assignor, protocol, text)
		}}},
		{"reconnect.backoff.max.ms", "1000", "the longest wait before a broker is dialled again", millis(fromLong(0), &c.ReconnectBackoffMax)},
		{"reconnect.backoff.ms", "50", "the first", millis(fromLong(0), &c.ReconnectBackoff)},
		{"request.timeout.ms", "30000", "how long an answer is waited for", millis(fromInt(0), &c.RequestTimeout)},
		{"retry.backoff.max.ms", "1000", "the longest wait before a failed request is sent again", millis(fromLong(0), &c.RetryBackoffMax)},
		{"retry.backoff.ms", "100", "the first", millis(fromLong(0), &c.RetryBackoff)},
		{"scheduled.rebalance.max.delay.ms", "", "for how long Kafka Connect waits before it starts a lost task again", millis(fromInt(0), &c.TaskDelay)},
		{"session.timeout.ms", "45000", "for how long a member may send no heartbeat before its partitions go to others", millis(fromInt(1), &c.SessionTimeout)},
		{"socket.connection.setup.timeout.max.ms", "30000", "the longest time that a connection may take", millis(fromLong(0), &c.ConnectTimeoutMax)},
		{"socket.connection.setup.timeout.ms", "10000", "the first", millis(fromLong(0), &c.ConnectTimeout)},
	}, append(StreamsRules(&c.Streams), QuotaRules(&c.Quota)...)...)
}

func unmodelledOfConsumers() []RejectedSetting { return nil }

// DefaultConsumerConfig is what a client has that is given nothing. In the consumer protocol the broker sets the
// heartbeat interval (group.consumer.heartbeat.interval.ms, GroupCoordinatorConfig.java).
func DefaultConsumerConfig(client Client, protocol Protocol) ConsumerConfig {
	config := byDefault(func(c *ConsumerConfig) []Rule { return ConsumerRules(protocol, c) })
	config.RebalanceTimeout = config.MaxPollInterval
	config.MetadataMinAge = config.RetryBackoff // a refresh waits for it (Metadata.java)
	if client == FranzGo {
		config.byFranzGo()
	}
	config.Assignor = RangeAssignor
	if protocol != Eager {
		config.Assignor = StickyAssignor // the server's uniform one balances totals and keeps what members own too
	}
	if protocol == ConsumerProtocol {
		config.HeartbeatInterval = 5 * time.Second
	}
	return config
}

// DecodeConsumerConfig reads a group's config and, for franz-go, its
// client_options. The bounds that a cluster sets to session timeouts are for
// CheckSessionTimeout.
func DecodeConsumerConfig(client Client, protocol Protocol, settings, options []Setting) (ConsumerConfig, []diag.Problem) {
	config := DefaultConsumerConfig(client, protocol)
	rules := ConsumerRules(protocol, &config)
	if client == FranzGo {
		rules = ConsumerScope.franzGoRules(rules)
	}
	problems := applySettings(ConsumerScope, settings, rules)
	problems = append(problems, applyOptions(client, options, FranzGoConsumerOptions(&config))...)
	if len(problems) > 0 {
		return config, problems
	}
	if protocol == ConsumerProtocol {
		problems = CheckBrokerControlled(settings)
	}
	if client == FranzGo {
		return config, append(problems, settleFranzGoConsumer(&config, settings, options)...)
	}
	return config, append(problems, settleJavaConsumer(&config, protocol, settings)...)
}

// setOffsetReset reads auto.offset.reset, whose words are lower case only
// (AutoOffsetResetStrategy.fromString).
func setOffsetReset(c *ConsumerConfig, text string) error {
	c.ResetEarliest, c.ResetNone, c.ResetDuration, c.ResetRewind = text == "earliest", text == "none", 0, 0
	switch duration, by := strings.CutPrefix(text, "by_duration:"); {
	case text == "earliest", text == "latest", text == "none":
		return nil
	case by:
		d, err := ParseISODuration(duration)
		c.ResetDuration = d
		return err
	case slices.Contains([]string{"earliest", "latest", "none"}, strings.ToLower(text)):
		return fmt.Errorf("%q is not a value of it; Kafka takes it in lower case only, write %s", text, strings.ToLower(text))
	default:
		return fmt.Errorf("%q is not a value of it; it must be one of earliest, latest, none, or by_duration: with a time, as in by_duration:PT1H", text)
	}
}

// ParseISODuration reads a time as java.time.Duration.parse does: days, hours, minutes
// and seconds, as in P1DT2H30M5.5S.
func ParseISODuration(text string) (time.Duration, error) {
	parts := regexp.MustCompile(`^(?i)P(?:(\d+)D)?(T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d{0,9})?)S)?)?$`).FindStringSubmatch(text)
	if parts == nil || strings.EqualFold(parts[2], "T") || len(text) < len("P1D") {
		return 0, fmt.Errorf("%q is not a time of ISO 8601; write it as in by_duration:PT1H or by_duration:P7D", text)
	}
	total := 0.0
	for i, unit := range []time.Duration{24 * time.Hour, 0, time.Hour, time.Minute, time.Second} {
		if digits := parts[i+1]; digits != "" && unit > 0 {
			v, err := strconv.ParseFloat(digits, 64)
			if err != nil {
				return 0, fmt.Errorf("%q is longer than any log", text)
			}
			total += v * float64(unit)
		}
	}
	switch {
	case total <= 0:
		return 0, errors.New("by_duration needs a time longer than 0")
	case total >= float64(quantity.Forever):
		return 0, fmt.Errorf("%q is longer than any log", text)
	}
	return time.Duration(total), nil
}

// ParseAssignors reads partition.assignment.strategy: class names, with or without their
// package, or the names that the protocol gives them. Members prefer the first of several. A
// group is eager until all of its assignors are cooperative: the protocol is the highest that
// every one of them supports (ConsumerCoordinator's constructor).
func ParseAssignors(text string) (first Assignor, eager bool, err error) {
	for word := range strings.SplitSeq(strings.Trim(text, "[]"), ",") {
		word = strings.TrimSpace(word)
		var assignor Assignor
		switch strings.TrimPrefix(word, "org.apache.kafka.clients.consumer.") {
		case "RangeAssignor", "range":
			assignor, eager = RangeAssignor, true
		case "StickyAssignor", "sticky":
			assignor, eager = StickyAssignor, true
		case "CooperativeStickyAssignor", "cooperative-sticky":
			assignor = StickyAssignor
		case "RoundRobinAssignor", "roundrobin":
			assignor, eager = RoundRobinAssignor, true
		default:
			return 0, false, fmt.Errorf("%q is not an assignor; use range, roundrobin, sticky or cooperative-sticky", word)
		}
		if first == 0 {
			first = assignor
		}
	}
	return first, eager, nil
}

// setAssignor reads partition.assignment.strategy for a group whose protocol is known.
func setAssignor(field *Assignor, protocol Protocol, text string) error {
	if protocol == ConsumerProtocol {
		return nil // CheckBrokerControlled says that it does not belong here
	}
	first, eager, err := ParseAssignors(text)
	switch {
	case err != nil:
		return err
	case eager && protocol == Cooperative:
		return fmt.Errorf("%s makes the group eager, and its protocol is cooperative; "+
			"write cooperative-sticky alone, or protocol: eager", text)
	case !eager && protocol == Eager:
		return fmt.Errorf("%s makes the group cooperative, and its protocol is eager; "+
			"write range, roundrobin or sticky, or protocol: cooperative", text)
	}
	*field = first
	return nil
}

// setRemoteAssignor reads group.remote.assignor, which a client refuses in the classic protocol
// (ConsumerConfig.CLASSIC_PROTOCOL_UNSUPPORTED_CONFIGS).
func setRemoteAssignor(field *Assignor, protocol Protocol, text string) error {
	switch {
	case text == "":
	case protocol != ConsumerProtocol:
		return errors.New("it belongs to the consumer protocol; write protocol: consumer, or partition.assignment.strategy")
	case text == "uniform":
		*field = StickyAssignor
	case text == "range":
		*field = RangeAssignor
	default:
		return fmt.Errorf("%q is not an assignor of brokers; use uniform or range", text)
	}
	return nil
}

// ApplyBrokerConfig gives members what the broker sets in the consumer protocol.
func (c *ConsumerConfig) ApplyBrokerConfig(protocol Protocol, broker *BrokerConfig) {
	if protocol == ConsumerProtocol {
		c.HeartbeatInterval, c.SessionTimeout = broker.ConsumerHeartbeat, broker.ConsumerSession
	}
}

// IsBrokerControlled reports whether a client refuses a setting in the consumer protocol
// (ConsumerConfig.CONSUMER_PROTOCOL_UNSUPPORTED_CONFIGS).
func IsBrokerControlled(name string) bool {
	return name == "session.timeout.ms" || name == "heartbeat.interval.ms" || name == "partition.assignment.strategy"
}

// CheckBrokerControlled finds such settings.
func CheckBrokerControlled(settings []Setting) []diag.Problem {
	var problems []diag.Problem
	for _, s := range settings {
		if IsBrokerControlled(s.Name) {
			problems = append(problems, NameProblem(s,
				"%s cannot be set in the consumer protocol, where the broker decides it; remove it", s.Name))
		}
	}
	return problems
}

// settleJavaConsumer finds the conflicts that a Java consumer finds when it is
// built, and makes its adjustments.
func settleJavaConsumer(c *ConsumerConfig, protocol Protocol, settings []Setting) []diag.Problem {
	c.RebalanceTimeout = c.MaxPollInterval // sent in JoinGroup (GroupRebalanceConfig.java)
	// Who does not wait asks again as soon as a request and its answer are through.
	c.RetryBackoffMax = max(c.RetryBackoffMax, time.Millisecond)
	c.RetryBackoff = min(max(c.RetryBackoff, time.Millisecond), c.RetryBackoffMax)
	settleReconnects(settings, &c.ReconnectBackoff, &c.ReconnectBackoffMax)
	c.ReconnectBackoffMax = max(c.ReconnectBackoffMax, time.Millisecond)
	c.ConnectTimeout = max(min(c.ConnectTimeout, c.ConnectTimeoutMax), time.Millisecond)
	c.MetadataMinAge = c.RetryBackoff
	if protocol != ConsumerProtocol && c.HeartbeatInterval >= c.SessionTimeout {
		return []diag.Problem{conflict(settings, []string{"heartbeat.interval.ms", "session.timeout.ms"},
			"heartbeat.interval.ms (%v) must be less than session.timeout.ms (%v)", // Heartbeat.java
			c.HeartbeatInterval, c.SessionTimeout)}
	}
	return nil
}

// CheckSessionTimeout finds a session timeout that the group's cluster would
// answer with INVALID_SESSION_TIMEOUT (GroupMetadataManager.classicGroupJoin):
// one outside group.min.session.timeout.ms … group.max.session.timeout.ms.
func CheckSessionTimeout(broker BrokerConfig, protocol Protocol, config ConsumerConfig, settings []Setting) []diag.Problem {
	least, most := broker.GroupMinSessionTimeout, broker.GroupMaxSessionTimeout
	s, ok := Find(settings, "session.timeout.ms")
	if protocol == ConsumerProtocol || config.SessionTimeout >= least && config.SessionTimeout <= most {
		return nil
	}
	const bounds = "session.timeout.ms (%v) is outside the cluster's group.min.session.timeout.ms (%v) … " +
		"group.max.session.timeout.ms (%v)"
	if !ok { // the default, with bounds that leave it out: no setting of the group to point to
		return []diag.Problem{{Message: fmt.Sprintf(bounds, config.SessionTimeout, least, most)}}
	}
	return []diag.Problem{ValueProblem(s, bounds, config.SessionTimeout, least, most)}
}

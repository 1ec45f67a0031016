package sourcecode

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// This file finds the handlers whose records are committed before the work is done. It looks for a commit that
// precedes the work in the poll loop or the listener, and in the functions to which they pass a record. It looks for
// postponed work only in the loop or the listener itself.

// Regular expressions for the path of a call.
const (
	reporting = `(?i:(^|[._])(log|logger|logging|slog|zap|logrus|console|fmt|errors|metrics?|stats|span|tracer)([._]|$))|Log(ger)?\b|` +
		`(?i:print|debug|trace|(^|\.)(log\w*|info\w*|warn\w*|error\w*|exception|inc|observe|labels|WithLabelValues|writeline)$)`
	followUp = `(?i)dlq|dlt|dead|err|fail|invalid|skip|status|track|metric|stat(s|istic)|count|offset|health|heartbeat|last|time`
)

var (
	pollingRegex      = regex.Lazy(`\.Poll(Fetches|Records)$|(?i:claim)\.Messages$`)
	consumerNameRegex = regex.Lazy(`(?i)(consumer|reader|kafka\w*|^[cr])$`)
	committingRegex   = regex.Lazy(
		`(^|\.)(commitSync|commitAsync|acknowledge|MarkMessage|MarkOffset|CommitMessages?|CommitRecords|CommitUncommittedOffsets|` +
			`MarkCommitRecords|StoreOffsets?|StoreMessage|store_offsets|commitOffsets?|commitMessage)$|(?i:(consumer|(^|\.)c)\.commit)$`,
	)
	waitingRegex = regex.Lazy(
		`(?i)(^|\.)(wait\w*|await\w*|whenall|gather|allof|invokeall|as_completed|onidle|pause\w*|drain\w*|flush\w*|promise\.all\w*|` +
			`\w*PoolExecutor|TaskGroup|runBlocking|coroutineScope|supervisorScope)$`,
	)
	queuingRegex = regex.Lazy(
		`(?i)(queue|channel|(^|[._])q)(\.writer)?\.(put|put_nowait|offer|add|tryadd|enqueue|push|trywrite|writeasync)$`,
	)
	// durableQueueRegex matches the queues that may be stored outside the process.
	durableQueueRegex = regex.Lazy(`(?i)redis|sqs|celery|bull|rabbit|amqp|\brq\b|hazelcast`)
	// decodingRegex functions only inspect or convert a record.
	decodingRegex = regex.Lazy(
		`(^|\.)(?i:new|str|string|len|int|bytes|dict|list|isinstance|loads?|dumps?|get\w*|read\w*|stringify|time|\w*(parse|decode|unmarshal|` +
			`seriali[sz]e|convert|extract|valid|format|unpack)\w*)$|(^|\.)(to|from|is|has|plainTo|map)[A-Z_]\w*$`,
	)
	startingRegex = regex.Lazy(
		`(?i:(exec|pool|worker)\w*\.(submit|execute))$|(^|\.)(runAsync|supplyAsync|create_task|ensure_future|run_in_executor|launch|` +
			`setImmediate|setTimeout|startVirtualThread|QueueUserWorkItem|StartNew|Task\.Run)$`,
	)
	// effectRegex store a record or pass it on, unless the name shows that they only report on the processing.
	effectRegex = regex.Lazy(
		`(?i)produce|send|publish|emit|save|insert|upsert|update|write|store|persist|process|handle|dispatch|forward|execute`,
	)
)

// A handler is the code that receives records: the rest of a poll loop, or a listener.
type handler struct {
	*index
	start *syntax.Node // the poll, or the listener
	loop  *syntax.Node // the loop that runs once for each poll, or nil
	end   int          // the position of the last node

	consumer string // the name of the variable that is polled, or ""

	holdsRecord map[string]bool // the variables with a record or a part of one
	lastUse     int             // the position at which one of them last occurred
	steps       []step
	nestedTask  *syntax.Node // background work on a record that a callback starts, or nil
	deferred    *syntax.Node // a commit after Go's defer, or nil

	depth     int  // of the calls that lead here from the poll loop or the listener
	hasWorked bool // a caller has already processed the record
}

// A step is a call or a statement of a handler.
type step struct {
	kind stepKind
	*syntax.Node
}

type stepKind uint8

const (
	otherCall  stepKind = iota // it does not get a record
	derivation                 // its result is used, so it may or may not be the processing
	processing
	commit
	wait
	backgroundTask // this kind and the following ones leave the record for later
	queued
	batched
)

// addEarlyCommits marks the consumers whose handlers let a commit get ahead of the processing.
func (s *search) addEarlyCommits(files []*syntax.File) {
	for _, f := range files {
		for _, n := range f.Nodes {
			if h := s.handlerAt(n); h != nil && s.spend(h.end-n.Position) {
				h.collectSteps()
				s.addEarlyCommit(n, cmp.Or(h.earlyCommit(), h.commitOfNestedTask(), h.commitBeforeReturn()))
			} else if n.Kind == syntax.Call && syntax.HasWord("receiveAtmostOnce atMostOnceSource", n.Name()) {
				s.addEarlyCommit(n, inventory.EarlyCommit{
					Location: locationOf(n), IsCertain: true, Cause: "a commit before the processing in " + n.Name(),
					Fix: "Receive the records with their offsets, and commit each after it is processed.",
				})
			} else if n.Kind == syntax.Call && syntax.HasWord(committableSources, n.Name()) {
				s.addStreamCommit(n)
			}
			s.addEarlyChannel(n)
		}
	}
}

func greedyCommit(option *syntax.Node) inventory.EarlyCommit {
	return inventory.EarlyCommit{
		Location:        locationOf(option),
		IsCertain:       true,
		NeedsAutoCommit: true,
		Cause:           "GreedyAutoCommit, which commits records as soon as they are polled",
		Fix:             "Remove kgo.GreedyAutoCommit().",
	}
}

func annotationOf(function *syntax.Node, names string) *syntax.Node {
	i := slices.IndexFunc(function.Annotations, func(a *syntax.Node) bool { return syntax.HasWord(names, a.Name()) })
	if i >= 0 {
		return function.Annotations[i]
	}
	return nil
}

// addEarlyChannel records a method of SmallRye that acknowledges its records first.
func (s *search) addEarlyChannel(n *syntax.Node) {
	incoming := annotationOf(n, "Incoming")
	strategy := annotationOf(n, "Acknowledgment")
	if incoming == nil || strategy == nil || len(strategy.Items) != 1 || strategy.Items[0].Name() != "PRE_PROCESSING" {
		return
	}
	code := s.codeOf(n.File.Path)
	channel := newEvaluator(s.index, nil).mergeAll(incoming.Items, nil).only()
	code.EarlyChannels = append(code.EarlyChannels, inventory.Property{Value: channel, Location: locationOf(strategy)})
}

// addEarlyCommit adds a copy of the consumer that a handler belongs to, because a consumer may have several handlers.
func (s *search) addEarlyCommit(handler *syntax.Node, early inventory.EarlyCommit) {
	clients, _ := s.clientsFor(handler.File, consumerScope)
	// The framework commits when the listener returns.
	if listener := annotationOf(handler, "KafkaListener"); listener != nil {
		clients = slices.DeleteFunc(slices.Clone(s.clients), func(c *client) bool { return c.node != listener })
		early.NeedsAutoCommit = false
	}
	i := slices.IndexFunc(clients, func(c *client) bool {
		return c.node.File == handler.File && c.node.Scope == handler.Scope
	})
	if i >= 0 {
		clients = clients[i : i+1]
	}
	for _, c := range clients {
		c.IsHandlerRead = true
	}
	if early.File == "" || len(clients) == 0 ||
		(early.NeedsAutoCommit && slices.ContainsFunc(clients, (*client).commitsOnlyMarks)) {
		return
	}
	c := *clients[0]
	if c.project != s.projectOf(handler.File.Path) ||
		slices.ContainsFunc(clients, func(other *client) bool { return !slices.Equal(other.Group, c.Group) }) {
		c.Group = nil
		c.Topics = nil
	}
	c.homes = []*syntax.Node{handler}
	c.project = s.projectOf(handler.File.Path)
	c.EarlyCommit = early
	s.clients = append(s.clients, &c)
}

// commitsOnlyMarks reports whether automatic commits include only the records that the application has marked.
func (c *client) commitsOnlyMarks() bool {
	return c.Library == kafkaconfig.Sarama || len(c.node.File.Named["AutoCommitMarks"]) > 0
}

// handlerAt returns the handler that starts at a node, or nil.
func (s *search) handlerAt(n *syntax.Node) *handler {
	var body, loop *syntax.Node
	switch {
	case n.Kind == syntax.Function:
		if syntax.HasWord("eachMessage eachBatch", n.Text) ||
			annotationOf(n, "KafkaListener EventPattern MessagePattern") != nil || s.isWrapperHandler(n) {
			body = n.Right
		}
	case !s.isPoll(n):
	case pollLoop(n) != nil:
		loop = pollLoop(n)
		body = loop.Right
	case n.Scope != nil:
		body = n.Scope.Right
	}
	if body == nil || body.Position <= n.Position {
		return nil
	}
	h := &handler{
		index: s.index, start: n, loop: loop, end: body.Position, holdsRecord: map[string]bool{}, lastUse: n.Position,
	}
	h.consumer = n.Name()
	if n.Kind == syntax.Call {
		h.consumer = n.Receiver().Name()
	}
	if n.Kind == syntax.Function {
		h.addParameters(n)
	}
	return h
}

// pollLoop returns the loop of a function that repeats a poll, or nil. A loop over the result of one poll does not.
func pollLoop(poll *syntax.Node) *syntax.Node {
	loop := poll.Loop
	statement := poll
	for statement.Parent != nil && statement.Kind != syntax.Assign {
		statement = statement.Parent
	}
	returnsBatch := syntax.HasWord("poll consume getmany PollFetches PollRecords", poll.Name()) &&
		poll.Kind == syntax.Call
	if loop != nil && returnsBatch && statement.Kind == syntax.Assign && statement.Parent == nil {
		loop = loop.Loop
	}
	if loop == nil || loop.Scope != poll.Scope {
		return nil
	}
	return loop
}

func (s *search) isPoll(n *syntax.Node) bool {
	if n.Kind == syntax.Call {
		if n.Receiver() == nil || (n.Name() == "Consume" && n.File.Language == syntax.Go) {
			return false
		}
		if syntax.HasWord("poll Poll getone getmany consume Consume ReadMessage FetchMessage", n.Name()) {
			return consumerNameRegex().MatchString(lastName(n.Receiver())) || s.holdsConsumer(n.Receiver())
		}
		return pollingRegex().MatchString(n.Path())
	}
	if n.File.Language != syntax.Python {
		return false
	}
	isIterated := n.Loop != nil && n.Parent != nil && n.Parent.Kind == syntax.Assign && n.Parent.Right == n &&
		n.Parent.Parent == nil
	isAdvanced := n.Parent != nil && n.Parent.Kind == syntax.Call && syntax.HasWord("next anext", n.Parent.Name())
	return (isIterated || isAdvanced) &&
		(strings.HasSuffix(strings.ToLower(n.Name()), "consumer") || s.holdsConsumer(n))
}

// lastName is Node.Name, but ignores an index, as in records[0].
func lastName(n *syntax.Node) string {
	path := n.Path()
	return path[strings.LastIndexByte(path, '.')+1:]
}

// holdsConsumer reports whether a new consumer is assigned to a variable or a field in its file.
func (s *search) holdsConsumer(variable *syntax.Node) bool {
	return slices.ContainsFunc(s.sites[variable.File], func(at site) bool {
		n := at.node
		for n.Outer(syntax.Member).Outer(syntax.Call) != nil { // the methods of a builder
			n = n.Parent.Parent
		}
		return at.role == consumer && n.Parent != nil && n.Parent.Kind == syntax.Assign &&
			variable.Name() != "" && n.Parent.Left.Name() == variable.Name()
	})
}

// commits reports whether a call commits offsets. A plain commit may also be that of a database.
func (h *handler) commits(call *syntax.Node) bool {
	isOnConsumer := h.consumer != "" && call.Receiver().Name() == h.consumer
	return isCommit(call) || (isOnConsumer && strings.EqualFold(call.Name(), "commit")) || h.onlyCommits(call)
}

// commitsAllPolled reports whether a commit has no offsets among its arguments.
func commitsAllPolled(call *syntax.Node) bool {
	return call.Name() == "CommitUncommittedOffsets" || !slices.ContainsFunc(call.Items, func(n *syntax.Node) bool {
		return n.Text != "asynchronous" && n.Kind != syntax.Function && firstOperand(n).Text != "Duration"
	})
}

func (h *handler) addParameters(function *syntax.Node) {
	if len(function.Items) == 0 {
		return
	}
	// This includes the names in patterns.
	for _, n := range function.File.Nodes[function.Position : function.Items[len(function.Items)-1].Position+1] {
		if n.Kind == syntax.Assign {
			h.holdsRecord[n.Left.Text] = true
		}
	}
}

// usesRecord reports whether an expression contains a record. It is valid when collectSteps has just reached n.
func (h *handler) usesRecord(n *syntax.Node) bool { return h.lastUse >= firstOperand(n).Position }

// collectSteps follows the records through the variables of the handler, and classifies its calls.
func (h *handler) collectSteps() {
	for _, n := range h.start.File.Nodes[h.start.Position+1 : h.end+1] {
		switch {
		case n.Kind == syntax.Name && h.holdsRecord[n.Text]:
			h.lastUse = n.Position
		case n.Kind == syntax.Assign && n.Right != nil && h.lastUse > n.Left.Position && n.Right.Name() != "append":
			h.holdsRecord[n.Left.Name()] = n.Left.Kind == syntax.Name && n.Left.Text != "err"
		case n.Kind == syntax.Member && isIteration(n.Outer(syntax.Call)) && h.usesRecord(n):
			h.holdsRecord["it"] = true
			if call := n.Parent; call.Right != nil {
				h.holdsRecord[call.Right.Text] = true
			} else {
				h.addParameters(call.Items[0])
			}
		case n.Kind == syntax.Unknown && n.Text == "send" && h.usesRecord(n):
			h.add(queued, n)
		case n.Kind == syntax.Unknown && n.Text == "<-" && isDiscarded(n) && n.Left.Name() != "Done":
			h.add(wait, n)
		case n.Kind == syntax.Call:
			h.addCall(n)
		}
	}
}

// isIteration reports whether a call runs a lambda for each record before it returns.
func isIteration(call *syntax.Node) bool {
	return call != nil && call.Kind == syntax.Call &&
		syntax.HasWord("forEach foreach ForEach EachRecord EachPartition", call.Name()) &&
		(call.Right != nil || (len(call.Items) == 1 && call.Items[0].Kind == syntax.Function))
}

// isDiscarded reports whether the result of an expression is neither used nor awaited.
func isDiscarded(n *syntax.Node) bool {
	switch parent := n.Parent; {
	case n.Prefix == "await":
		return false
	case parent != nil && parent.Kind == syntax.Function:
		return isIteration(parent.Parent)
	case parent != nil && parent.Kind == syntax.Assign:
		return parent.Left.Name() == "_"
	default:
		return (parent == nil || parent.Kind == syntax.Block || parent.Kind == syntax.Choice) &&
			(n.Scope == nil || !slices.Contains(n.Scope.Results, n))
	}
}

// add appends a step. One that leaves the record for later replaces the steps that it contains.
func (h *handler) add(kind stepKind, n *syntax.Node) {
	for first := firstOperand(n).Position; kind >= backgroundTask && len(h.steps) > 0 &&
		h.steps[len(h.steps)-1].Position >= first; {
		h.steps = h.steps[:len(h.steps)-1]
	}
	h.steps = append(h.steps, step{kind, n})
}

var reportingRegex = regex.Lazy(reporting)

func (h *handler) addCall(n *syntax.Node) {
	name := n.Path()
	if h.usesRecord(n) && h.startsNestedTask(n) {
		h.nestedTask = n
	}
	getsRecord := h.lastUse > n.Left.Position
	isStatement := isDiscarded(n) || n.Prefix == "await" ||
		(n.Parent != nil && (n.Parent.Kind == syntax.Block || n.Parent.Left.Name() == "err"))
	switch {
	case h.commits(n):
		h.addCommit(n, getsRecord)
	case waitingRegex().MatchString(name), len(n.Items) == 0 && syntax.HasWord("get join result", n.Name()):
		h.add(wait, n)
	case reportingRegex().MatchString(name) || isIteration(n):
	case h.usesRecord(n) && h.runsInBackground(n):
		h.add(backgroundTask, n)
	case getsRecord && queuingRegex().MatchString(name) &&
		!durableQueueRegex().MatchString(name+" "+strings.Join(n.File.Imports, " ")):
		h.add(queued, n)
	case getsRecord && batchOf(n) != "":
		h.add(batched, n)
	case decodingRegex().MatchString(name):
		h.addDecodingTarget(n)
	case h.usesRecord(n) && isStatement:
		h.add(processing, n)
	case getsRecord && !isConstructor(n):
		h.add(derivation, n)
	case isStatement && n.Name() != "start":
		h.add(otherCall, n)
	}
}

func (h *handler) addCommit(n *syntax.Node, getsRecord bool) {
	switch {
	case !h.runsInline(n) || (!getsRecord && !commitsAllPolled(n)):
	case n.Prefix == "defer":
		h.deferred = n
	default:
		h.add(commit, n)
	}
}

// addDecodingTarget follows a record into the last argument of a call such as json.Unmarshal(m.Value, &order).
func (h *handler) addDecodingTarget(n *syntax.Node) {
	if n.File.Language == syntax.Go && len(n.Items) == 2 && h.usesRecord(n) {
		h.holdsRecord[n.Items[1].Name()] = true
	}
}

var capitalizedRegex = regex.Lazy(`^[A-Z]`)

func isConstructor(n *syntax.Node) bool {
	return (n.Right != nil && n.Right.Kind == syntax.List) ||
		(n.Receiver() == nil && n.File.Language != syntax.Go && capitalizedRegex().MatchString(n.Name()))
}

// runsInline reports whether a node is outside all callbacks of the handler.
func (h *handler) runsInline(n *syntax.Node) bool {
	scope := n.Scope
	for scope != nil && isIteration(scope.Parent) {
		scope = scope.Scope
	}
	return scope == h.start || scope == h.start.Scope
}

// runsInBackground reports whether the handler continues before a call has finished.
func (h *handler) runsInBackground(n *syntax.Node) bool {
	switch language := n.File.Language.Platform(); {
	case n.Prefix == "go" || n.Prefix == "void" || n.Name() == "Thread" || isTell(n):
		return true
	case !isDiscarded(n):
		return false
	case language == syntax.JavaScript && !startingRegex().MatchString(n.Path()):
		functions := h.functionsOf(n)
		return syntax.HasWord("then catch", n.Name()) ||
			(len(functions) > 0 &&
				!slices.ContainsFunc(functions, func(f *syntax.Node) bool { return f.Prefix != "async" }))
	default:
		return startingRegex().MatchString(n.Path()) ||
			(language == syntax.CSharp && strings.HasSuffix(n.Name(), "Async"))
	}
}

const collectingMethods = "append add addall addrange push extend"

var batchNameRegex = regex.Lazy(`(?i)batch|buffer|pending|bulk`)

// batchOf returns the name of the batch to which a call adds, or "".
func batchOf(call *syntax.Node) string {
	name := call.Receiver().Name()
	if call.Receiver() == nil && len(call.Items) > 1 { // Go's append
		name = call.Items[0].Name()
	}
	if !syntax.HasWord(collectingMethods, normalize(call.Name())) ||
		!batchNameRegex().MatchString(name) {
		return ""
	}
	return name
}

// earlyCommit returns the reason why the handler's records are committed too early, or the zero value.
func (h *handler) earlyCommit() inventory.EarlyCommit {
	first := slices.IndexFunc(h.steps, func(s step) bool { return s.kind >= backgroundTask })
	work := slices.IndexFunc(h.steps, func(s step) bool { return s.kind == processing || s.kind == derivation })
	if work >= 0 && (first < 0 || work < first) {
		i := slices.IndexFunc(h.steps[:work], func(s step) bool {
			return s.kind == commit && precedes(s.Node, h.steps[work].Node)
		})
		if i >= 0 {
			return commitBeforeWork(h.steps[i], slices.ContainsFunc(h.steps, func(s step) bool {
				return s.kind == processing
			}))
		}
	}
	if early := h.commitBeforeEffect(); early.File != "" {
		return early
	}
	if first < 0 || slices.ContainsFunc(h.steps, func(s step) bool { return s.kind == processing }) ||
		h.isFinishedInTime(first) {
		return inventory.EarlyCommit{}
	}
	return h.commitOfPostponed(h.steps[first], work < 0)
}

func commitBeforeWork(s step, isCertain bool) inventory.EarlyCommit {
	return inventory.EarlyCommit{
		Location:  locationOf(s.Node),
		IsCertain: isCertain,
		Cause:     "a commit before the processing",
		Fix:       "Call " + s.Name() + " after the record is processed.",
	}
}

var followUpRegex = regex.Lazy(followUp)

func (s step) hasEffect() bool {
	return (s.kind == processing || s.kind == derivation) && effectRegex().MatchString(s.Name()) &&
		!followUpRegex().MatchString(s.Path())
}

// isWorkBefore reports whether a step is likely to have processed the record when a later node runs.
func (s step) isWorkBefore(later *syntax.Node) bool {
	return s.hasEffect() || (s.kind == processing && s.Decision == nil && !s.MaySkip(later))
}

// commitBeforeEffect returns a commit, here or in a function that gets the record, after which the record is still
// stored or passed on. It is only likely to lose records if other work precedes it.
func (h *handler) commitBeforeEffect() (likely inventory.EarlyCommit) {
	for i, s := range h.steps {
		if !h.spend(len(h.steps)) {
			break
		}
		hasWorked := h.hasWorked || slices.ContainsFunc(h.steps[:i], func(earlier step) bool {
			return earlier.isWorkBefore(s.Node)
		})
		var early inventory.EarlyCommit
		if s.kind == commit && slices.ContainsFunc(h.steps[i:], func(later step) bool {
			return later.hasEffect() && precedes(s.Node, later.Node)
		}) {
			early = commitBeforeWork(s, !hasWorked)
		} else if s.kind == processing || s.kind == derivation {
			if inner := h.callee(s.Node); inner != nil {
				inner.hasWorked = hasWorked
				early = inner.commitBeforeEffect()
			}
		}
		if early.IsCertain {
			return early
		}
		likely = cmp.Or(likely, early)
	}
	return likely
}

// callee returns the steps of the project's function that a call runs, or nil unless there is exactly one.
func (h *handler) callee(call *syntax.Node) *handler {
	if h.depth >= maxCalls || len(h.functionsOf(call)) != 1 {
		return nil
	}
	function := h.functionsOf(call)[0]
	if function.IsClass || !h.spend(function.Right.Position-function.Position) {
		return nil
	}
	inner := &handler{
		index:       h.index,
		start:       function,
		end:         function.Right.Position,
		holdsRecord: map[string]bool{},
		consumer:    h.consumer,
		depth:       h.depth + 1,
	}
	previous := call.Left.Position
	for i, argument := range call.Items {
		nodes := call.File.Nodes[min(previous, argument.Position)+1 : argument.Position+1]
		previous = argument.Position
		switch {
		case !slices.ContainsFunc(nodes, func(n *syntax.Node) bool {
			return n.Kind == syntax.Name && h.holdsRecord[n.Text]
		}):
		case isNamedArgument(argument):
			inner.holdsRecord[argument.Text] = true
		case i < len(function.Items):
			inner.holdsRecord[function.Items[i].Left.Text] = true
		}
	}
	inner.collectSteps()
	return inner
}

var commitNameRegex = regex.Lazy(`(?i)commit|^_?ack|mark`)

// onlyCommits reports whether a call runs a function of the project that commits and does no work on the record.
func (h *handler) onlyCommits(call *syntax.Node) bool {
	if !commitNameRegex().MatchString(call.Name()) {
		return false
	}
	inner := h.callee(call)
	return inner != nil && slices.ContainsFunc(inner.steps, func(s step) bool { return s.kind == commit }) &&
		!slices.ContainsFunc(inner.steps, func(s step) bool { return s.kind == processing || s.hasEffect() })
}

// precedes reports whether a commit runs whenever some later work does. The lambdas and the branches of Kotlin and
// Scala are plain blocks, so there the work must be in the block of the commit.
func precedes(commit, work *syntax.Node) bool {
	hasPlainBlocks := commit.File.Language == syntax.Kotlin || commit.File.Language == syntax.Scala
	return !commit.MaySkip(work) && (!hasPlainBlocks ||
		(commit.Parent != nil && commit.Parent.Kind == syntax.Block && commit.Parent.Position > work.Position))
}

// isFinishedInTime reports whether the handler may complete the work that a step postpones before it polls again.
func (h *handler) isFinishedInTime(i int) bool {
	postponed := h.steps[i]
	if postponed.kind != batched {
		return slices.ContainsFunc(h.steps, func(s step) bool {
			return (s.kind == wait && (s.Kind == syntax.Call || !s.MaySkip(postponed.Node))) ||
				(postponed.kind == queued && s.kind == otherCall && s.Position > postponed.Position &&
					s.Loop != postponed.Loop)
		})
	}
	return !h.spansPolls(postponed.Node) || slices.ContainsFunc(h.steps[i:], func(s step) bool {
		return (s.kind == otherCall || s.kind == wait) && !s.MaySkip(postponed.Node)
	})
}

// spansPolls reports whether the batch to which a call adds outlives the poll of its records.
func (h *handler) spansPolls(call *syntax.Node) bool {
	hasThreshold := false
	isEmptied := false
	for _, o := range call.File.Named[batchOf(call)] {
		if o.Position < h.start.Position || o.Position > h.end {
			continue
		}
		if o.Outer(syntax.Assign) != nil && o.Parent.Position < call.Position {
			return false
		}
		test := o
		for test.Parent != nil && (test.Parent.Kind == syntax.Member || test.Parent.Kind == syntax.Call) {
			test = test.Parent
		}
		comparison := test.Outer(syntax.Binary)
		hasThreshold = hasThreshold || (comparison != nil && comparison.Right.Text != "0")
		isEmptied = isEmptied || o.Parent == nil || strings.HasSuffix(test.Name(), "Empty") ||
			(comparison != nil && comparison.Right.Text == "0")
	}
	hasInnerLoop := call.Loop != h.loop || (call.Scope != h.start && call.Scope != h.start.Scope) || h.holdsRecord["it"]
	return !hasInnerLoop || (hasThreshold && !isEmptied)
}

// commitOfPostponed returns how the records that a step leaves for later are committed, or the zero value.
func (h *handler) commitOfPostponed(s step, isOnlyUse bool) inventory.EarlyCommit {
	early := inventory.EarlyCommit{
		Location:  locationOf(s.Node),
		IsCertain: isOnlyUse,
		Fix:       "Commit an offset only after the work on its record has finished.",
		Cause: "commits of records that " + map[stepKind]string{
			backgroundTask: "are still being processed in the background",
			queued:         "are only queued in memory",
			batched:        "still wait in a batch",
		}[s.kind],
	}
	if slices.ContainsFunc(h.steps, func(c step) bool {
		return c.kind == commit && !c.MaySkip(s.Node) && (s.kind != batched || c.Loop == s.Loop)
	}) {
		return early
	}
	commits := slices.DeleteFunc(slices.Clone(s.File.Nodes), func(n *syntax.Node) bool { return !isCommit(n) })
	switch {
	case len(commits) == 0 && !containsWord(h.byPath[s.File.Path].text, "Acknowledgment"):
		early.NeedsAutoCommit = true
	case s.kind == queued && slices.ContainsFunc(commits, func(n *syntax.Node) bool {
		return len(n.Items) == 0 && n.Name() != "acknowledge"
	}):
		early.IsCertain = false // A commit without offsets includes all records that were polled.
	default:
		return inventory.EarlyCommit{}
	}
	return early
}

// startsNestedTask reports whether a call starts background work in a callback, as in inContext(() -> runAsync(work)).
func (h *handler) startsNestedTask(n *syntax.Node) bool {
	if n.Scope == nil || n.Prefix == "await" || h.runsInline(n) || !startingRegex().MatchString(n.Path()) {
		return false
	}
	outer := n.Scope.Parent
	isUnused := isDiscarded(n) || n.Parent == n.Scope || slices.Contains(n.Scope.Results, n)
	return isUnused && outer != nil && outer.Kind == syntax.Call && isDiscarded(outer)
}

// commitOfNestedTask returns the commit that may precede the nested task, or the zero value. It is not certain,
// because the function that runs the callback may wait for the task.
func (h *handler) commitOfNestedTask() inventory.EarlyCommit {
	if h.nestedTask == nil || slices.ContainsFunc(h.steps, func(s step) bool { return s.kind == wait }) {
		return inventory.EarlyCommit{}
	}
	return h.commitOfPostponed(step{backgroundTask, h.nestedTask}, false)
}

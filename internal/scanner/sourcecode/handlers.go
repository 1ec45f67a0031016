package sourcecode

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/clue"
	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// This file finds the handlers of records, and the work that a poll loop or a listener postpones beyond a commit.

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

	depth int // of the calls that lead here from the poll loop or the listener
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
	isJudged := map[*syntax.Node]bool{}
	for _, f := range files {
		for _, n := range f.Nodes {
			if h := s.handlerAt(n); h != nil && s.spend(h.end-n.Position) {
				for _, commit := range s.judgeHandler(h) {
					isJudged[commit] = true
				}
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
	for _, f := range files {
		s.noteCommits(f, isJudged)
	}
}

// judgeHandler adds the early commit of a handler, if any. It returns the commits that are safe or reported.
func (s *search) judgeHandler(h *handler) []*syntax.Node {
	h.collectSteps()
	postponed := cmp.Or(h.earlyCommit(), h.commitOfNestedTask())
	v := h.check(&verdict{})
	early := cmp.Or(v.early, postponed)
	if (v.hasDoubt || len(v.holders) > 0) && early.File == "" && h.start.Kind != syntax.Function &&
		!slices.ContainsFunc(h.start.File.Nodes, isCommitMethod) && len(v.commits) == 0 &&
		!clue.ContainsAny(s.byPath[h.start.File.Path].text, "OffsetsToTransaction", "offsets_to_transaction") {
		early = inventory.EarlyCommit{
			Location: locationOf(h.start), NeedsManualCommit: true, Cause: "commits in code that was not found",
		}
	}
	s.addEarlyCommit(h.start, early)
	if v.hasDoubt && (early.File == "" || early.NeedsAutoCommit) {
		return nil
	}
	return v.commits
}

// noteCommits reports the commits of a file that are neither recognized as safe nor known to be early.
func (s *search) noteCommits(f *syntax.File, isJudged map[*syntax.Node]bool) {
	if s.byPath[f.Path].isTest || !slices.ContainsFunc(s.clients, func(c *client) bool {
		return c.Scope == consumerScope && c.platform() == f.Language.Platform()
	}) {
		return
	}
	for _, n := range f.Nodes {
		if !isJudged[n] && isCommitMethod(n) {
			s.note(inventory.Note{
				Location: locationOf(n), AffectsDurability: true, IsUnread: true, IsAboutCommits: true,
				Text: "this commit is not recognized as safe, so check that its records are always processed first",
			})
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
	h := &handler{index: s.index, start: n, loop: loop, end: body.Position, holdsRecord: map[string]bool{}}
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

var databaseRegex = regex.Lazy(`(?i)conn|db|database|tx|trans|sess|cur|repo|uow|^(self|this|con)$`)

// isCommitMethod reports whether a member commits offsets. A plain commit may also be that of a database.
func isCommitMethod(n *syntax.Node) bool {
	if n.Kind != syntax.Member {
		return false
	}
	object := n.Left.Name()
	return committingRegex().MatchString(n.Path()) || (strings.EqualFold(n.Text, "commit") && object != "" &&
		(consumerNameRegex().MatchString(object) || (libraryOf(n.File) != 0 && !databaseRegex().MatchString(object))))
}

func (h *handler) isCommitCall(n *syntax.Node) bool {
	return n.Kind == syntax.Call && (isCommit(n) ||
		(strings.EqualFold(n.Name(), "commit") && h.consumer != "" && n.Receiver().Name() == h.consumer))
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
	h.steps = nil
	h.lastUse = h.start.Position
	for _, n := range h.start.File.Nodes[h.start.Position+1 : h.end+1] {
		switch {
		case n.Kind == syntax.Name && h.holdsRecord[n.Text]:
			h.lastUse = n.Position
		case n.Kind == syntax.Assign && n.Right != nil && h.lastUse > n.Left.Position && n.Right.Name() != "append":
			if n.Left.Kind == syntax.Name && !syntax.HasWord("err _", n.Left.Text) {
				h.holdsRecord[n.Left.Text] = true
			}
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

const iteratingMethods = "forEach foreach ForEach EachRecord EachPartition"

// isIteration reports whether a call runs a lambda for each record before it returns.
func isIteration(call *syntax.Node) bool {
	return call != nil && call.Kind == syntax.Call &&
		syntax.HasWord(iteratingMethods, call.Name()) &&
		(call.Right != nil || (len(call.Items) == 1 && call.Items[0].Kind == syntax.Function))
}

// isDiscarded reports whether the result of an expression is neither used nor awaited.
func isDiscarded(n *syntax.Node) bool {
	switch parent := n.Parent; {
	case n.Prefix == "await", n.Decision != nil:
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
	isStatement := isDiscarded(n) || n.Decision != nil || n.Prefix == "await" ||
		(n.Parent != nil && (n.Parent.Kind == syntax.Block || n.Parent.Left.Name() == "err"))
	switch {
	case h.isCommitCall(n):
		if h.runsInline(n) && n.Prefix != "defer" && (getsRecord || commitsAllPolled(n)) {
			h.add(commit, n)
		}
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

// earlyCommit returns how the records whose work is postponed are committed too early, or the zero value.
func (h *handler) earlyCommit() inventory.EarlyCommit {
	first := slices.IndexFunc(h.steps, func(s step) bool { return s.kind >= backgroundTask })
	if first < 0 || slices.ContainsFunc(h.steps, func(s step) bool { return s.kind == processing }) ||
		h.isFinishedInTime(first) {
		return inventory.EarlyCommit{}
	}
	return h.commitOfPostponed(h.steps[first], !slices.ContainsFunc(h.steps, func(s step) bool {
		return s.kind == derivation
	}))
}

var followUpRegex = regex.Lazy(followUp)

// callee returns the handler for a function that a call runs, or nil if the limits are reached.
func (h *handler) callee(call, function *syntax.Node) *handler {
	if h.depth >= maxCalls || !h.spend(function.Right.Position-function.Position) {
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
	for i, argument := range call.Items {
		switch {
		case !h.carries(argument):
		case isNamedArgument(argument):
			inner.holdsRecord[argument.Text] = true
		case i < len(function.Items):
			inner.holdsRecord[function.Items[i].Left.Text] = true
		}
	}
	return inner
}

var commitNameRegex = regex.Lazy(`(?i)commit|^_?ack|mark`)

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
	if slices.ContainsFunc(s.File.Nodes, isCommit) || containsWord(h.byPath[s.File.Path].text, "Acknowledgment") {
		return inventory.EarlyCommit{}
	}
	early.NeedsAutoCommit = true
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

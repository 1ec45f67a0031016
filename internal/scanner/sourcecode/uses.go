package sourcecode

import (
	"path"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file completes the clients with what their projects do elsewhere.

// clientsFor returns the clients that a file may use: those that it creates, or else those of its project,
// or else all.
func (s *search) clientsFor(f *syntax.File, scope kafkaconfig.SettingScope) (nearest []*client, isOwn bool) {
	const projectRank, homeRank = 1, 2
	best := 0
	project := s.projectOf(f.Path)
	for _, c := range s.clients {
		home := s.byPath[c.homes[len(c.homes)-1].File.Path]
		if c.Scope != scope || c.IsImplicit || c.platform() != f.Language.Platform() ||
			home.isolated != s.byPath[f.Path].isolated {
			continue
		}
		rank := 0
		if c.hasHome(f) {
			rank = homeRank
		} else if c.project == project {
			rank = projectRank
		}
		if rank > best {
			best = rank
			nearest = nil
		}
		if rank == best {
			nearest = append(nearest, c)
		}
	}
	return nearest, best == homeRank
}

// addUses adds the topics and settings of the calls that send and subscribe.
func (s *search) addUses(files []*syntax.File) {
	var variants []*client
	for _, f := range files {
		for _, p := range usePatterns[f.Language.Platform()] {
			for _, n := range p.nodesIn(f, nil) {
				variants = append(variants, s.addUse(site{pattern: &p, node: n})...)
			}
		}
	}
	s.clients = append(s.clients, variants...)
}

// addUse returns a further producer for a call that sends with settings of its own.
func (s *search) addUse(at site) (variants []*client) {
	scope := map[role]kafkaconfig.SettingScope{send: producerScope, subscribe: consumerScope}[at.role]
	clients, isOwn := s.clientsFor(at.node.File, scope)
	if len(clients) == 0 ||
		committingRegex().MatchString(at.node.Parent.Path()) { // franz-go also commits with a Record.
		return nil
	}
	e := newEvaluator(s.index, nil)
	config := e.configuration(at)
	if isInProbe(at.node) {
		e.find(config.bindings, acksKeys) // The value counts as read.
		return nil
	}
	topics := e.topics(config, topicKeys)
	if at.role == subscribe && !config.hasKeys() {
		topics = alternatives(config)
	}
	// Receivers are not followed, so a call certainly belongs only to the sole client of its file or project.
	isSole := len(clients) == 1 && (isOwn || clients[0].project == s.projectOf(at.node.File.Path))
	for i := range topics {
		topics[i].IsGuess = topics[i].IsGuess || config.isOneOf || !isSole
	}
	for _, c := range clients {
		var settings []inventory.CodeSetting
		if c.Library == kafkaconfig.KafkaJS {
			settings = s.settings(e, config, c.library, scope)
		}
		if scope == producerScope && len(settings) > 0 {
			variant := *c
			c.hasVariant = true
			variant.isUsed = true
			variant.homes = []*syntax.Node{at.node}
			variant.project = s.projectOf(at.node.File.Path)
			variant.Topics = topics
			variant.Settings = slices.Concat(c.Settings, settings)
			return []*client{&variant}
		}
		c.isUsed = true
		c.Topics = slices.Concat(c.Topics, topics)
		c.Settings = slices.Concat(c.Settings, settings)
	}
	return nil
}

// addCommits determines how kafka-go's readers commit. ReadMessage commits a record before it returns it.
func (s *search) addCommits() {
	for _, c := range s.clients {
		if c.Library != kafkaconfig.KafkaGo || c.Scope != consumerScope {
			continue
		}
		setting := inventory.CodeSetting{Name: "enable.auto.commit", Location: c.Location, IsUnknown: true}
		if n := s.nearestRead(c); n != nil {
			setting = impliedSetting(setting.Name, strconv.FormatBool(n.Text == "ReadMessage"), match{node: n})
		}
		c.Settings = append(c.Settings, setting)
	}
}

// nearestRead returns the ReadMessage or FetchMessage that a reader most probably serves, whatever the type of its
// receiver, or nil. A method that only passes the call on counts last, because a wrapper may have both.
func (s *search) nearestRead(c *client) (nearest *syntax.Node) {
	best := -1
	home := s.byPath[c.homes[len(c.homes)-1].File.Path]
	for _, f := range slices.Concat(s.sourcesWith("ReadMessage"), s.sourcesWith("FetchMessage")) {
		if (f.isolated != "" && f.isolated != home.isolated) || s.tree(f) == nil ||
			(s.projectOf(f.path) != c.project && !c.hasHome(f.tree)) {
			continue
		}
		for _, n := range slices.Concat(f.tree.Named["ReadMessage"], f.tree.Named["FetchMessage"]) {
			if rank := c.rankRead(n); rank > best {
				nearest = n
				best = rank
			}
		}
	}
	return nearest
}

// rankRead returns -1 for a name that is not the method of a reader.
func (c *client) rankRead(n *syntax.Node) int {
	const scopeRank, directRank = 3, 6
	if call := n.Outer(syntax.Call); n.Kind != syntax.Member || (call != nil && len(call.Items) != 1) {
		return -1
	}
	rank := 0
	if c.hasHome(n.File) {
		rank = 2
	} else if path.Dir(n.File.Path) == path.Dir(c.File) { // the same package
		rank = 1
	}
	if n.Scope == c.node.Scope {
		rank += scopeRank
	}
	if n.Scope == nil || n.Scope.Text != n.Text {
		rank += directRank
	}
	return rank
}

// addStrayAcks checks the evaluator. It finds the values for acks that no client has reached, and gives
// them to the producers of the project that have none.
func (s *search) addStrayAcks(files []*syntax.File) {
	byProject := map[string][]stray{}
	var projects []string
	for _, f := range files {
		project := s.projectOf(f.Path)
		if strays := s.straysIn(f); len(strays) > 0 {
			if byProject[project] == nil {
				projects = append(projects, project)
			}
			byProject[project] = append(byProject[project], strays...)
		}
	}
	for _, project := range projects {
		s.placeStrays(project, byProject[project])
	}
}

// A stray is a value for acks that no client has reached.
type stray struct {
	match
	isCertain bool // the key is a library's own, and not one that the project may also use for its settings
}

var acksValueRegex = regex.Lazy(`^(\$\{|-?[01]$|[A-Za-z]+$)`)

func (s *search) straysIn(f *syntax.File) (all []stray) {
	for _, n := range f.Nodes {
		key, content := bindingAt(n)
		if content == nil || s.isUsed[content] || !syntax.HasWord(acksKeys, normalize(key)) {
			continue
		}
		v := newEvaluator(s.index, nil).evaluate(content, nil)
		if len(v.texts) > 0 && acksValueRegex().MatchString(v.texts[0].value) {
			all = append(all, stray{
				match{value: v, node: content},
				syntax.HasWord("ACKS_CONFIG request.required.acks Producer.RequiredAcks withAcks", key),
			})
		}
	}
	return all
}

// bindingAt returns the key as it is written and the value, if n may set a key.
func bindingAt(n *syntax.Node) (key string, content *syntax.Node) {
	switch {
	case n.Kind == syntax.Pair && n.Text != "":
		return n.Text, n.Right
	case n.Kind == syntax.Pair:
		return n.Left.Text, n.Right
	case n.Kind == syntax.Assign && n.Left.Kind == syntax.Member && n.Left.Left.Name() == "Producer":
		return "Producer." + n.Left.Text, n.Right
	case n.Kind == syntax.Assign && n.Left.Kind == syntax.Member && !syntax.HasWord("this self", n.Left.Left.Name()):
		return n.Left.Text, n.Right
	case n.Kind == syntax.Assign && n.Left.Kind == syntax.Index && len(n.Left.Right.Items) == 1:
		return n.Left.Right.Items[0].Text, n.Right
	case n.Kind == syntax.Call && len(n.Items) == 1 &&
		(syntax.HasWord("withAcks setRequestRequiredAcks", n.Name()) || n.Path() == "kgo.RequiredAcks"):
		return "acks", n.Items[0]
	case n.Kind == syntax.Call && syntax.HasWord(entrySetters+" of option", normalize(n.Name())):
		i := slices.IndexFunc(n.Items, func(key *syntax.Node) bool {
			return syntax.HasWord("acks ACKS_CONFIG", key.Text)
		})
		if i >= 0 && i+1 < len(n.Items) {
			return n.Items[i].Text, n.Items[i+1]
		}
	}
	return "", nil
}

var producerWordRegex = regex.Lazy(`(?i)produc`)

func (s *search) placeStrays(project string, strays []stray) {
	all := strays[0].match
	for _, other := range strays[1:] {
		all.value = all.merge(other.value)
	}
	hasProducer := false
	isPlaced := false
	for _, c := range s.clients {
		if c.Scope != producerScope || c.project != project || c.platform() != all.node.File.Language.Platform() {
			continue
		}
		hasProducer = true
		if !c.hasAcks() {
			setting := all.setting(s.acksName(c.library))
			// A configuration that is fully visible shows no way in which the value reaches it.
			setting.MayBeUnset = (c.Source == inventory.OnlyCode && !c.library.setsAcksInSend) || len(all.texts) > 1
			setting.Fix = inventory.Replacement{}
			c.Settings = append(slices.Clip(c.Settings), setting)
			isPlaced = true
		}
	}
	for _, stray := range strays {
		isWeak := slices.ContainsFunc(stray.texts, func(t text) bool {
			return clue.IsWeakAcks(configfile.WithDefaults(t.value))
		})
		switch isOneOfSeveral := stray.node.Branch != nil && len(all.texts) > 1; {
		case isPlaced || !isWeak:
		case !isOneOfSeveral &&
			(stray.isCertain || (!hasProducer && producerWordRegex().MatchString(s.byPath[stray.node.File.Path].text))):
			code := s.codeOf(stray.node.File.Path)
			code.Clients = append(code.Clients, inventory.CodeClient{
				Scope: producerScope, Library: libraryOf(stray.node.File), Location: locationOf(stray.node),
				Settings: []inventory.CodeSetting{stray.setting("acks")},
			})
		default:
			s.noteUnread(locationOf(stray.node), "acks is set here, but it is unclear which producer uses it")
		}
	}
}

func (s *search) acksName(l *library) string {
	all := s.modelledSettingKeys(l, producerScope)
	return all[slices.IndexFunc(all,
		func(k settingKeys) bool { return syntax.HasWord(acksKeys, normalize(k.name)) })].name
}

// libraryOf returns the first client library that a file imports, or 0.
func libraryOf(f *syntax.File) kafkaconfig.ClientLibrary {
	if i := slices.IndexFunc(libraries, func(l library) bool { return l.importOf(f) != "" }); i >= 0 {
		return libraries[i].client
	}
	return 0
}

var probeNameRegex = regex.Lazy(
	`(health(check(er)?|indicator|probe|z)|(liveness|readiness)(check|probe)|kafka(health|probe)|checkkafkahealth|^checkhealth)s?(async)?$|` +
		`^(liveness|readiness|healthkafka|healthchecks?kafka)$`,
)

// isInProbe reports whether the name of a node's file, class or function shows that it checks the health of the
// application. The words health and probe alone are not enough, because they are also the business of some programs.
func isInProbe(n *syntax.Node) bool {
	for scope := n.Scope; scope != nil; scope = scope.Scope {
		if probeNameRegex().MatchString(normalize(scope.Text)) {
			return true
		}
	}
	stem := normalize(clue.Stem(n.File.Path))
	return probeNameRegex().MatchString(stem) ||
		(stem == "kafka" && probeNameRegex().MatchString(normalize(path.Base(path.Dir(n.File.Path)))+stem))
}

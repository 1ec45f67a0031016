package measure

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/harness/cluster"
	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/load"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// clientPatience is how long a client process may take to be ready, or to end.
const clientPatience = 30 * time.Second

// A site is a cluster and its clients, as faults see them.
type site struct {
	*admin
	cluster *cluster.Cluster
	clients map[fault.Client]*client
}

// A client is a client process and those that were started in its place.
type client struct {
	ctx    context.Context
	launch load.Launch
	plan   load.Plan
	folder string

	mutex   sync.Mutex    // guards what follows
	process *load.Process // nil: it has never been started
	lives   []string      // journals
	gone    bool          // it does not run because somebody wanted so
}

// start begins the client's next life.
func (c *client) start() error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if err := c.countPublished(); err != nil {
		return err
	}
	c.plan.Life = len(c.lives)
	c.plan.Journal = filepath.Join(c.folder, fmt.Sprintf("%s-%d-%d-%d.journal", c.plan.Role, c.plan.Index, c.plan.Member, c.plan.Life))
	if c.plan.Role == journal.RoleConsumer && time.Since(c.plan.Zero) >= c.plan.Spec.MigratesAt(c.plan.Index) {
		spec := *c.plan.Spec
		spec.Groups = slices.Clone(spec.Groups)
		spec.Groups[c.plan.Index] = spec.Migrated(c.plan.Index)
		c.plan.Spec = &spec
	}
	process, err := load.Start(c.ctx, c.launch, c.plan)
	if err != nil {
		return fmt.Errorf("start %s: %w", c.name(), err)
	}
	c.process, c.gone = process, false
	c.lives = append(c.lives, c.plan.Journal)
	return nil
}

func (c *client) name() string {
	switch c.plan.Role {
	case journal.RoleProducer:
		return "producer " + c.plan.Spec.Producers[c.plan.Index].Name
	case journal.RoleService:
		return fmt.Sprintf("instance %d of %s", c.plan.Member, c.plan.Spec.Services[c.plan.Index].Name)
	case journal.RoleRequests:
		return "the caller " + c.plan.Spec.Requests[c.plan.Index].Name
	}
	return fmt.Sprintf("member %d of %s", c.plan.Member, c.plan.Spec.Groups[c.plan.Index].Name)
}

// journals are those of all its lives so far.
func (c *client) journals() []string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return slices.Clone(c.lives)
}

// now is its latest process; nil: it has none.
func (c *client) now() *load.Process {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.process
}

// works says whether it has started and nobody wanted it to end.
func (c *client) works() bool { return c.Running() && c.now().Works() }

// closes says whether its process still runs.
func (c *client) closes() bool {
	p := c.now()
	return p != nil && !p.Ended()
}

func (c *client) Running() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.process != nil && !c.gone
}

func (c *client) Joined() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.process != nil && c.process.Joined()
}

// dismiss notes that its process is to end, and returns that.
func (c *client) dismiss() *load.Process {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.gone = true
	return c.process
}

func (c *client) Kill() (time.Time, error) { return c.dismiss().Kill() }

func (c *client) Pause() (time.Time, error) { return c.now().Pause() }

func (c *client) Resume() (time.Time, error) { return c.now().Resume() }

func (c *client) Leave() (time.Time, error) { return time.Now(), c.dismiss().Leave() }

func (c *client) Start() (time.Time, error) {
	waiting, cancel := context.WithTimeout(c.ctx, clientPatience)
	defer cancel()
	if err := c.now().Wait(waiting); err != nil && waiting.Err() != nil {
		return time.Time{}, fmt.Errorf("%s did not end: %w", c.name(), err)
	}
	at := time.Now()
	return at, c.start()
}

func (c *client) Slow(factor float64) (time.Time, error) {
	return time.Now(), c.now().Slow(factor)
}

// startClients starts every client of the scenario; consumers first, so that
// their groups stand when the load begins.
func (s *site) startClients(ctx context.Context, r *repetition, zero time.Time, folder string) error {
	s.clients = map[fault.Client]*client{}
	base := load.Plan{Spec: s.spec, Seeds: s.cluster.Bootstrap(), Zero: zero, Seed: r.seed(), Sockets: filepath.Join(folder, socketFolder)}
	if err := os.Mkdir(base.Sockets, 0o700); err != nil {
		return err
	}
	add := func(name fault.Client, role string) *client {
		plan := base
		plan.Role, plan.Index, plan.Member = role, name.Index, name.Member
		if role == journal.RoleConsumer {
			plan.GroupID = s.groupID(name.Index)
		}
		c := &client{ctx: ctx, launch: load.Command(r.options.Command), plan: plan, folder: folder}
		if plan.Client() == scenario.Java {
			c.launch, c.plan.Seeds = s.launchJava, s.cluster.Near()
		}
		s.clients[name] = c
		return c
	}
	for g := range s.spec.Groups {
		group := &s.spec.Groups[g]
		for m := range group.MostMembers() {
			c := add(fault.Client{Index: g, Member: m + 1}, journal.RoleConsumer)
			if m >= group.Members {
				continue // its autoscaler may start it
			}
			if err := c.start(); err != nil {
				return err
			}
		}
	}
	for _, x := range others(s.spec) {
		if err := add(x.name, x.role).start(); err != nil {
			return err
		}
	}
	return s.clientsReady(ctx, zero)
}

// A part is a client process that a scenario needs.
type part struct {
	name fault.Client
	role string
}

// others are those that are no members of groups.
func others(spec *scenario.Spec) (all []part) {
	for p := range spec.Producers {
		if spec.PublisherOf(p) < 0 { // else its clients are in the instances of a service
			all = append(all, part{fault.Client{Producer: true, Index: p}, journal.RoleProducer})
		}
	}
	for i := range spec.Services {
		for n := range spec.Services[i].Instances {
			all = append(all, part{fault.Client{Service: true, Index: i, Member: n + 1}, journal.RoleService})
		}
	}
	for i := range spec.Requests {
		all = append(all, part{fault.Client{Requests: true, Index: i}, journal.RoleRequests})
	}
	return all
}

// launchJava is load.Launch for Java clients.
func (s *site) launchJava(ctx context.Context, file string, words io.Writer) (load.Child, io.WriteCloser, io.Reader, error) {
	return s.cluster.LaunchJava(ctx, file, words)
}

// clientsReady waits until every client process can work.
func (s *site) clientsReady(ctx context.Context, zero time.Time) error {
	ctx, cancel := context.WithDeadline(ctx, zero)
	defer cancel()
	for _, c := range s.clients {
		if !c.Running() {
			continue
		}
		if err := c.now().Ready(ctx); err != nil {
			return fmt.Errorf("%s was not ready when the load should begin: %w", c.name(), err)
		}
	}
	return nil
}

// endClients ends every client process: members leave, producers have nothing
// left, and what does not end in time is killed. It says which had ended by themselves,
// and why: a journal that could not be written, say.
func (s *site) endClients() error {
	// Services last: a member finishes what it has polled, and needs them for that.
	return errors.Join(s.end(false), s.end(true))
}

// end ends the instances of services, or all other processes.
func (s *site) end(services bool) error {
	var failures []error
	for name, c := range s.clients {
		if name.Service == services && c.Running() {
			_, _ = c.Resume() // one that is frozen hears nothing
			_ = c.now().Leave()
		}
	}
	for name, c := range s.clients {
		process := c.now()
		if name.Service != services || process == nil {
			continue
		}
		waiting, cancel := context.WithTimeout(context.Background(), clientPatience)
		err := process.Wait(waiting)
		if waiting.Err() != nil {
			_, _ = process.Kill()
		} else if err != nil {
			failures = append(failures, err)
		}
		cancel()
	}
	return errors.Join(failures...)
}

func (s *site) Brokers() (ids []int) {
	for _, b := range s.spec.Clusters[0].Brokers {
		ids = append(ids, b.ID)
	}
	return ids
}

func (s *site) Controllers() (ids []int) {
	if s.spec.Clusters[0].Controllers == 0 {
		return s.Brokers()
	}
	for i := range s.spec.Clusters[0].Controllers {
		ids = append(ids, 101+i)
	}
	return ids
}

func (s *site) Leader(ctx context.Context, topic, partition int) (int, []int, error) {
	return s.leader(ctx, topic, partition)
}

func (s *site) ActiveController(ctx context.Context) (int, error) { return s.activeController(ctx) }

func (s *site) Serving(ctx context.Context, node int) (bool, error) { return s.serving(ctx, node) }

// node finds a node, or says that there is none.
func (s *site) node(id int) (*cluster.Node, error) {
	n, found := s.cluster.Node(id)
	if !found {
		return nil, fmt.Errorf("the cluster has no node %d", id)
	}
	return n, nil
}

// act does something to a node.
func (s *site) act(ctx context.Context, id int, what func(*cluster.Node, context.Context) (time.Time, error)) (time.Time, error) {
	n, err := s.node(id)
	if err != nil {
		return time.Time{}, err
	}
	return what(n, ctx)
}

func (s *site) Kill(ctx context.Context, id int) (time.Time, error) {
	return s.act(ctx, id, (*cluster.Node).Kill)
}

func (s *site) Terminate(ctx context.Context, id int) (time.Time, error) {
	return s.act(ctx, id, (*cluster.Node).Terminate)
}

func (s *site) Exited(ctx context.Context, id int) (time.Time, error) {
	return s.act(ctx, id, (*cluster.Node).Exited)
}

func (s *site) Start(ctx context.Context, id int) (time.Time, error) {
	return s.act(ctx, id, (*cluster.Node).Start)
}

func (s *site) Pause(ctx context.Context, id int) (time.Time, error) {
	return s.act(ctx, id, (*cluster.Node).Pause)
}

func (s *site) Resume(ctx context.Context, id int) (time.Time, error) {
	return s.act(ctx, id, (*cluster.Node).Resume)
}

func (s *site) LoseData(ctx context.Context, id int) error {
	n, err := s.node(id)
	if err != nil {
		return err
	}
	return n.LoseData(ctx)
}

func (s *site) Cut(ctx context.Context, a, b []fault.Party) (fault.Trouble, error) {
	t, err := s.cluster.Cut(ctx, parties(a), parties(b))
	return trouble{t}, err
}

func (s *site) Lose(ctx context.Context, a, b []fault.Party, loss float64) (fault.Trouble, error) {
	t, err := s.cluster.Lose(ctx, parties(a), parties(b), loss)
	return trouble{t}, err
}

func (s *site) Delay(ctx context.Context, a, b []fault.Party, delay, jitter time.Duration) (fault.Trouble, error) {
	t, err := s.cluster.Delay(ctx, parties(a), parties(b), delay, jitter)
	return trouble{t}, err
}

func parties(list []fault.Party) (out []cluster.Party) {
	for _, p := range list {
		out = append(out, cluster.Party{Node: p.Node, Clients: p.Clients})
	}
	return out
}

// A trouble is a cluster's network fault as faults see it.
type trouble struct{ *cluster.Trouble }

// Since is when it was there everywhere.
func (t trouble) Since() time.Time { return t.At }

func (s *site) SetTopic(ctx context.Context, topic int, values []scenario.ConfigChangeValue) (time.Time, error) {
	return s.setTopic(ctx, topic, values)
}

func (s *site) Client(name fault.Client) (fault.Process, error) {
	c, found := s.clients[name]
	if !found {
		return nil, fmt.Errorf("there is no client %+v", name)
	}
	return c, nil
}

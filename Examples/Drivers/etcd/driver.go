// Drives a cluster of etcd's raft.RawNode for ../raft.swift. Messages can be lost, duplicated and reordered, and nodes
// can restart.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"os"
	"strconv"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

// Each log begins with a snapshot at this index, which names the members. The specification does not count it.
const base = 1

var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}

type object = map[string]any

type step struct {
	Action string `json:"action"`
	Args   []int  `json:"args"`
}

type entry struct {
	Term  uint64 `json:"term"`
	Value int    `json:"value"`
}

type request struct {
	step
	Reset *struct {
		Initial struct{ Node map[string]json.RawMessage }
	}
}

type server struct {
	id       uint64 // etcd counts nodes from 1, and distcheck from 0.
	node     *raft.RawNode
	storage  *raft.MemoryStorage
	outbox   [][]raftpb.Message // The messages in flight to each node, oldest first.
	applied  []int
	restarts int
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func valueOf(e raftpb.Entry) int {
	if len(e.Data) == 0 {
		return 0
	}
	value, err := strconv.Atoi(string(e.Data))
	check(err)
	return value
}

func (s *server) start() {
	node, err := raft.NewRawNode(&raft.Config{
		ID:              s.id,
		ElectionTick:    10, // Only leaders tick, so the random election timeout never matters.
		HeartbeatTick:   1,
		Storage:         s.storage,
		MaxSizePerMsg:   1, // One entry a message, so that a follower can catch up in part.
		MaxInflightMsgs: 4,
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	check(err)
	s.node, s.applied = node, []int{}
}

// settle does what the library asks of its application: store, then send, then apply.
func (s *server) settle() {
	for s.node.HasReady() {
		ready := s.node.Ready()
		check(s.storage.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			check(s.storage.SetHardState(ready.HardState))
		}
		for _, message := range ready.Messages {
			message.Entries = append([]raftpb.Entry(nil), message.Entries...)
			s.outbox[message.To-1] = append(s.outbox[message.To-1], message)
		}
		for _, e := range ready.CommittedEntries {
			if value := valueOf(e); value != 0 {
				s.applied = append(s.applied, value)
			}
		}
		s.node.Advance(ready)
	}
}

func (s *server) entries() []entry {
	entries := []entry{}
	last, err := s.storage.LastIndex()
	check(err)
	if last > base {
		stored, err := s.storage.Entries(base+1, last+1, math.MaxUint64)
		check(err)
		for _, e := range stored {
			entries = append(entries, entry{e.Term, valueOf(e)})
		}
	}
	return entries
}

func (s *server) state() object {
	status := s.node.BasicStatus()
	var vote any
	if status.Vote != raft.None {
		vote = status.Vote - 1
	}
	match := make([]uint64, len(s.outbox))
	s.node.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
		if id != s.id && progress.Match > base {
			match[id-1] = progress.Match - base
		}
	})
	return object{
		"role": roles[status.RaftState], "term": status.Term, "vote": vote, "log": s.entries(),
		"commit": status.Commit - base, "applied": s.applied, "match": match, "restarts": s.restarts,
	}
}

type cluster struct {
	servers   []*server
	proposals int
}

func (c *cluster) reset(size int) {
	*c = cluster{}
	first := raftpb.SnapshotMetadata{Index: base, Term: 1}
	for id := 1; id <= size; id++ {
		first.ConfState.Voters = append(first.ConfState.Voters, uint64(id))
	}
	for _, id := range first.ConfState.Voters {
		s := &server{id: id, storage: raft.NewMemoryStorage(), outbox: make([][]raftpb.Message, size)}
		check(s.storage.ApplySnapshot(raftpb.Snapshot{Metadata: first}))
		check(s.storage.SetHardState(raftpb.HardState{Term: first.Term, Commit: base}))
		s.start()
		c.servers = append(c.servers, s)
	}
}

// take takes a step, and returns the only server whose state it can change.
func (c *cluster) take(next step) *server {
	from, to := next.Args[0], next.Args[len(next.Args)-1]
	s, outbox := c.servers[to], c.servers[from].outbox
	link := outbox[to]
	switch next.Action {
	case "Deliver":
		outbox[to] = link[1:]
		check(s.node.Step(link[0]))
	case "DeliverNewest":
		outbox[to] = link[:len(link)-1]
		check(s.node.Step(link[len(link)-1]))
	case "DeliverCopy":
		check(s.node.Step(link[0]))
	case "Lose":
		outbox[to] = link[1:]
	case "Timeout":
		check(s.node.Campaign())
	case "Heartbeat":
		s.node.Tick()
	case "Propose":
		c.proposals++
		check(s.node.Propose([]byte(strconv.Itoa(c.proposals))))
	case "Restart":
		s.restarts++
		s.start()
	default:
		panic("unknown action " + next.Action)
	}
	s.settle()
	return s
}

func (c *cluster) steps() (steps []step) {
	offer := func(args []int, actions ...string) {
		for _, action := range actions {
			steps = append(steps, step{action, args})
		}
	}
	for from, s := range c.servers {
		for to, link := range s.outbox {
			if len(link) > 0 {
				offer([]int{from, to}, "Deliver", "DeliverNewest", "DeliverCopy", "Lose")
			}
		}
		if s.node.BasicStatus().RaftState == raft.StateLeader {
			offer([]int{from}, "Heartbeat", "Propose", "Restart")
		} else {
			offer([]int{from}, "Timeout", "Restart")
		}
	}
	return steps
}

func (c *cluster) answer(r request) (reply object) {
	defer func() {
		if failure := recover(); failure != nil {
			reply = object{"error": fmt.Sprint(failure)}
		}
	}()
	var changed []*server
	if r.Reset != nil {
		c.reset(len(r.Reset.Initial.Node))
		changed = c.servers
	} else {
		changed = []*server{c.take(r.step)}
	}
	nodes := map[uint64]object{}
	for _, s := range changed {
		nodes[s.id-1] = s.state()
	}
	return object{"state": object{"node": nodes}, "partial": true, "steps": c.steps()}
}

func main() {
	var c cluster
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var r request
		check(input.Decode(&r))
		check(output.Encode(c.answer(r)))
	}
}

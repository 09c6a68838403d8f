-- Specs/raft.swift, model "four terms", for Rumur.
--
-- The state constraint allows four terms, one entry in a log, one message in flight and no restart. Guards disable the
-- steps that would leave it, and the types have no room beyond it: a log is the term of its entry, or 0 if it is empty.
-- "Log matching" cannot fail for such logs, so it is left out.

const
  SERVERS: 3;
  MAX_TERM: 4;
  NOBODY: SERVERS;

type
  -- Not a scalarset, because the other tools explore this model without symmetry.
  Server: 0 .. SERVERS - 1;
  Term: 0 .. MAX_TERM;
  Index: 0 .. 1;
  Servers: array [Server] of boolean;
  Kind: enum { none, voteRequest, voteResponse, appendRequest, appendResponse };

var
  term, log: array [Server] of Term;
  votedFor: array [Server] of 0 .. NOBODY;
  role: array [Server] of enum { follower, candidate, leader };
  commitIndex: array [Server] of Index;
  granted: array [Server] of Servers;
  -- nextIndex less one.
  prevIndex: array [Server] of array [Server] of Index;
  -- Whether matchIndex is 1.
  matches: array [Server] of Servers;

  -- The fields that a kind of message does not have are undefined.
  m: record
    kind: Kind;
    source, target: Server;
    term: Term;
    -- The sender's log, in both requests. In appendRequest it is the entry if index is 0, and otherwise prevLogTerm.
    log: Term;
    -- prevLogIndex or matchIndex.
    index: Index;
    commitIndex: Index;
    success: boolean;
  end;

  -- History, for the invariants.
  elected: array [1 .. MAX_TERM] of Servers;
  committed, committedIn: Term;

function count(var servers: Servers): 0 .. SERVERS;
var n: 0 .. SERVERS;
begin
  n := 0;
  for i: Server do
    if servers[i] then n := n + 1; end;
  end;
  return n;
end;

procedure becomeFollower(i: Server); begin
  role[i] := follower;
  clear granted[i];
  clear prevIndex[i];
  clear matches[i];
end;

procedure discard(); begin
  undefine m;
  m.kind := none;
end;

procedure send(kind: Kind; i, j: Server); begin
  undefine m;
  m.kind := kind;
  m.source := i;
  m.target := j;
  m.term := term[i];
end;

startstate begin
  for i: Server do
    becomeFollower(i);
    votedFor[i] := NOBODY;
  end;
  clear term;
  clear log;
  clear commitIndex;
  discard();
  clear elected;
  committed := 0;
  committedIn := 0;
end;

ruleset i: Server do
  rule "Timeout" role[i] != leader & term[i] < MAX_TERM ==> begin
    role[i] := candidate;
    term[i] := term[i] + 1;
    votedFor[i] := i;
    clear granted[i];
    granted[i][i] := true;
  end;

  rule "BecomeLeader" role[i] = candidate & count(granted[i]) > SERVERS / 2 ==> begin
    role[i] := leader;
    clear granted[i];
    if log[i] != 0 then
      for j: Server do prevIndex[i][j] := 1; end;
      matches[i][i] := true;
    end;
    elected[term[i]][i] := true;
    -- Nothing else changes the variable, so this is as strong as an invariant.
    assert count(elected[term[i]]) = 1 "election safety";
  end;

  rule "ClientRequest" role[i] = leader & log[i] = 0 ==> begin
    log[i] := term[i];
    matches[i][i] := true;
  end;

  rule "AdvanceCommitIndex"
    role[i] = leader & commitIndex[i] = 0 & log[i] = term[i] & count(matches[i]) > SERVERS / 2
  ==> begin
    commitIndex[i] := 1;
    if committed = 0 then
      committed := log[i];
      committedIn := term[i];
    elsif term[i] < committedIn then
      committedIn := term[i];
    end;
  end;

  ruleset j: Server do
    rule "RequestVote or AppendEntries"
      i != j & m.kind = none & (role[i] = leader | role[i] = candidate & !granted[i][j])
    ==> begin
      if role[i] = candidate then
        send(voteRequest, i, j);
      else
        send(appendRequest, i, j);
        m.index := prevIndex[i][j];
        m.commitIndex := commitIndex[i];
      end;
      m.log := log[i];
    end;
  end;
end;

-- The message and the term of its target decide which of the specification's handlers is enabled.
rule "Receive" m.kind != none ==>
var i, j: Server; success: boolean; index: Index;
begin
  i := m.target;
  j := m.source;
  if m.term > term[i] then
    becomeFollower(i);
    term[i] := m.term;
    votedFor[i] := NOBODY;
    return;
  end;
  switch m.kind
  case voteRequest:
    success := m.term = term[i] & (votedFor[i] = NOBODY | votedFor[i] = j) & m.log >= log[i];
    if success then votedFor[i] := j; end;
    send(voteResponse, i, j);
    m.success := success;
  case voteResponse:
    if m.term = term[i] & m.success & role[i] = candidate then granted[i][j] := true; end;
    discard();
  case appendRequest:
    success := m.term = term[i] & (m.index = 0 | m.log = log[i]);
    index := 0;
    if m.term = term[i] then becomeFollower(i); end;
    if success & m.log != 0 then
      -- No other step overwrites an entry.
      assert role[i] != leader "leader append-only";
      log[i] := m.log;
      if m.commitIndex = 1 then commitIndex[i] := 1; end;
      index := 1;
    end;
    send(appendResponse, i, j);
    m.success := success;
    m.index := index;
  case appendResponse:
    if m.term = term[i] & role[i] = leader then
      if m.index = 1 then matches[i][j] := true; end;
      prevIndex[i][j] := (m.success & matches[i][j]) ? 1 : 0;
    end;
    discard();
  end;
end;

invariant "leader completeness"
  committed = 0 | forall i: Server do role[i] = leader & committedIn < term[i] -> log[i] = committed end;

invariant "state machine safety"
  forall i: Server do commitIndex[i] = 1 -> committed != 0 & log[i] = committed end;

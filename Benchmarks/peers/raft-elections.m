-- Specs/raft-elections.swift, model "four servers, two terms behind", for Rumur. Safety only.

const
  SERVERS: 4;
  MAX_LAG: 2;
  NOBODY: SERVERS;

type
  -- Not a scalarset, because the other tools explore this model without symmetry.
  Server: 0 .. SERVERS - 1;
  AnyServer: 0 .. NOBODY;
  Term: 0 .. MAX_LAG + 1;
  Servers: array [Server] of boolean;

var
  term: array [Server] of Term;
  votedFor: array [Server] of AnyServer;
  role: array [Server] of enum { follower, candidate, leader };
  answered, granted: array [Server] of Servers;
  -- At most one server is down.
  down: AnyServer;
  -- Only the temporal properties of the specification read this. It is here so that the states are the same.
  lastTimeout: AnyServer;

procedure becomeFollower(i: Server); begin
  role[i] := follower;
  clear answered[i];
  clear granted[i];
end;

procedure updateTerm(i: Server; t: Term); begin
  if t > term[i] then
    becomeFollower(i);
    term[i] := t;
    votedFor[i] := NOBODY;
  end;
end;

-- Makes terms relative to the lowest again.
procedure lowerTerms(); begin
  while forall i: Server do term[i] > 0 end do
    for i: Server do term[i] := term[i] - 1; end;
  end;
end;

function hasMajority(i: Server): boolean;
var votes: 0 .. SERVERS;
begin
  votes := 0;
  for j: Server do
    if granted[i][j] then votes := votes + 1; end;
  end;
  return votes > SERVERS / 2;
end;

startstate begin
  for i: Server do
    becomeFollower(i);
    term[i] := 0;
    votedFor[i] := NOBODY;
  end;
  down := NOBODY;
  lastTimeout := NOBODY;
end;

ruleset i: Server do
  rule "Timeout"
    down != i & forall j: Server do role[j] != leader | term[j] != term[i] end
    & (role[i] = follower | forall j: Server do answered[i][j] | down = j end & !hasMajority(i))
  ==> begin
    becomeFollower(i);
    role[i] := candidate;
    term[i] := term[i] + 1;
    votedFor[i] := i;
    answered[i][i] := true;
    granted[i][i] := true;
    lastTimeout := i;
    -- Only a timeout raises the highest term, so only here can a server fall too far behind.
    if term[i] > MAX_LAG then
      for j: Server do updateTerm(j, term[i] - MAX_LAG); end;
    end;
    lowerTerms();
  end;

  rule "BecomeLeader" role[i] = candidate & hasMajority(i) ==> begin
    becomeFollower(i);
    role[i] := leader;
  end;

  rule "Crash" down = NOBODY ==> begin
    becomeFollower(i);
    down := i;
    lastTimeout := NOBODY;
  end;

  ruleset j: Server do
    rule "RequestVote" role[i] = candidate & !answered[i][j] & down != j ==> begin
      updateTerm(j, term[i]);
      answered[i][j] := true;
      if term[j] = term[i] & votedFor[j] = NOBODY then
        votedFor[j] := i;
        granted[i][j] := true;
      end;
      updateTerm(i, term[j]);
      lowerTerms();
    end;

    rule "AppendEntries" i != j & role[i] = leader & down != j ==> begin
      updateTerm(j, term[i]);
      if term[j] = term[i] then becomeFollower(j); end;
      updateTerm(i, term[j]);
      lowerTerms();
    end;
  end;
end;

rule "Restart" down != NOBODY ==> begin
  down := NOBODY;
end;

invariant "election safety"
  forall i: Server do
    role[i] = leader -> forall j: Server do i = j | role[j] != leader | term[j] != term[i] end
  end;

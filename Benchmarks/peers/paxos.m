-- Specs/paxos.swift, model "three ballots", for Rumur.
--
-- Messages are never removed, so the network is a table that says which have been sent.

const
  QUORUM: 2;

type
  -- Not scalarsets, because the other tools explore this model without symmetry.
  Acceptor: 0 .. 2;
  Value: 1 .. 2;
  Ballot: 1 .. 3;
  -- 0 stands for none.
  AnyValue: 0 .. 2;
  AnyBallot: 0 .. 3;
  Vote: record bal: AnyBallot; val: AnyValue; end;

var
  maxBal: array [Acceptor] of AnyBallot;
  lastVote: array [Acceptor] of Vote;
  sent1a: array [Ballot] of boolean;
  -- An acceptor answers a ballot at most once. The vote that it reports is undefined until then.
  sent1b: array [Ballot] of array [Acceptor] of Vote;
  sent2a: array [Ballot] of array [Value] of boolean;
  sent2b: array [Ballot] of array [Value] of array [Acceptor] of boolean;

-- Whether a quorum has answered b with no vote after ballot c, where c is none or has a reported vote for v.
function isSafe(b: Ballot; v: Value): boolean;
var c: AnyBallot; answers: 0 .. 3;
begin
  c := 0;
  for a: Acceptor do
    if !isundefined(sent1b[b][a].bal) & sent1b[b][a].val = v & sent1b[b][a].bal > c then c := sent1b[b][a].bal; end;
  end;
  answers := 0;
  for a: Acceptor do
    if !isundefined(sent1b[b][a].bal) & sent1b[b][a].bal <= c then answers := answers + 1; end;
  end;
  return answers >= QUORUM;
end;

function isChosen(v: Value): boolean;
var votes: 0 .. 3;
begin
  for b: Ballot do
    votes := 0;
    for a: Acceptor do
      if sent2b[b][v][a] then votes := votes + 1; end;
    end;
    if votes >= QUORUM then return true; end;
  end;
  return false;
end;

startstate begin
  clear maxBal;
  clear lastVote;
  clear sent1a;
  undefine sent1b;
  clear sent2a;
  clear sent2b;
end;

ruleset b: Ballot do
  rule "Phase1a" begin
    sent1a[b] := true;
  end;

  ruleset a: Acceptor do
    rule "Phase1b" sent1a[b] & b > maxBal[a] ==> begin
      maxBal[a] := b;
      sent1b[b][a] := lastVote[a];
    end;
  end;

  ruleset v: Value do
    rule "Phase2a" !sent2a[b][1] & !sent2a[b][2] & isSafe(b, v) ==> begin
      sent2a[b][v] := true;
    end;

    ruleset a: Acceptor do
      rule "Phase2b" sent2a[b][v] & b >= maxBal[a] ==> begin
        maxBal[a] := b;
        lastVote[a].bal := b;
        lastVote[a].val := v;
        sent2b[b][v][a] := true;
      end;
    end;
  end;
end;

invariant "agreement" !(isChosen(1) & isChosen(2));

invariant "one proposal a ballot" forall b: Ballot do !(sent2a[b][1] & sent2a[b][2]) end;

invariant "votes are for proposals"
  forall a: Acceptor do
    lastVote[a].val = 0 ? lastVote[a].bal = 0 : sent2a[lastVote[a].bal][lastVote[a].val] & maxBal[a] >= lastVote[a].bal
  end;

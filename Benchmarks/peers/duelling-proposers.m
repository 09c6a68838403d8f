-- Specs/duelling-proposers.swift, model "three proposers" with maxCrashes=0, for Rumur.
--
-- Rumur has neither temporal formulas nor fairness. Its `liveness` says only that a decision is always possible, which
-- is weaker than the property that distcheck and Spin check: it would also hold if the proposers could duel forever.

type
  -- Not scalarsets, because the other tools explore this model without symmetry.
  Proposer: 0 .. 2;
  Acceptor: 0 .. 2;

var
  leads: array [Proposer] of boolean;
  phase: array [Proposer] of enum { idle, preparing, proposing, decided };
  overtakenBy: array [Proposer] of array [Proposer] of boolean;
  answers, ignoredBy: array [Proposer] of array [Acceptor] of boolean;

function hasMajority(p: Proposer): boolean; begin
  return answers[p][0] ? (answers[p][1] | answers[p][2]) : (answers[p][1] & answers[p][2]);
end;

startstate begin
  for p: Proposer do
    leads[p] := true;
    phase[p] := idle;
  end;
  clear overtakenBy;
  clear answers;
  clear ignoredBy;
end;

ruleset p: Proposer do
  rule "Prepare"
    leads[p] & (phase[p] = idle | phase[p] != decided & exists a: Acceptor do ignoredBy[p][a] end)
  ==> begin
    phase[p] := preparing;
    clear answers[p];
    clear ignoredBy[p];
    for q: Proposer do overtakenBy[q][p] := true; end;
    clear overtakenBy[p];
  end;

  rule "Propose" phase[p] = preparing & hasMajority(p) ==> begin
    phase[p] := proposing;
    clear answers[p];
  end;

  rule "Decide" phase[p] = proposing & hasMajority(p) ==> begin
    phase[p] := decided;
  end;

  ruleset a: Acceptor do
    rule "Promise or Accept" (phase[p] = preparing | phase[p] = proposing) & !answers[p][a] & !ignoredBy[p][a] ==> begin
      answers[p][a] := true;
      for q: Proposer do ignoredBy[q][a] := overtakenBy[q][p]; end;
    end;
  end;

  rule "ChangeMind" begin
    leads[p] := !leads[p];
  end;

  liveness "a decision is always possible" phase[p] = decided;
end;

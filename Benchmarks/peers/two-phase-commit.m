-- Specs/two-phase-commit.swift, model "eight", for Rumur.

type
  -- Not a scalarset, because the other tools explore this model without symmetry.
  RM: 0 .. 7;

var
  phase: array [RM] of enum { working, prepared, committed, aborted };
  manager: enum { undecided, hasCommitted, hasAborted };
  tmPrepared, sentPrepared: array [RM] of boolean;
  sentCommit, sentAbort: boolean;

startstate begin
  for rm: RM do
    phase[rm] := working;
    tmPrepared[rm] := false;
    sentPrepared[rm] := false;
  end;
  manager := undecided;
  sentCommit := false;
  sentAbort := false;
end;

rule "TMCommit" manager = undecided & forall rm: RM do tmPrepared[rm] end ==> begin
  manager := hasCommitted;
  sentCommit := true;
end;

rule "TMAbort" manager = undecided ==> begin
  manager := hasAborted;
  sentAbort := true;
end;

ruleset rm: RM do
  rule "TMRcvPrepared" manager = undecided & sentPrepared[rm] ==> begin
    tmPrepared[rm] := true;
  end;

  rule "RMPrepare" phase[rm] = working ==> begin
    phase[rm] := prepared;
    sentPrepared[rm] := true;
  end;

  rule "RMChooseToAbort" phase[rm] = working ==> begin
    phase[rm] := aborted;
  end;

  rule "RMRcvCommitMsg" sentCommit ==> begin
    phase[rm] := committed;
  end;

  rule "RMRcvAbortMsg" sentAbort ==> begin
    phase[rm] := aborted;
  end;
end;

invariant "consistent"
  !(exists rm: RM do phase[rm] = committed end & exists rm: RM do phase[rm] = aborted end);

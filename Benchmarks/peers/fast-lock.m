-- fast-lock.swift, model "five", for Rumur.

type
  Worker: scalarset(5);

var
  -- Undefined stands for no worker.
  x, y: Worker;
  worker: array [Worker] of record
    line: enum { setX, testY, awaitFree, setY, testX, scan, retestY, critical };
    flag: boolean;
    seen: array [Worker] of boolean;
  end;

startstate begin
  clear worker;
end;

ruleset w: Worker do
  alias me: worker[w] do
    rule "Step" me.line != scan & (me.line != awaitFree | isundefined(y)) ==> begin
      switch me.line
      case setX:
        me.flag := true;
        x := w;
        me.line := testY;
      case testY:
        if isundefined(y) then me.line := setY; else me.flag := false; me.line := awaitFree; end;
      case awaitFree:
        me.line := setX;
      case setY:
        y := w;
        me.line := testX;
      case testX:
        if x = w then me.line := critical; else me.flag := false; me.line := scan; end;
      case retestY:
        if !isundefined(y) & y = w then me.line := critical; else me.line := awaitFree; end;
      case critical:
        me.flag := false;
        undefine y;
        me.line := setX;
      end;
    end;

    ruleset other: Worker do
      rule "Scan" other != w & me.line = scan & !me.seen[other] & !worker[other].flag ==> begin
        me.seen[other] := true;
        if forall v: Worker do v = w | me.seen[v] end then
          clear me.seen;
          me.line := retestY;
        end;
      end;
    end;
  end;
end;

invariant "mutual exclusion"
  forall w: Worker do
    worker[w].line = critical -> forall v: Worker do v = w | worker[v].line != critical end
  end;

"""Asks cvc5 what `distcheck prove --smt FILE` has asked Z3, and compares the answers.

    python3 Tests/Oracles/proof-questions.py FILE

Needs `pip install cvc5`. The two solvers have no code in common. What either of them does not answer in time is listed.
"""

import sys

import cvc5

SECONDS = 20


def answers(path):
    """For each question what Z3 has answered, and what cvc5 does."""
    solver = cvc5.Solver(cvc5.TermManager())
    solver.setOption("incremental", "true")
    # Without this, cvc5 gives up on a quantifier once its triggers match nothing new.
    solver.setOption("enum-inst", "true")
    solver.setOption("tlimit-per", str(1000 * SECONDS))
    parser = cvc5.InputParser(solver)
    parser.setFileInput(cvc5.InputLanguage.SMT_LIB_2_6, path)
    expected = None
    while not (command := parser.nextCommand()).isNull():
        text = str(command).strip()
        if text.startswith("(set-info :status"):
            expected = text.split()[-1].rstrip(")")
            continue
        answer = command.invoke(solver, parser.getSymbolManager()).strip()
        if text.startswith("(check-sat"):
            yield expected, answer
        elif "error" in answer:
            raise SystemExit(f"{text[:200]}: {answer}")


def main():
    count = {"sat": 0, "unsat": 0}
    for number, (expected, answer) in enumerate(answers(sys.argv[1]), 1):
        if expected not in count or answer not in count:
            print(f"question {number}: Z3 says {expected}, cvc5 says {answer}", file=sys.stderr)
            continue
        if expected != answer:
            raise SystemExit(f"question {number}: Z3 says {expected}, cvc5 says {answer}")
        count[answer] += 1
    print(f"the same answers: {count['sat']} sat, {count['unsat']} unsat")


main()

"""Runs random transactions on lists in PostgreSQL, and prints their history as JSON lines.

The client creates the table distcheck_lists, and drops it at the end.
"""

import argparse
import contextlib
import json
import random
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

# The driver comes without type annotations, and the type check must also work where it is not installed.
import psycopg2  # type: ignore[import, unused-ignore]

LEVELS = ["read-committed", "repeatable-read", "serializable"]
PROCESSES = 4
# Few keys are in use at a time, so that transactions conflict. New keys replace them, so that the lists stay short.
LIVE_KEYS = 4
TRANSACTIONS_PER_KEY = 8
# The longest pause after a statement, in seconds. The pauses make transactions overlap even on one core.
PAUSE = 0.002

READ = "SELECT elements FROM distcheck_lists WHERE key = %s"
APPEND = """INSERT INTO distcheck_lists AS old VALUES (%s, ARRAY[%s])
            ON CONFLICT (key) DO UPDATE SET elements = old.elements || excluded.elements"""

# ("append", key, element) or ("r", key, list). The list is None until the read has returned.
Step = tuple[str, int, int | list[int] | None]

output_lock = threading.Lock()
start = time.monotonic_ns()


def record(process: int, kind: str, steps: list[Step]) -> None:
    # The clock is read under the lock, so that the times never decrease from line to line.
    with output_lock:
        event = {"process": process, "type": kind, "f": "txn", "value": steps, "time": time.monotonic_ns() - start}
        print(json.dumps(event, separators=(",", ":")))


def random_transactions(count: int) -> list[list[Step]]:
    """Transactions of two to four steps. No element is appended twice, so each element identifies its transaction."""
    transactions: list[list[Step]] = [[] for _ in range(count)]
    element = 0
    for index, steps in enumerate(transactions):
        for _ in range(random.randint(2, 4)):
            key = index // TRANSACTIONS_PER_KEY + random.randrange(LIVE_KEYS)
            if random.random() < 0.4:
                element += 1
                steps.append(("append", key, element))
            else:
                steps.append(("r", key, None))
    return transactions


def execute(cursor: "psycopg2.extensions.cursor", step: Step) -> Step:
    action, key, element = step
    if action == "append":
        cursor.execute(APPEND, (key, element))
    else:
        cursor.execute(READ, (key,))
        row = cursor.fetchone()
        step = (action, key, row[0] if row else [])
    time.sleep(random.uniform(0, PAUSE))
    return step


def run_process(process: int, database: str, level: str, transactions: list[list[Step]]) -> None:
    """Takes transactions from the end of the shared list until it is empty."""
    with contextlib.closing(psycopg2.connect(database)) as connection:
        connection.set_session(isolation_level=level.replace("-", " "))
        while True:
            try:
                steps = transactions.pop()
            except IndexError:
                return
            record(process, "invoke", steps)
            try:
                # The end of this block commits, or rolls back after an error.
                with connection, connection.cursor() as cursor:
                    results = [execute(cursor, step) for step in steps]
            except psycopg2.Error as error:
                if error.pgcode not in ("40001", "40P01"):
                    # The commit may have taken effect, so this process must not begin another transaction.
                    record(process, "info", steps)
                    raise
                # The server has aborted the transaction, after a serialization failure or a deadlock.
                record(process, "fail", steps)
            else:
                record(process, "ok", results)


def run(database: str, level: str, count: int) -> None:
    transactions = random_transactions(count)[::-1]
    with contextlib.closing(psycopg2.connect(database)) as connection, contextlib.ExitStack() as stack:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute("CREATE TABLE distcheck_lists (key integer PRIMARY KEY, elements integer[] NOT NULL)")
        stack.callback(cursor.execute, "DROP TABLE distcheck_lists")
        pool = stack.enter_context(ThreadPoolExecutor(PROCESSES))
        # After an error or Ctrl-C, the processes stop when their current transactions end.
        stack.callback(transactions.clear)
        for future in [pool.submit(run_process, each, database, level, transactions) for each in range(PROCESSES)]:
            future.result()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("database", help="a connection string, such as 'host=127.0.0.1 dbname=test'")
    parser.add_argument("level", choices=LEVELS, help="the isolation level")
    parser.add_argument("transactions", type=int, help="how many transactions to run")
    arguments = parser.parse_args()
    try:
        run(arguments.database, arguments.level, arguments.transactions)
    except psycopg2.Error as error:
        sys.exit(f"client.py: {str(error).strip()}")
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()

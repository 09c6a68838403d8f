"""A lock with a lease, and with a bug."""


class Lock:
    def __init__(self) -> None:
        self.waiting: set[int] = set()
        self.holder: int | None = None

    def ask(self, client: int) -> None:
        self.waiting.add(client)

    def grant(self, client: int) -> None:
        self.waiting.remove(client)
        self.holder = client

    def expire(self) -> None:
        self.holder = None

    def release(self, client: int) -> None:
        self.holder = None

"""A node that acknowledges writes in batches. It is responsive only with all its rules."""

from highwater import Node, serve


class Batching(Node):
    def start(self, disk: None) -> None:
        self.queue: list[int] = []

    def write(self, value: int) -> None:
        if value == 1:
            if self.config.report_failure:
                self.fail_write(value)
            return
        if not self.queue or not self.config.keep_timer:
            self.set_timer("flush", 3 if self.config.flush_soon else 30)
        self.queue.append(value)

    def flush(self) -> None:
        for value in self.queue:
            self.acknowledge(value)
        self.queue = []


serve(
    Batching,
    "batching",
    nodes=1,
    rules={
        "report_failure": "The first write fails, and its client learns that.",
        "keep_timer": "A further write does not delay a batch.",
        "flush_soon": "A batch waits for less time than a client.",
    },
    claims=["without-reads", "answering-every-request"],
    responsive_within=(40, 20),
    recovery_budget=(100_000, 64),
)

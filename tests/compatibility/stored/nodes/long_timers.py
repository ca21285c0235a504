"""A leader with timers in milliseconds. It is responsive only with all its rules."""

from highwater import CONTROLLER, Node, Option, serve


class Controller(Node):
    """Deposes the leader when its session ends, and appoints it again at its next heartbeat."""

    def start(self, disk: None) -> None:
        self.set_timer("depose", self.config.session)

    def on_heartbeat(self, sender: int) -> None:
        self.set_timer("depose", self.config.session)
        self.send(sender, "role", leads=True)

    def depose(self) -> None:
        self.send(1, "role", leads=False)


class Broker(Node):
    def start(self, disk: None) -> None:
        self.leads = False
        self.batch: list[int] = []
        self.heartbeat()
        self.clean_up()

    def heartbeat(self) -> None:
        self.send(CONTROLLER, "heartbeat")
        self.set_timer("heartbeat", self.config.heartbeat)

    def clean_up(self) -> None:
        self.set_timer("clean_up", self.config.cleanup)

    def on_role(self, sender: int, leads: bool) -> None:
        self.leads = leads

    def write(self, value: int) -> None:
        if not self.config.keep_heartbeat:
            self.set_timer("heartbeat", self.config.heartbeat)
        if not self.leads:
            self.refuse_write(value)
            return
        self.batch.append(value)
        least = 1 if self.config.flush_lone_write else 2
        restarts_timer = len(self.batch) > least and not self.config.keep_batch_timer
        if len(self.batch) == least or restarts_timer:
            self.set_timer("flush", self.config.linger)

    def flush(self) -> None:
        for value in self.batch:
            self.acknowledge(value)
        self.batch = []


serve(
    Broker,
    "long-timers",
    controller=Controller,
    nodes=1,
    rules={
        "keep_batch_timer": "A further write does not delay a batch.",
        "keep_heartbeat": "A write does not delay the heartbeat.",
        "flush_lone_write": "A batch does not wait for a second write.",
    },
    options={
        "linger": Option("Ticks for which a batch waits", 200),
        "heartbeat": Option("Ticks between heartbeats", 2000),
        "session": Option("Ticks without a heartbeat until the leader is deposed", 9000),
        "cleanup": Option("Ticks of a timer on which nothing depends", 30000),
    },
    claims=["without-reads", "responsive"],
    faults="none",
)
